import type { Case } from './case.ts';
import type { Difference } from './compare.ts';

/** A difference from Ansible that is wanted. docs/reference/ansible-differences.md has the same list. */
interface Deliberate {
  readonly title: string;
  readonly reason: string;
  /** Whether two values within a variable differ in this way. */
  value?(ours: unknown, ansible: unknown): boolean;
  /** Whether a difference as a whole is of this kind. */
  other?(difference: Difference, question: Case): boolean;
}

export const deliberate: readonly Deliberate[] = [
  {
    title: 'ts-play reads `0777` as decimal 777, and `1_000`, `1:30` and `0b11` as strings',
    reason: 'ts-play uses YAML 1.2. Ansible uses YAML 1.1, and reads the numbers 511, 1000, 90 and 3',
    value: (ours, ansible) =>
      typeof ansible === 'number' &&
      ((typeof ours === 'string' && /^[-+]?\d[\d_:.b]*$/.test(ours)) ||
        (typeof ours === 'number' && ansible === Number.parseInt(String(ours), 8))),
  },
  {
    title: 'ts-play reads `0o17` as 15 and `1e3` as 1000',
    reason:
      'both are numbers in YAML 1.2, but strings in Ansible. ts-play warns about `1e3`, which could be an unquoted commit hash',
    value: (ours, ansible) =>
      typeof ours === 'number' &&
      typeof ansible === 'string' &&
      /^[-+.\doe]+$/i.test(ansible) &&
      Number(ansible) === ours,
  },
  {
    title: 'an unknown host or group in a pattern is an error',
    reason: 'Ansible only warns, so a typo such as `all:!wbe` runs on the hosts that you wanted to exclude',
    other: ({ aspect, ours, warnings }) =>
      aspect === 'pattern' &&
      /no host or group is called|matches nothing/.test(errorOf(ours)) &&
      (warnings.some((text) => text.includes('Could not match supplied host pattern')) ||
        errorOf(ours).includes('numbered from 0')),
  },
  {
    title: 'a comma or colon within the brackets of a pattern is not a separator',
    reason: 'Ansible splits `~web{1,2}` into `~web{1` and `2}`',
    other: (difference, question) =>
      /[[({][^\])}]*,[^[({]*[\])}]|~[^,]*\([^)]*:/.test(patternOf(difference, question)),
  },
  {
    title: 'the colons of an IPv6 address in a pattern are not separators',
    reason: 'Ansible splits `!2001:db8::1` into `!2001`, `db8` and `1`',
    other: (difference, question) => /[&!][\da-f]*:[\da-f]*:/.test(patternOf(difference, question)),
  },
  {
    title: 'an index after a wildcard, as in `w*[1]`, selects from a list without duplicate hosts',
    reason: 'Ansible lists a host twice if both its name and its group match',
    other: (difference, question) => /[*?][^,:]*\[-?\d/.test(patternOf(difference, question)),
  },
  {
    title: '`-e` accepts literal quotes around a whole assignment, as in `"a=two words"`',
    reason: 'Ansible treats the opening quote as part of the variable name',
    other: ({ aspect, subject, ours }, { extraVars = [] }) =>
      aspect === 'variable' &&
      extraVars.some((text) => text.startsWith("'")) &&
      (ours === 'two words' || subject.includes(": '")),
  },
  {
    title: 'a host and a group may have the same name',
    reason: 'Ansible warns, and then gives the variables of the host to the group',
    other: ({ warnings }) => warnings.some((text) => text.startsWith('Found both group and host')),
  },
];

/** The pattern and the limit of a difference; a limit from a file with its text. */
function patternOf({ aspect, subject }: Difference, { patterns = [], files }: Case): string {
  const { pattern = '', limit = '' } = (aspect === 'pattern' && patterns[Number(subject)]) || {};
  const text = limit.startsWith('@') ? files[limit.slice(1)] : limit;
  return `${pattern} ${text}`;
}

/** The titles of the deliberate differences that explain this one; undefined for a fault. */
export function explain(difference: Difference, question: Case): readonly string[] | undefined {
  const found = deliberate.find(({ other }) => other?.(difference, question));
  if (found !== undefined) return [found.title];
  return difference.aspect === 'variable' ? explainValue(difference.ours, difference.ansible) : undefined;
}

/** Each value within a list or map that differs needs an explanation. */
function explainValue(ours: unknown, ansible: unknown): readonly string[] | undefined {
  if (typeof ours !== 'object' || typeof ansible !== 'object' || ours === null || ansible === null) {
    if (ours === ansible) return [];
    const found = deliberate.find(({ value }) => value?.(ours, ansible));
    return found && [found.title];
  }
  const [left, right] = [Object.entries(ours), new Map(Object.entries(ansible))];
  if (left.length !== right.size) return undefined;
  const titles = left.map(([key, value]) => explainValue(value, right.get(key)));
  return titles.some((each) => each === undefined) ? undefined : titles.flatMap((each) => each ?? []);
}

function errorOf(outcome: unknown): string {
  const isError = typeof outcome === 'object' && outcome !== null && 'error' in outcome;
  return isError ? String(outcome.error) : '';
}
