import type { Fact } from '../../model/fact.ts';
import type { Pending } from '../../model/task.ts';
import { HASH_STDIN } from '../../util/files/host-hash.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import type { Reply } from '../../util/shell/reply.ts';
import { existingPathError } from '../support/existing-path.ts';
import { pathAfter, typeAfter } from '../support/path-resource.ts';
import { hostPath } from '../support/paths.ts';
import { type Attributes, accountsOf } from './support/attributes.ts';
import { type Content, DIFF_LIMIT, isLarge, readableText } from './support/content.ts';
import { type Entry, entryProbe, parseEntry } from './support/entry.ts';
import { jointFile } from './support/joint-paths.ts';
import { idProbe, withOwnerAliases } from './support/owner-aliases.ts';

export interface FileState {
  readonly entry: Entry;
  /** The checksum of a regular file, in hex. */
  readonly sha256?: string | undefined;
  /** The content of the file, if it differs and may be shown. That of a secret file must be masked first. */
  readonly text?: string | undefined;
}

type Wanted = Attributes & {
  readonly path: string;
  readonly follow?: boolean | undefined;
  readonly state?: 'present' | 'absent' | undefined;
};

/**
 * The state of a file.
 * @param content undefined if the file must be absent
 * @param readsSecret also fetches the old text although the content is secret
 */
export function fileFact(want: Wanted, content: Content | undefined, readsSecret = false): Fact<FileState> {
  const path = hostPath(want.path);
  const shownSum = content && (readsSecret || content.text !== undefined) ? content.sha256 : '';
  const probe = content ? presenceProbe(path, content, shownSum !== '') : absenceProbe(path);
  const replacesLink = content && want.follow === false;
  return withOwnerAliases(want, {
    name: `file ${want.path}`,
    // A link that is not followed has no content, like a dangling link.
    script: replacesLink ? lines(sh`if [ -L ${path} ]; then echo dangling; else`, probe, sh`fi`) : probe,
    joint: content && !replacesLink && !isLarge(content) ? jointFile(path, shownSum) : undefined,
    guess: 'absent',
    parse: (reply) => parse(reply, want),
  });
}

/** The probe after a script that has hashed the very file that it has renamed: it compares only the size. */
export function hashedProbe(want: Wanted, { size, sha256 }: Content): Script {
  return lines(
    entryProbe(hostPath(want.path)),
    sh`[ "\${s%%:*}" != ${size} ] || echo ${sha256}`,
    ...accountsOf(want).map(idProbe),
  );
}

function absenceProbe(path: string): Script {
  return sh`p=${path}
if [ -d "$p" ] && [ ! -L "$p" ]; then echo directory
elif [ -e "$p" ] || [ -L "$p" ]; then echo present
else echo absent; fi`;
}

function presenceProbe(path: string, content: Content, readsText: boolean): Script {
  return lines(
    entryProbe(path),
    sh`if [ -f "$p" ]; then
h=$(${isLarge(content) ? HASH_STDIN : sh`sha256sum`} <"$p")
h=\${h%% *}
printf '%s\n' "$h"`,
    readsText &&
      sh`if [ "$h" != ${content.sha256} ] && [ "\${s%%:*}" -le ${DIFF_LIMIT} ]; then base64 <"$p"; fi`,
    sh`fi`,
  );
}

function parse({ stdout }: Pick<Reply, 'stdout'>, want: Wanted): FileState {
  const [first, sha256, ...base64] = stdout.split('\n');
  if (want.state === 'absent') {
    if (first === 'directory')
      throw existingPathError(want.path, `${want.path} is a directory: use directory({ state: 'absent' })`);
    return { entry: parseEntry(first === 'present' ? 'dangling' : first, want.path) };
  }
  const entry = parseEntry(first, want.path);
  if (entry.kind !== 'file') return { entry };
  if (!/^[0-9a-f]{64}$/.test(sha256 ?? '')) throw new Error(`can't read ${want.path} on the host`);
  const fetched = base64.length > 0 || entry.size === 0;
  const text = fetched ? readableText(Buffer.from(base64.join(''), 'base64')) : undefined;
  return { entry, sha256, text };
}

/** The state after the earlier tasks that are not applied yet. */
export function fileAfter(now: FileState, want: Wanted, pending: readonly Pending[]): FileState {
  if (want.state !== 'absent') return pathAfter(pending, want.path, now);
  const type = typeAfter(pending, want.path);
  if (type === undefined) return now;
  return parse({ stdout: type === 'file' || type === 'link' ? 'present' : type }, want);
}
