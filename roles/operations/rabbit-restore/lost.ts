import type { Entities } from '../../domain/rabbitmq/entities/entities.ts';
import type { Entity } from '../../domain/rabbitmq/entities/entity.ts';

/** How the saved definitions differ from the cluster. */
export interface Lost {
  readonly missing: readonly Entity[];
  /** They exist, but with other values. */
  readonly different: readonly Entity[];
}

export function compare(saved: readonly Entity[], state: Entities): Lost {
  const changed = saved.map((entity) => ({ entity, changes: entity.differences(state) }));
  const isMissing = ({ changes }: (typeof changed)[number]) => changes.some(({ from }) => from === 'absent');
  return {
    missing: changed.filter(isMissing).map(({ entity }) => entity),
    different: changed
      .filter((each) => !isMissing(each))
      .filter(({ entity, changes }) => changes.length > 0 || entity.refusal?.(state) !== undefined)
      .map(({ entity }) => entity),
  };
}

/** Empty if it is unknown. */
export function clusterIdOf({ globalParameters }: Entities): string {
  return String(globalParameters.find(({ name }) => name === 'internal_cluster_id')?.value ?? '');
}

/** Why definitions of another cluster are refused; undefined if both are the same cluster, or if that is unknown. */
export function otherCluster(document: string, state: Entities): string | undefined {
  const { cluster_id: saved } = JSON.parse(document) as { readonly cluster_id?: string };
  const id = clusterIdOf(state);
  return saved && id && saved !== id
    ? `they were saved in the cluster ${saved}, and this one is ${id}`
    : undefined;
}

/** The differences as text. @param all whether different entities are restored, too */
export function describe({ missing, different }: Lost, all: boolean): string {
  const list = (title: string, entities: readonly Entity[]) =>
    entities.length === 0 ? [] : [title, ...entities.map((entity) => `  ${entity.title}`)];
  return [
    ...list('missing:', missing),
    ...list(all ? 'different:' : 'different, and kept without --changed:', different),
    missing.length + different.length === 0
      ? 'nothing is missing or different'
      : 'Definitions contain no messages: a restored queue is empty.',
  ].join('\n');
}
