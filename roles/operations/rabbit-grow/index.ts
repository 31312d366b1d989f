import {
  defineOperation,
  type Gate,
  type NoVars,
  type StepContext,
  step,
  type Task,
  until,
} from '../../../lib/index.ts';
import { failedError } from '../../domain/errors.ts';
import { healthOf, obstacles } from '../../domain/rabbitmq/health/gates.ts';
import type { Health } from '../../domain/rabbitmq/health/health.ts';
import { getsFirstLeader } from '../../domain/rabbitmq/leaders/balance.ts';
import { balanceSteps, noteRestarts } from '../../domain/rabbitmq/leaders/steps.ts';
import { noDrainedPlayHosts } from '../../domain/rabbitmq/maintenance/drained.ts';
import { askBroker } from '../../domain/rabbitmq/node/snapshot.ts';
import { growthScript, parseGrowth, synchronised } from '../../domain/rabbitmq/queues/growth.ts';
import { type MembersWant, membersComplete } from '../../domain/rabbitmq/queues/members-complete.ts';
import { afterJoining } from '../../domain/rabbitmq/queues/placement.ts';
import { replacing } from '../../domain/replacing.ts';
import { CLUSTER_ROLE, PARTIAL_CLUSTER } from '../../domain/self-contained-steps.ts';
import { warnAboutOthers } from '../../domain/settings/haproxy.ts';

export { inventoryPlay } from '../../../lib/index.ts';

/** Adds queue replicas to a new cluster member. */
export const rabbitGrow = defineOperation({
  name: 'rabbit-grow',
  ...CLUSTER_ROLE,
  description: 'Adds queue replicas to a new broker, and waits until they are synchronized.',
  params: {
    type: 'object',
    additionalProperties: false,
    required: ['node'],
    properties: replacing(['rabbit_grow_'], {
      node: {
        type: 'string',
        minLength: 1,
        description: 'The new broker, by its name in the inventory.',
      },
      within: {
        type: 'integer',
        minimum: 1,
        default: 900,
        description: 'Seconds to wait until the new replicas are synchronized.',
      },
      rebalance: {
        type: 'boolean',
        default: true,
        description: 'Rebalance the queue leaders if the new node leads no queue.',
      },
    }),
  },
  validate({ node }, _hosts, { playHosts }) {
    if (!playHosts.some(({ name }) => name === node)) {
      throw new Error(`node is ${node}, which is not a host of this play`);
    }
  },
  steps: ({ node: newHost, within, rebalance }) => [
    step('give the node its share of the queues', async (context) => {
      warnAboutOthers(context, 'proxies', `add a server for ${newHost}`);
      const joined = await joinedOf(context, newHost);
      if (joined === undefined) return;
      const { node, acting, members } = joined;
      const tasks = [
        membersComplete(members, { timeLimit: 1800 }),
        ...(context.check ? [] : [waitForAll(node, within)]),
      ];
      return ({ name }) => (name === acting ? tasks : []);
    }),
    step('see whether the node leads a queue', async (context) => {
      const joined = rebalance ? await joinedOf(context, newHost) : undefined;
      if (joined !== undefined) await noteRestarts(context, await getsFirstLeader(context, joined.node));
    }),
    ...balanceSteps<NoVars>(false),
  ],
});

/** The old member that acts for the whole cluster, and what the new node is to get. Undefined only in check mode. */
async function joinedOf(context: StepContext<NoVars>, newHost: string) {
  const { hosts, check } = context;
  const running = new Map([...(await healthOf(context))].filter(([, view]) => view.running));
  const node = running.get(newHost)?.node;
  const acting = hosts.find(({ name }) => name !== newHost && running.has(name))?.name;
  const health = running.get(acting ?? '');
  if (node === undefined || acting === undefined || health === undefined) {
    if (check) return undefined;
    throw failedError(node === undefined ? `the broker of ${newHost} does not run` : 'no other broker runs', {
      next: 'systemctl status rabbitmq-server',
      where: { host: newHost },
    });
  }
  // In check mode the node has not joined, and the new members don't exist, so there is nothing to wait for.
  const predicted = (now: Health) => afterJoining(now, [node]);
  const members: MembersWant = check ? { node, predicted } : { node };
  return { node, acting, members };
}

function waitForAll(node: string, within: number): Task {
  return until({
    that: `all queue members on ${node} are in sync`,
    probe: growthScript(node),
    holds: (reply) => synchronised(parseGrowth(reply)),
    within,
    every: 2,
    next: `check the listed queues, then run it again with more time: -e within=${within * 4}`,
  });
}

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
