// A policy overrides what a client has declared, and cannot select queues by their arguments. So these queues are exempted by name.
import { CONFIRMED } from '../dead-letters/strategy.ts';
import type { Policy } from '../entities/entities.ts';
import { DELIVERY_LIMIT } from './delivery-limit.ts';
import { escaped, patternMatches } from './pattern.ts';
import type { SpecialQueue } from './protection.ts';

type Keys = Policy['definition'];
type Pattern = Pick<Policy, 'vhost' | 'name' | 'pattern' | 'definition'>;

/** The broker cannot compile much longer patterns. */
const MAX_NAME_BYTES = 12_000;

const SUFFIXES = ['-drop-head', '-own-limit', '-drop-head-own-limit'];

/** The names of the policies for the exempted queues of a policy. */
export const variantNames = (name: string): readonly string[] => SUFFIXES.map((suffix) => name + suffix);

/** Whether a queue has a length limit as an argument. */
export function isBounded({ arguments: own }: SpecialQueue): boolean {
  return 'max-length' in own || 'max-length-bytes' in own;
}

/** Whether a full queue should drop its oldest message: its client has said so, or has said nothing and it does so now. */
export function dropsHead(queue: SpecialQueue): boolean {
  const { arguments: own, effective } = queue;
  if ('overflow' in own) return own['overflow'] === 'drop-head';
  return isBounded(queue) && effective !== null && (effective['overflow'] ?? 'drop-head') === 'drop-head';
}

/** Whether the client of a queue allows more deliveries than the default. */
export function hasHigherLimit({ arguments: own }: SpecialQueue): boolean {
  const limit = Number(own['delivery-limit']);
  return limit < 0 || limit > DELIVERY_LIMIT;
}

/**
 * A policy that leaves out the queues whose arguments it would override, preceded by policies for these queues.
 * @param added the keys of the policy that nobody has asked for
 */
export function withExemptions<P extends Pattern>(
  policy: P,
  added: Keys,
  queues: readonly SpecialQueue[],
): readonly P[] {
  const exempted = namedBy(policy, queues, (queue) => omittedFor(queue, added).suffix !== '');
  const groups = Map.groupBy(exempted, (queue) => omittedFor(queue, added).suffix);
  const variants = [...groups].flatMap(([suffix, own]) => {
    const omitted = own.slice(0, 1).flatMap((queue) => omittedFor(queue, added).keys);
    const kept = Object.entries(policy.definition).filter(([key]) => !omitted.includes(key));
    const variant = {
      name: policy.name + suffix,
      pattern: `^${anyOf(own)}`,
      definition: Object.fromEntries(kept),
    };
    return kept.length === 0 ? [] : { ...policy, ...variant };
  });
  return [...variants, without(policy, exempted)];
}

function omittedFor(queue: SpecialQueue, added: Keys): { suffix: string; keys: readonly string[] } {
  const drops = 'overflow' in added && dropsHead(queue);
  const hasOwnLimit = 'delivery-limit' in added && hasHigherLimit(queue);
  return {
    suffix: (drops ? '-drop-head' : '') + (hasOwnLimit ? '-own-limit' : ''),
    keys: [...(drops ? Object.keys(CONFIRMED) : []), ...(hasOwnLimit ? ['delivery-limit'] : [])],
  };
}

/** The selected queues that a policy matches, in the order of their names, and as many as fit into a pattern. */
export function namedBy(
  { vhost, pattern }: Pattern,
  queues: readonly SpecialQueue[],
  isSelected: (queue: SpecialQueue) => boolean,
): readonly SpecialQueue[] {
  let bytes = 0;
  return queues
    .filter((queue) => queue.vhost === vhost && isSelected(queue) && patternMatches(pattern, queue.name))
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .filter(({ name }) => {
      bytes += Buffer.byteLength(name) + 2;
      return bytes <= MAX_NAME_BYTES;
    });
}

/** A policy that does not match these queues. */
export function without<P extends Pattern>(policy: P, queues: readonly SpecialQueue[]): P {
  if (queues.length === 0) return policy;
  // A flag stands at the start of a pattern, where it would also apply to the names.
  const pattern = policy.pattern.replace(/^\(\?i\)(.*)/s, '(?i:$1)');
  return { ...policy, pattern: `^(?!${anyOf(queues)})[\\s\\S]*?(?:${pattern})` };
}

const anyOf = (queues: readonly SpecialQueue[]): string =>
  `(?:${queues.map(({ name }) => escaped(name)).join('|')})$`;
