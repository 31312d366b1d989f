// The mode of a file that contains a secret. docs/guide/secrets.md states the rule.

import type { Origin } from '../../../util/secrets/origin.ts';
import { findOrigin } from '../../../util/secrets/plain-values.ts';
import { DER_PATTERN, DER_START, KEY_FILE_LIMIT, KEY_PATTERN } from '../../../util/secrets/private-key.ts';
import { runRedactor } from '../../../util/secrets/redact.ts';
import { type Script, sh } from '../../../util/sh.ts';
import { existingPathError } from '../../support/existing-path.ts';
import { type Attributes, octal } from './attributes.ts';
import { type Entry, exists, isPrivate } from './entry.ts';
import { isSymbolic, modeAfter } from './mode.ts';

/** The origins of secrets that are recognized by their content. */
export const PRIVATE_KEY: Origin = { name: '', isCredential: true, description: 'a private key' };
export const DECRYPTED: Origin = {
  name: '',
  isCredential: true,
  description: 'the text of an encrypted source',
};
const FRAGMENT: Origin = {
  name: '',
  isCredential: true,
  description: 'a credential or a long part of one',
};

/** The origin of a text with a credential that code has revealed, escaped or cut. */
export function fragmentOrigin(text: string): Origin | undefined {
  return runRedactor().hasCredential(text) ? FRAGMENT : undefined;
}

/** A shell condition: whether a file, given as a quoted word, contains a private key. */
export function privateKeyTest(file: Script): Script {
  return sh`{ size=$(wc -c <${file}) && [ "$size" -le ${KEY_FILE_LIMIT} ] && {
  start=$(od -An -tx1 -N${DER_START} <${file} 2>/dev/null) && [ "\${start# 30}" != "$start" ] &&
  echo "$start" | tr -d ' ' | grep -E -e ${DER_PATTERN} >/dev/null || {
  tr -d '\r\n\t\\' <${file} | grep -E -e ${KEY_PATTERN} >/dev/null && [ "$(tr -d '\000' <${file} | wc -c)" = "$size" ]; }; }; }`;
}

/**
 * The mode to set; undefined keeps the mode of an existing file, and gives a new file the default mode.
 * @param origin of the secret in the content, if it has one
 */
export function secretMode(
  mode: Attributes['mode'],
  entry: Entry,
  origin: Origin | undefined,
): Attributes['mode'] {
  if (origin?.isMarked && mode !== undefined) return isSymbolic(mode) ? `${mode},o=` : mode;
  const isNewSecret = origin && !exists(entry) && (origin.isCredential || !origin.isUncertain);
  return isNewSecret ? octal(modeAfter(mode ?? '0600', 0o600)) : mode;
}

/** Whether a value is known to be secret, so that a new file with it is private without a declaration. */
export function isCertain(origin: Origin | undefined): boolean {
  return origin?.isCredential === true && !origin.isUncertain;
}

/** Asks for a mode if the file is world-readable, or if it is new and its value may not be secret. */
export function modeWarnings(
  { path, mode }: Attributes & { readonly path: string },
  entry: Entry,
  origin: Origin | undefined,
): readonly string[] {
  if (mode !== undefined || origin === undefined || isPrivate(entry)) return [];
  if (exists(entry)) return [exposure(path, origin)];
  return isCertain(origin) ? [] : [`${path} may have to be private, because it ${advice(origin)}`];
}

/** The message for a world-readable file. Removing the access could stop a service that depends on it. */
export function exposure(path: string, origin: Origin): string {
  return `all users can read ${path}, which ${advice(origin)}`;
}

/**
 * For task types without `mode`: throws if a line with a credential is added to a world-readable file.
 * @param repair what to do instead
 */
export function refuseExposure(
  path: string,
  entry: Entry,
  added: string,
  repair: string,
  hasSecret = false,
): void {
  if (!exists(entry) || isPrivate(entry)) return;
  if (hasSecret || isCertain(findOrigin(added) ?? fragmentOrigin(added)))
    throw existingPathError(
      path,
      `all users can read ${path}, and the new line contains a credential: ${repair}`,
    );
}

function advice({ name, description, isMarked, isPlain }: Origin): string {
  if (isMarked)
    return `contains ${name ? `the secret variable ${name}` : 'a secret'}: set mode, such as '0600' or '0640'`;
  const setMode = "set mode, such as '0640', or '0644' to allow it";
  return name === ''
    ? `contains ${description ?? 'an encrypted value'}: ${setMode}`
    : `contains the value of the ${isPlain ? '' : 'encrypted '}variable ${name}: ${setMode}, or add '${name}' to publicVars in ts-play.config.ts if it is not secret`;
}
