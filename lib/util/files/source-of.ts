import { readFileSync, statSync } from 'node:fs';
import { LIMITS } from '../limits.ts';
import { perRun } from '../run-scope.ts';

const sources = perRun(() => new Map<string, string>());

/** The text of a local file. Empty if it is too large or unreadable; a task that needs the file reports that. */
export function sourceOf(file: string): string {
  return sources().getOrInsertComputed(file, () => {
    try {
      const stats = statSync(file);
      return stats.isFile() && stats.size <= LIMITS.editedFile ? readFileSync(file, 'utf8') : '';
    } catch {
      return '';
    }
  });
}
