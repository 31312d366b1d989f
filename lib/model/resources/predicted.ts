import { type DesiredState, desiredStatesOf } from './desired-state.ts';
import type { Pending } from './pending.ts';
import { pendingSummary } from './pending-summary.ts';
import type { PropertiesOf } from './resource.ts';

/** The desired state of an earlier task that check mode did not apply. */
export interface PendingState<Kind extends string> extends Pick<DesiredState, 'id'> {
  readonly state: PropertiesOf<Kind>;
  /** The task's index among the pending ones. */
  readonly at: number;
}

const indexOf = pendingSummary(
  () => new Map<string, PendingState<string>[]>(),
  (lists, task, at) => {
    for (const desired of desiredStatesOf(task)) {
      for (const key of [desired.kind, `${desired.kind} ${desired.id}`])
        lists.getOrInsertComputed(key, () => []).push({ ...desired, at });
    }
  },
);

/** What earlier tasks would do to one resource, or to all of a kind, in order. */
export function pendingStates<Kind extends string>(
  pending: readonly Pending[],
  kind: Kind,
  id?: string,
): readonly PendingState<Kind>[] {
  const list = indexOf(pending).get(id === undefined ? kind : `${kind} ${id}`) ?? [];
  return list as readonly PendingState<Kind>[];
}

/**
 * In check mode, returns the state in which earlier tasks would leave a resource, such as a file. Tasks of all types
 * and plays are included. The result is undefined in a real run, or if no task's `resources` describe the resource.
 */
export function predicted<Kind extends string>(
  pending: readonly Pending[],
  kind: Kind,
  id: string,
): PropertiesOf<Kind> | undefined {
  let all: PropertiesOf<string> | undefined;
  for (const { state } of pendingStates<string>(pending, kind, id)) {
    const isNew = state['exists'] === false || all?.['exists'] === false;
    all = { ...(isNew ? {} : all), ...state };
  }
  return all as PropertiesOf<Kind> | undefined;
}
