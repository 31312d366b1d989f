// A CommonJS program that starts a request may have imported files of the playbook, and set values in them.
import { statSync } from 'node:fs';

/**
 * The files of a module and of everything that it imports, if none of them has changed since the process started.
 * @param isOfUser false for the files of packages, which are not followed
 */
export function unchangedFiles(
  module: NodeJS.Module,
  isOfUser: (file: string) => boolean,
): readonly string[] | undefined {
  // The set grows in the loop, and ends it for circular imports.
  const modules = new Set([module]);
  for (const { filename, loaded, children } of modules) {
    const stats = loaded && filename && statSync(filename, { throwIfNoEntry: false });
    if (!stats || stats.ctimeMs > performance.timeOrigin) return undefined;
    for (const child of children) if (isOfUser(child.filename ?? '')) modules.add(child);
  }
  return [...modules].map(({ filename }) => filename);
}

/** Makes a cache return the result of `find` for a file, until a module is stored for it. `Object.keys` does not list the entry. */
export function offerModule(cache: object, file: string, find: () => NodeJS.Module | undefined): void {
  Object.defineProperty(cache, file, {
    configurable: true,
    enumerable: false,
    get: find,
    set(value: unknown) {
      Object.defineProperty(cache, file, { value, enumerable: true, writable: true });
    },
  });
}
