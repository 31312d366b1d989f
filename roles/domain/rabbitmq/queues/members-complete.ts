import { defineTask, lines, type Task, until } from '../../../../lib/index.ts';
import { resource, resourceNames } from '../../resources.ts';
import { askQueues, type Health, queueTitle } from '../health/health.ts';
import { underLock } from '../node/commands.ts';
import { caughtUp, growthScript, parseGrowth } from './growth.ts';
import { addMembers } from './members.ts';
import { missingMembers, type NewMember } from './placement.ts';

export interface MembersWant {
  /** Add members only on this node. Default: on all nodes. */
  readonly node?: string | undefined;
  /** The cluster with the changes that other tasks have not made yet, as in check mode. */
  readonly predicted?: ((health: Health) => Health) | undefined;
}

/** Quorum queues and streams have as many members as they should have, as far as there are nodes without one. */
export const membersComplete = defineTask<MembersWant, Health>({
  name: 'queue-members',
  title: ({ node }) =>
    `quorum queues and streams have their members${node === undefined ? '' : ` on ${node}`}`,
  resources: (want) => [resource(nameOf(want), 'complete')],
  fact: () => askQueues,
  diff(health, want, pending) {
    // An earlier task would have completed them on all nodes.
    if (
      want.node !== undefined &&
      pending.some((each) => resourceNames(each, 'complete').includes(nameOf({})))
    )
      return [];
    return newMembers(health, want).map(({ queue, node }) => ({
      what: queueTitle(queue),
      to: `a member on ${node}`,
    }));
  },
  apply: (want, _changes, health) => lines(underLock, ...addMembers(newMembers(health, want))),
});

/** The members that {@link membersComplete} would add. */
function newMembers(health: Health, { node, predicted }: MembersWant): readonly NewMember[] {
  return missingMembers(predicted ? predicted(health) : health, node);
}

function nameOf({ node = 'all nodes' }: MembersWant): string {
  return `quorum members on ${node}`;
}

/** Waits until the members on a node are in sync with their leaders. Only then do they make a queue safer. */
export function membersReady(node: string): Task {
  return until({
    that: `all queue members on ${node} are in sync`,
    probe: growthScript(node),
    holds: (reply) => caughtUp(parseGrowth(reply)),
    within: 900,
    every: 2,
    next: 'check the listed queues, then run it again',
  });
}
