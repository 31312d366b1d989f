import fs from 'node:fs';
import { dirname, join, resolve } from 'node:path';

/** The functions of Node.js, before reads are redirected. */
const { readFileSync, statSync } = fs;
/** What git writes for a pull, a checkout, a reset or a commit, but not for a status or a fetch. */
const MARKS = ['HEAD', 'ORIG_HEAD', 'logs/HEAD'];

/** When git has last moved the checkout that contains a folder, in milliseconds; 0 if that is not known. */
export function lastMove(folder: string): number {
  try {
    const git = gitFolder(folder);
    const timeOf = (path: string) => statSync(path, { throwIfNoEntry: false })?.ctimeMs ?? 0;
    return git === undefined ? 0 : Math.max(...MARKS.map((name) => timeOf(join(git, name))));
  } catch {
    // It may belong to another user.
    return 0;
  }
}

function gitFolder(folder: string): string | undefined {
  const path = join(folder, '.git');
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) return folder === dirname(folder) ? undefined : gitFolder(dirname(folder));
  if (stats.isDirectory()) return path;
  // In a worktree or a submodule, a file names it. A path in bytes is not redirected.
  return resolve(folder, readFileSync(Buffer.from(path), 'utf8').replace('gitdir:', '').trim());
}
