// In `[!version && fail('…'), archive({ … })]`, the second task may throw before the list exists. The user must still see the guard.

import { AsyncLocalStorage } from 'node:async_hooks';
import { asPlayError, PlayError } from '../../util/errors.ts';
import { sharedValue } from '../../util/shared.ts';
import type { Task } from '../task.ts';

interface Guards {
  /** The number of `fail` tasks that the process has created. */
  count: number;
  /** The `fail` tasks of the function that is being examined, with their messages. */
  readonly storage: AsyncLocalStorage<Map<Task, string>>;
}

/** A playbook may import another copy of the library. */
const guards = sharedValue<Guards>('guards.1', () => ({ count: 0, storage: new AsyncLocalStorage() }));

export function addGuard(task: Task, message: string): void {
  guards.count += 1;
  if (!task.options.ignoreFailure) guards.storage.getStore()?.set(task, message);
}

/** For tasks that run only after a failure. */
export function removeGuards(tasks: readonly Task[]): void {
  for (const task of tasks) guards.storage.getStore()?.delete(task);
}

/**
 * Calls a function that creates tasks. If it throws after it has created a selected `fail`, the error begins with that message.
 * A second call finds the message, because AsyncLocalStorage would slow down every promise of a successful run.
 */
export function withGuards(create: () => unknown, isSelected: (task: Task) => boolean): unknown {
  const { count } = guards;
  return catching(create, (first) => {
    if (guards.count === count) throw first;
    const created = new Map<Task, string>();
    return catching(
      () => guards.storage.run(created, create),
      (thrown) => {
        const [, message] = [...created].find(([task]) => isSelected(task)) ?? [];
        const error = asPlayError(thrown, 'failed');
        if (message === undefined || error.kind === 'aborted' || error.kind === 'unreachable') throw thrown;
        const why = [`a later task could not be created: ${error.what}`, error.why ?? []].flat().join('\n');
        throw new PlayError({ ...error.toTrouble(), what: message, why, cause: error.cause });
      },
    );
  });
}

function catching(work: () => unknown, onError: (thrown: unknown) => unknown): unknown {
  try {
    const result = work();
    return result instanceof Promise ? result.catch(onError) : result;
  } catch (thrown) {
    return onError(thrown);
  }
}
