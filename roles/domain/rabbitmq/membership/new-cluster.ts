import { defineHandoff } from '../../../../lib/index.ts';
import { knownMembers, type Snapshot } from '../node/snapshot.ts';

/** Whether the play has found all of its brokers unused. */
export const newCluster = defineHandoff<boolean>({
  name: 'whether the cluster is new',
  from: 'the role erlang-cookie',
  scope: 'play',
});

/** Whether a broker has never started, or is as its package left it. */
export function isUnused(node: Snapshot | undefined): boolean {
  if (node === undefined) return false;
  const users = node.live?.users;
  if (!users) return !node.disk.present;
  const isEmpty = !node.live?.queues && !node.live?.policies?.length;
  return knownMembers(node).length <= 1 && isEmpty && users.every(({ name }) => name === 'guest');
}
