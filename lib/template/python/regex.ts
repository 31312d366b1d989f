import { inputError } from '../../util/errors.ts';
import { compile, translateRegex } from '../../util/text/python-regex.ts';
import { CONTAINER, counted, spend } from '../budget.ts';
import { decodeEscapes } from '../syntax/escapes.ts';
import { isTrue } from '../values.ts';

/** Python's `re.sub`. */
export function replaceAll(value: string, pattern: string, replacement: string, flags: string): string {
  return value.replace(regexOf(pattern, `${flags}g`), (...found: unknown[]) => {
    spend(replacement.length);
    const names =
      typeof found.at(-1) === 'object' ? (found.at(-1) as Record<string, string | undefined>) : {};
    return replacement.replace(
      /\\(?:(\d{1,2})|g<(\w+)>|[\s\S])/g,
      (written, number?: string, name?: string) => {
        const group = number ?? name;
        if (group === undefined) return decodeEscapes(written);
        return counted(/^\d+$/.test(group) ? String(found[Number(group)] ?? '') : (names[group] ?? ''));
      },
    );
  });
}

/** Python's `re.findall`: the matches, their only group, or lists of their groups. */
export function searchAll(value: string, pattern: string, flags: string): readonly unknown[] {
  return Array.from(value.matchAll(regexOf(pattern, `${flags}g`)), ([all, ...groups]) => {
    spend(CONTAINER * (1 + groups.length));
    const found = groups.map((group) => group ?? '');
    return found.length > 1 ? found : (found[0] ?? all);
  });
}

/** The first match or its groups, such as `\1` and `\g<name>`; null without a match. */
export function searchFirst(
  value: string,
  pattern: string,
  groups: readonly string[],
  flags: string,
): unknown {
  const found = regexOf(pattern, flags).exec(value);
  if (found === null) return null;
  if (groups.length === 0) return found[0];
  return groups.map((written) => {
    const name = /^\\(?:g<(\w+)>|(\d+))$/.exec(written)?.slice(1).find(Boolean);
    if (name === undefined)
      throw inputError(`"${written}" is not a group`, { next: String.raw`write \1 or \g<name>` });
    return (/^\d+$/.test(name) ? found[Number(name)] : found.groups?.[name]) ?? null;
  });
}

/** Whether the pattern matches: at the start of the text, or anywhere. */
export function isMatch(value: string, pattern: string, flags: string, isAtStart: boolean): boolean {
  const regex = regexOf(pattern, isAtStart ? `${flags}y` : flags);
  return regex.test(value);
}

/** The flags for the arguments `ignorecase` and `multiline` of a filter or a test. */
export function regexFlags(ignoreCase: unknown, multiline: unknown): string {
  return `${isTrue(ignoreCase) ? 'i' : ''}${isTrue(multiline) ? 'm' : ''}`;
}

function regexOf(pattern: string, flags: string): RegExp {
  const { source, flags: own } = translateRegex(pattern, flags);
  return compile({ source, flags: own + flags.replace(/[^gy]/g, '') }, pattern);
}
