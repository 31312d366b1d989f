// The output of a task or a fact with `secret: true`.
import { isDistinctive } from '../util/secrets/origin.ts';
import { announce, Secret } from '../util/secrets/secret.ts';
import { mapParts } from '../validation/schema/schema-parts.ts';

/** A value with a `Secret` in place of each string, at any depth. */
export type WithSecrets<T> = T extends string
  ? Secret
  : T extends Secret
    ? T
    : { readonly [Key in keyof T]: WithSecrets<T[Key]> };

/** Stands for secret output in an error. */
export const HIDDEN_OUTPUT = 'the output is not shown because of secret: true';

export function withSecretStrings(value: unknown): unknown {
  return typeof value === 'string' ? new Secret(value) : mapParts(value, withSecretStrings);
}

/** Masks a password also in the output of other tasks. An ordinary word, such as `done`, is masked only once it is used. */
export function maskOutput({ stdout }: { readonly stdout: string }): void {
  if (!stdout.includes('\n') && isDistinctive(stdout)) announce(stdout);
}

/** Calls a function that reads secret output. Its error is replaced, because it may quote that output, as `JSON.parse` does. */
export function withHiddenErrors<T>(subject: string, read: () => T): T {
  try {
    return read();
  } catch {
    throw new Error(`${subject} failed; ${HIDDEN_OUTPUT}`);
  }
}
