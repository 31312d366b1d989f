// @ts-check
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { unpack } from './unpack.mjs';

/**
 * Provides ShellCheck for the specs, from Debian's package, so that all machines have the same rules. It is only unpacked into
 * the clone; `TS_PLAY_SHELLCHECK` has the path. apt itself needs the libraries that it uses.
 * @param {string} root
 */
export function getShellcheck(root) {
  if (process.platform !== 'linux' || process.getuid?.() !== 0 || !existsSync('/usr/bin/apt-get')) return;
  const folder = join(root, 'node_modules', '.cache', 'ts-play-shellcheck');
  const program = join(folder, 'usr/bin/shellcheck');
  if (!existsSync(program)) {
    console.log('ts-play: getting ShellCheck for the specs …');
    unpack(folder, 'shellcheck');
  }
  if (existsSync(program)) process.env.TS_PLAY_SHELLCHECK = program;
}
