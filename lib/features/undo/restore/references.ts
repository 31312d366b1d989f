// Probes for references that a rollback would break, although the records do not show it.
import { posix } from 'node:path';
import { type Script, sh } from '../../../util/sh.ts';
import type { History } from './history.ts';

/** The Git directory to whose object database a path belongs. */
export function gitDirectoryOf(path: string): string | undefined {
  return /^(.*\/\.git(?:\/modules\/.+)?)\/objects\//.exec(path)?.[1];
}

/** Prints `ref PATH` for each Git ref that was written after the run added objects to its repository. */
export function findLaterRefs({ paths }: History): readonly Script[] {
  const entries = new Map(paths.map(({ path, edits }) => [gitDirectoryOf(path), edits[0]?.task.entry]));
  return [...entries].flatMap(([directory, entry]) => {
    if (!directory || !entry) return [];
    const places = ['refs', 'packed-refs', 'worktrees'].map((name) => `${directory}/${name}`);
    return sh`find ${places} -type f ! -name index -newer ${entry.prefix}.after 2>/dev/null | sed 's/^/ref /'`;
  });
}

/** Prints `dangling PATH` for each link that works now, and whose old target has disappeared without a record. */
export function findMissingTargets({ paths }: History): readonly Script[] {
  const recorded = new Set(paths.flatMap(({ path, isRewritten }) => (isRewritten ? path : [])));
  return paths.flatMap(({ path, original }) => {
    if (!original?.target || !original.resolves) return [];
    const target = posix.isAbsolute(original.target)
      ? original.target
      : `${posix.dirname(path)}/${original.target}`;
    if (recorded.has(posix.resolve(target))) return [];
    return sh`p=${path}; [ ! -e "$p" ] || [ -e ${target} ] || [ -L ${target} ] || printf 'dangling %s\n' "$p"`;
  });
}
