import { chance, pick, seeded, shuffled } from '../../../oracle/random.ts';
import { BROKERS, PROXIES } from '../cluster.ts';
import { BAD_VALUES, topicsByRole, type Variables } from './inventories.ts';

/** How an inventory is applied. */
type Run =
  | { readonly kind: 'full' }
  /** The run must fail. Later inventories do not have the bad value. */
  | { readonly kind: 'bad' }
  | { readonly kind: 'partial'; readonly options: readonly string[] }
  /** Ctrl-C after this number of changed tasks, then a full run. */
  | { readonly kind: 'interrupted'; readonly changes: number };

/** One step of a walk. */
export type Stop = Run & {
  /** How its inventory differs from the previous inventory. */
  readonly change: string;
  readonly variables: Variables;
};

type Random = ReturnType<typeof seeded>;

export const BACK_TO_START: Stop = { kind: 'full', change: 'all removed', variables: {} };

const ROLES = [
  'erlang-cookie',
  'rabbit-config',
  'rabbit-join',
  'ha-policy',
  'haproxy-build',
  'rabbit-leftovers',
];

/**
 * Random steps that begin next to the inventory of `init` and end with a full run. Each sets, changes or removes the variables of one
 * or two topics, or tries a bad value. Every topic has its turn before any topic repeats.
 */
export function walkOf(seed: number, length: number, files: string): readonly Stop[] {
  const random = seeded(seed);
  const topics = Object.entries(topicsByRole(files)).flatMap(([role, own]) =>
    Object.entries(own).map(([topic, choices]) => ({ role, topic, choices })),
  );
  const waiting: typeof topics = [];
  const chosen = new Map<string, Variables | undefined>();
  const choose = ({ topic, choices }: (typeof topics)[number]) => {
    const before = chosen.get(topic);
    const next = pick(
      random,
      [{}, ...choices].filter((choice, at) => (before ? choice !== before : at > 0)),
    );
    const isRemoved = Object.keys(next).length === 0;
    chosen.set(topic, isRemoved ? undefined : next);
    return `${topic} ${isRemoved ? 'removed' : before ? 'changed' : 'set'}`;
  };
  return Array.from({ length }, (_, index): Stop => {
    const isLast = index === length - 1;
    if (!isLast && chance(random, 0.17)) {
      const [change, bad] = pick(random, Object.entries(BAD_VALUES));
      return { kind: 'bad', change, variables: Object.assign({}, ...chosen.values(), bad) };
    }
    if (waiting.length === 0) waiting.push(...shuffled(random, topics));
    const changed = waiting.splice(0, chance(random, 0.3) ? 2 : 1);
    const change = changed.map(choose).join(', ');
    const run: Run = isLast ? { kind: 'full' } : runOf(random, pick(random, changed).role);
    return { ...run, change, variables: Object.assign({}, ...chosen.values()) };
  });
}

/** @param role the role that the change concerns most */
function runOf(random: Random, role: string): Run {
  if (chance(random, 0.25)) return { kind: 'full' };
  if (chance(random, 0.25)) return { kind: 'interrupted', changes: pick(random, [1, 2, 3, 5]) };
  const options = pick(random, [
    ['--role', role],
    ['--role', role, '--limit', pick(random, PROXIES)],
    ['--role', pick(random, ROLES)],
    ['--limit', pick(random, BROKERS)],
    [pick(random, ['--tags', '--skip-tags']), 'config'],
  ]);
  return { kind: 'partial', options };
}
