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
