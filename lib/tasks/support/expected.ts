// Patterns of the shell's `case` for what probes print before and after a change.
import type { Expectation } from '../../model/task.ts';
import { type Script, sh } from '../../util/sh.ts';
import { bytesOf } from '../../util/text/bytes.ts';
import { type Attributes, attributeChanges, octal } from '../files/support/attributes.ts';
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
  return sh`${expectedEntry('file', before, attributes, bytesOf(text).length)}${base64Rows(text)}`;
}

/** A text as `base64` prints it, each row after a newline. */
export function base64Rows(text: string): Script {
  return sh`${bytesOf(text)
    .toString('base64')
    .replace(/.{1,76}/g, '\n$&')}`;
}

/**
 * The `assumes` of a type whose fact begins with `entryProbe`. Undefined if the host's present answer should stay the same.
 * @param rest the pattern for what follows the line of an existing path
 */
export function assumedEntry(
  entry: Entry,
  found: Entry,
  want: Attributes,
  rest = sh``,
): Expectation | undefined {
  if (entry.kind === 'absent') return sh`absent`;
  if (!exists(entry)) return undefined;
  // The answer gains the id of a new account.
  if (entry === found && attributeChanges(entry, want).every(({ what }) => what === 'mode')) return undefined;
  const same = (given: string | undefined, name: string, id: number) =>
    given && (/\D/.test(given) && name !== '' ? name : String(id));
  const line = expectedEntry(entry.kind, entry, {
    owner: same(want.owner, entry.user, entry.uid),
    group: same(want.group, entry.group, entry.gid),
    mode: octal(entry.mode),
  });
  // An account with the path's id is another name of its owner or group.
  return {
    test: sh`case $answer in *${`\nid ${entry.uid} user `}* | *${`\nid ${entry.gid} group `}*) exit 1 ;; esac
ids=${'\nid '}
case \${answer%%"$ids"*} in ${line}${rest}) ;; *) false ;; esac`,
  };
}
