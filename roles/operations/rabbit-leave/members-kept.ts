import { defineTask, lines, type TaskType } from '../../../lib/index.ts';
import { askQueues, type Health, type QueueHealth, queueTitle } from '../../domain/rabbitmq/health/health.ts';
import type { NodeWant } from '../../domain/rabbitmq/membership/forgotten.ts';
import { underLock } from '../../domain/rabbitmq/node/commands.ts';
import { addMember } from '../../domain/rabbitmq/queues/members.ts';
import { type NewMember, placeMembers } from '../../domain/rabbitmq/queues/placement.ts';
import { resource } from '../../domain/resources.ts';

/**
 * Without this node, quorum queues and streams survive as many lost nodes as before. So they get a member on another
 * node before they lose the one here, as long as there are nodes without one.
 */
export const membersKeptType: TaskType<NodeWant, Health> = {
  name: 'members-kept',
  title: ({ node }) => `quorum queues and streams have enough members without ${node}`,
  resources: ({ node }) => [resource(`quorum members without ${node}`, 'enough')],
  fact: () => askQueues,
  diff: (health, { node }) =>
    replacements(health, node).map(({ queue, node: to }) => ({
      what: queueTitle(queue),
      to: `a member on ${to}`,
    })),
  apply: ({ node }, _changes, health) =>
    lines(underLock, ...replacements(health, node).map(({ queue, node: to }) => addMember(queue, to))),
};

export const membersKept = defineTask(membersKeptType);

/** Plans new members, on the nodes with the fewest members first. */
export function replacements({ up, draining, queues }: Health, leaving: string): readonly NewMember[] {
  const staying = up.filter((node) => node !== leaving && !draining.includes(node));
  return placeMembers(queues ?? [], staying, (queue) =>
    queue.members.includes(leaving) ? wanted(queue, staying.length) - (queue.members.length - 1) : 0,
  );
}

/** The wanted number of members. It is odd, since one more member would not survive more lost nodes. */
function wanted({ target, members }: QueueHealth, nodes: number): number {
  const most = Math.min(target ?? members.length, nodes);
  return most % 2 === 0 ? most - 1 : most;
}
