import { defineTask, lines, sh, type Task, until } from '../../../../lib/index.ts';
import { resource, resourceNames } from '../../resources.ts';
import { brokerWriter } from '../erlang/call.ts';
import { askQueues, type Health, queueTitle } from '../health/health.ts';
import { underLock } from '../node/commands.ts';
import { retried } from '../node/retry.ts';
import { caughtUp, growthScript, parseGrowth } from './growth.ts';
import { addMembers } from './members.ts';
import { missingMembers, type NewMember } from './placement.ts';
import { groupTitle, hasMajority, type MemberFault, memberFaults } from './raft.ts';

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

const repair = brokerWriter<[faults: readonly MemberFault[]]>('raft_repair:repair');

/** A group without a majority can't change its members. */
function repairable(health: Health): readonly MemberFault[] {
  return memberFaults(health).filter(({ group }) => hasMajority(group));
}

/**
 * Restarts the stopped members of Raft groups, and gives the stream coordinator a member on each node. A quorum queue's
 * member that has lost its data is removed, so run `membersComplete` afterwards.
 */
export const membersRunning = defineTask<Record<never, never>, Health>({
  name: 'raft-members',
  title: () => 'the members of Raft groups run',
  fact: () => askQueues,
  diff: (health) =>
    repairable(health).map(({ group, node, fault }) => ({
      what: `${groupTitle(group)} on ${node}`,
      from: fault,
      to: fault === 'obsolete' ? 'removed' : 'running',
    })),
  apply: (_want, _changes, health) => lines(underLock, retried(sh`( ${repair(repairable(health))} )`)),
});
