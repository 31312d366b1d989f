// A task reads its secrets and sources when it is made. A playbook can outlive a run, so each further run makes the task again.

import { currentScope, perRun } from '../../util/run-scope.ts';
import { hasDeferredSecrets } from '../../util/secrets/deferred-secret.ts';
import { Secret } from '../../util/secrets/secret.ts';
import { withoutWaiting } from '../../util/secrets/slow-secrets.ts';
import { Script } from '../../util/sh.ts';
import { BUILT_AT, builtAt } from '../built-at.ts';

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

export const NO_RUN: ReturnType<typeof currentScope> = new WeakMap();

const renewals = perRun(() => new WeakMap<object, object>());

/**
 * Records how a task is made: by calling `make` with `args`.
 * @param scope with {@link NO_RUN}, `first` has only the known fields, and only {@link renewed} makes the task
 */
export function renewable<T extends object, A extends readonly unknown[]>(
  make: (...args: A) => object,
  args: NoInfer<A>,
  first: T,
  scope = currentScope(),
): T {
  const made: Origin = { scope, first, args, again: () => make(...args) };
  return { ...first, ...builtAt(scope), [origin]: made };
}

/** The task as the current run makes it. Fields that were replaced after it was made stay. Throws like its task type. */
export function renewed<T extends object>(task: T): T {
  const made = (task as { readonly [origin]?: Origin })[origin];
  if (made === undefined || made.scope === currentScope()) return task;
  if (!renewals().has(task)) {
    revealScripts(made.args);
    // Only the first values of these fields have the place of the user's call.
    const replaced = Object.entries(task).filter(
      ([key, value]) =>
        ['warnings', 'odd', 'callSite'].includes(key) || value !== Reflect.get(made.first, key),
    );
    const place = { [BUILT_AT]: Reflect.get(task, BUILT_AT) };
    renewals().set(task, { ...task, ...whole(made.again), ...Object.fromEntries(replaced), ...place });
  }
  return renewals().get(task) as T;
}

/** Whether a task is being made that must not be a draft. */
let isWhole = false;

function whole<T>(make: () => T): T {
  const outer = isWhole;
  isWhole = true;
  try {
    return make();
  } finally {
    isWhole = outer;
  }
}

/** Whether making the task now would block the process until a secret is read. */
export function wouldWait<A extends readonly unknown[]>(make: (...args: A) => object, args: A): boolean {
  if (isWhole || !hasDeferredSecrets()) return false;
  if (!holdersIn(args, DEPTH).some((each) => each instanceof Secret || each.secrets.length > 0)) return false;
  try {
    const { missing } = withoutWaiting(() => {
      revealScripts(args);
      whole(() => make(...args));
    });
    return missing.size > 0;
  } catch {
    // The caller gets the same error, with its own stack.
    return false;
  }
}

/** Whether the value is a task of {@link NO_RUN}, or a copy of one. */
export function isUnmade(task: unknown): boolean {
  return (task as { readonly [origin]?: Origin } | undefined)?.[origin]?.scope === NO_RUN;
}

/** The run must hide the secrets of a script also if it does not run it: an earlier run has put them on the host. */
function revealScripts(args: readonly unknown[]): void {
  for (const each of holdersIn(args, DEPTH)) if (each instanceof Script) each.reveal();
}

function holdersIn(value: unknown, depth: number): readonly (Script | Secret)[] {
  if (value instanceof Script || value instanceof Secret) return [value];
  if (depth === 0 || typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return [];
  // Getters of variables would evaluate their templates.
  return Object.values(Object.getOwnPropertyDescriptors(value)).flatMap((each) =>
    holdersIn(each.value, depth - 1),
  );
}
