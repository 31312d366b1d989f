import { failedError, inputError, type Place, PlayError, reasonOf } from '../../util/errors.ts';
import { isEngineError, ownPlace } from '../../util/stack.ts';

/** The playbook whose code may be running, and whether it is still being loaded. */
export interface Current {
  readonly file: string;
  readonly loading: boolean;
}

/** The playbook's code called `process.exit`; `call` has the stack. */
export function exitCalled(code: unknown, call: Error, current: Current | undefined): PlayError {
  const what = `the playbook called process.exit(${code === undefined ? '' : String(code)})`;
  return inputError(current?.loading ? `${what} while it was being loaded` : what, {
    where: ownPlace(call) ?? placeOf(current),
    why: 'a playbook must not end the program: tasks on hosts would be interrupted',
    next: "to stop with an error: throw new Error('the reason'); to do nothing: return no tasks",
    cause: call,
  });
}

/**
 * An error that nothing caught: thrown in a timer or an event handler, or the reason of a rejected promise.
 * @param contact true while the run has connections to hosts, which can fail as well
 */
export function uncaught(
  thrown: unknown,
  { promise, current, contact }: { promise: boolean; current: Current | undefined; contact: boolean },
): PlayError {
  if (thrown instanceof PlayError) return thrown;
  const error = thrown instanceof Error ? thrown : undefined;
  const own = error && ownPlace(error);
  const engine = own === undefined && error !== undefined && isEngineError(error);
  const why = reasonOf(thrown);
  // The engine throws only instances of Error; anything else comes from a playbook.
  if (own || (current && !engine && (error === undefined || !contact))) {
    return inputError(
      promise
        ? 'a promise in the playbook was rejected, and nothing handled the error'
        : 'the playbook threw an error that nothing caught',
      {
        where: own ?? placeOf(current),
        why,
        next: promise
          ? 'await the promise, or catch its error'
          : 'catch it where it is thrown: in a timer or in an event handler',
        cause: thrown,
      },
    );
  }
  const what = promise
    ? 'a promise was rejected, and nothing handled the error'
    : 'an error was thrown that nothing caught';
  return failedError(engine ? 'internal error in ts-play' : what, {
    why,
    next: engine
      ? 'this is a bug in ts-play, not in the playbook; -vvv shows the stack'
      : '-vvv shows the stack, which contains no line of the playbook',
    cause: thrown ?? why,
  });
}

/** The playbook awaits a promise that can never settle. */
export function neverSettles(current: Current | undefined): PlayError {
  const subject = current?.loading ? 'the playbook never finishes loading' : 'the run can never finish';
  return inputError(subject, {
    where: placeOf(current),
    why: 'it awaits a promise that can never settle: no timer, connection or process is left',
    next: 'look for an await, or for a new Promise(…) that never calls resolve',
  });
}

/** The process ended early for an unknown reason. */
export function endedEarly(current: Current | undefined): PlayError {
  return inputError('the program ended before its work was done', {
    where: placeOf(current),
    next: 'look for code in the playbook that ends processes',
  });
}

function placeOf(current: Current | undefined): Place {
  return current === undefined ? {} : { file: current.file };
}
