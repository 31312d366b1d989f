// What the built-in types have in common in `builtInRemoval`.

import type { Removable } from '../../model/resources/removable.ts';
import { sh } from '../../util/sh.ts';
import { hostPath } from './paths.ts';

/** The last two are files that are removed only if they are empty. An edit has created an `emptied` file. */
export type PathKind = 'file' | 'link' | 'directory' | 'data' | 'emptied';

/** The argument of a stored `validate` function. */
export const CANDIDATE = sh`"$candidate"`;

/** Whether the changes create a path or an account. */
export const isNew: Removable['isCreated'] = ([first]) =>
  first?.from === 'absent' && ['file', 'link', 'directory', 'user', 'group'].includes(first.what);

export function removablePath(
  { path, secret }: { readonly path: string; readonly secret?: boolean | undefined },
  kind: PathKind,
): Removable {
  const id = hostPath(path);
  const label = kind === 'emptied' ? '' : id;
  return { type: 'path', names: [`file ${id}`], want: { path: id, kind, secret }, label, isCreated: isNew };
}
