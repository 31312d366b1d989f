import { defineTask, lines, type TaskType } from '../../../../lib/index.ts';
import { resource } from '../../resources.ts';
import { askQueues, type Health, type QueueHealth, queueTitle } from '../health/health.ts';
import type { NodeWant } from '../membership/forgotten.ts';
import { underLock } from '../node/commands.ts';
import { removeMembers } from './members.ts';

/** Removes all members of quorum queues and streams from a node, except the only member of a queue. */
export const withoutMembersType: TaskType<NodeWant, Health> = {
  name: 'without-members',
  title: ({ node }) => `no quorum queue or stream has a member on ${node}`,
  resources: ({ node }) => [resource(`quorum members on ${node}`, 'none')],
  fact: () => askQueues,
  diff: ({ queues }, { node }) =>
    queuesToShrink(queues, node).map((queue) => ({
      what: queueTitle(queue),
      from: `a member on ${node}`,
      to: 'none',
    })),
  apply: ({ node }, _changes, { queues }) =>
    lines(underLock, removeMembers(queuesToShrink(queues, node), node)),
};

export const withoutMembers = defineTask(withoutMembersType);

function queuesToShrink(queues: readonly QueueHealth[] | null, node: string): readonly QueueHealth[] {
  return (queues ?? []).filter(
    ({ type, members }) => type !== 'classic' && members.length > 1 && members.includes(node),
  );
}
