import { formatSize, type Gate, type HostView, type StepContext } from '../../lib/index.ts';
import {
  ABSOLUTE,
  askSpace,
  diskLimitOf,
  MEMORY,
  RELATIVE,
  type Space,
  settingsOf,
} from '../domain/rabbitmq/health/disk-space.ts';
import { BROKER_CONFIG, mayRun } from '../domain/role-parts.ts';
import { isGiven } from '../domain/settings/given.ts';
import { lineOf, type Vars } from '../domain/settings/rabbitmq/config.ts';

/** The bytes that publishers must still be able to write under the default reserve. */
const HEADROOM = 1e9;

/** Rejects a new disk limit that would raise an alarm at once. An unchanged limit passes, so that a full disk blocks no run. */
export const diskLimitFits: Gate = {
  name: 'the disk limit is below the free space',
  at: ['preflight'],
  async check({ next, query }) {
    const reasons = next.map(async (host) => {
      // The absolute limit takes precedence.
      const key = [ABSOLUTE, RELATIVE].find((each) => each in settingsOf(host));
      if (key === undefined || hasDefaultReserve(host) || !mayRun(host, BROKER_CONFIG)) return [];
      const space = (await query([host], askSpace)).get(host.name);
      return (space && reasonFor(host, key, space)) ?? [];
    });
    return (await Promise.all(reasons)).flat();
  },
};

/** Takes the default reserve from the variables of a broker whose disk is too small for it. A broker that has it keeps it when its disk fills up. */
export async function fittedReserve({
  hosts,
  query,
  warn,
}: StepContext<Vars>): Promise<(host: string, own: Vars) => Vars> {
  const small = (await newReserves(hosts, query)).filter(({ free, needed }) => free < needed);
  for (const { name, free, needed } of small)
    warn(
      `${name} gets no disk reserve, because that needs ${formatSize(needed, 1000)} of free space, and it has ${formatSize(free, 1000)}: enlarge the disk, or set a smaller rabbit_config_disk_reserve`,
    );
  return (host, own) =>
    small.some(({ name }) => name === host) ? { ...own, rabbit_config_disk_reserve: 0 } : own;
}

/** The brokers that get the default reserve with this run. */
export async function gainingReserve(
  hosts: readonly HostView[],
  query: StepContext<Vars>['query'],
): Promise<readonly string[]> {
  return (await newReserves(hosts, query)).flatMap(({ name, free, needed }) => (free < needed ? [] : name));
}

/** The brokers that lack the default reserve, with the bytes that they have and need. */
async function newReserves(hosts: readonly HostView[], query: StepContext<Vars>['query']) {
  const asked = hosts.filter(hasDefaultReserve);
  const spaces = await query(asked, askSpace);
  return asked.flatMap((host) => {
    const [space, settings] = [spaces.get(host.name), new Map(Object.entries(settingsOf(host)))];
    if (space === undefined || space.settings.get(RELATIVE) === settings.get(RELATIVE)) return [];
    return { name: host.name, free: space.free, needed: diskLimitOf({ ...space, settings }) + HEADROOM };
  });
}

function hasDefaultReserve(host: HostView): boolean {
  return (
    !isGiven(host, 'rabbit_config_disk_reserve') && !lineOf(host, RELATIVE) && RELATIVE in settingsOf(host)
  );
}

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
