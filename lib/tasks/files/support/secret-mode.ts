// The mode of a file that contains a secret. docs/guide/secrets.md states the rule.
import type { Origin } from '../../../util/secrets/origin.ts';
import { type Attributes, octal } from './attributes.ts';
import { type Entry, exists, isPrivate } from './entry.ts';
import { isSymbolic, modeAfter } from './mode.ts';

/** Why content is secret: it is explicitly marked, or it contains an encrypted variable. */
export type Secrecy = 'marked' | Origin | undefined;

/** The mode to set; undefined keeps the mode of an existing file, and gives a new file the default mode. */
export function secretMode(mode: Attributes['mode'], entry: Entry, secrecy: Secrecy): Attributes['mode'] {
  if (secrecy === undefined) return mode;
  if (secrecy === 'marked' && mode !== undefined) return isSymbolic(mode) ? `${mode},o=` : mode;
  if (!exists(entry)) return octal(modeAfter(mode ?? '0600', 0o600));
  const isCredential = secrecy === 'marked' || secrecy.isCredential;
  return mode ?? (isCredential && (entry.mode & 0o007) !== 0 ? octal(entry.mode & ~0o007) : undefined);
}

/** Explains the mode of a file that is about to change, unless its task sets a mode or clearly writes a credential. */
export function modeWarnings(
  { path, mode }: Attributes & { readonly path: string },
  entry: Entry,
  secrecy: Secrecy,
): readonly string[] {
  if (mode !== undefined || typeof secrecy !== 'object') return [];
  const { name, isCredential, isUncertain } = secrecy;
  if ((isCredential && !isUncertain) || isPrivate(entry)) return [];
  const chosen = secretMode(mode, entry, secrecy);
  const effect = chosen ? `${path} gets mode ${chosen} because it` : `all users can read ${path}, which`;
  return [
    name === ''
      ? `${effect} contains an encrypted value: set mode`
      : `${effect} contains the value of the encrypted variable ${name}: set mode, or add '${name}' to publicVars in ts-play.config.ts if it is not secret`,
  ];
}
