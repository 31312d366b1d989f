// Any content that was written under a stricter owner or mode may be secret, so a rollback gives no further user access to it.
import { hasSameContent, type Node, typeOf } from '../../store/parse-snapshot.ts';
import { withoutBackupSuffix } from '../history.ts';
import { pathRule, pathsIn } from './rule.ts';

export const secretsStayPrivate = pathRule(({ current, restored, kept }) => {
  const staying = new Map([...current.laterFiles].filter(([path]) => !restored.get(path)?.isReplaced));
  for (const { path, now, isReplaced } of pathsIn(kept))
    if (now && isReplaced && typeOf(now) === 'file') staying.set(path, modeOf(now));
  return ({ path, now, original, final, isReplaced, tasks }) => {
    if (isReplaced || !now || !original || !widensAccess(now, original)) return undefined;
    const isNamed =
      staying.has(path) || tasks.some(({ list }) => list.some((item) => item.slice(1) === path));
    const isEdited = isNamed && !hasSameContent(now, original) && !hasSameContent(now, final);
    const exposed = isEdited
      ? path
      : [...staying].find(([file, mode]) => file.startsWith(`${path}/`) && mode & 0o044)?.[0];
    return exposed && `its old owner or mode would expose the new content of ${exposed}`;
  };
});

export const backupsStayWithTheirFile = pathRule(({ kept }) => {
  const names = new Set(kept.map(({ name }) => name));
  return ({ path, original }) => {
    const file = withoutBackupSuffix(path);
    return !original && names.has(file) ? `it is the backup of ${file}, which can't be restored` : undefined;
  };
});

const modeOf = ({ mode }: Node) => Number.parseInt(mode, 16);

function widensAccess(now: Node, old: Node): boolean {
  // The search permission of a directory gives access to its files, and the read permission of a file to its content.
  const bits = typeOf(now) === 'directory' ? 0o011 : 0o044;
  const [from, to] = [modeOf(now) & bits, modeOf(old) & bits];
  const hasOtherUsers =
    (now.uid !== old.uid && old.uid !== '0') || (now.gid !== old.gid && (to & 0o070) !== 0);
  return from !== bits && ((to & ~from) !== 0 || hasOtherUsers);
}
