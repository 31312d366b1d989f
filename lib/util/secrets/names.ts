// A secret that is an ordinary word may also be part of a name. Masking it there would hide the name and reveal the word.
import { perRun } from '../run-scope.ts';
import { isPlainWord } from './origin.ts';

/** The longest part of a name that is read on each side of a match. */
const MAX_CONTEXT = 100;
/** An option such as `--become-user`, or a variable such as `admin_user`. */
const NAME_SYNTAX = /^(?:--[a-z-]+|[a-z][a-z\d.]*_[\w.]+)$/i;

/** A secret that a search has found in a text. */
export interface Match {
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

/** The names of the current run's encrypted variables, and the name of the setting that makes them public. */
export const encryptedNames: () => Set<string> = perRun(() => new Set(['publicVars']));

/** Extends a match on both sides to a whole name, such as `admin_user`, `db.user` or `--limit`. */
export function surroundingName({ text, start, end }: Match): Match {
  const before = /[\w.-]*$/.exec(text.slice(Math.max(0, start - MAX_CONTEXT), start))?.[0] ?? '';
  const after = /^(?:\.?[\w-])*/.exec(text.slice(end, end + MAX_CONTEXT))?.[0] ?? '';
  return { text, start: start - before.length, end: end + after.length };
}

export function matchedText({ text, start, end }: Match): string {
  return text.slice(start, end);
}

/** Whether a match is an ordinary word within the longer name of a variable or an option. */
export function isPartOfName(match: Match): boolean {
  const word = matchedText(match);
  const name = matchedText(surroundingName(match));
  return isPlainWord(word) && name !== word && (NAME_SYNTAX.test(name) || encryptedNames().has(name));
}
