import { defineFact, type Gate, type HostView, sh } from '../../lib/index.ts';
import { setNode } from '../domain/rabbitmq/scripts/commands.ts';
import { setFolders } from '../domain/rabbitmq/scripts/data-folder.ts';
import { BROKER_CONFIG, mayRun } from '../domain/role-parts.ts';
import { configSettings } from '../domain/settings/rabbitmq/config.ts';
import { lineOf } from '../domain/settings/rabbitmq/partition-handling.ts';
import { CONF } from './paths.ts';

const ABSOLUTE = 'disk_free_limit.absolute';
const RELATIVE = 'disk_free_limit.relative';

/** The line of rabbitmq.conf for `rabbit_config_disk_reserve`. There is none if the user's own settings have a limit. */
export function reserveLine(
  reserve: number | undefined,
  settings: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
  if (reserve === undefined || ABSOLUTE in settings || RELATIVE in settings) return {};
  // RabbitMQ requires a decimal point.
  return { [RELATIVE]: Number.isInteger(reserve) ? reserve.toFixed(1) : String(reserve) };
}

function settingsOf({ setting }: HostView): Readonly<Record<string, string>> {
  const given = setting(configSettings, 'rabbit_config_settings');
  return { ...given, ...reserveLine(setting(configSettings, 'rabbit_config_disk_reserve'), given) };
}

/** Sizes are in bytes, or NaN if they are unknown. */
interface Space {
  /** On the file system of the broker's data directory. */
  readonly free: number;
  readonly memory: number;
  /** The lines of rabbitmq.conf that set the limit now. */
  readonly lines: readonly string[];
}

const askSpace = defineFact<Space>({
  name: 'free disk space of the broker',
  script: sh`${setNode}
${setFolders}
until [ -d "$d" ]; do d=$(dirname -- "$d"); done
df -kP -- "$d"
grep -hsE '^(MemTotal:|disk_free_limit\.)' /proc/meminfo ${CONF} || :`,
  parse: ({ stdout }) => ({
    free: 1024 * Number(/(\d+) +\d+% /.exec(stdout)?.[1]),
    memory: 1024 * Number(/^MemTotal: *(\d+)/m.exec(stdout)?.[1]),
    lines: stdout.match(/^disk_free_limit\..*/gm) ?? [],
  }),
});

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

function reasonFor(host: HostView, key: string, { free, memory, lines }: Space): string | undefined {
  const value = settingsOf(host)[key] ?? '';
  const variable = lineOf(host, key)?.variable ?? 'rabbit_config_disk_reserve';
  const override = lineOf(host, 'total_memory_available_override_value');
  const limit =
    key === ABSOLUTE ? bytesOf(value) : Number(value) * (override ? bytesOf(override.value) : memory);
  return limit >= free && !lines.includes(`${key} = ${value}`)
    ? `${host.name}: ${key} = ${value} is ${megabytes(limit)}, but only ${megabytes(free)} is free, which would block all publishers: lower the limit in ${variable}, or free disk space`
    : undefined;
}

/** In rabbitmq.conf, `GB` is decimal, while `G`, `Gi` and `GiB` are binary. NaN for other text, which the broker's own check rejects. */
function bytesOf(size: string): number {
  const [, amount, prefix, suffix] = /^(\d+)(?:([KMGTP])(I?B?))?$/.exec(size.trim().toUpperCase()) ?? [];
  return Number(amount) * (suffix === 'B' ? 1000 : 1024) ** (prefix ? 'KMGTP'.indexOf(prefix) + 1 : 0);
}

function megabytes(bytes: number): string {
  return `${Math.round(bytes / 1e6)} MB`;
}
