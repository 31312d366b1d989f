import type { RoleSettings, VarsOf } from '../../../../lib/index.ts';
import type { Cluster } from '../cluster.ts';
import { derivedDefaults } from '../derived.ts';
import { isGiven } from '../given.ts';
import { configSchema } from './config-schema.ts';
import { joinSchema, vars } from './join-schema.ts';

export { vars };

export type Vars = VarsOf<typeof vars>;

export const joinSettings = {
  ...joinSchema,
  defaults: derivedDefaults({
    rabbit_failover: (_, cluster) => (canFailOverFast(cluster) ? 'fast' : 'standard'),
  }),
} as const satisfies RoleSettings<typeof vars>;

/** After a stall, only a majority that pauses the other brokers keeps the cluster whole. All hosts need the same value. */
function canFailOverFast({ brokers, proxies }: Cluster): boolean {
  const handlings = brokers.map(
    ({ setting }) =>
      setting(configSchema, 'rabbit_config_settings')['cluster_partition_handling'] ??
      setting(configSchema, 'rabbit_config_partition_handling'),
  );
  const isDeclined = [...brokers, ...proxies].some(
    (host) => isGiven(host, 'rabbit_failover') && host.setting(joinSchema, 'rabbit_failover') === 'standard',
  );
  return brokers.length >= 3 && !handlings.includes('ignore') && !isDeclined;
}
