import { join } from 'node:path';
import { traced } from './caller.ts';
import { packageRoot, version } from './package.ts';
import { sharedValue } from './shared.ts';

/** Serializers call themselves several times for each level of a value. */
const MAX_FRAMES = 100;

/** Whether ts-play is part of a program's bundle. A stack then can't tell the program's code from the library's. */
export const isBundled: boolean = version() === 'bundled';

/** Further directories for which {@link isCalledByUser} is false. The specs add theirs. */
export const ownCallers: string[] = sharedValue('own-callers.1', (): string[] => []);
const libraryFolders = sharedValue('library-folders.1', (): string[] => []);
if (!isBundled) libraryFolders.push(...['dist', 'lib', 'roles'].map((name) => join(packageRoot, name, '/')));

/**
 * Whether the user's code has called a running function, directly or through functions of JavaScript, Node.js or a package.
 * False if ts-play or `console` has called it. It formats no stack, so it takes only microseconds.
 */
export function isCalledByUser(called: (...args: never[]) => unknown): boolean {
  for (const site of callSites(called)) {
    const name = site.getFileName() ?? '';
    if (name.startsWith('node:internal/console/')) return false;
    if (name === '' || name.startsWith('node:')) continue;
    const file = name.startsWith('file://') ? decodeURIComponent(name.slice('file://'.length)) : name;
    return !isLibraryFile(file) && !ownCallers.some((folder) => file.startsWith(folder));
  }
  return false;
}

/** Whether a file belongs to ts-play or its roles, in any copy that the process has loaded. */
export function isLibraryFile(file: string): boolean {
  return libraryFolders.some((folder) => file.startsWith(folder));
}

/** An error whose stack begins at the caller of a running function, and is deep enough to reach the user's code. */
export function deepTrace(called: (...args: never[]) => unknown): Error {
  return traced(new Error(), called, MAX_FRAMES);
}

function callSites(called: (...args: never[]) => unknown): readonly NodeJS.CallSite[] {
  const { prepareStackTrace } = Error;
  Error.prepareStackTrace = (_, sites) => sites;
  try {
    const { stack } = traced<{ stack?: unknown }>({}, called, 12);
    return Array.isArray(stack) ? stack : [];
  } finally {
    Error.prepareStackTrace = prepareStackTrace;
  }
}
