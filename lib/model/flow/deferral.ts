// The parts of a deferral that are not in the public types.
import type { Task, TaskType } from '../task.ts';

export interface Deferral<Want, State> extends NonNullable<TaskType<Want, State>['deferral']> {
  /** Whether the deferred changes are validated together, so that none may be written without the others. */
  isValidated?(want: Want): boolean;
}

export interface DeferrableTask extends Task {
  readonly isValidated?: () => boolean | undefined;
}

/** The fields of a task whose type has a deferral. */
export function deferralFields<Want, State>(
  deferral: Deferral<Want, State>,
  want: Want,
): Pick<DeferrableTask, 'deferralKey' | 'isValidated'> {
  return { deferralKey: () => deferral.key(want), isValidated: () => deferral.isValidated?.(want) };
}
