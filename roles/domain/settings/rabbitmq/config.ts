import type { HostView, RoleSettings, VarsOf } from '../../../../lib/index.ts';
import { derivedDefaults } from '../derived.ts';
import { configSchema, vars } from './config-schema.ts';

export { vars };

export type Vars = VarsOf<typeof vars>;

export const configSettings = {
  ...configSchema,
  defaults: derivedDefaults({
    rabbit_config_disk_reserve: (host) => (keepsConf(host) ? 0 : undefined),
  }),
} as const satisfies RoleSettings<typeof vars>;

/** Whether the inventory leaves rabbitmq.conf to others, and with it the private ports and the disk reserve. */
export function keepsConf({ setting }: HostView): boolean {
  return setting(configSchema, 'rabbit_config_keep').includes('/etc/rabbitmq/rabbitmq.conf');
}

/** The value of a line of rabbitmq.conf, and the variable that sets it. */
interface ConfiguredLine {
  readonly variable: string;
  readonly value: string;
}

/** The value of `cluster_partition_handling` in the variables. */
export function partitionHandlingOf(host: HostView): ConfiguredLine | undefined {
  const value = host.setting(configSettings, 'rabbit_config_partition_handling');
  if (value !== undefined && value !== 'keep') return { variable: 'rabbit_config_partition_handling', value };
  return lineOf(host, 'cluster_partition_handling');
}

/** Whether the inventory leaves `cluster_partition_handling` to the files of others. */
export function keepsPartitionHandling(host: HostView): boolean {
  return (
    host.setting(configSettings, 'rabbit_config_partition_handling') === 'keep' && !partitionHandlingOf(host)
  );
}

/** A line among `rabbit_config_settings`. */
export function lineOf(host: HostView, line: string): ConfiguredLine | undefined {
  const { [line]: value } = host.setting(configSettings, 'rabbit_config_settings');
  return value === undefined ? undefined : { variable: 'rabbit_config_settings', value };
}
