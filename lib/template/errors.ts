import { inputError, type Place, PlayError, type Trouble } from '../util/errors.ts';

/** Errors because something is not defined: `default` and `is defined` accept them. */
const ofUndefined = new WeakSet<PlayError>();
/** Errors that name their expression already. */
const explained = new WeakSet<PlayError>();

export function undefinedError(
  what: string,
  next = "define it, or give it a default, as in {{ name | default('') }}",
): PlayError {
  const error = inputError(what, { next });
  ofUndefined.add(error);
  return error;
}

/** Whether a template failed only because something that it uses is not defined. */
export function isUndefinedError(error: unknown): error is PlayError {
  return error instanceof PlayError && ofUndefined.has(error);
}

/** Adds the place of a template to its error. The error of another variable's template keeps its own. */
export function withPlace(error: PlayError, place: Place, what = error.what): PlayError {
  return amended(error, { ...error.at(place).toTrouble(), what });
}

/** Runs the code of one expression. An error gets the text of the expression, unless it has one. */
export function within<T>(source: string, code: () => T): T {
  try {
    return code();
  } catch (thrown) {
    if (!(thrown instanceof PlayError) || explained.has(thrown)) throw thrown;
    const shown = source.length > 1000 ? `${source.slice(0, 200)}…` : source;
    const why = [`in ${shown}`, ...(thrown.why === undefined ? [] : [thrown.why])].join('\n');
    throw amended(thrown, { ...thrown.toTrouble(), why });
  }
}

/** The error of an expression that used a secret: its message could contain it. The expression itself is shown. */
export function withoutValues(thrown: unknown): unknown {
  if (!(thrown instanceof PlayError) || thrown.where.file !== undefined || ofUndefined.has(thrown))
    return thrown;
  return amended(thrown, {
    kind: thrown.kind,
    what: 'an expression that uses a secret is wrong',
    why: `${thrown.why?.split('\n')[0] ?? ''}\nthe details are not shown, because they may contain the secret`.trim(),
  });
}

function amended(error: PlayError, trouble: Trouble): PlayError {
  const copy = new PlayError(trouble);
  explained.add(copy);
  if (ofUndefined.has(error)) ofUndefined.add(copy);
  return copy;
}
