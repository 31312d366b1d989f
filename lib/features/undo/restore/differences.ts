// Compares the history with the current state: what is not yet as it was before the run, and whether it can be restored by itself.
import { hasSameAttributes, hasSameContent, type Node, sizeOf, typeOf } from '../store/parse-snapshot.ts';
import { BOUNDS } from '../store/store.ts';
import type { Current } from './current.ts';
import {
  type History,
  isValueChanged,
  type PathHistory,
  type TaskRecord,
  type ValueEdit,
} from './history.ts';
import { inOwnGroup } from './own-group.ts';

interface Base {
  readonly name: string;
  /** The tasks that changed it, oldest first. */
  readonly tasks: readonly TaskRecord[];
  /** Why it can't be restored, even with `force`. */
  readonly obstacle: string | undefined;
}

export interface PathDifference extends Base, PathHistory {
  readonly kind: 'path';
  readonly now: Node | undefined;
  /** Whether more than the attributes differs from the original. */
  readonly isReplaced: boolean;
  /** The old group, if this user can't give it to a file. `original` then has the user's group. */
  readonly lostGid?: string | undefined;
}

interface ValueDifference extends Base {
  readonly kind: 'value';
  readonly key: string;
}

export type Difference = PathDifference | ValueDifference;

const CHANGED = 'it has changed since the run';

/** Git rewrites these files in commands such as `git status`. That is no local change of a clone. */
const GIT_CACHE = /\/\.git\/(?:modules\/.+\/)?(?:index|FETCH_HEAD)$/;

export function differencesOf(history: History, current: Current): readonly Difference[] {
  const paths = history.paths.flatMap((path) => pathDifference(path, history, current) ?? []);
  const unfinished = new Set(paths.filter(({ path }) => !GIT_CACHE.test(path)).flatMap(({ tasks }) => tasks));
  const isRefreshed = ({ path, tasks, now, final }: PathDifference) =>
    GIT_CACHE.test(path) && !hasSameContent(now, final) && !tasks.some((task) => unfinished.has(task));
  return [
    ...paths.filter((path) => !isRefreshed(path)),
    ...[...history.values].flatMap(([key, edits]) => valueDifference(key, edits, current) ?? []),
  ];
}

function pathDifference(
  changed: PathHistory,
  history: History,
  current: Current,
): PathDifference | undefined {
  const { path, edits, original, final, isRewritten, lacksCopy } = changed;
  const now = current.nodes.get(path);
  const isUncertain =
    edits.some(({ isUnlisted, task }) => isUnlisted && (now || task.entry.before.unlisted.includes(path))) ||
    path.includes('\ufffd') ||
    // Size and time can't tell the old file from the new file.
    (lacksCopy && !original?.sha256 && hasSameContent(original, final) && now?.inode !== original?.inode);
  const isReplaced = isUncertain || (isRewritten && !hasSameContent(original, now));
  const regrouped = inOwnGroup(changed, current);
  if (!isReplaced && [original, regrouped ?? original].some((node) => hasSameAttributes(node, now)))
    return undefined;
  const found = {
    ...changed,
    ...(isReplaced && regrouped && { original: regrouped, lostGid: original?.gid }),
    kind: 'path',
    name: path,
    tasks: edits.map(({ task }) => task),
    now,
    isReplaced,
  } as const;
  return { ...found, obstacle: obstacleOf(found, current) ?? changedValueOf(found.tasks, history, current) };
}

function obstacleOf(found: Omit<PathDifference, 'obstacle'>, current: Current): string | undefined {
  const { path, edits, original, final, now, copy, isReplaced } = found;
  if (edits.some(({ isUnlisted }) => isUnlisted))
    return 'it has too many files, or some that could not be listed';
  if (path.includes('\ufffd')) return 'its name is not UTF-8';
  const isNow = (node: Node | undefined) =>
    hasSameAttributes(node, now) && (!isReplaced || hasSameContent(node, now));
  // A revert by `confirmed` leaves the state before one of the edits.
  const isKnown =
    isNow(final) || edits.some(({ isRewritten, before }) => (isRewritten || !isReplaced) && isNow(before));
  if (!GIT_CACHE.test(path)) {
    if (found.hasGap) return 'something else changed it between two tasks';
    if (!isKnown && !current.interrupted.has(path))
      return edits.every(({ task }) => task.entry.after)
        ? CHANGED
        : 'its task was interrupted, so the result is not recorded';
  }
  if (!isReplaced) return undefined;
  if (found.lacksCopy) return `no copy was kept: ${whyNoCopy(found)}`;
  return copy && original?.sha256 && current.checksums.get(copy) !== original.sha256
    ? 'its copy is damaged'
    : undefined;
}

function whyNoCopy({ path, edits, original }: PathHistory): string {
  const list = edits.find(({ isRewritten }) => isRewritten)?.task.list ?? [];
  const isSecret = (item: string) => /^s/i.test(item) && `${path}/`.startsWith(`${item.slice(1)}/`);
  if (list.some(isSecret)) return 'it was marked as secret';
  if (sizeOf(original) > BOUNDS.file * 1024) return `it was larger than ${BOUNDS.file / 1024} MiB`;
  if (typeOf(original) === 'file' && !original?.sha256) return 'it could not be read';
  return 'the records of the run were full, or the disk was nearly full';
}

/** The files of a task configure its values. If a value has changed since, as when a firewall was enabled, the files must stay too. */
function changedValueOf(
  tasks: readonly TaskRecord[],
  history: History,
  current: Current,
): string | undefined {
  const changed = tasks
    .flatMap(({ values }) => values)
    .find(({ key }) => current.values.has(key) && !isKnownValue(key, history.values.get(key) ?? [], current));
  return changed && `it belongs to the ${changed.name}, which changed after the run`;
}

function isKnownValue(key: string, edits: readonly ValueEdit[], { values }: Current): boolean {
  // An interrupted task has recorded no result, so the current value is taken as its result. The trash keeps that value.
  const isInterrupted = edits.slice(-1).some(({ task }) => task.entry.after === undefined);
  return (
    isInterrupted || edits.some(({ before, after }) => [before, after].includes(values.get(key)?.sha256))
  );
}

function valueDifference(
  key: string,
  all: readonly ValueEdit[],
  current: Current,
): ValueDifference | undefined {
  const edits = all.filter(isValueChanged);
  const [first] = edits;
  const now = current.values.get(key)?.sha256;
  if (!first || (now !== undefined && first.before === now)) return undefined;
  const found = { kind: 'value', key, name: first.name, tasks: edits.map(({ task }) => task) } as const;
  if (now === undefined || edits.some(({ copy, restore }) => !copy || !restore))
    return { ...found, obstacle: 'no copy was kept: it had a secret, or could not be read' };
  return { ...found, obstacle: isKnownValue(key, edits, current) ? undefined : CHANGED };
}
