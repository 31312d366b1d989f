import { closeSync, openSync } from 'node:fs';

/** Opens a file for a `using` declaration, which closes it. */
export function openFile(path: string, flags = 'r', mode?: number): Disposable & { readonly fd: number } {
  const fd = openSync(path, flags, mode);
  return { fd, [Symbol.dispose]: () => closeSync(fd) };
}
