import { attempt } from '../../errors.ts';

/** Whether the pattern of a policy matches a name. Undefined for syntax that only the broker's PCRE has. */
export function patternMatches(pattern: string, name: string): boolean | undefined {
  return attempt(() =>
    new RegExp(pattern.replace(/^\(\?i\)/, ''), pattern.startsWith('(?i)') ? 'i' : '').test(name),
  );
}

/** A pattern that matches this text. */
export const escaped = (text: string): string => text.replaceAll(/[.*+?^$(){}|[\]\\]/g, '\\$&');

/** Whether one pattern certainly matches everything that the other matches. Detects only simple cases. */
export function covers(wide: string, narrow: string): boolean {
  if (wide === narrow || /^(\^?\.\*\$?|[$^]?)$/.test(wide)) return true;
  if (wide === '^(?!amq\\.).*' || wide === '^(?!amq\\.)') return !/^\^?(amq|\.\*|\(|\[|$)/.test(narrow);
  const prefix = literalPrefix(wide);
  return prefix !== undefined && startOf(narrow)?.startsWith(prefix) === true;
}

/** The prefix in patterns that match only a prefix, such as `^orders\.` and `^orders\..*`. */
function literalPrefix(pattern: string): string | undefined {
  return /^\^((?:[A-Za-z0-9_:-]|\\\.)+)(\.\*\$?)?$/.exec(pattern)?.[1];
}

/** The literal prefix of all names that a pattern matches. */
function startOf(pattern: string): string | undefined {
  const found = /^\^((?:[A-Za-z0-9_:-]|\\\.)+)(.?)/.exec(pattern);
  const [, text = '', next = ''] = found ?? [];
  if (pattern.includes('|')) return undefined;
  // A quantifier belongs to the last character.
  return /[*?{]/.test(next) ? text.slice(0, -1) : text;
}
