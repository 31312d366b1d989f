import type { HostView, StepContext } from '../../../lib/index.ts';
import { withClusterAddresses } from '../cluster-address/resolve.ts';
import { askPrivatePorts } from '../rabbitmq/network/private-ports.ts';
import { configSettings } from '../settings/rabbitmq/config.ts';
import { joinSettings } from '../settings/rabbitmq/join.ts';
import { DISTRIBUTION_KEY } from '../settings/rabbitmq/listeners.ts';

/**
 * A running broker whose private ports are not on its cluster address. Other nodes and RabbitMQ's tools connect to the host name in
 * its node name, so that name keeps the old address until the broker restarts.
 */
export interface Move {
  readonly from: string;
  readonly to: string;
  /** Nothing reaches the old address by that name any more, so the broker can't be drained. */
  readonly isUnreachable: boolean;
}

/** By host. */
export async function movesOf(
  context: Pick<StepContext<unknown>, 'query' | 'group'>,
  hosts: readonly HostView[],
): Promise<ReadonlyMap<string, Move>> {
  const named = hosts.filter(
    ({ setting }) =>
      setting(joinSettings, 'rabbit_hosts_entries') &&
      !(DISTRIBUTION_KEY in setting(configSettings, 'rabbit_config_settings')),
  );
  const [addressed, ports] = await Promise.all([
    withClusterAddresses(context, named, 'ssh'),
    context.query(named, askPrivatePorts),
  ]);
  return new Map(
    addressed.flatMap(({ name, address: to }) => {
      const { bound: from = to, isUnreachable = false } = ports.get(name) ?? {};
      return from === to ? [] : [[name, { from, to, isUnreachable }] as const];
    }),
  );
}
