import { isDeepStrictEqual } from 'node:util';
import type { ClusterState } from '../../domain/migration/report/cluster-state.ts';
import { type Evaluation, hasNamesake } from '../../domain/migration/report/model.ts';
import type { Policy } from '../../domain/rabbitmq/node/snapshot.ts';

/** A policy to set, or to remove if its definition is empty. */
export type PolicyEdit = Policy & { readonly isOperator: boolean };

/** What changes in one virtual host. */
export interface Conversion {
  readonly vhost: string;
  /** The classic queues to replace, each with the arguments that its quorum queue does not get. */
  readonly queues: readonly (readonly [name: string, dropped: readonly string[]])[];
  /** The other queues that the report has seen. */
  readonly staying: readonly string[];
  readonly policies: readonly PolicyEdit[];
  /** Its default queue type must not become `quorum`, even if no classic queue remains. */
  readonly classicByDefault?: true;
}

/**
 * The virtual hosts that have classic queues to replace, or policies for mirrors.
 * @param owned the policies that the inventory sets afterwards
 */
export function conversionsOf(
  vhosts: readonly string[],
  clusterState: Pick<ClusterState, 'policies' | 'operatorPolicies'>,
  evaluation: Pick<Evaluation, 'queues' | 'policies' | 'operatorPolicies' | 'defaultTypes'>,
  owned: readonly Policy[],
): readonly Conversion[] {
  const edits = [
    ...editsOf(clusterState.policies, [...evaluation.policies.final, ...owned], false),
    ...editsOf(clusterState.operatorPolicies, evaluation.operatorPolicies.final, true),
  ];
  const mirroring = [...clusterState.policies, ...clusterState.operatorPolicies].filter(
    ({ definition }) => 'ha-mode' in definition,
  );
  return vhosts
    .map((vhost) => ({
      vhost,
      queues: evaluation.queues
        .filter(({ queue, converts }) => converts && queue.vhost === vhost)
        .map(({ queue, dropped }) => [queue.name, dropped] as const),
      staying: evaluation.queues.flatMap(({ queue, converts }) =>
        !converts && queue.vhost === vhost ? queue.name : [],
      ),
      policies: edits.filter((edit) => edit.vhost === vhost),
      ...(evaluation.defaultTypes.some((each) => each.vhost === vhost && each.type !== 'quorum') && {
        classicByDefault: true as const,
      }),
    }))
    .filter(({ vhost, queues }) => queues.length > 0 || mirroring.some((each) => each.vhost === vhost));
}

/** New policies come first and removals last, so that no queue is without its limits in between. */
function editsOf(now: readonly Policy[], wanted: readonly Policy[], isOperator: boolean): PolicyEdit[] {
  const changed = wanted.filter((policy) => !now.some((each) => isDeepStrictEqual(each, policy)));
  return [
    ...changed.filter((policy) => !hasNamesake(now, policy)),
    ...changed.filter((policy) => hasNamesake(now, policy)),
    ...now.filter((policy) => !hasNamesake(wanted, policy)).map((policy) => ({ ...policy, definition: {} })),
  ].map((policy) => ({ ...policy, isOperator }));
}
