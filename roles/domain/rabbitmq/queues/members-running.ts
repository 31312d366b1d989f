import { defineTask, lines, sh } from '../../../../lib/index.ts';
import { brokerWriter } from '../erlang/call.ts';
import { askQueues, type Health } from '../health/health.ts';
import { underLock } from '../node/commands.ts';
import { retried } from '../node/retry.ts';
import { groupTitle, hasMajority, type MemberFault, memberFaults } from './raft.ts';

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
