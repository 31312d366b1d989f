import type { RecordedRun } from '../../model/results/recorded-run.ts';
import type { TaskEvent } from '../../report/state.ts';
import { keyedHash } from './basis.ts';
import { isSameTask, type Predicted } from './compare.ts';

/** Whether only another key can check a part of the plan: a secret, or the variables of a task whose change is not known. */
export function needsOtherKey({ start, events }: RecordedRun, key: string | undefined): boolean {
  const own = key && keyedHash(key, '');
  return events.some(({ event }) => {
    if (event.type !== 'task') return false;
    const { basis, status, preview } = event;
    if (basis?.secrets) return own === undefined || basis.secrets.key !== own;
    const isOpen = status === 'unknown' || (preview !== undefined && status !== 'would change');
    return isOpen && start.variables !== undefined && start.variables.key !== own;
  });
}

/**
 * Today's prediction, with the plan's hash of a secret that each run generates anew.
 * @param predictAgain called at most once, and only if a secret differs
 */
export async function withComparableSecrets(
  planned: Predicted,
  now: Predicted,
  predictAgain: () => Promise<Predicted>,
): Promise<{ readonly predicted: Predicted; readonly warnings: readonly string[] }> {
  const warnings = new Set<string>();
  let again: Promise<Predicted> | undefined;
  const secretsIn = (other: Predicted, task: TaskEvent) => {
    const namesakes = (all: Predicted) => (all.get(task.host) ?? []).filter((each) => isSameTask(each, task));
    return namesakes(other)[namesakes(now).indexOf(task)]?.basis?.secrets;
  };
  const comparable = async (task: TaskEvent): Promise<TaskEvent> => {
    const { basis } = task;
    const is = basis?.secrets;
    const was = is && secretsIn(planned, task);
    if (!basis || !is || !was) return task;
    if (was.script === undefined || was.script === is.script) return task;
    again ??= predictAgain();
    const next = secretsIn(await again, task);
    if (next === undefined || next.script === is.script) return task;
    const what = task.status === 'unknown' ? 'value' : 'secret';
    warnings.add(
      `"${task.task}" has a new ${what} in each run, so its content is not compared with the plan`,
    );
    return { ...task, basis: { ...basis, goal: undefined, secrets: { ...is, script: was.script } } };
  };
  const predicted = new Map<string, readonly TaskEvent[]>();
  for (const [host, tasks] of now) predicted.set(host, await Promise.all(tasks.map(comparable)));
  return { predicted, warnings: [...warnings] };
}
