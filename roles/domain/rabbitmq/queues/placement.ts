import type { Health, QueueHealth } from '../health/health.ts';
import { hasMajority, servingNodes } from './raft.ts';

/** The members of a queue if neither a policy nor an argument sets their number. The broker's default for new quorum queues. */
export const USUAL_MEMBERS = 3;

/** A new member for a queue, on a node without one. */
export interface NewMember {
  readonly queue: QueueHealth;
  readonly node: string;
}

/**
 * How many members a quorum queue or stream should have in a cluster of `nodes` nodes. If there are too few nodes, the
 * number is odd, since one more member would not survive more lost nodes.
 */
export function targetSize({ target }: Pick<QueueHealth, 'target'>, nodes: number): number {
  const wanted = target ?? USUAL_MEMBERS;
  return wanted <= nodes ? wanted : nodes - ((nodes + 1) % 2);
}

/** Whether a quorum queue or stream has fewer members than it should have. */
export function isTooSmall(queue: QueueHealth, nodes: number): boolean {
  return queue.type !== 'classic' && queue.members.length < targetSize(queue, nodes);
}

/**
 * The members that quorum queues and streams need to reach their target size. A queue without a majority can't change its
 * members and is left out.
 * @param only plan members only on this node
 */
export function missingMembers(health: Health, only?: string): readonly NewMember[] {
  const { members, up, queues } = health;
  const nodes = servingNodes(health).filter((node) => only === undefined || node === only);
  return placeMembers(queues ?? [], nodes, (queue) => {
    const changeable = queue.leader !== null && up.includes(queue.leader) && hasMajority(queue);
    return changeable ? targetSize(queue, members.length) - queue.members.length : 0;
  });
}

/** Places new members of quorum queues and streams, on the nodes with the fewest members first. */
export function placeMembers(
  queues: readonly QueueHealth[],
  nodes: readonly string[],
  missing: (queue: QueueHealth) => number,
): readonly NewMember[] {
  const replicated = queues.filter(({ type }) => type !== 'classic');
  const load = new Map(
    nodes.map((node) => [node, replicated.filter(({ members }) => members.includes(node)).length]),
  );
  const planned: NewMember[] = [];
  for (const queue of replicated) {
    const free = nodes
      .filter((node) => !queue.members.includes(node))
      .sort((a, b) => (load.get(a) ?? 0) - (load.get(b) ?? 0));
    for (const node of free.slice(0, Math.max(0, missing(queue)))) {
      planned.push({ queue, node });
      load.set(node, (load.get(node) ?? 0) + 1);
    }
  }
  return planned;
}

/**
 * Predicts the cluster after these nodes have joined without data. A node that lost its disk is first forgotten, which removes
 * its queue members. Nodes that run in the cluster already change nothing.
 */
export function afterJoining(health: Health, nodes: readonly string[]): Health {
  const joining = nodes.filter((node) => !health.up.includes(node));
  const others = (list: readonly string[]) => list.filter((node) => !joining.includes(node));
  return {
    ...health,
    members: [...others(health.members), ...joining],
    up: [...health.up, ...joining],
    queues:
      health.queues?.map((queue) =>
        queue.type === 'classic'
          ? queue
          : { ...queue, members: others(queue.members), online: others(queue.online) },
      ) ?? null,
  };
}
