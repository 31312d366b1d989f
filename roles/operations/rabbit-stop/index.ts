import { dirname } from 'node:path';
import {
  defineOperation,
  directory,
  file,
  type Gate,
  type NoVars,
  type StepContext,
  step,
} from '../../../lib/index.ts';
import { bookkeeping } from '../../domain/markers/out-of-service.ts';
import { brokerStopped } from '../../domain/rabbitmq/boot/broker-stopped.ts';
import { askEvidence, type Evidence } from '../../domain/rabbitmq/boot/evidence.ts';
import { keepsRetries } from '../../domain/rabbitmq/dead-letters/gate.ts';
import { definitionsFirst } from '../../domain/rabbitmq/entities/definitions-saved.ts';
import { runningHosts } from '../../domain/rabbitmq/health/gates.ts';
import { askHealth } from '../../domain/rabbitmq/health/health.ts';
import { restartable } from '../../domain/rabbitmq/node/unpackaged-gates.ts';
import { readStates, stateRefusals } from '../../domain/rabbitmq/states/read.ts';
import { STOP_RECORD } from '../../domain/rabbitmq/states/start-conditions.ts';
import { replacing } from '../../domain/replacing.ts';
import { CLUSTER_ROLE, PARTIAL_CLUSTER } from '../../domain/self-contained-steps.ts';
import { type Placed, stopOrder } from './order.ts';

/** Stops a whole cluster, one node at a time, and records the order. */
export const rabbitStop = defineOperation({
  name: 'rabbit-stop',
  ...CLUSTER_ROLE,
  description: 'Stops a whole cluster, one node at a time, and records the order.',
  params: {
    type: 'object',
    additionalProperties: false,
    properties: replacing(['rabbit_stop_', 'stop_'], {
      record: {
        type: 'string',
        pattern: '^/.+',
        default: STOP_RECORD,
        description: 'The file on each host that records the stop order.',
      },
    }),
  },
  gates: () => [restartable(), keepsRetries],
  steps: ({ record }) => [
    step('record the order', async (context) => {
      const order = await orderOf(context);
      // If no node runs, there is nothing to stop, and the record of the earlier stop is still right.
      if (order === undefined) return;
      const content = `${JSON.stringify({ order: order.map(({ node }) => node) }, null, 2)}\n`;
      return () => [
        bookkeeping(directory({ path: dirname(record), mode: '0755' })),
        bookkeeping(file({ path: record, content, mode: '0644' })),
      ];
    }),
    step('stop the brokers', async (context) => {
      const order = await orderOf(context);
      if (order === undefined) return;
      context.report({
        title: 'stop order of the cluster',
        text: order.map(({ host, node }, i) => `${i + 1}. ${node} on ${host}`).join('\n'),
        data: { order },
      });
      // All tasks belong to one host, so that they run one after another.
      const [first] = context.hosts;
      const tasks = [...definitionsFirst(context, await runningHosts(context)), ...order.map(stopTask)];
      return ({ name }) => (name === first?.name ? tasks : []);
    }),
  ],
});

/** A gate that rejects a partitioned cluster, which would stay partitioned after a restart. */
export const noPartition: Gate = {
  name: 'no network partition',
  allow: PARTIAL_CLUSTER,
  at: ['before'],
  async check(context) {
    const refused = stateRefusals(await readStates(context, context.playHosts), () => 'stop-cluster');
    return refused.length === 0 ? [] : [...refused, 'to stop the cluster anyway, add --force'];
  },
};

function stopTask({ host, node }: Placed) {
  return brokerStopped({ node }, { on: host, timeLimit: 660 });
}

/** All nodes in the order to stop them; undefined if none runs. */
async function orderOf({ hosts, query }: StepContext<NoVars>): Promise<readonly Placed[] | undefined> {
  const [evidence, health] = await Promise.all([query(hosts, askEvidence), query(hosts, askHealth)]);
  if (!evidence.values().some(isUp)) return undefined;
  const ram = health.values().find((view) => view?.running)?.ram ?? ramOf([...evidence.values()]);
  const nodes = [...evidence].map(([host, { node }]) => ({ host, node }));
  return stopOrder(nodes, ram);
}

function isUp({ unit }: Evidence): boolean {
  return unit !== 'inactive' && unit !== 'failed';
}

/** The ram nodes, according to the disks. */
function ramOf(disks: readonly Evidence[]): readonly string[] {
  return [...new Set(disks.flatMap(({ members, disc }) => members.filter((node) => !disc.includes(node))))];
}
