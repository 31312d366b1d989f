import { callerPlace } from '../../util/caller.ts';
import { inputError } from '../../util/errors.ts';
import type { WithSecrets } from '../secret-output.ts';
import type { ScriptResult, SecretTask, Task, TaskWithData } from '../task.ts';
import { hasTrait } from '../type-traits.ts';
import { isUnmade } from './renewal.ts';
import type { OptionalTasks } from './task-list.ts';

type ResultOf<T> =
  T extends TaskWithData<infer Data>
    ? ScriptResult & { readonly data: Data }
    : T extends SecretTask
      ? WithSecrets<ScriptResult>
      : ScriptResult;

const SHARED = Symbol.for('ts-play.shared-result');

/**
 * Passes a task's result to a function that returns follow-up tasks, like Ansible's `register`. Example:
 * `...withResult(action({ … }), ({ stdout }) => [file({ path, content: stdout })])`. The follow-up tasks have the
 * task's tags and blocks, and share the handlers of its step. Check mode runs no script, so it reports them as
 * `unknown`, unless the task has nothing to do.
 * @param options With the option `shared`, every host gets the result of a task with `once`, and runs its own follow-up tasks.
 * @throws PlayError `input` if it does not get one task and a function
 */
export function withResult<T extends Task>(
  task: T,
  next: (result: ResultOf<T>) => OptionalTasks | Promise<OptionalTasks>,
  options?: { readonly shared?: boolean | undefined },
): readonly Task[] {
  const isTask = isUnmade(task) || task?.probe !== undefined;
  if (!isTask || task.continuation !== undefined || typeof next !== 'function')
    throw inputError('withResult takes one task and one function', {
      where: callerPlace(withResult),
      next: 'write ...withResult(action({ … }), ({ code, stdout }) => [ … tasks … ])',
    });
  const continuation = options?.shared ? Object.assign(next.bind(undefined), { [SHARED]: true }) : next;
  return [{ ...task, continuation }];
}

/** Whether every host gets the result of this task with `once`. */
export function isSharedOnce({ continuation, options }: Task): boolean {
  return options.once === true && continuation !== undefined && SHARED in continuation;
}

/** The title that stands for the tasks of {@link withResult} while they are not known. */
export function continuationTitle({ title }: Task): string {
  return `tasks that depend on "${title}"`;
}

/** A task that `withResult` has made of the result of another one. */
export function following(task: Task, source: Task): Task {
  const tags = [...(source.options.tags ?? []), ...(task.options.tags ?? [])];
  const blocks = [...(source.blocks ?? []), ...(task.blocks ?? [])];
  const follows = [...(source.follows ?? []), continuationTitle(source)];
  const confirmed = task.options.on === undefined && source.confirmed;
  return { ...(confirmed && { confirmed }), ...task, options: { ...task.options, tags }, blocks, follows };
}

/** Whether the guard of a command has skipped its script, so that there is no output. */
export function isWithoutOutput(task: Task, { changed, failed, stdout }: ScriptResult): boolean {
  return hasTrait(task, 'hasGuard') && !task.always && !changed && !failed && stdout === '';
}
