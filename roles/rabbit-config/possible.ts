import type { Gate } from '../../lib/index.ts';
import { brokersOf } from '../domain/rabbitmq/brokers.ts';
import type { Snapshot } from '../domain/rabbitmq/facts/snapshot.ts';
import { configSettings, type Vars } from '../domain/settings/rabbitmq/config.ts';
import { varsOf } from '../domain/vars-of.ts';
import { isConfWritten } from './emptied.ts';
import { readEnv, refuseMixture } from './inter-node.ts';
import { askPartitionFiles } from './partition-files.ts';
import { refuseOld } from './refuse-old.ts';

/** The running brokers can get the configuration in the variables. */
export const possibleConfig: Gate = {
  name: 'the brokers support the configuration',
  at: ['preflight'],
  async check(context) {
    const files = await context.query(context.next, askPartitionFiles);
    const managed = context.next
      .map((host) => ({ ...host, vars: varsOf<Vars>(host, configSettings) }))
      .filter(({ name, vars }) => isConfWritten(vars, files.get(name)));
    if (managed.length === 0) return [];
    const [nodes, tls] = await Promise.all([brokersOf(context), context.query(managed, readEnv)]);
    refuseConfig(managed, nodes, tls);
    return [];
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
): void {
  for (const { name, vars: own } of managed) {
    refuseOld(name, own, nodes.get(name)?.live?.version);
    refuseMixture(name, nodes.get(name), tls.get(name) ?? false, own.rabbit_config_tls_inter_node);
  }
}
