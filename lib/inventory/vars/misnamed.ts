// Tells a misnamed entry of `group_vars` or `host_vars` from one that belongs to another inventory.
import { distance } from 'fastest-levenshtein';

/** The numbers in a name before its domain. Other numbers mean another host or group. */
export function numbersOf(name: string): string {
  return String(name.split('.')[0]?.match(/\d+/g)?.map(Number));
}

/** Whether two names differ only in a suffix or domain, in case, separators, zeros or a plural, or by one typo. */
export function isNear(entry: string, name: string): boolean {
  const [short, long = ''] = [entry.toLowerCase(), name.toLowerCase()].sort();
  if (long.startsWith(`${short}.`)) return true;
  const [given = [], meant = []] = [entry, name].map(
    (text) => text.toLowerCase().match(/\p{L}+|[1-9]\d*/gu) ?? [],
  );
  const singular = (words: string[]) => words.join('').replace(/(?<=\w\w)(?:ies|y|e?s|e)$/, '');
  if (singular(given) === singular(meant)) return true;
  const [at = 0, ...others] = given.flatMap((word, index) => (word === meant[index] ? [] : index));
  return given.length === meant.length && others.length === 0 && isTypo(given[at] ?? '', meant[at] ?? '');
}

/** A letter at either end or in a short word distinguishes names: `dbservers` and `lbservers`, `nodea` and `nodeb`. */
function isTypo(word: string, meant: string): boolean {
  if (/\d/.test(word) || Math.max(word.length, meant.length) < 3) return false;
  if (word.length !== meant.length) return word[0] === meant[0] && distance(word, meant) === 1;
  const at = [...word].findIndex((letter, index) => letter !== meant[index]);
  const isSwapped = `${word.slice(0, at)}${word[at + 1]}${word[at]}${word.slice(at + 2)}` === meant;
  return isSwapped || (word.length > 4 && at > 1 && at < word.length - 1 && distance(word, meant) === 1);
}
