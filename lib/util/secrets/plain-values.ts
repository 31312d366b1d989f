// Code gets some secret variables as ordinary strings, so that it can compare and combine them. The run remembers these values: output
// hides them, and they affect the mode of a file that contains one.
import { perRun } from '../run-scope.ts';
import { sharedValue } from '../shared.ts';
import { isDistinctive, type Origin, searchedOrigin, strongerOrigin, UNKNOWN_ORIGIN } from './origin.ts';
import { Redactor, runRedactor } from './redact.ts';
import { secretLines, spellings } from './spellings.ts';

interface PlainValues {
  search?: Redactor;
  /** The origin of each spelling of the recorded values. */
  origins?: Map<string, Origin>;
  /** The strings of encrypted files that no schema gives a type. */
  readonly untyped: Set<unknown>;
  /** Called before code can get a value. */
  beforeUse?: () => void;
}

/** The secrets that code has received as strings in the current run. */
export const plainValues: () => PlainValues = sharedValue('plain-values.1', () =>
  perRun((): PlainValues => ({ untyped: new Set() })),
);

/** Records that code gets the value of a secret as a string. */
export function recordPlainValue(value: string, origin = UNKNOWN_ORIGIN): void {
  const values = plainValues();
  values.search ??= new Redactor();
  values.origins ??= new Map();
  values.search.learn(value);
  runRedactor().learn(value);
  // The redactor of an older copy of the library lacks the method.
  if (origin.isCredential && !origin.isUncertain)
    for (const each of [values.search, runRedactor()]) each.learnCredential?.(value);
  values.beforeUse?.();
  // Short lines, such as PEM headers, also occur in unrelated files.
  const line = secretLines(value).reduce((a, b) => (b.length > a.length ? b : a), '');
  const own = searchedOrigin(origin, line);
  if (strongerOrigin(values.origins.get(line), own) === own)
    for (const spelling of spellings(line)) values.origins.set(spelling, own);
}

/** The origin of the recorded values that a text contains as whole words. A long password also matches inside a word, as in `-pPASSWORD`. */
export function findOrigin(text: string): Origin | undefined {
  const { search, origins } = plainValues();
  // An older copy of the library records no origins.
  if (origins === undefined) return containsPlainValue(text) ? UNKNOWN_ORIGIN : undefined;
  let found: Origin | undefined;
  search?.clean(text, (spelling, isWord) => {
    const origin = origins.get(spelling);
    if (origin && (isWord || (origin.isCredential && isDistinctive(spelling))))
      found = strongerOrigin(found, origin);
  });
  return found;
}

/** Whether the current run has recorded any value. */
export function hasPlainValues(): boolean {
  return plainValues().search !== undefined;
}

/** Whether a text contains a recorded value, in any spelling that output hides. */
export function containsPlainValue(text: string): boolean {
  return (plainValues().search?.clean(text) ?? text) !== text;
}

/** Shortens a title. It hides recorded values first, because output would not recognize a part of one. */
export function shortenedTitle(text: string, maxLength: number): string {
  const shown = text.length > maxLength && containsPlainValue(text) ? runRedactor().clean(text) : text;
  return shown.length > maxLength ? `${shown.slice(0, maxLength - 1)}…` : shown;
}

/** Like {@link isUntypedValue}, for any of these values. */
export function hasUntypedValue(values: readonly unknown[]): boolean {
  const { untyped, search } = plainValues();
  if (search === undefined) return false;
  for (const value of values) if (typeof value === 'string' && untyped.has(value)) return true;
  return false;
}

/** Whether code has received this value as an untyped string of an encrypted file. */
export function isUntypedValue(value: unknown): value is string {
  return typeof value === 'string' && plainValues().untyped.has(value);
}
