import { type Script, sh } from '../../../../lib/index.ts';
import { type Replicated, writer } from '../erlang/writer.ts';
import { retried } from '../node/retry.ts';
import { escaped } from '../policies/pattern.ts';
import type { NewMember } from './placement.ts';

/** Adds a member on this node to a quorum queue or a stream. Does nothing if there is one. */
export function addMember(queue: Replicated, node: string): Script {
  // For a moment after the election of its leader a queue accepts no new member.
  return retried(writer.addMember(queue, node));
}

/** The maximum number of queues for one call of `rabbitmq-queues grow`, whose pattern lists them by name. */
const QUEUES_A_CALL = 100;

/** Adds members to many queues. Each call of a tool takes a second, so one call adds members to many quorum queues. */
export function addMembers(planned: readonly NewMember[]): readonly Script[] {
  const calls: { readonly node: string; readonly vhost: string; readonly names: string[] }[] = [];
  for (const { queue, node } of planned.filter(({ queue }) => queue.type === 'quorum')) {
    const last = calls.findLast((call) => call.node === node && call.vhost === queue.vhost);
    if (last && last.names.length < QUEUES_A_CALL) last.names.push(queue.name);
    else calls.push({ node, vhost: queue.vhost, names: [queue.name] });
  }
  const streams = planned.filter(({ queue }) => queue.type === 'stream');
  return [
    ...calls.map(({ node, vhost, names }) => retried(writer.grow(node, exactly([vhost]), exactly(names)))),
    ...streams.map(({ queue, node }) => addMember(queue, node)),
  ];
}

/** A regular expression that matches exactly these texts. */
export function exactly(texts: readonly string[]): string {
  const all = texts.map(escaped).join('|');
  return texts.length === 1 ? `^${all}$` : `^(${all})$`;
}

/** Removes the members of these quorum queues and streams on a node. The node may be down. */
export function removeMembers(queues: readonly Replicated[], node: string): Script {
  const names = queues.map(({ type, vhost, name }) => ({ type, vhost, name }));
  // A queue can't change its members while it elects a leader.
  return retried(sh`( ${writer.removeMembers(names, node)} )`);
}
