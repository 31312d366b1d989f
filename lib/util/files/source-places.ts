import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import type { Place } from '../errors.ts';

/** A path as a message shows it: relative to the current directory, if the file is in it. */
export function shownPath(file: string): string {
  const near = relative(process.cwd(), file);
  return near.startsWith('..') ? file : near;
}

/** The first place in these files that `indexIn` finds. It gets each line, and returns -1 for no match. */
export function findPlace(files: readonly string[], indexIn: (line: string) => number): Place | undefined {
  for (const file of files) {
    for (const [row, line] of readFileSync(file, 'utf8').split('\n').entries()) {
      const index = indexIn(line);
      if (index >= 0) return { file, line: row + 1, column: index + 1 };
    }
  }
  return undefined;
}
