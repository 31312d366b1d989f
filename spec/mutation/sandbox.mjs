// @ts-check
// Isolates mutated code from this machine with bubblewrap.
import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../runner/files.mjs';
import { unpack } from '../runner/unpack.mjs';

function getBubblewrap() {
  const unpacked = join(root, '.ts-play/bubblewrap/usr/bin/bwrap');
  const find = () => ['/usr/bin/bwrap', unpacked].find((path) => existsSync(path));
  if (!find()) unpack(join(root, '.ts-play/bubblewrap'), 'bubblewrap');
  const program = find();
  if (!program) throw new Error('mutants run only in a sandbox: install the package bubblewrap');
  return program;
}

/**
 * Returns the command that runs a program in the sandbox. A mutant of code that deletes may delete anything, so it can write only
 * to directories in memory, and it sees no other process, no network and no device. Root keeps only its rights over files and
 * users, which some specs need.
 * @param {readonly (readonly [string, string])[]} overlays pairs of a file and the path at which it appears in the sandbox
 */
export function sandbox(overlays) {
  const rights =
    process.getuid?.() === 0 ? 'CHOWN DAC_OVERRIDE FOWNER FSETID KILL SETGID SETUID'.split(' ') : [];
  return [
    getBubblewrap(),
    ...['--ro-bind', '/', '/', '--dev', '/dev', '--proc', '/proc', '--ro-bind', '/proc/sys', '/proc/sys'],
    ...['/tmp', '/var/tmp', '/run', '/var/lib'].flatMap((path) => ['--perms', '1777', '--tmpfs', path]),
    ...[root, realpathSync('node_modules')].flatMap((path) => ['--ro-bind', path, path]),
    ...overlays.flatMap((pair) => ['--ro-bind', ...pair]),
    ...['--setenv', 'HOME', '/tmp'],
    ...[
      '--unshare-pid',
      '--unshare-net',
      '--unshare-ipc',
      '--unshare-uts',
      '--new-session',
      '--die-with-parent',
    ],
    ...['--cap-drop', 'ALL', ...rights.flatMap((right) => ['--cap-add', `CAP_${right}`])],
  ];
}
