import { AsyncLocalStorage } from 'node:async_hooks';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { counterpartOf } from '../util/files/build-folders.ts';
import { sharedValue } from '../util/shared.ts';

/** Shared by all copies of the library. */
const roleFolder = sharedValue('role-folder.1', () => new AsyncLocalStorage<string>());

/** Calls code whose tasks find their sources in the folder of a role, whichever file makes them. */
export function inRoleFolder<T>(folder: string, code: () => T): T {
  return roleFolder.run(folder, code);
}

/**
 * The absolute path of a file on the controller.
 * @param folder that of the file that makes the task
 * @param subfolder where Ansible keeps such sources; none for a file that the task writes
 */
export function localPath(folder: string, path: string, subfolder?: 'templates' | 'files'): string {
  if (subfolder === undefined) return resolve(folder, path);
  return (
    searchPaths(folder, path, subfolder).find(existsSync) ??
    [roleFolder.getStore() ?? folder, folder]
      .flatMap((each) => counterpartOf(each) ?? [])
      .flatMap((each) => [resolve(each, subfolder, path), resolve(each, path)])
      .find(existsSync) ??
    resolve(folder, path)
  );
}

/** Where {@link localPath} searches first, in order. */
export function searchPaths(
  folder: string,
  path: string,
  subfolder: 'templates' | 'files',
): readonly string[] {
  const role = roleFolder.getStore();
  const ofRole = role === undefined ? [] : [resolve(role, subfolder, path), resolve(role, path)];
  return [...ofRole, resolve(folder, path), resolve(folder, subfolder, path)];
}
