// Code gets some secret variables as ordinary strings, so that it can compare and combine them. The run remembers these values: output
// hides them, and a new file that contains one is private.
import { perRun } from '../run-scope.ts';
import { sharedValue } from '../shared.ts';
import { Redactor, runRedactor } from './redact.ts';

const plainValues = sharedValue('plain-values.1', () =>
  perRun((): { search?: Redactor; readonly untyped: Set<unknown> } => ({ untyped: new Set() })),
);

/** Records that code gets the value of a secret as a string. */
export function recordPlainValue(value: string): void {
  const values = plainValues();
  values.search ??= new Redactor();
  values.search.learn(value);
  runRedactor().learn(value);
}

/** The same for a string of an encrypted file that no schema gives a type. Code may also treat it as a `Secret`. */
export function recordUntypedValue(value: string): void {
  recordPlainValue(value);
  if (value !== '') plainValues().untyped.add(value);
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

/** Whether {@link recordUntypedValue} has recorded this value in the current run. */
export function isUntypedValue(value: unknown): value is string {
  return typeof value === 'string' && plainValues().untyped.has(value);
}
