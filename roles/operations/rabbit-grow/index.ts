import {
  defineOperation,
  type Layout,
  type NoVars,
  PlayError,
  type StepContext,
  step,
  type Task,
  until,
} from '../../../lib/index.ts';
import { warnAboutOthers } from '../../domain/haproxy/settings.ts';
import { growthScript, parseGrowth, synchronised } from '../../domain/rabbitmq/facts/growth.ts';
import { askHealth, type Health, queueTitle } from '../../domain/rabbitmq/facts/health.ts';
import { afterJoining } from '../../domain/rabbitmq/rules/queue-members.ts';
import {
  type MembersWant,
  membersComplete,
  newMembers,
} from '../../domain/rabbitmq/tasks/members-complete.ts';
import { params } from './params.ts';
import { rebalanced } from './tasks.ts';

export { inventoryPlay } from '../../../lib/index.ts';
export { readyToGrow } from './gates.ts';

/** Gives a new member of the cluster its share of the queues. */
export const rabbitGrow = defineOperation({
  name: 'rabbit-grow',
  description: 'Gives a new member of the cluster its share of the queues, and waits until they are in sync.',
  params,
  validate({ node }, _hosts, { playHosts }) {
    if (!playHosts.some(({ name }) => name === node)) {
      throw new Error(`node is ${node}, which is not a host of this play`);
    }
  },
  steps: ({ node: newHost, within, rebalance }) => [
    step('give the node its share of the queues', (context) => {
      warnAboutOthers(context, 'proxies', `add a server for ${newHost}`);
      return onOldMember(context, newHost, (node, health) => {
        // In check mode the node has not joined, and the new members don't exist, so there is nothing to wait for.
        const predicted = (now: Health) => afterJoining(now, [node]);
        const members: MembersWant = context.check ? { node, predicted } : { node };
        const coming = context.check ? newMembers(health, members).map(({ queue }) => queueTitle(queue)) : [];
        return [
          membersComplete(members, { timeLimit: 1800 }),
          ...(context.check ? [] : [waitForAll(node, within)]),
          ...(rebalance ? [rebalanced({ node, coming })] : []),
        ];
      });
    }),
  ],
});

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

/** Runs the tasks for the whole cluster on one of the old members. */
async function onOldMember(
  { hosts, playHosts, query, check }: StepContext<NoVars>,
  newHost: string,
  tasks: (node: string, health: Health) => readonly Task[],
): Promise<Layout<NoVars>> {
  const views = await query(playHosts, askHealth);
  const running = (host: string): Health | undefined =>
    views.get(host)?.running ? views.get(host) : undefined;
  const node = running(newHost)?.node;
  const oldMember = hosts.find(({ name }) => name !== newHost && running(name));
  const health = oldMember && running(oldMember.name);
  if (node === undefined || oldMember === undefined || health === undefined) {
    if (check) return () => [];
    throw new PlayError({
      kind: 'failed',
      what: node === undefined ? `the broker of ${newHost} does not run` : 'no other broker runs',
      next: 'systemctl status rabbitmq-server',
      where: { host: newHost },
    });
  }
  return ({ name }) => (name === oldMember.name ? tasks(node, health) : []);
}
