import { idOf, routesOf } from '../dead-letters/routes.ts';
import type { DeadLetters } from '../dead-letters/topology.ts';
import type { Named } from '../entities/entities.ts';

/** A quorum queue or a mirrored queue. */
export interface Led extends Named {
  readonly type: 'quorum' | 'mirrored';
  readonly leader: string | null;
  /** The nodes that could lead it. */
  readonly candidates: readonly string[];
}

export interface Leaders {
  readonly members: readonly string[];
  /** The members that run, and are neither cut off nor in maintenance mode. */
  readonly serving: readonly string[];
  readonly queues: readonly Led[];
  readonly deadLetters: DeadLetters;
}

export interface Move extends Named, Pick<Led, 'type'> {
  readonly to: string;
}

/**
 * Moves after which the nodes lead the same number of queues, of each type and in all, as far as that is possible. A queue that gets
 * unconfirmed dead letters stays: those that arrive during an election would be lost.
 */
export function balancingMoves({ serving, queues, deadLetters }: Leaders): readonly Move[] {
  const pinned = new Set(
    routesOf(deadLetters).flatMap(({ vhost, targets }) => targets.map((name) => idOf(vhost, name))),
  );
  const nodes = serving.map((name) => {
    const own = queues.filter(({ leader }) => leader === name);
    const quorum = own.filter(({ type }) => type === 'quorum').length;
    const movable = own.filter((queue) => !pinned.has(idOf(queue.vhost, queue.name)));
    return { name, quorum, mirrored: own.length - quorum, movable };
  });
  const moves: Move[] = [];
  for (const type of ['quorum', 'mirrored'] as const) {
    for (let next = bestMove(nodes, type); next !== undefined; next = bestMove(nodes, type)) {
      const { from, to, queue } = next;
      from.movable.splice(from.movable.indexOf(queue), 1);
      from[type] -= 1;
      to[type] += 1;
      moves.push({ vhost: queue.vhost, name: queue.name, type, to: to.name });
    }
  }
  return moves;
}

interface Load extends Record<Led['type'], number> {
  readonly name: string;
  readonly movable: Led[];
}

const totalOf = ({ quorum, mirrored }: Load): number => quorum + mirrored;

/** From the node that leads most to the one that leads least. */
function bestMove(nodes: readonly Load[], type: Led['type']) {
  const rising = nodes.toSorted((a, b) => a[type] - b[type] || totalOf(a) - totalOf(b));
  for (const from of rising.toReversed())
    for (const to of rising) {
      const gap = from[type] - to[type];
      if (gap < 1 || (gap === 1 && totalOf(from) - totalOf(to) < 2)) continue;
      const queue = from.movable.find((each) => each.type === type && each.candidates.includes(to.name));
      if (queue !== undefined) return { from, to, queue };
    }
  return undefined;
}

/** How many queues each node leads, in words; undefined if no node leads two more than another. */
export function imbalanceOf({ serving, queues }: Leaders): string | undefined {
  const counts = serving.map((node) => queues.filter(({ leader }) => leader === node).length);
  if (Math.max(...counts) - Math.min(...counts) < 2) return undefined;
  return serving.map((node, i) => `${node} leads ${counts[i]}`).join(', ');
}
