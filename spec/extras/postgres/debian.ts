import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';

/**
 * Fills a directory from Debian's packages, unless it exists. Nothing is installed.
 * @param script runs in an empty directory, and has the function `apt` @param part what becomes the directory
 */
export function unpacked(directory: string, script: string, part: string): string {
  if (existsSync(directory)) return directory;
  mkdirSync(dirname(directory), { recursive: true });
  const cwd = mkdtempSync(directory);
  const lists = `mkdir -p lists/partial
apt() { apt-get -qq -o Dir::State::lists="$PWD/lists" -o Dir::Cache::pkgcache="$PWD/lists/cache" "$@"; }
apt update`;
  try {
    execFileSync('sh', ['-ec', `${lists}\n${script}`], { cwd, stdio: 'pipe' });
    chmodSync(join(cwd, part), 0o755);
    // Another spec may have been faster.
    if (!existsSync(directory)) renameSync(join(cwd, part), directory);
  } finally {
    rmSync(cwd, { recursive: true });
  }
  return directory;
}
