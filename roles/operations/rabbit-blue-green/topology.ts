import { INLET_PREFIX } from '../../domain/migration/move/names.ts';
import type { ClusterState, ObservedQueue } from '../../domain/migration/report/cluster-state.ts';
import type { Evaluation } from '../../domain/migration/report/model.ts';
import {
  type BindingTerm,
  endsOf,
  identityOf,
  isBinding,
  type ParameterTerm,
  placeOf,
  ringsOf,
  type Term,
  titleOf,
} from '../../domain/migration/terms/terms.ts';
import { canMove, isLink, type Old } from './definitions.ts';

/** They describe one cluster, or a migration. */
const OWN_PARAMETERS =
  /^(internal_cluster_id|cluster_name|cluster_tags|imported_definition_hash_value|ts-play-.*)$/;

const idOfQueue = ({ vhost, name }: ObservedQueue) => placeOf('queue', vhost, name);
const canExpire = (queue: ObservedQueue) => 'x-expires' in queue.arguments || 'expires' in queue.effective;
const isParameter = (term: Term): term is ParameterTerm => term.kind === 'parameter';

/** Without shovels and upstreams, which start at once, and without operator policies, which are rewritten. */
export const parametersOf = ({ terms }: Pick<Old, 'terms'>): readonly Term[] =>
  terms
    .filter(isParameter)
    .filter(({ component, name }) =>
      component === ''
        ? !OWN_PARAMETERS.test(name)
        : !['operator_policy', 'shovel', 'federation-upstream'].includes(component),
    );

export const linksOf = (terms: readonly Term[]): readonly ParameterTerm[] =>
  terms.filter(isParameter).filter(isLink);

/** Exchanges, and the chosen queues as they will be, with their bindings. */
export function topologyOf(
  { terms, evaluation }: Pick<Old, 'terms'> & { readonly evaluation: Pick<Evaluation, 'queues'> },
  chosen: (queue: ObservedQueue) => boolean,
): readonly Term[] {
  const planned = new Map(
    evaluation.queues
      .filter(({ queue }) => canMove(queue) && chosen(queue))
      .map((each) => [idOfQueue(each.queue), each]),
  );
  const queues = terms.flatMap((term) => {
    const plan = planned.get(identityOf(term));
    if (term.kind !== 'queue' || plan === undefined) return [];
    return { ...term, type: plan.converts ? 'quorum' : term.type, dropped: plan.dropped };
  });
  const copied = new Set(queues.map(identityOf));
  const bindings = terms
    .filter(isBinding)
    .filter((each) => each.to === 'exchange' || copied.has(endsOf(each)[1]));
  const sources = new Set(bindings.map((each) => endsOf(each)[0]));
  // Without its queue, the exchange of moved messages would confirm and drop what it gets.
  const exchanges = terms.filter(
    (each) =>
      each.kind === 'exchange' && (!each.name.startsWith(INLET_PREFIX) || sources.has(identityOf(each))),
  );
  return [...exchanges, ...queues, ...bindings];
}

/**
 * What the new cluster needs in the pause: whatever has changed since `before`, and what may have gone there by itself. The rest stays
 * as the inventory has made it.
 */
export function changedSince(
  before: readonly Term[],
  now: readonly Term[],
  clusterState: ClusterState,
): readonly Term[] {
  const known = new Set(before.map((each) => JSON.stringify(each)));
  const fleeting = new Set([
    ...clusterState.queues.filter(canExpire).map(idOfQueue),
    ...now.filter((each) => each.kind === 'exchange' && each.autoDelete).map(identityOf),
  ]);
  const isDue = (term: Term) =>
    !known.has(JSON.stringify(term)) ||
    (isBinding(term) ? endsOf(term) : [identityOf(term)]).some((each) => fleeting.has(each));
  const rings = [...ringsOf(now).values()].filter((ring) => ring.some(isDue));
  return [...new Set([...now.filter(isDue), ...rings.flat()])];
}

/** The bindings of `some` that `others` does not have. */
export function bindingsBeyond(some: readonly Term[], others: readonly Term[]): readonly BindingTerm[] {
  const known = new Set(others.map(identityOf));
  return some.filter(isBinding).filter((each) => !known.has(identityOf(each)));
}

/** Bindings of the new cluster that the old one has with other arguments. An earlier release changed these on the way. */
export function alteredBindings(fresh: readonly Term[], old: readonly Term[]): readonly BindingTerm[] {
  const routes = new Set(old.filter(isBinding).map(titleOf));
  return bindingsBeyond(fresh, old).filter((each) => routes.has(titleOf(each)));
}

/**
 * What the old cluster needs before its messages return: the queues that have gone there and have messages or an expiry on the new
 * one, as classic queues, with their bindings and the auto-delete exchanges that went with them.
 */
export function vanished(fresh: Pick<Old, 'clusterState' | 'terms'>, old: readonly Term[]): readonly Term[] {
  const present = new Set(old.map(identityOf));
  const needed = new Set(
    fresh.clusterState.queues
      .filter((each) => canMove(each) && each.type !== 'stream' && (each.messages > 0 || canExpire(each)))
      .map(idOfQueue)
      .filter((id) => !present.has(id)),
  );
  const bindings = fresh.terms.filter(isBinding).map((term) => ({ term, ends: endsOf(term) }));
  // A set also visits what is added meanwhile.
  for (const id of needed)
    for (const { ends } of bindings) if (ends[1] === id && !present.has(ends[0])) needed.add(ends[0]);
  const bound = bindings.filter(({ ends }) => needed.has(ends[1])).map(({ term }) => term);
  const rings = [...ringsOf(fresh.terms).values()]
    .filter((ring) => ring.some((each) => bound.includes(each)))
    .flatMap((ring) => ring.filter((each) => present.has(identityOf(each))));
  return [
    ...fresh.terms
      .filter((each) => needed.has(identityOf(each)))
      .map((each) => (each.kind === 'queue' ? { ...each, type: 'classic' } : each)),
    ...bound,
    ...rings,
  ];
}
