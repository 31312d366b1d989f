// Patterns of the shell's `case` for what probes print after a change.
import { type Script, sh } from '../../util/sh.ts';
import { bytesOf } from '../../util/text/bytes.ts';
import type { Attributes } from '../files/support/attributes.ts';
import { type Entry, exists } from '../files/support/entry.ts';
import { modeAfter } from '../files/support/mode.ts';

const ANY = sh`*`;

/** The line of `entryProbe` for a path with these attributes. The rest of the output must have no colon. */
export function expectedEntry(
  kind: Entry['kind'],
  before: Entry,
  { owner, group, mode }: Attributes,
  size?: number,
): Script {
  const isDirectory = kind === 'directory';
  const old = exists(before) ? before.mode : isDirectory ? 0o755 : 0o644;
  const bits = mode === undefined ? sh`???` : modeAfter(mode, old, isDirectory).toString(16).padStart(3, '0');
  const id = (given = '') => (/^\d+$/.test(given) ? Number(given) : ANY);
  const name = (given = '') => (/\D/.test(given) ? given : ANY);
  return sh`${size ?? ANY}:${isDirectory ? 4 : 8}${bits}:${id(owner)}:${id(group)}:${name(owner)}:${name(group)}`;
}

/** That line, and then the text as `base64` prints it. */
export function expectedText(before: Entry, attributes: Attributes, text: string): Script {
  const bytes = bytesOf(text);
  return sh`${expectedEntry('file', before, attributes, bytes.length)}${bytes.toString('base64').replace(/.{1,76}/g, '\n$&')}`;
}
