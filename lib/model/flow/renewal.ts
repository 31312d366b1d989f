// A task reads its secrets and sources when it is made. A playbook can outlive a run, so each further run makes the task again.
import { currentScope, perRun } from '../../util/run-scope.ts';
import { Script } from '../../util/sh.ts';

const origin: unique symbol = Symbol.for('ts-play.task.origin.1');
/** How deep in the arguments scripts are searched: `[{ notify: [{ script }] }]`. */
const DEPTH = 4;

/** A property, so that copies such as `{ ...task, blocks }` have it too. */
interface Origin {
  readonly scope: object;
  readonly first: object;
  readonly args: readonly unknown[];
  again(): object;
}

const renewals = perRun(() => new WeakMap<object, object>());

/** Records how a task is made: by calling `make` with `args`. */
export function renewable<T extends object, A extends readonly unknown[]>(
  make: (...args: A) => T,
  args: NoInfer<A>,
  first: T,
): T {
  return {
    ...first,
    [origin]: { scope: currentScope(), first, args, again: () => make(...args) } satisfies Origin,
  };
}

/** The task as the current run makes it. Fields that were replaced after it was made stay. Throws like its task type. */
export function renewed<T extends object>(task: T): T {
  const made = (task as { readonly [origin]?: Origin })[origin];
  if (made === undefined || made.scope === currentScope()) return task;
  if (!renewals().has(task)) {
    revealScripts(made.args, DEPTH);
    // Only the first warnings have the place of the user's call.
    const replaced = Object.entries(task).filter(
      ([key, value]) => key === 'warnings' || value !== Reflect.get(made.first, key),
    );
    renewals().set(task, { ...task, ...made.again(), ...Object.fromEntries(replaced) });
  }
  return renewals().get(task) as T;
}

/** The run must hide the secrets of a script also if it does not run it: an earlier run has put them on the host. */
function revealScripts(value: unknown, depth: number): void {
  if (value instanceof Script) value.reveal();
  else if (depth > 0 && typeof value === 'object' && value !== null && !ArrayBuffer.isView(value))
    // Getters of variables would evaluate their templates.
    for (const each of Object.values(Object.getOwnPropertyDescriptors(value)))
      revealScripts(each.value, depth - 1);
}
