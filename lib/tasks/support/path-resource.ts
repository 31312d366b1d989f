import { pendingStates } from '../../model/resources/predicted.ts';
import { parentsOf, type Resource, type ResourceKinds } from '../../model/resources/resource.ts';
import type { Pending } from '../../model/task.ts';
import { bytesOf } from '../../util/text/bytes.ts';
import { type Attributes, withAttributes, withOctalMode } from '../files/support/attributes.ts';
import { sha256Of } from '../files/support/checksum.ts';
import { type Entry, exists, newEntry } from '../files/support/entry.ts';
import { modeAfter } from '../files/support/mode.ts';
import { fingerprint } from './fingerprint.ts';
import { hostPath } from './paths.ts';
import { getsParent, removedAt } from './pending.ts';

type DesiredPath = ResourceKinds['file'];

/** The resource of a task that manages a path. */
export function pathResource(
  path: string,
  desired: DesiredPath,
  { owner, group, mode }: Attributes = {},
): Resource<'file'> {
  const named = (account: string | undefined) => (account === '0' ? 'root' : account);
  return {
    kind: 'file',
    id: hostPath(path),
    state:
      desired.exists === false
        ? { exists: false }
        : { ...desired, owner: named(owner), group: named(group), mode },
    tolerates: (property, other) =>
      property === 'mode' &&
      [0, 0o777].every((start) => {
        const isDirectory = (other.type ?? desired.type) === 'directory';
        const both = modeAfter(other.mode ?? '', modeAfter(mode ?? '', start, isDirectory), isDirectory);
        return modeAfter(mode ?? '', both, isDirectory) === both;
      }),
  };
}

/** The resource of a task that writes a whole file. With `update: false` it wants only that there is one. */
export function fileResource(
  path: string,
  want: Attributes & { readonly state?: string | undefined; readonly update?: boolean | undefined },
  content: string,
): Resource<'file'> {
  const desired = { exists: want.state !== 'absent', type: 'file' } as const;
  return want.update === false
    ? pathResource(path, desired)
    : pathResource(path, { ...desired, content }, want);
}

/** For the `undo` of a task that replaces a whole file or directory. */
export function fetchedResource(path: string, type: 'file' | 'directory'): Resource<'file'> {
  return pathResource(path, { type, content: 'fetched' });
}

/** The resource of a task that changes a part of a file. Such tasks agree with each other, but not with one that writes all of it. */
export function editedResource(path: string, attributes?: Attributes): Resource<'file'> {
  return pathResource(path, { exists: true, type: 'file', content: 'lines' }, attributes);
}

/** The `content` of a file that has exactly this text. */
export function contentId(text: string): string {
  return fingerprint(sha256Of(bytesOf(text)));
}

/** What is at a path. The content is undefined if it is not known. */
export interface PathState {
  readonly entry: Entry;
  readonly sha256?: string | undefined;
  readonly text?: string | undefined;
}

/** What earlier tasks that are not applied yet want of a path, since the last one that removes it or a directory above it. */
export function pathStates(pending: readonly Pending[], path: string): readonly DesiredPath[] {
  const all = pendingStates(pending, 'file', hostPath(path));
  const since = removedAt(pending, hostPath(path));
  return all.filter(({ at }) => at > since).map(({ state }) => state);
}

/** The type of what these tasks leave at the path itself; undefined if they don't decide that. */
export function typeAfter(
  pending: readonly Pending[],
  path: string,
): DesiredPath['type'] | 'absent' | 'orphan' {
  const types = pathStates(pending, path).flatMap(({ type }) => type ?? []);
  // The other tasks follow a link.
  return types.includes('link') ? 'link' : (types.at(-1) ?? removal(pending, path));
}

/**
 * The state of a path after these tasks, with links followed.
 * @throws Error if one of them makes it a link, or mounts something there
 */
export function pathAfter(pending: readonly Pending[], path: string, now: PathState): PathState {
  for (const { id, state } of pendingStates(pending, 'mount'))
    if (state['mounted'] !== undefined && `${hostPath(path)}/`.startsWith(`${id}/`))
      throw new Error(`the files in the mount point ${id} are not known yet`);
  const kind = removal(pending, path);
  let state: PathState = kind ? { entry: { kind } } : now;
  if (state.entry.kind === 'orphan' && getsParent(pending, path)) state = { entry: { kind: 'absent' } };
  for (const desired of pathStates(pending, path)) {
    const { type = 'file', content, sha256, text } = desired;
    if (type === 'link') throw new Error(`what the link ${path} leads to is not known yet`);
    if (!exists(state.entry) && (desired.type ?? content ?? text) === undefined) continue;
    const entry = exists(state.entry) ? state.entry : newEntry(type, type === 'file' ? 0o644 : 0o755);
    const written = (content ?? sha256 ?? text) !== undefined && { sha256, text };
    state = { ...state, ...written, entry: withAttributes(entry, desired) };
  }
  return state;
}

/** `orphan` if a directory above the path is removed, `absent` if only the path is. */
function removal(pending: readonly Pending[], path: string): 'absent' | 'orphan' | undefined {
  const own = hostPath(path);
  if (removedAt(pending, own) < 0) return undefined;
  return removedAt(pending, own.slice(0, own.lastIndexOf('/'))) < 0 ? 'absent' : 'orphan';
}

/** {@link pathAfter} for a task that edits a file. @throws Error if the text is not known */
export function textAfter(
  pending: readonly Pending[],
  path: string,
  now: { readonly entry: Entry; readonly text: string },
): typeof now {
  const { entry, text } = pathAfter(pending, path, now);
  if (entry === now.entry) return now;
  if (!exists(entry)) return { entry, text: '' };
  if (text === undefined) throw new Error(`the content of ${path} is not known yet`);
  return { text, entry: { ...entry, size: Buffer.byteLength(text) } };
}

/** For a task that only reads a file. @throws Error if earlier tasks would write it, or fill a directory above it */
export function requireUnchanged(pending: readonly Pending[], path: string): void {
  const desiredStates = [path, ...parentsOf(hostPath(path))].flatMap((each) => pathStates(pending, each));
  if (removal(pending, path) || desiredStates.some(({ content, text }) => (content ?? text) !== undefined))
    throw new Error(`the content of ${path} is not known yet`);
}

/** What a task leaves that writes this text. A new secret file has mode 0600 by default. */
export function leftText(
  want: Attributes & { readonly path: string },
  before: Entry,
  text: string,
  isSecret: boolean,
): Resource {
  const attributes = exists(before) ? {} : withOctalMode(want, isSecret ? 0o600 : 0o644);
  return { ...pathResource(want.path, { text, sha256: sha256Of(bytesOf(text)) }, attributes), isSecret };
}
