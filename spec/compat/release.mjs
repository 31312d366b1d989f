// @ts-check
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../..', import.meta.url));

/**
 * Builds a release from the history of this clone, once.
 * @param {string} commit
 * @returns {string} its folder
 */
export function buildRelease(commit) {
  const folder = join(root, '.ts-play/releases', commit);
  if (!existsSync(join(folder, 'package.json'))) {
    const input = execFileSync('git', ['archive', commit], { cwd: root, maxBuffer: 1 << 28 });
    mkdirSync(folder, { recursive: true });
    execFileSync('tar', ['-x', '-C', folder], { input });
  }
  execFileSync('npm', ['run', '--silent', 'build'], { cwd: folder, stdio: 'inherit' });
  return folder;
}
