// The mode of a file that contains a secret. docs/guide/secrets.md states the rule.
import type { Origin } from '../../../util/secrets/origin.ts';
import { runRedactor } from '../../../util/secrets/redact.ts';
import { type Attributes, octal } from './attributes.ts';
import { type Entry, exists, isPrivate } from './entry.ts';
import { isSymbolic, modeAfter } from './mode.ts';

/**
 * The mode to set; undefined keeps the mode of an existing file, and gives a new file the default mode.
 * @param origin of the secret in the content, if it has one
 */
export function secretMode(
  mode: Attributes['mode'],
  entry: Entry,
  origin: Origin | undefined,
): Attributes['mode'] {
  if (origin === undefined) return mode;
  const { isMarked, isCredential, isUncertain } = origin;
  if (isMarked && mode !== undefined) return isSymbolic(mode) ? `${mode},o=` : mode;
  if (!exists(entry)) return isCredential || !isUncertain ? octal(modeAfter(mode ?? '0600', 0o600)) : mode;
  const removesAccess = isCredential && !isUncertain && (entry.mode & 0o007) !== 0;
  return mode ?? (removesAccess ? octal(entry.mode & ~0o007) : undefined);
}

/** Explains the mode of a file that is about to change, unless its task sets a mode or creates it for a certain credential. */
export function modeWarnings(
  { path, mode }: Attributes & { readonly path: string },
  entry: Entry,
  origin: Origin | undefined,
): readonly string[] {
  if (mode !== undefined || origin === undefined) return [];
  const { name, isMarked, isCredential, isUncertain } = origin;
  const chosen = secretMode(mode, entry, origin);
  if (exists(entry) ? isPrivate(entry) && !chosen : isCredential && !isUncertain) return [];
  const effect = chosen ? `${path} gets mode ${chosen} because it` : `all users can read ${path}, which`;
  if (isMarked) return [`${effect} contains ${name ? `the secret variable ${name}` : 'a secret'}: set mode`];
  return [
    name === ''
      ? `${effect} contains an encrypted value: set mode`
      : `${effect} contains the value of the encrypted variable ${name}: set mode, or add '${name}' to publicVars in ts-play.config.ts if it is not secret`,
  ];
}

/** For new text that contains a credential in a form that does not affect the mode. */
export function credentialWarnings(path: string, entry: Entry, text: string): readonly string[] {
  if ((exists(entry) && isPrivate(entry)) || !runRedactor().hasCredential?.(text)) return [];
  return [`all users can read ${path}, which contains a credential or a long part of one: set mode`];
}
