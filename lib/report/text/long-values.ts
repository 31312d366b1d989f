import type { Change } from '../../model/task.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { shorten } from './text.ts';

/** Longer values are shown in full only with `-v`. */
export const MAX_VALUE = 60;
/** The most characters that are shown on each side of a difference. */
const CONTEXT = 20;

/** Splits a change between two long JSON objects into one change for each key that differs. */
export function changesByKey(change: Change): readonly Change[] {
  const { what, from = '', to = '' } = change;
  if (Math.max(from.length, to.length) <= MAX_VALUE) return [change];
  const [before, after] = [from, to].map(entriesOf);
  if (!before || !after) return [change];
  const changes = [...new Set([...before.keys(), ...after.keys()])]
    .map((key) => ({
      what: `${what}.${key}`,
      from: before.get(key) ?? 'absent',
      to: after.get(key) ?? 'absent',
    }))
    .filter((each) => each.from !== each.to);
  return changes.length > 0 ? changes.flatMap(changesByKey) : [change];
}

/** The values of a JSON object, as JSON; undefined for any other text. */
function entriesOf(text: string): ReadonlyMap<string, string> | undefined {
  if (!text.startsWith('{')) return undefined;
  return orUndefined(
    () => new Map(Object.entries(JSON.parse(text)).map(([key, value]) => [key, JSON.stringify(value)])),
  );
}

/** If either value is long, cuts `text` to the part that differs from `other`, with some context. */
export function differingPart(text: string, other = ''): string {
  if (Math.max(text.length, other.length) <= MAX_VALUE) return text;
  const shorter = Math.min(text.length, other.length);
  let [prefix, suffix] = [0, 0];
  while (prefix < shorter && text[prefix] === other[prefix]) prefix++;
  while (prefix + suffix < shorter && text.at(-1 - suffix) === other.at(-1 - suffix)) suffix++;
  const end = text.length - suffix;
  let [before, after] = [text.slice(0, prefix), text.slice(end)];
  if (prefix > CONTEXT) before = `…${before.slice(-CONTEXT).replace(/^\S*(?= \S)/, '')}`;
  if (suffix > CONTEXT) after = `${after.slice(0, CONTEXT).replace(/(?<=\S )\S*$/, '')}…`;
  return shorten(before + text.slice(prefix, end) + after, MAX_VALUE);
}
