import {
  defineHandoff,
  defineOperation,
  type NoVars,
  type RoleUse,
  type StepContext,
  service,
  step,
  type Task,
} from '../../../lib/index.ts';
import { brokerNamed } from '../../domain/haproxy/facts/servers.ts';
import { serverDrained } from '../../domain/haproxy/tasks/server-drained.ts';
import { brokerStopped } from '../../domain/rabbitmq/boot/broker-stopped.ts';
import { deadLettersHandedOver } from '../../domain/rabbitmq/dead-letters/handover.ts';
import { definitionsFirst } from '../../domain/rabbitmq/entities/definitions-saved.ts';
import type { Health } from '../../domain/rabbitmq/health/health.ts';
import { hasMaintenance, maintenance } from '../../domain/rabbitmq/maintenance/task.ts';
import { forgotten } from '../../domain/rabbitmq/membership/forgotten.ts';
import { BROKER_SERVICE } from '../../domain/rabbitmq/node/commands.ts';
import { isRunning } from '../../domain/rabbitmq/node/snapshot.ts';
import { restartable } from '../../domain/rabbitmq/node/unpackaged-gates.ts';
import { membersReady } from '../../domain/rabbitmq/queues/members-complete.ts';
import { withoutMembers } from '../../domain/rabbitmq/queues/without-members.ts';
import { notTheLastServer } from '../../domain/rolling/brokers/last-server.ts';
import { CLUSTER_ROLE, selfContainedSteps } from '../../domain/self-contained-steps.ts';
import { warnAboutOthers } from '../../domain/settings/haproxy.ts';
import { forgetDrain, refuseInPlay } from '../support/leaving.ts';
import { leavesDeadLetters, readLeavingNode } from './gates.ts';
import { isOurs, type LeavingNode } from './leaver.ts';
import { membersKept } from './members-kept.ts';
import { appStopped, reset } from './membership.ts';
import { reasonsAgainst, transientQueueWarnings } from './reasons.ts';
import { stay } from './stay.ts';

export { inventoryPlay } from '../../../lib/index.ts';
export { mayLeave } from './gates.ts';
export { queueTable } from './queue-table.ts';

/** Stops the proxies from sending new clients to a broker. For a play on the proxies. */
export function noNewClients(node: string): RoleUse {
  return selfContainedSteps('clients', [
    step('drain the server', (context) => {
      const drained = serverDrained(brokerNamed(context, node));
      return () => [drained];
    }),
  ]);
}

/**
 * The host whose broker makes all changes. If it fails, no other host may continue: the node would be removed although its clients
 * and queues are still there.
 */
const actingHost = defineHandoff<string | undefined>({
  name: 'acting host',
  from: 'the operation rabbit-leave',
  scope: 'play',
});

/** Removes a running or lost node from its cluster. For a play on the brokers that stay. */
export const rabbitLeave = defineOperation({
  name: 'rabbit-leave',
  ...CLUSTER_ROLE,
  description: 'Removes a running or dead broker from its cluster.',
  params: {
    type: 'object',
    additionalProperties: false,
    required: ['node'],
    properties: {
      node: {
        type: 'string',
        minLength: 1,
        replaces: ['rabbit_leave_host'],
        description:
          'The host to remove, by its name in the inventory. The play must run on the remaining hosts only.',
      },
      lose: {
        type: 'array',
        items: { type: 'string' },
        default: [],
        description: 'Queues that exist only on the broker being removed, and that you agree to lose.',
      },
      proxy_group: {
        type: 'string',
        default: 'proxies',
        description: 'The inventory group of the proxies.',
      },
    },
  },
  gates: ({ node, proxy_group }) => [
    restartable(node),
    notTheLastServer(node, proxy_group),
    leavesDeadLetters(node),
  ],
  validate: ({ node }, _hosts, { playHosts }) => refuseInPlay(playHosts, node),
  steps: ({ node, lose, proxy_group }) => [
    step('move queues and clients away', async (context) => {
      const state = await readLeavingNode(context, node);
      if (state === undefined) return noneAnswers(context);
      const { leavingNode, views } = state;
      const cluster = [...views.values()][0]?.members ?? [];
      warnOf(leavingNode, cluster, context);
      for (const text of transientQueueWarnings([...views.values()][0], leavingNode)) context.warn(text);
      warnAboutOthers(context, proxy_group, `remove the server of ${node}`);
      const acting = context.hosts.find(({ name }) => views.has(name))?.name;
      context.handOff(actingHost, acting);
      const tasks = [
        ...(leavingNode.member ? definitionsFirst(context, [...views.keys()]) : []),
        ...preparation(leavingNode, cluster, context.check ? [] : nodesToAwait(leavingNode, views)),
      ];
      return ({ name }) => (name === acting ? tasks : []);
    }),
    // Clients may have declared queues on the node until maintenance mode closed their connections.
    step('remove the node', async (context) => {
      const state = await readLeavingNode(context, node);
      if (state === undefined) return noneAnswers(context);
      const { leavingNode, views } = state;
      const reasons = context.check ? [] : reasonsAgainst([...views.values()], leavingNode, lose);
      const tasks =
        reasons.length > 0
          ? await stay(context, leavingNode, reasons, proxy_group)
          : removal(leavingNode, [...views.values()][0]?.members ?? []);
      const acting = await context.received(actingHost, () => undefined);
      return ({ name }) => (name === acting ? tasks : []);
    }),
    forgetDrain(node, 'broker'),
  ],
});

/** Whether the leaving node runs and may be changed. */
function runs(leavingNode: LeavingNode, cluster: readonly string[]): boolean {
  const { snapshot } = leavingNode;
  return snapshot !== undefined && isRunning(snapshot) && isOurs(leavingNode, cluster);
}

/** Gives queues other members, then closes the node's client connections. */
function preparation(
  leavingNode: LeavingNode,
  cluster: readonly string[],
  awaited: readonly string[],
): readonly Task[] {
  const { host, node, member, up, snapshot } = leavingNode;
  if (node === undefined) return [];
  // A node that is cut off can hand nothing over.
  const drains = (up || !member) && runs(leavingNode, cluster) && hasMaintenance(snapshot?.live?.version);
  // A broker with a full disk can crash in the attempt, which closes its connections too.
  const mayCrash = snapshot?.live?.alarms?.length ? { ignoreFailure: true } : {};
  return [
    ...(member ? [membersKept({ node }), ...awaited.map(membersReady)] : []),
    ...(drains ? [deadLettersHandedOver(host), maintenance({ node }, { on: host, ...mayCrash })] : []),
  ];
}

/** Removes the node. The fact of each task shows whether an earlier run did it already. */
function removal(leavingNode: LeavingNode, cluster: readonly string[]): readonly Task[] {
  const { host, node, member } = leavingNode;
  if (node === undefined) return [];
  const on = { on: host };
  return [
    ...(member ? [withoutMembers({ node })] : []),
    ...(runs(leavingNode, cluster) ? [appStopped({ node }, on)] : []),
    forgotten({ node }),
    ...(isOurs(leavingNode, cluster)
      ? [
          reset({ node }, on),
          brokerStopped({ node }, on),
          service({ name: BROKER_SERVICE, enabled: false }, on),
        ]
      : []),
  ];
}

/** Nodes that may have got replacement members, in this run or in one that was killed. */
function nodesToAwait({ node }: LeavingNode, views: ReadonlyMap<string, Health>): readonly string[] {
  const [view] = views.values();
  if (node === undefined) return [];
  const holds = view?.queues?.some(({ type, members }) => type !== 'classic' && members.includes(node));
  return holds ? (view?.up.filter((name) => name !== node) ?? []) : [];
}

function noneAnswers({ check }: StepContext<NoVars>): void {
  if (!check) throw new Error('none of the remaining brokers answers, so none can forget the leaving node');
}

function warnOf(leavingNode: LeavingNode, cluster: readonly string[], { warn }: StepContext<NoVars>): void {
  const { host, snapshot } = leavingNode;
  if (snapshot === undefined) {
    warn(`${host} can't be reached: when it is back, run this again to stop its broker and reset its data`);
  } else if (!isOurs(leavingNode, cluster)) {
    warn(`${host} runs a standalone broker, which is not changed`);
  }
}
