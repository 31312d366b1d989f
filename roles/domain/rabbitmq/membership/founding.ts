import type { HostView } from '../../../../lib/index.ts';
import { joinSettings } from '../../settings/rabbitmq/join.ts';

/** The variables that influence which host founds the cluster. */
export interface Founding {
  /** The host in `rabbit_seed`. It decides if the brokers' data doesn't. */
  readonly seed: string | undefined;
  /** Hosts whose data may be destroyed. */
  readonly givenUp: readonly string[];
  /** Users that don't count as data, because every cluster has them. */
  harmless(host: string): readonly string[];
}

export function foundingOf(hosts: readonly HostView[]): Founding {
  const seeds = hosts.map((host) => host.setting(joinSettings, 'rabbit_seed'));
  const isGivenUp = (host: HostView) =>
    host.setting(joinSettings, 'rabbit_allow_data_loss').includes(host.name);
  return {
    seed: seeds.find((seed) => seed !== undefined),
    givenUp: hosts.filter(isGivenUp).map(({ name }) => name),
    harmless: (name) => [
      'guest',
      hosts.find((host) => host.name === name)?.setting(joinSettings, 'rabbit_admin_user') ??
        joinSettings.vars.properties.rabbit_admin_user.default,
    ],
  };
}
