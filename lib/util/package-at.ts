import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { orUndefined } from './or-undefined.ts';
import { workingDirectory } from './working-directory.ts';

/** The npm package that contains a directory. Its name may be empty. */
export function packageAt(directory: string): { readonly root: string; readonly name: string } | undefined {
  for (let root = directory; root !== dirname(root); root = dirname(root)) {
    const manifest = orUndefined(() => JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')));
    if (manifest) return { root, name: String(manifest.name ?? '') };
  }
  return undefined;
}

/** The name of the package that contains a directory, if it has one. */
export function projectName(directory = workingDirectory()): string | undefined {
  return packageAt(directory)?.name || undefined;
}
