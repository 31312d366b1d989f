// Reads, shows and writes a text of which a task changes only a part.

import type { Change } from '../../model/task.ts';
import { LIMITS } from '../../util/limits.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { bytesOf, escapeBytes, textOf } from '../../util/text/bytes.ts';
import { sha256Of } from '../files/support/checksum.ts';
import { DIFF_LIMIT, textContent } from '../files/support/content.ts';
import { type Entry, entryProbe, exists, parseEntry } from '../files/support/entry.ts';
import { type Replacement, replaceFile } from '../files/support/replace.ts';
import { existingPathError } from '../support/existing-path.ts';

export interface HostText {
  readonly entry: Entry;
  /** The file's content; empty if it does not exist. */
  readonly text: string;
}

export function textProbe(path: string | Script): Script {
  return lines(entryProbe(path), printText(sh`base64 <"$p"`));
}

/** The part of {@link textProbe} after `entryProbe`. @param read prints the file `$p` in base64 */
export function printText(read: Script): Script {
  return sh`if [ -f "$p" ] && [ "\${s%%:*}" -le ${LIMITS.editedFile} ]; then ${read} || echo unreadable; fi`;
}

/** Parses the lines that {@link textProbe} has printed. */
export function parseText([first, ...base64]: readonly string[], path: string): HostText {
  const entry = parseEntry(first, path);
  if (!exists(entry)) return { entry, text: '' };
  if (entry.kind !== 'file') throw existingPathError(path, `${path} is not a regular file`);
  if (entry.size > LIMITS.editedFile)
    throw new Error(
      `${path} is too large to edit: it has ${entry.size} bytes, and the limit is ${LIMITS.editedFile}`,
    );
  if (base64.at(-1) === 'unreadable') throw new Error(`can't read ${path} on the host`);
  const text = textOf(Buffer.from(base64.join(''), 'base64'));
  if (text.includes('\0'))
    throw new Error(`${path} has NUL bytes, as binary and UTF-16 files do, so its lines can't be edited`);
  return { entry, text };
}

/** The texts for `--diff`. @param isPrivate hides the lines that stay, and the values in removed lines */
export function shownTexts(
  path: string,
  before: string,
  after: string,
  isPrivate: boolean,
): Pick<Change, 'text'> {
  if (Math.max(before.length, after.length) > DIFF_LIMIT) return {};
  return {
    text: {
      before: escapeBytes(before),
      after: escapeBytes(after),
      path,
      ...(isPrivate && { hidesContext: true, isPrivate }),
    },
  };
}

/** Replaces the file, unless somebody has changed it since it was read. */
export function writeText(
  { entry, text }: HostText,
  next: string,
  { isSecret, ...file }: Omit<Replacement, 'content' | 'expect'> & { readonly isSecret?: boolean },
): Script {
  const expect = exists(entry) ? sha256Of(bytesOf(text)) : 'absent';
  return replaceFile({ ...file, content: textContent(next, isSecret), expect });
}
