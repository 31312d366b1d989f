// A rollback gives no further user access to a secret, and does not delete the last backup of a secret.
import { type Node, typeOf } from '../../store/parse-snapshot.ts';
import { withoutBackupSuffix } from '../history.ts';
import { pathRule } from './rule.ts';

export const secretsStayPrivate = pathRule(({ current, restored }) => {
  const staying = new Map([...current.secrets].filter(([path]) => !restored.get(path)?.isReplaced));
  return ({ path, now, original, isReplaced }) => {
    const exposed = !isReplaced && now && original && exposedSecret(path, now, original, staying);
    return exposed ? `its old owner or mode would expose the secret in ${exposed}` : undefined;
  };
});

export const backupsStayWithTheirFile = pathRule(({ kept }) => {
  const names = new Set(kept.map(({ name }) => name));
  return ({ path, original }) => {
    const file = withoutBackupSuffix(path);
    return !original && names.has(file) ? `it is the backup of ${file}, which can't be restored` : undefined;
  };
});

/**
 * The secret file that other users could reach if a path got its old attributes; undefined if there is none.
 * @param secrets the files whose secret stays on the host, with their modes
 */
function exposedSecret(
  path: string,
  now: Node,
  old: Node,
  secrets: ReadonlyMap<string, number>,
): string | undefined {
  const [from, to] = [Number.parseInt(now.mode, 16), Number.parseInt(old.mode, 16)];
  const isDirectory = typeOf(now) === 'directory';
  // Only the search permission of a directory gives access to its files.
  const granted = to & (isDirectory ? 0o011 : 0o077);
  const hasOtherUsers =
    (now.uid !== old.uid && old.uid !== '0') || (now.gid !== old.gid && (granted & 0o070) !== 0);
  if ((granted & ~from) === 0 && !hasOtherUsers) return undefined;
  // The old owner and group had access to this same content before the run.
  if (!isDirectory && now.stamp === old.stamp && (granted & ~from & 0o007) === 0) return undefined;
  if (!isDirectory) return secrets.has(path) ? path : undefined;
  if ((from & 0o011) === 0o011) return undefined;
  return [...secrets].find(([file, mode]) => file.startsWith(`${path}/`) && (mode & 0o044) !== 0)?.[0];
}
