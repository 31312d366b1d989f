import type { TaskEvent } from '../report/state.ts';
import { isSameTask, type Predicted } from './compare.ts';

const OTHER_KEY =
  'the plan was made with another key, so secrets, the strings that contain them and unknown tasks are not compared: give plan and apply the same TS_PLAY_HASH_KEY';

/**
 * Today's prediction, with the plan's hashes of secrets wherever they can't be compared: if the plan has another key, or if each
 * run generates a new secret.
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
    if (was.key === undefined || was.key !== is.key) {
      warnings.add(OTHER_KEY);
      return { ...task, basis: { ...basis, goal: undefined, secrets: was } };
    }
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
