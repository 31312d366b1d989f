import { few } from '../../few.ts';
import { type Health, type QueueHealth, queueTitle } from '../health/health.ts';
import { idOf, routesOf } from './routes.ts';
import type { DeadLetters, Source } from './topology.ts';

/** What makes quorum queues confirm their dead letters. */
export const CONFIRMING =
  'the policy keys dead-letter-strategy: at-least-once and overflow: reject-publish, which site.ts adds by default to all policies of the inventory';

/**
 * The dead letters that a restart of one of these nodes would drop, one sentence for each queue that would miss them. Queues with
 * mirrors get theirs meanwhile, and so do quorum queues with three members, if their leader is moved first (`handover.ts`).
 */
export function lostDeadLetters(
  found: DeadLetters,
  view: Health,
  nodes: readonly string[],
  counts: (target: QueueHealth) => boolean = () => true,
): readonly string[] {
  const queues = new Map((view.queues ?? []).map((queue) => [idOf(queue.vhost, queue.name), queue]));
  const senders = new Map<QueueHealth, Set<string>>();
  for (const { vhost, sources, targets } of routesOf(found)) {
    for (const target of targets.flatMap((name) => queues.get(idOf(vhost, name)) ?? [])) {
      if (!target.durable || target.exclusive || !counts(target)) continue;
      if (!nodes.some((node) => isAway(target, node))) continue;
      for (const source of sources.filter((each) =>
        canSend(each, queues.get(idOf(vhost, each.name)), target),
      ))
        senders.getOrInsertComputed(target, () => new Set<string>()).add(source.name);
    }
  }
  return [...senders].map(
    ([target, names]) =>
      `dead letters of ${few([...names].sort())} would be lost while ${queueTitle(target)} is unavailable: ${whyAway(target)}`,
  );
}

function isAway({ type, members, leader }: QueueHealth, node: string): boolean {
  if (!members.includes(node)) return false;
  if (type === 'stream') return leader === node || members.length <= 2;
  return members.length <= (type === 'quorum' ? 2 : 1);
}

function whyAway({ type, members, leader }: QueueHealth): string {
  if (members.length === 1) return `it is only on ${members.join()}`;
  return type === 'stream' ? `it is a stream that ${leader} leads` : 'it has only 2 members';
}

/**
 * A source that is only on the node of its target is away for the same time. But what has expired meanwhile is sent as soon as it
 * starts, and only classic queues wait for each other then.
 */
function canSend({ hasTtl }: Source, source: QueueHealth | undefined, target: QueueHealth): boolean {
  if (source === undefined || source === target) return false;
  const isTogether = target.members.length === 1 && source.members.join() === target.members.join();
  return !isTogether || (hasTtl && [source, target].some(({ type }) => type !== 'classic'));
}
