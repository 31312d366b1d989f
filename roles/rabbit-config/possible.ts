import type { StepContext } from '../../lib/index.ts';
import { tooOldForPrivatePorts } from '../domain/host-names/private-ports.ts';
import { byHost, withHosts } from '../domain/per-host.ts';
import { brokersOf } from '../domain/rabbitmq/brokers.ts';
import type { Snapshot } from '../domain/rabbitmq/facts/snapshot.ts';
import { askInstalled } from '../domain/rabbitmq/install/installed.ts';
import type { Vars } from '../domain/settings/rabbitmq/config.ts';
import { joinSettings } from '../domain/settings/rabbitmq/join.ts';
import { hasPrivatePorts } from '../domain/settings/rabbitmq/listeners.ts';
import { plainVersion } from '../domain/versions.ts';
import { hostsWithConf } from './emptied.ts';
import type { PrefetchingGate } from './fitting-defaults.ts';
import { readEnv, refuseMixture } from './inter-node.ts';
import { refuseOld } from './refuse-old.ts';

/** The running brokers can get the configuration in the variables. */
export const possibleConfig: PrefetchingGate = {
  name: 'the brokers support the configuration',
  at: ['preflight'],
  prefetch: ({ next, query }) => query(next, readEnv),
  async check(context) {
    const managed = await hostsWithConf(context);
    if (managed.length === 0) return [];
    const [nodes, tls, tooOld] = await Promise.all([
      brokersOf(context),
      context.query(managed, readEnv),
      byHost(managed.filter(hasPrivatePorts), (host) => tooOldForPrivatePorts(context, host)),
    ]);
    refuseConfig(managed, nodes, tls);
    return withHosts(tooOld).map((why) => `${why}: set rabbit_config_private_ports: false`);
  },
};

/**
 * Refuses what the running brokers don't support, or can't change while they run.
 * @param tls whether each host has TLS between nodes
 * @throws PlayError
 */
export function refuseConfig(
  managed: readonly { readonly name: string; readonly vars: Vars }[],
  nodes: ReadonlyMap<string, Snapshot>,
  tls: ReadonlyMap<string, boolean>,
  versions?: ReadonlyMap<string, string>,
): void {
  for (const { name, vars: own } of managed) {
    refuseOld(name, own, nodes.get(name)?.live?.version ?? versions?.get(name));
    refuseMixture(name, nodes.get(name), tls.get(name) ?? false, own.rabbit_config_tls_inter_node);
  }
}

/** The installed versions of the stopped brokers with `rabbit_defer_start`, by host. */
export function versionsOf({ hosts, query }: StepContext<Vars>, nodes: ReadonlyMap<string, Snapshot>) {
  const stopped = hosts.filter(
    (host) => !nodes.get(host.name)?.live && host.setting(joinSettings, 'rabbit_defer_start'),
  );
  return byHost(stopped, async (host) => {
    const [name = ''] = host.setting(joinSettings, 'rabbit_packages');
    const broker = (await query([host], askInstalled(name))).get(host.name)?.broker;
    return broker && plainVersion(broker.version);
  });
}
