import { homedir, userInfo } from 'node:os';
import { inputError } from '../errors.ts';
import { orUndefined } from '../or-undefined.ts';

/** A path in which `~` at the start is replaced with the home folder. */
export function expandHome(path: string): string {
  return path.replace(/^~(?=\/|$)/, homeDirectory);
}

/** @throws PlayError `input` without HOME, if the uid has no account */
export function homeDirectory(): string {
  return orUndefined(homedir) ?? noAccount('home directory', 'set HOME to a writable directory');
}

let ownName: string | undefined;

/** The name of this process's user. It is looked up once, because every host needs it. @throws PlayError `input` */
export function localUser(): string {
  ownName ??= orUndefined(() => userInfo().username);
  return ownName ?? noAccount('user name', 'use only SSH hosts that have an ansible_user');
}

function noAccount(missing: string, remedy: string): never {
  throw inputError(`uid ${process.getuid?.()} has no account on this machine, and therefore no ${missing}`, {
    next: `add the uid to /etc/passwd, or ${remedy}`,
  });
}
