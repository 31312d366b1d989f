import { type Health, type QueueHealth, queueTitle, type RaftGroup } from '../health/health.ts';

/** Anything that works only with a majority of its members. */
export type Group = RaftGroup | QueueHealth;

/** A member that a group lists without running it, lacks, or lists although its node has left the cluster. */
export interface MemberFault {
  readonly group: Group;
  readonly node: string;
  readonly fault: 'stopped' | 'missing' | 'obsolete';
}

/** Khepri, the stream coordinator, quorum queues and streams. */
function groupsOf({ groups = [], queues }: Health): readonly Group[] {
  return [...groups, ...(queues ?? []).filter(({ type }) => type !== 'classic')];
}

/** A group's name for messages. */
export function groupTitle(group: Group): string {
  if ('name' in group) return `${group.type} queue ${queueTitle(group)}`;
  return group.type === 'khepri' ? 'the metadata store (Khepri)' : 'the stream coordinator';
}

/** Whether more than half of the members run, without the members on these nodes. */
export function hasMajority(
  { members, online }: Pick<Group, 'members' | 'online'>,
  without: readonly string[] = [],
): boolean {
  return online.filter((node) => !without.includes(node)).length > members.length / 2;
}

/** The nodes that can run members: they are up, answer, and are not drained. */
export function servingNodes({ up, draining, unresponsive = [] }: Health): readonly string[] {
  return up.filter((node) => !draining.includes(node) && !unresponsive.includes(node));
}

/** The faults that are not explained by a node that is down, unresponsive or drained. */
export function memberFaults(health: Health, groups = groupsOf(health)): readonly MemberFault[] {
  const serving = servingNodes(health);
  return groups.flatMap((group) => {
    const { type, members, online } = group;
    const faultOn = (node: string): MemberFault['fault'] | false => {
      if (!serving.includes(node))
        return type === 'coordinator' && !health.members.includes(node) && 'obsolete';
      if (members.includes(node)) return !online.includes(node) && 'stopped';
      return type === 'coordinator' && 'missing';
    };
    return [...new Set([...members, ...serving])].flatMap((node) => {
      const fault = faultOn(node);
      return fault ? { group, node, fault } : [];
    });
  });
}
