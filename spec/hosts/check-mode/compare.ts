import type { RunEvent } from '../../../lib/model/results/events.ts';
import type { Case } from './case.ts';
import { explain } from './inherent.ts';
import type { Played, Seen } from './lane.ts';

type TaskEvent = Extract<RunEvent, { type: 'task' }>;

/** What check mode said about a task, and what the run did. */
export interface Deviation {
  /** Which of the comparisons failed. */
  readonly kind: string;
  readonly task: string;
  readonly predicted: string;
  readonly made: string;
}

/**
 * Compares the four runs of a case. Check mode must predict exactly what the run changes, a second run must change nothing, and a
 * second check must predict nothing.
 * @param seen receives the names of the inherent deviations that occurred
 */
export function deviations(played: Played, given: Case, seen?: Set<string>): readonly Deviation[] {
  const { before, predicted, made, again, checked } = played;
  const found = compared('check and run', predicted, made, given, seen);
  if (predicted.photo !== before) found.push(photos('check mode changed the host', before, predicted.photo));
  // After a failure the host is in no final state.
  if (made.exitCode !== 0) return found;
  const always = given.tasks.filter(
    ({ type, want }) => type === 'action' || /^re/.test(String(want['state'])),
  );
  if (always.length > 0)
    return [...found, ...compared('second run and second check', checked, again, given, seen)];
  if (again.photo !== made.photo)
    found.push(photos('the second run changed the host', made.photo, again.photo));
  return [...found, ...settled('second run', again), ...settled('second check', checked)];
}

function compared(kind: string, predicted: Seen, made: Seen, given: Case, seen?: Set<string>): Deviation[] {
  const found: Deviation[] = [];
  /** Why the last task that deviates may do so. */
  let last: string | undefined;
  // A handler can end before or after other tasks, but its id is the same.
  const predictions = new Map(predicted.tasks.map((task) => [task.id, task]));
  for (const other of made.tasks) {
    const one = predictions.get(other.id);
    // Only a run has handlers after which it repeats a check. If that check holds, there was nothing to predict.
    if (!one && other.status === 'ok' && other.task.endsWith(' after the handlers')) continue;
    const sides = { predicted: one ? told(one) : 'nothing', made: told(other) };
    if (one?.task === other.task && sides.predicted === sides.made) continue;
    // A task that deviates decides whether its handlers run.
    const reason: string | undefined =
      one && (explain(one, other, given) ?? (isHandler(other, given) ? last : undefined));
    if (reason === undefined) return [{ kind, task: other.task, ...sides }];
    last = reason;
    seen?.add(reason);
    // The run skips the rest.
    if (other.status === 'failed') return found;
  }
  if (found.length === 0 && predicted.errors.join() !== made.errors.join())
    found.push({ kind, task: 'the host', predicted: predicted.errors.join(), made: made.errors.join() });
  return found;
}

function isHandler({ task }: TaskEvent, { tasks }: Case): boolean {
  return tasks.some(({ notify }) => notify?.includes(task));
}

/** Status, changes and diff of a task. */
function told({ status, changes, diff, error, reason }: TaskEvent): string {
  const word = status === 'would change' ? 'changed' : status;
  const list = changes.map(({ what, from, to }) => [what, from, to].join(' '));
  const lines = [word, ...list, diff, error && 'with an error', status === 'unknown' && reason];
  return lines.filter(Boolean).join('\n');
}

function settled(kind: string, { tasks, errors }: Seen): readonly Deviation[] {
  const rest = tasks.find(({ status }) => status !== 'ok' && status !== 'skipped');
  if (rest) return [{ kind, task: rest.task, predicted: 'ok', made: told(rest) }];
  return errors.length > 0 ? [{ kind, task: 'the host', predicted: 'ok', made: errors.join() }] : [];
}

function photos(kind: string, before: string, after: string): Deviation {
  const [old, now] = [before.split('\n'), after.split('\n')];
  return {
    kind,
    task: 'the host',
    predicted: old.filter((line) => !now.includes(line)).join('\n'),
    made: now.filter((line) => !old.includes(line)).join('\n'),
  };
}
