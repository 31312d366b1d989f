import type { Gate } from '../../../lib/index.ts';
import { askBroker } from '../../domain/rabbitmq/facts/snapshot.ts';
import { obstacles } from '../../domain/rabbitmq/gates/cluster.ts';
import { noDrainedPlayHosts } from '../../domain/rabbitmq/gates/drained.ts';
import { PARTIAL_CLUSTER } from '../../domain/self-contained-steps.ts';

/**
 * A gate that checks the cluster's health before a host joins. The new host itself is ignored: a killed run may have
 * left it half joined.
 */
export function readyToGrow(host: string): Gate {
  return {
    name: `the cluster is healthy before ${host} joins`,
    allow: PARTIAL_CLUSTER,
    at: ['before'],
    async check(context) {
      const drained = await noDrainedPlayHosts.check(context);
      if (drained.length > 0) return drained;
      const newNode = (await context.query([{ name: host }], askBroker)).get(host);
      if (newNode === undefined) return [`${host} can't be reached`];
      const playHosts = context.playHosts.filter(({ name }) => name !== host);
      return obstacles({ query: context.query, playHosts }, 'scale-out', [newNode.node]);
    },
  };
}
