import { inputError, type Place, PlayError, type Trouble } from '../util/errors.ts';
import { perRun } from '../util/run-scope.ts';

/** Errors because something is not defined: `default` and `is defined` accept them. */
const ofUndefined = new WeakSet<PlayError>();
/** Errors that name their expression already. */
const explained = new WeakSet<PlayError>();

/** Errors whose place is that of an expression of the file that is being rendered. */
const located = new WeakSet<PlayError>();

/** The paths of encrypted templates. Errors do not quote their expressions. */
export const encryptedTemplates = perRun(() => new Set<string>());

/** An expression or a statement as it was written. Only those of a file have a place. */
export interface Source {
  readonly text: string;
  readonly where?: Place | undefined;
}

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

/** Runs the code of one expression. An error gets the text and the place of the expression, unless it has them. */
export function within<T>({ text, where }: Source, code: () => T): T {
  try {
    return code();
  } catch (caught) {
    const thrown = where === undefined ? caught : fromJavaScript(caught);
    if (!(thrown instanceof PlayError) || explained.has(thrown)) throw thrown;
    const short = text.length > 1000 ? `${text.slice(0, 200)}…` : text;
    const shown = encryptedTemplates().has(where?.file ?? '') ? 'an encrypted template' : short;
    const why = [`in ${shown}`, ...(thrown.why === undefined ? [] : [thrown.why])].join('\n');
    const error = amended(thrown, { ...thrown.at(where ?? {}).toTrouble(), why });
    if (thrown.where.file === undefined) located.add(error);
    throw error;
  }
}

/** A limit of JavaScript as an error of the template. Other errors stay as they are. */
export function fromJavaScript(thrown: unknown): unknown {
  // As for a map in place of a key, or for half of a surrogate pair in a URL.
  if (thrown instanceof TypeError || thrown instanceof URIError)
    return inputError('an operation of the template does not work with its value', { cause: thrown });
  if (!(thrown instanceof RangeError)) return thrown;
  // Its message can contain a number of a secret.
  return thrown.message.includes('call stack')
    ? inputError('the template is nested too deeply, or has too many operators', {
        next: 'compute the value in the playbook',
      })
    : inputError('a width, a count or another number in the template is out of range');
}

/** The error of an expression that used a secret: its message could contain it. The expression itself is shown. */
export function withoutValues(thrown: unknown): unknown {
  if (!(thrown instanceof PlayError) || ofUndefined.has(thrown)) return thrown;
  if (thrown.where.file !== undefined && !located.has(thrown)) return thrown;
  return amended(thrown, {
    kind: thrown.kind,
    where: thrown.where,
    what: 'an expression that uses a secret is invalid',
    why: `${thrown.why?.split('\n')[0] ?? ''}\nthe details are not shown, because they may contain the secret`.trim(),
  });
}

function amended(error: PlayError, trouble: Trouble): PlayError {
  const copy = new PlayError(trouble);
  explained.add(copy);
  if (ofUndefined.has(error)) ofUndefined.add(copy);
  return copy;
}
