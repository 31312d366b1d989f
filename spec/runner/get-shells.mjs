import { chmodSync, existsSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { unpack } from './unpack.mjs';

/**
 * Provides zsh and fish for the specs of the completion, from Debian's packages. They are only unpacked into the clone;
 * `TS_PLAY_SHELLS` is a folder with a command for each. Without them, the specs that need them are skipped.
 */
export function getShells(root) {
  if (process.platform !== 'linux' || process.getuid?.() !== 0 || !existsSync('/usr/bin/apt-get')) return;
  if (['zsh', 'fish'].every((name) => existsSync(join('/usr/bin', name)))) return;
  const folder = join(root, 'node_modules', '.cache', 'ts-play-shells');
  const commands = join(folder, 'commands');
  if (!existsSync(commands)) {
    console.log('ts-play: getting zsh and fish for the specs …');
    unpack(folder, 'zsh-static', 'zsh-common', 'fish', 'fish-common', 'libpcre2-32-0');
    if (!existsSync(join(folder, 'bin/zsh-static')) || !existsSync(join(folder, 'usr/bin/fish'))) return;
    // fish finds its own files next to its program only if `etc` is there too.
    symlinkSync('../etc', join(folder, 'usr/etc'));
    mkdirSync(commands);
    writeCommand(join(commands, 'zsh'), 'FPATH', functionFolders(folder), join(folder, 'bin/zsh-static'));
    writeCommand(
      join(commands, 'fish'),
      'LD_LIBRARY_PATH',
      libraryFolders(folder),
      join(folder, 'usr/bin/fish'),
    );
  }
  process.env.TS_PLAY_SHELLS = commands;
}

/** The folders with the functions of zsh, such as `compinit`. */
function functionFolders(folder) {
  const functions = join(folder, 'usr/share/zsh/functions');
  return [functions, ...subfolders(functions)];
}

function libraryFolders(folder) {
  return subfolders(join(folder, 'usr/lib'));
}

function subfolders(folder) {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map((entry) => join(entry.parentPath ?? entry.path, entry.name));
}

/** Writes a script that starts a program with a list of folders in a variable. */
function writeCommand(path, variable, folders, program) {
  writeFileSync(path, `#!/bin/sh\n${variable}='${folders.join(':')}' exec '${program}' "$@"\n`);
  chmodSync(path, 0o755);
}
