import type { Task } from '../../model/task.ts';
import type { WatchedApply } from '../../model/watched-apply.ts';
import { perRun } from '../../util/run-scope.ts';
import type { TaskOutcome } from './outcome.ts';

/** The warnings for the temporary states that this run has started and not ended, by id. */
export const temporaryStates = perRun(() => new Map<string, string>());

/** Call it before a task's change is sent to the host. */
export function startTemporaryState({ temporary }: Task): void {
  if (temporary?.warning !== undefined) temporaryStates().set(temporary.id, temporary.warning);
}

/** Call it with each line that a change prints on a host. */
export function watchChange(host: string, task: Task, { stateAfter }: WatchedApply, line: string): void {
  const state = stateAfter?.(line);
  if (state !== undefined) temporaryStates().set(`${host} ${task.title}`, `${host}: ${state}`);
}

/** Call it when the script of a change has run to its end. */
export function endChange(host: string, task: Task): void {
  temporaryStates().delete(`${host} ${task.title}`);
}

/** Call it with the result of a task. */
export function endTemporaryState({ temporary }: Task, status: TaskOutcome['status']): void {
  if (temporary && temporary.warning === undefined && (status === 'ok' || status === 'changed'))
    temporaryStates().delete(temporary.id);
}
