// Finds the changes that would fail on the host, so that a rollback does not stop halfway.
import { posix } from 'node:path';
import { parentsOf } from '../../../../model/resources/resource.ts';
import { type Node, sizeOf, typeOf } from '../../store/parse-snapshot.ts';
import type { Disk } from '../current.ts';
import type { PathDifference } from '../differences.ts';
import { inheritedGid } from '../own-group.ts';
import { type Draft, pathRule } from './rule.ts';

/** The bytes that a file is assumed to take beyond its content, for its last block and its directory. */
export const OVERHEAD = 8192;

export const directoryIsEmpty = pathRule(({ current, restored }) => ({ path }) => {
  const child = current.children
    .get(path)
    ?.find((each) => !restored.has(each) || restored.get(each)?.original);
  return child && `it contains ${posix.basename(child)}`;
});

export const parentExists = pathRule(({ current, restored }) => ({ path, original }) => {
  const parent = posix.dirname(path);
  const node = restored.has(parent) ? restored.get(parent)?.original : current.nodes.get(parent);
  if (!original || parent === '/' || typeOf(node) === 'directory') return undefined;
  return 'its directory is missing, or is a link now';
});

export const userHasPermission = pathRule(
  (draft) => (difference) =>
    isPermitted(difference, draft) ? undefined : 'this user has no permission to restore it',
);

function isPermitted(
  { path, original, now, isReplaced, at }: PathDifference,
  { current, restored }: Draft,
): boolean {
  const { uid, gids, nodes, unreadable, unwritable } = current;
  const parent = posix.dirname(path);
  const directory = nodes.get(parent) ?? restored.get(parent)?.original;
  const canOwn = (node: Node) =>
    uid === '0' || (node.uid === uid && [...gids, now?.gid, inheritedGid(directory)].includes(node.gid));
  if (!isReplaced) return [original, now].every((node) => node && canOwn(node));
  if (typeOf(now) === 'file' && unreadable.has(path)) return false;
  const hasSameOwner = original?.uid === now?.uid && original?.gid === now?.gid;
  if (typeOf(now) === 'file' && typeOf(original) === 'file' && hasSameOwner && !unwritable.has(path))
    return true;
  const isParentRestoredFirst =
    (restored.get(parent)?.at ?? -1) >= at && restored.get(parent)?.original !== undefined;
  return (!unwritable.has(parent) || isParentRestoredFirst) && (!original || canOwn(original));
}

/** The file system of the nearest existing directory above a path. */
export function diskOf(path: string, disks: ReadonlyMap<string, Disk>): Disk | undefined {
  return [...parentsOf(path), '/'].map((each) => disks.get(each)).find(Boolean);
}

export const spaceFor = (node: Node | undefined): number => (node ? sizeOf(node) + OVERHEAD : 0);

/** Adds bytes to the space that is used on each device. @returns whether they fit; true for an unknown disk */
export function reserve(used: Map<string, number>, disk: Disk | undefined, bytes: number): boolean {
  if (!disk) return true;
  const total = (used.get(disk.device) ?? 0) + bytes;
  used.set(disk.device, total);
  return total <= disk.free;
}

/** The trash needs space for the current file, unless it can be renamed, and the directory needs space for the old file. */
export const diskHasSpace = pathRule(({ current: { disks }, history }) => {
  let used = new Map<string, number>();
  const trash = disks.get(history.store);
  return ({ path, original, now, isReplaced }) => {
    const own = diskOf(path, disks);
    if (!isReplaced || !own || !trash) return undefined;
    const isRenamed = !original && now?.links === 1 && own.device === trash.device;
    const saved = typeOf(now) === 'file' && !isRenamed ? spaceFor(now) : 0;
    const next = new Map(used);
    if (!reserve(next, trash, saved) || !reserve(next, own, spaceFor(original)))
      return 'the disk has no space to save the current file and restore the old file';
    used = next;
    return undefined;
  };
});
