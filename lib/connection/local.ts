import { existsSync } from 'node:fs';
import { homeDirectory } from '../util/files/home.ts';
import type { Connection } from './connection.ts';
import { connectSpawned } from './spawned.ts';

/** Runs commands on the controller with `/bin/sh` in the home directory, as sshd would. */
export function connectLocal(): Connection {
  return connectSpawned({
    name: 'the local connection',
    argv: (command) => ['/bin/sh', '-c', command],
    cwd: existsSync(homeDirectory()) ? homeDirectory() : '/',
  });
}
