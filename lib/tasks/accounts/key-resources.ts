// The file with a user's authorized keys as a resource. Where the home is, only the host knows.
import { pendingStates, predicted } from '../../model/resources/predicted.ts';
import type { Resource } from '../../model/resources/resource.ts';
import type { Pending } from '../../model/task.ts';
import { exists } from '../files/support/entry.ts';
import { editedResource, leftText, pathResource, textAfter } from '../support/path-resource.ts';
import { hostPath } from '../support/paths.ts';
import type { KeyFile, Place } from './key-file.ts';

/** Undefined if the user has no home yet. */
function pathOf({ path }: Place, home: string | undefined): string | undefined {
  const own = path ?? (home?.startsWith('/') ? `${home}/.ssh/authorized_keys` : undefined);
  return own === undefined || own.includes('/../') ? undefined : hostPath(own);
}

/** What writing this text leaves. */
export function keyFileLeaves(
  { account, entry }: KeyFile,
  text: string,
  place: Place,
  home = account?.home,
): readonly Resource[] {
  const path = pathOf(place, home);
  if (path === undefined) return [];
  const own = { owner: place.user, mode: '0600' };
  const left = leftText({ path, ...own }, entry, text, false);
  if (place.path !== undefined) return [left];
  const folder = path.slice(0, path.lastIndexOf('/'));
  return [
    pathResource(folder, { exists: true, type: 'directory' }, { ...own, mode: '0700' }),
    editedResource(path, own),
    left,
  ];
}

/** The file after the earlier tasks that are not applied yet. */
export function keyFileAfter(found: KeyFile, place: Place, pending: readonly Pending[]): KeyFile {
  const { account } = found;
  const user = predicted(pending, 'user', place.user);
  const isNew = !account && found.newHome === undefined && user?.exists === true;
  const now = isNew ? ofNewUser(found, place, user.home ?? `/home/${place.user}`) : found;
  const path = pathOf(place, account?.home ?? user?.home);
  if (path === undefined) return now;
  const { entry, text } = textAfter(pending, path, now);
  const last = pending[pendingStates(pending, 'file', path).at(-1)?.at ?? -1];
  if (entry === now.entry || (text === now.text && last?.type === 'authorizedKey')) return now;
  const isOwn = account && exists(entry) && entry.user === place.user;
  return { ...now, text, entry: isOwn ? { ...entry, uid: account.uid } : entry };
}

function ofNewUser(found: KeyFile, { path }: Place, newHome: string): KeyFile {
  return { ...found, newHome, ...(path === undefined && { entry: { kind: 'orphan' } }) };
}

/** @throws Error if another task writes the whole file in the home */
export function refuseWholeFile({ account, newHome }: KeyFile, place: Place, all: readonly Resource[]): void {
  const path = pathOf(place, account?.home ?? newHome);
  const isWhole = ({ kind, id, state }: Resource) =>
    kind === 'file' &&
    id === path &&
    typeof state === 'object' &&
    (state['exists'] === false || (state['content'] ?? 'lines') !== 'lines');
  if (place.path === undefined && all.some(isWhole))
    throw new Error(
      `two tasks want different states of file ${path} and would overwrite each other on every run: put the keys into the task that writes the whole file, or remove that task`,
    );
}
