import { execFile } from 'node:child_process';
import { constants } from 'node:fs';
import { type FileHandle, open, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Secret } from '../../util/secrets/secret.ts';
import type { OpensshTarget } from './target.ts';

/** How often ssh may ask: for each method, and for each attempt. */
const ANSWERS = 50;
/** The same for a further login. */
const FURTHER_ANSWERS = 4;

/** Prints the answer to a question of ssh, which is its only argument. It never accepts an unknown host key. */
const SCRIPT = `#!/bin/sh
[ -z "$SSH_ASKPASS_PROMPT" ] || exit 0
case $1 in
  *yes/no*) exit 1 ;;
  *assphrase*) from=passphrase ;;
  *) from=password ;;
esac
[ -p "\${0%/*}/$from" ] || exit 1
IFS= read -r line <"\${0%/*}/$from" && printf '%s\\n' "$line"
`;

/** Answers for ssh's questions. */
export interface Askpass {
  /** The environment with which ssh gets them. */
  readonly env: Readonly<Record<string, string>>;
  /** Adds answers for one more login: on a host with a low MaxSessions, each command logs in. */
  refill(): Promise<void>;
  close(): Promise<void>;
}

/**
 * Provides the passwords of a target through pipes in a private folder, so that they are never in an argument, in the
 * environment or on a disk. @returns `undefined` when there is none: ssh must then ask nothing
 */
export async function makeAskpass(
  { password, passphrase }: Pick<OpensshTarget, 'password' | 'passphrase'>,
  folder: string,
): Promise<Askpass | undefined> {
  if (password === undefined && passphrase === undefined) return undefined;
  const program = join(folder, 'askpass');
  await writeFile(program, SCRIPT, { mode: 0o700 });
  const pipes: (readonly [FileHandle, Secret])[] = [];
  for (const [name, answer] of Object.entries({ password, passphrase }))
    if (answer !== undefined) pipes.push([await filledPipe(join(folder, name), answer), answer]);
  return {
    // Before version 8.4, ssh runs the program only if there is a display.
    env: {
      SSH_ASKPASS: program,
      SSH_ASKPASS_REQUIRE: 'force',
      DISPLAY: process.env['DISPLAY'] ?? ':0',
    },
    async refill() {
      // A full pipe refuses them, and has enough.
      await Promise.allSettled(
        pipes.map(([pipe, line]) => pipe.write(`${line.reveal()}\n`.repeat(FURTHER_ANSWERS))),
      );
    },
    async close() {
      await Promise.all(pipes.map(([pipe]) => pipe.close()));
    },
  };
}

/** A pipe that contains a line several times. Its content is only in memory, and gone when the pipe is closed. */
async function filledPipe(path: string, line: Secret): Promise<FileHandle> {
  await promisify(execFile)('mkfifo', ['-m', '600', path]);
  // Opened for reading, too: otherwise this would wait for a reader.
  const pipe = await open(path, constants.O_RDWR | constants.O_NONBLOCK);
  await pipe.write(`${line.reveal()}\n`.repeat(ANSWERS));
  return pipe;
}
