// Explains why a host does not match its plan.

import type { RunEvent } from '../../model/results/events.ts';
import type { Task } from '../../model/task.ts';
import type { TaskEvent } from '../../report/state.ts';
import { UNKNOWN_RESULT } from '../../run/converge/continuation.ts';
import type { RunOptions } from '../../run/options.ts';
import { INPUTS } from '../../run/predict/basis.ts';
import { failedError, type PlayError, type Trouble } from '../../util/errors.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { keyedHash } from './basis.ts';
import { type Difference, isSameTask, unlistedIn } from './compare.ts';
import { wantOf } from './want.ts';

const NEW_PLAN = 'make a new plan';

/** The options with a hash of each task's arguments in its event. */
export function withInputs(options: RunOptions): RunOptions {
  const key = options.hashKey?.();
  const hash = (task: Task) =>
    key && orUndefined(() => `${keyedHash(key, '').slice(0, 4)} ${wantOf(task, undefined, key)}`);
  return Object.assign({ [INPUTS]: hash }, options);
}

/**
 * The cause of a difference, unless the host itself has changed.
 * @param hasOtherVariables whether a variable of any host differs from the plan
 */
export function otherCause(
  host: string,
  { task, why }: Difference,
  [planned, now]: readonly [readonly RunEvent[], readonly RunEvent[]],
  hasOtherVariables: boolean,
): Omit<Trouble, 'kind'> | undefined {
  const own = planned.filter((event) => 'host' in event && event.host === host);
  const lost = own.find((event) => event.type === 'unreachable' || event.type === 'host-failed');
  if (lost || !own.some(({ type }) => type === 'task' || type === 'role'))
    return {
      what: `the host was ${lost?.type === 'unreachable' ? 'unreachable' : 'not read'} when the plan was made`,
      why: lost?.error.what,
      next: `${NEW_PLAN}, or exclude the host with --limit`,
    };
  const [was = '', is = ''] = [own, now].map((events) =>
    events
      .flatMap(
        (event) =>
          (event.type === 'task' && event.host === host && isSameTask(event, task) && event.inputs) || [],
      )
      .join(),
  );
  const isComparable = was !== '' && was.slice(0, 4) === is.slice(0, 4);
  if (isComparable ? was === is : !hasOtherVariables) return undefined;
  const input = hasOtherVariables
    ? 'a variable'
    : 'a variable, secret, source file or fact that the task uses';
  return {
    what: `${input} has changed since the plan was made`,
    why: isComparable ? `${why}\nthe task has other arguments or content` : why,
    next: `restore it, or ${NEW_PLAN}`,
  };
}

/**
 * After a variable has changed, adds the hosts whose tasks may differ without another prediction: a rescue that the plan shows, and
 * the tasks that it could not list.
 */
export function refuseUncompared(
  refused: Map<string, PlayError>,
  planned: readonly RunEvent[],
  now: readonly RunEvent[],
): void {
  const current = Map.groupBy(
    now.filter((event) => event.type === 'task'),
    ({ host }) => host,
  );
  const refuse = (host: string, { task }: TaskEvent) =>
    refused.set(
      host,
      failedError('a variable has changed since the plan was made', {
        why: `it may affect: ${task}`,
        next: NEW_PLAN,
      }),
    );
  const unlisted = unlistedIn(planned);
  if (unlisted) for (const host of current.keys()) if (!refused.has(host)) refuse(host, unlisted);
  for (const task of planned) {
    if (task.type !== 'task' || refused.has(task.host)) continue;
    const same = current.get(task.host)?.filter((each) => isSameTask(each, task)) ?? [];
    const isEdited =
      task.preview && task.status !== 'would change' && same.every(({ inputs }) => inputs !== task.inputs);
    if (current.has(task.host) && (isEdited || task.reason === UNKNOWN_RESULT)) refuse(task.host, task);
  }
}
