import type { ClusterState } from './cluster-state.ts';
import { KNOWN, remarksOf } from './known.ts';
import { type Evaluated, idOf, keyOf, type PlannedQueue, type Target } from './model.ts';

/** The exchanges with a remark. In place, only those are evaluated whose bindings are made again. */
export function evaluateExchanges(
  clusterState: ClusterState,
  queues: readonly PlannedQueue[],
  target: Target,
): readonly Evaluated[] {
  const isNew = target.way === 'blue-green';
  const converted = new Set(
    queues.flatMap(({ queue, converts }) => (converts ? keyOf(queue.vhost, queue.name) : [])),
  );
  const made = Map.groupBy(
    clusterState.bindings.filter(
      ({ vhost, destination, destination_type: kind }) =>
        isNew || (kind === 'queue' && converted.has(keyOf(vhost, destination))),
    ),
    ({ vhost, source }) => keyOf(vhost, source),
  );
  const brief = new Set(
    clusterState.queues.flatMap(({ vhost, name, exclusive, autoDelete }) =>
      exclusive || autoDelete || name.startsWith('amq.') ? keyOf(vhost, name) : [],
    ),
  );
  const passing = new Set(
    clusterState.bindings.flatMap(({ vhost, source, destination }) =>
      brief.has(keyOf(vhost, destination)) ? keyOf(vhost, source) : [],
    ),
  );
  return clusterState.exchanges.flatMap(({ vhost, name, type, arguments: table }) => {
    const bindings = made.get(keyOf(vhost, name)) ?? [];
    if (!isNew && bindings.length === 0) return [];
    const keys = bindings
      .flatMap((each) => Object.keys(each.arguments))
      .filter((key) => type !== 'headers' && key.startsWith('x-'));
    const bound = bindings.flatMap(({ destination_type: kind, destination }) =>
      kind === 'queue' ? idOf({ kind, vhost, name: destination }) : [],
    );
    const use = {
      target,
      from: clusterState,
      queues: [...new Set(bound)],
      hasPassingQueue: passing.has(keyOf(vhost, name)),
    };
    const remarks = [
      ...remarksOf(KNOWN.exchangeType, 'the type', [type], use),
      ...remarksOf(KNOWN.exchangeArgument, 'the argument', Object.keys(table), use),
      ...remarksOf(KNOWN.bindingArgument, 'a binding with the argument', keys, use),
    ];
    // Users answer the blocker of a delayed exchange by this name.
    const kind = type === 'x-delayed-message' ? 'cluster' : 'exchange';
    return remarks.length > 0 ? ({ kind, vhost, name, remarks } as const) : [];
  });
}

/** The policies and operator policies with a key that the table lacks. In place, only those beside a queue that is converted. */
export function evaluatePolicies(
  clusterState: ClusterState,
  queues: readonly PlannedQueue[],
  { way }: Target,
): readonly Evaluated[] {
  const touched = new Set(
    queues.flatMap(({ queue, converts }) =>
      converts ? queue.matches.map((each) => keyOf(queue.vhost, each)) : [],
    ),
  );
  return [...clusterState.policies, ...clusterState.operatorPolicies].flatMap(
    ({ vhost, name, pattern, applyTo, definition }) => {
      if (way === 'in-place' && (applyTo === 'exchanges' || !touched.has(keyOf(vhost, pattern)))) return [];
      const unknown = Object.keys(definition).filter((key) => !Object.hasOwn(KNOWN.policyKey, key));
      const remarks = remarksOf({}, 'the key', unknown, undefined);
      return remarks.length > 0 ? ({ kind: 'policy', vhost, name, remarks } as const) : [];
    },
  );
}
