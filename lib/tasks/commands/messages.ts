import { builtAt } from '../../model/built-at.ts';
import { addGuard } from '../../model/flow/guards.ts';
import { idleTask } from '../../model/idle-task.ts';
import type { GivenTaskOptions, Task } from '../../model/task.ts';
import { checkTaskOptions } from '../../model/task-arguments.ts';
import { failedError, isError } from '../../util/errors.ts';
import { callSite } from '../../util/stack.ts';

/**
 * Fails the host with a message, even in check mode. To fail only if a condition is true, write
 * `condition && fail('…')`.
 * @example
 * fail('the release does not answer, so it was rolled back')
 */
export function fail(message: string, options: Omit<GivenTaskOptions, 'notify'> = {}): Task {
  if (typeof message !== 'string' || message.trim() === '')
    throw new Error("fail needs a string: write fail('the reason')");
  const task = saying('fail', options, message, () => {
    throw failedError(message);
  });
  addGuard(task, message);
  return task;
}

/**
 * Prints a value. Values other than strings are printed as JSON. Secrets are masked.
 * @example
 * debug({ port: 8080, users: ['ann'] }, { title: 'the settings' })
 */
export function debug(value: unknown, options: Omit<GivenTaskOptions, 'notify'> = {}): Task {
  const text = typeof value === 'string' ? value : (JSON.stringify(value, plain, 2) ?? String(value));
  return saying('debug', options, undefined, () => text);
}

/** JSON would show these as `{}`, or throw. */
function plain(_key: string, value: unknown): unknown {
  if (value instanceof Map) return Object.fromEntries(value);
  if (value instanceof Set) return [...value];
  return typeof value === 'bigint' || isError(value) ? String(value) : value;
}

function saying(type: string, written: GivenTaskOptions, given: unknown, say: () => string): Task {
  const { value: options, warnings } = checkTaskOptions(written, type);
  return {
    ...idleTask(type, options.title ?? type, options),
    say,
    ...builtAt(),
    ...(options.once && { callSite: callSite() }),
    warnings,
    given: () => [given],
  };
}
