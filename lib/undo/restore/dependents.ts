// Finds the paths that must stay because the old content of another path can't be restored.
import { posix } from 'node:path';
import type { Now, Recorded, RecordedEntry } from './read.ts';
import { type Node, typeOf } from './states.ts';

/** Why a path must stay; undefined if it may be restored. `before` is its state before the run. */
export type Dependency = (path: string, before: Node | undefined) => string | undefined;

/**
 * Protects what may be the last copy of a file: the run may have moved, converted or replaced it.
 * @param missing the paths without a copy, with their old state; undefined for a directory that could not be listed
 */
export function replacementsOf(
  missing: ReadonlyMap<string, Node | undefined>,
  { isComplete }: Recorded,
  now: Now,
): Dependency {
  const removed = [...missing]
    .filter(([path]) => !now.unlisted.includes(path))
    .filter(([path, old]) => typeOf(now.nodes.get(path)) !== (old ? typeOf(old) : 'directory'))
    .map(([path]) => path);
  const contents = new Map([...missing].map(([path, old]) => [contentKey(old), path]));
  return (path, before) => {
    if (before === undefined && removed.length > 0)
      return `it may replace ${removed[0]}, which the run removed and which has no copy`;
    if (before === undefined && !isComplete)
      return 'the records are incomplete, so it may replace a file that the run removed';
    const key = contentKey(now.nodes.get(path));
    const original = key && contents.get(key);
    return original ? `it may be the last copy of the old ${original}` : undefined;
  };
}

/** Equal for files that may have the same content. Large and secret files have no checksum, so their size is compared. */
function contentKey(node: Node | undefined): string | undefined {
  return node?.hasContent && typeOf(node) === 'file' ? (node.sha256 ?? node.stamp.split(':')[0]) : undefined;
}

/** Returns a function that gives the same key for all paths that one task of the entry has changed. */
export function taskKeys({
  about: { tasks = [], count },
  before,
  after,
}: RecordedEntry): (path: string) => string {
  if (count === 1) return () => 'only';
  const indexes = new Map(
    tasks.flatMap((paths, index) => paths.map((path) => [path, String(index)] as const)),
  );
  const hasContent = (path: string) => (before.nodes.get(path) ?? after?.nodes.get(path))?.hasContent;
  return (path) => {
    // An archive, a clone and a removed directory are recorded with everything below them.
    const root = withParents(path).findLast(hasContent) ?? path;
    // Records have physical paths, so a path behind a symbolic link has another name in its task.
    return indexes.get(root) ?? (tasks.length > 0 ? 'linked' : root);
  };
}

/** The path and the directories above it, except the root. */
function withParents(path: string): readonly string[] {
  return path.length > 1 ? [path, ...withParents(posix.dirname(path))] : [];
}
