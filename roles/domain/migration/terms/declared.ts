import { type Change, defineTask, type Task, type TaskOptions } from '../../../../lib/index.ts';
import { brokerWriter } from '../../rabbitmq/erlang/call.ts';
import { askTerms, type BindingTerm, endsOf, identityOf, ringsOf, type Term, titleOf } from './terms.ts';

interface Want {
  /** Behind a function, so that the engine neither searches nor shows them. */
  readonly terms: () => { readonly wanted: readonly Term[]; readonly unbound: readonly BindingTerm[] };
}

/** What the broker is told to do. */
interface Edit {
  readonly kind: Term['kind'] | 'ring' | 'unbinding';
  readonly title: string;
  readonly packed: string | readonly string[];
  readonly type?: string;
  readonly dropped?: readonly string[];
}

const declare = brokerWriter<[stages: readonly (readonly Edit[])[]]>('terms:declare');

/** Bindings are removed last, so that no auto-delete exchange loses its last one in between. */
const STAGES: readonly Edit['kind'][] = ['parameter', 'exchange', 'queue', 'binding', 'unbinding', 'ring'];

function propertiesOf(term: Term): Readonly<Record<string, string>> {
  if (term.kind !== 'queue') return term.kind === 'exchange' ? term.properties : {};
  const kept = Object.entries(term.properties).filter(([key]) => !term.dropped.includes(key));
  return { ...Object.fromEntries(kept), type: term.type };
}

/** @throws Error if a queue or an exchange exists with other properties */
function isThere(wanted: Term, found: Term | undefined): boolean {
  if (found === undefined) return false;
  if (wanted.kind === 'parameter') return 'digest' in found && found.digest === wanted.digest;
  const [now, then] = [propertiesOf(found), propertiesOf(wanted)];
  const parts = Object.keys({ ...now, ...then })
    .filter((key) => now[key] !== then[key])
    .map((key) => `${key} ${now[key] ?? 'none'}, wanted ${then[key] ?? 'none'}`);
  if (parts.length === 0) return true;
  throw new Error(
    `the ${titleOf(wanted)} exists with other properties, which can't be changed (${parts.join('; ')}): delete it on this cluster, or adapt the variables that declare it`,
  );
}

function disorderedRings(wanted: readonly Term[], present: readonly Term[]): readonly Edit[] {
  const now = ringsOf(present);
  const orderOf = (bindings: readonly BindingTerm[]) => [...new Set(bindings.map((each) => endsOf(each)[1]))];
  return [...ringsOf(wanted)].flatMap(([exchange, bindings]) => {
    const order = orderOf(bindings);
    const found = orderOf(now.get(exchange) ?? []).filter((each) => order.includes(each));
    const [first] = bindings;
    if (first === undefined || found.join() === order.join()) return [];
    const title = `ring of exchange ${first.source} on ${first.vhost}`;
    return { kind: 'ring' as const, title, packed: bindings.map(({ packed }) => packed) };
  });
}

function editsOf(present: readonly Term[] | undefined, { terms }: Want): readonly Edit[] {
  if (present === undefined) throw new Error('the broker is not running');
  const { wanted, unbound } = terms();
  const known = new Map(present.map((each) => [identityOf(each), each]));
  const inOrder = [...wanted.filter((each) => !('place' in each)), ...[...ringsOf(wanted).values()].flat()];
  return [
    ...inOrder
      .filter((each) => !isThere(each, known.get(identityOf(each))))
      .map((each) => ({
        ...(each.kind === 'queue' && { type: each.type, dropped: each.dropped }),
        kind: each.kind,
        title: titleOf(each),
        packed: each.packed,
      })),
    ...unbound
      .filter((each) => known.has(identityOf(each)))
      .map((each) => ({ kind: 'unbinding' as const, title: titleOf(each), packed: each.packed })),
    ...disorderedRings(wanted, present),
  ];
}

const changeOf = ({ kind, title, type }: Edit): Change => ({
  what: title,
  to: kind === 'unbinding' ? 'absent' : (type ?? 'copied'),
});

const termsTask = defineTask<Want, readonly Term[] | undefined>({
  name: 'rabbit-terms',
  title: () => 'definitions',
  fact: () => askTerms.certain(),
  diff: (present, want) => editsOf(present, want).map(changeOf),
  apply(want, _changes, present) {
    const edits = editsOf(present, want);
    return declare(STAGES.map((stage) => edits.filter(({ kind }) => kind === stage)));
  },
});

/**
 * One task that gives a cluster these definitions of another one; none if there is nothing to do. If the broker refuses some, it
 * gets the others, and the task fails.
 * @param unbound bindings to remove
 */
export function termsDeclared(
  wanted: readonly Term[],
  options: TaskOptions,
  unbound: readonly BindingTerm[] = [],
): readonly Task[] {
  if (wanted.length + unbound.length === 0) return [];
  return [termsTask({ terms: () => ({ wanted, unbound }) }, { timeLimit: 3600, ...options })];
}
