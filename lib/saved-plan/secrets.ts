import type { TaskEvent } from '../report/state.ts';
import { keyedHash } from '../run/predict/basis.ts';
import { isSameTask, type Predicted } from './compare.ts';

/** Whether the plan has hashes of secrets that this key can't check. */
export function needsOtherKey(planned: Predicted, key: string | undefined): boolean {
  const own = key && keyedHash(key, '');
  return [...planned.values()]
    .flat()
    .some(({ basis }) => basis?.secrets !== undefined && (own === undefined || basis.secrets.key !== own));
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
