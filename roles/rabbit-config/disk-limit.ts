import type { Gate, HostView } from '../../lib/index.ts';
import {
  ABSOLUTE,
  askSpace,
  diskLimitOf,
  MEMORY,
  RELATIVE,
  type Space,
  settingsOf,
} from '../domain/rabbitmq/facts/disk-space.ts';
import { BROKER_CONFIG, mayRun } from '../domain/role-parts.ts';
import { lineOf } from '../domain/settings/rabbitmq/partition-handling.ts';

/** Rejects a new disk limit that would raise an alarm at once. An unchanged limit passes, so that a full disk blocks no run. */
export const diskLimitFits: Gate = {
  name: 'the disk limit is below the free space',
  at: ['preflight'],
  async check({ next, query }) {
    const reasons = next.map(async (host) => {
      // The absolute limit takes precedence.
      const key = [ABSOLUTE, RELATIVE].find((each) => each in settingsOf(host));
      if (key === undefined || !mayRun(host, BROKER_CONFIG)) return [];
      const space = (await query([host], askSpace)).get(host.name);
      return (space && reasonFor(host, key, space)) ?? [];
    });
    return (await Promise.all(reasons)).flat();
  },
};

function reasonFor(host: HostView, key: string, { free, memory, settings }: Space): string | undefined {
  const value = settingsOf(host)[key] ?? '';
  const variable = lineOf(host, key)?.variable ?? 'rabbit_config_disk_reserve';
  const override = lineOf(host, MEMORY);
  const wanted = new Map([[key, value], ...(override ? [[MEMORY, override.value] as const] : [])]);
  const limit = diskLimitOf({ memory, settings: wanted });
  return limit >= free && settings.get(key) !== value
    ? `${host.name}: ${key} = ${value} is ${megabytes(limit)}, but only ${megabytes(free)} is free, which would block all publishers: lower the limit in ${variable}, or free disk space`
    : undefined;
}

function megabytes(bytes: number): string {
  return `${Math.round(bytes / 1e6)} MB`;
}
