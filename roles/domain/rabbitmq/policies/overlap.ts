import type { Vars } from '../../settings/rabbitmq/entities.ts';
import type { Policy } from '../node/snapshot.ts';
import { kindsOf } from './apply-to.ts';
import { patternMatches } from './pattern.ts';

/** The names of policies with the same pattern and priority as the wanted one. Only one of them applies to a queue. */
export function overlapping(
  policies: readonly Policy[],
  wanted: Policy,
  absent: readonly string[],
): readonly string[] {
  return policies
    .filter(({ vhost, name }) => vhost === wanted.vhost && name !== wanted.name && !absent.includes(name))
    .filter(({ pattern, priority }) => pattern === wanted.pattern && priority === wanted.priority)
    .filter(({ applyTo }) => kindsOf(applyTo).some((kind) => kindsOf(wanted.applyTo).includes(kind)))
    .map(({ name }) => name);
}

/**
 * A warning about two policies.
 * @param queue an existing queue that both match, if their patterns differ
 */
export function competing(ours: string, other: string, queue?: string): string {
  const which = queue === undefined ? 'the same queues' : `the queue ${queue} and perhaps others`;
  return `the policies ${ours} and ${other} match ${which} with the same priority: only one applies`;
}

/** Warnings about the policies of the inventory that have the same priority, and the same pattern or a queue of the inventory. */
export function tiedPolicies({
  rabbit_entities_policies: policies,
  rabbit_entities_queues: queues,
}: Vars): readonly string[] {
  return policies.flatMap((one, at) =>
    policies.slice(at + 1).flatMap((other) => {
      const kinds = kindsOf(one.apply_to).filter((kind) => kindsOf(other.apply_to).includes(kind));
      if (one.vhost !== other.vhost || one.priority !== other.priority || kinds.length === 0) return [];
      if (one.pattern === other.pattern) return competing(one.name, other.name);
      const shared = queues.find(
        ({ vhost, name }) =>
          vhost === one.vhost && [one, other].every(({ pattern }) => patternMatches(pattern, name)),
      );
      return shared && kinds.some((kind) => kind !== 'exchanges')
        ? competing(one.name, other.name, shared.name)
        : [];
    }),
  );
}
