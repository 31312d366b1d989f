// Old secrets can't be searched for: only the host knows them. So they are hidden by their place in a diff.

import { type ChangedText, unifiedDiff } from '../text/diff.ts';
import { escapeRegex } from '../text/glob.ts';
import { URL_PASSWORD } from './mask.ts';

/** The value of a setting whose name ends like that of a secret, unless it is a switch. */
const SECRET_SETTING =
  /((?:password|passphrase|(?<![a-z])pass|secret|token|(?:api|secret|private)[_-]?key)["']?[ \t]*[:=][ \t]*)(?!(?:yes|no|true|false|on|off)\s*$)\S.*/is;

/** What a run knows about the secrets of a file. */
interface Secrecy {
  /** A task writes a secret to it. */
  readonly isSecretFile: boolean;
  hasSecret(line: string): boolean;
}

/** A unified diff with `***` for old text that may be secret. It has as many lines as the plain one. */
export function maskedDiff(text: ChangedText, { isSecretFile, hasSecret }: Secrecy): string {
  const lines = unifiedDiff(text).split('\n');
  const body = lines.slice(2);
  const old = new Set(text.before.split(/\r?\n/));
  const isNew = (line: string) => line.startsWith('+') && !old.has(line.slice(1).replace(/\r$/, ''));
  // A new secret usually replaces an old one.
  const hidesRemoved = text.after.split(/\r?\n/).some((line) => !old.has(line) && hasSecret(line));
  const kept = new Set(text.after.split(/\r?\n/));
  const masked = body.map((line) => {
    if (!/^[-+ ]./s.test(line) || isNew(line)) return line;
    // The last line is removed and added again if it gets a line break.
    const isContext = kept.has(line.slice(1).replace(/\r$/, ''));
    if (isSecretFile || (isContext ? text.hidesContext : hidesRemoved)) return `${line[0]}***`;
    return maskedLine(line);
  });
  return [...lines.slice(0, 2), ...masked].join('\n');
}

/** An old line with `***` for what looks like a password. */
export function maskedLine(line: string): string {
  return line.replaceAll(URL_PASSWORD, '$1***').replace(SECRET_SETTING, '$1***');
}

/** Whether `masked` is `text` with `***` for some parts of its lines. */
export function isMaskOf(text: string, masked: string): boolean {
  const lines = text.split('\n');
  const others = masked.split('\n');
  return lines.length === others.length && others.every((line, at) => fits(lines[at] ?? '', line));
}

function fits(line: string, masked: string): boolean {
  if (line === masked) return true;
  const parts = masked.split(/(?:\*{3})+/).map(escapeRegex);
  return parts.length > 1 && new RegExp(`^${parts.join('.+')}$`, 's').test(line);
}
