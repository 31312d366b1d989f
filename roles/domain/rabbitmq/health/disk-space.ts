import { defineFact, type HostView, sh } from '../../../../lib/index.ts';
import { fieldsOf } from '../../fields.ts';
import { configSettings } from '../../settings/rabbitmq/config.ts';
import { setNode } from '../node/commands.ts';
import { printSettings } from '../node/config-files.ts';
import { setFolders } from '../node/data-folder.ts';

export const ABSOLUTE = 'disk_free_limit.absolute';
export const RELATIVE = 'disk_free_limit.relative';
export const MEMORY = 'total_memory_available_override_value';
const DEFAULT_LIMIT = 50e6;

/** Sizes are in bytes, or NaN if they are unknown. */
export interface Space {
  /** On the file system of the broker's data directory. */
  readonly free: number;
  readonly memory: number;
  /** The settings that decide the limit. */
  readonly settings: ReadonlyMap<string, string>;
}

export const askSpace = defineFact<Space>({
  name: 'free disk space of the broker',
  script: sh`${setNode}
${setFolders}
until [ -d "$d" ]; do d=$(dirname -- "$d"); done
df -kP -- "$d"
grep -s '^MemTotal:' /proc/meminfo || :
${printSettings(ABSOLUTE, RELATIVE, MEMORY)}`,
  parse: ({ stdout }) => ({
    free: 1024 * Number(/(\d+) +\d+% /.exec(stdout)?.[1]),
    memory: 1024 * Number(/^MemTotal: *(\d+)/m.exec(stdout)?.[1]),
    settings: fieldsOf(stdout.replaceAll(' = ', '=')),
  }),
});

/** The line of rabbitmq.conf for `rabbit_config_disk_reserve`. There is none if the user's own settings have a limit. */
export function reserveLine(
  reserve: number | undefined,
  settings: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
  if (!reserve || ABSOLUTE in settings || RELATIVE in settings) return {};
  // RabbitMQ requires a decimal point.
  return { [RELATIVE]: Number.isInteger(reserve) ? reserve.toFixed(1) : String(reserve) };
}

/** The inventory's settings for rabbitmq.conf, with its disk limit. */
export function settingsOf({ setting }: HostView): Readonly<Record<string, string>> {
  const given = setting(configSettings, 'rabbit_config_settings');
  return { ...given, ...reserveLine(setting(configSettings, 'rabbit_config_disk_reserve'), given) };
}

/** The free space below which the broker raises an alarm. The absolute limit takes precedence. */
export function diskLimitOf({ memory, settings }: Pick<Space, 'memory' | 'settings'>): number {
  const [absolute, relative, override] = [ABSOLUTE, RELATIVE, MEMORY].map((key) => settings.get(key));
  if (absolute !== undefined) return bytesOf(absolute);
  if (relative === undefined) return DEFAULT_LIMIT;
  return Number(relative) * (override === undefined ? memory : bytesOf(override));
}

/** In rabbitmq.conf, `GB` is decimal, while `G`, `Gi` and `GiB` are binary. NaN for other text, which the broker's own check rejects. */
function bytesOf(size: string): number {
  const [, amount, prefix, suffix] = /^(\d+)(?:([KMGTP])(I?B?))?$/.exec(size.trim().toUpperCase()) ?? [];
  return Number(amount) * (suffix === 'B' ? 1000 : 1024) ** (prefix ? 'KMGTP'.indexOf(prefix) + 1 : 0);
}
