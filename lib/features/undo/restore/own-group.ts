// Only root can give a file a group that its owner is not in.
import { parentsOf } from '../../../model/resources/resource.ts';
import type { Node } from '../store/parse-snapshot.ts';
import type { Current } from './current.ts';
import type { PathHistory } from './history.ts';

const SETGID = 0o2000;

/** The group that a directory gives to its new files. */
export function inheritedGid(directory: Node | undefined): string | undefined {
  return directory && Number.parseInt(directory.mode, 16) & SETGID ? directory.gid : undefined;
}

/**
 * The old state of a replaced path with the user's group, which gets only the permissions of all others. Undefined if the old group
 * can be restored, or if its members would gain access as others.
 */
export function inOwnGroup(
  { path, original, isRewritten }: PathHistory,
  { uid, gids, nodes }: Current,
): Node | undefined {
  const [gid] = gids;
  if (!isRewritten || uid === '0' || original?.uid !== uid || gid === undefined) return undefined;
  const directory = parentsOf(path)
    .map((each) => nodes.get(each))
    .find(Boolean);
  if ([...gids, nodes.get(path)?.gid, inheritedGid(directory)].includes(original.gid)) return undefined;
  const mode = Number.parseInt(original.mode, 16);
  const asOthers = (mode & 0o007) << 3;
  if (asOthers & ~mode) return undefined;
  return { ...original, gid, mode: ((mode & ~(SETGID | 0o070)) | asOthers).toString(16) };
}
