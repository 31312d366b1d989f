// Where the user's code has built a task. The stack is read only after a failure.
import { MAX_FRAMES, type Traced, traced } from '../util/caller.ts';
import { currentScope, perRun } from '../util/run-scope.ts';
import { sharedValue } from '../util/shared.ts';
import { isBundled, isCalledByUser } from '../util/user-caller.ts';

/** The key of the stack in a task or a handler. A symbol, so that copies have it, but hashes and stored data do not. */
export const BUILT_AT: unique symbol = Symbol.for('ts-play.built-at.1');
/** The key that is true for ts-play's own roles and operations, whose tasks get no stack. */
export const IS_SHIPPED: unique symbol = Symbol.for('ts-play.shipped-role.1');

/** How many steps are building tasks now. Async steps may overlap. */
export const activeSteps = sharedValue('active-steps.1', () => perRun(() => ({ shipped: 0, others: 0 })));

/** The properties that record the current stack. This runs for each task, so it calls no function for a shipped one. */
export function builtAt(scope = currentScope()): object | undefined {
  const active = scope.get(activeSteps) as ReturnType<typeof activeSteps> | undefined;
  if (isBundled || (active?.shipped && !active.others)) return undefined;
  return { [BUILT_AT]: traced<Traced>({}, builtAt, MAX_FRAMES) };
}

/** The properties that mark a self-contained role as shipped, if ts-play's own code defines it. */
export function shippedMark(define: (...args: never[]) => unknown): object {
  return { [IS_SHIPPED]: !isCalledByUser(define) };
}
