import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { orUndefined } from './or-undefined.ts';

/** Whether one of these files, or a file in one of these directories, has a word. What can't be read has none. */
export function hasWord(paths: readonly string[], word: string, words = /\w+/g): boolean {
  const filesIn = (path: string) =>
    orUndefined(() => readdirSync(path, { recursive: true, encoding: 'utf8' }))?.map((file) =>
      join(path, file),
    ) ?? path;
  return paths
    .flatMap(filesIn)
    .some((file) => orUndefined(() => readFileSync(file, 'utf8').match(words))?.includes(word));
}
