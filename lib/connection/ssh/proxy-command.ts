import { spawn } from 'node:child_process';
import { Duplex } from 'node:stream';
import { unreachableError } from '../../util/errors.ts';
import { workingDirectory } from '../../util/working-directory.ts';
import { killGroup } from '../spawned.ts';

/** How many characters of the command's standard error an error shows. */
const SHOWN = 2000;

/** What ssh prints when sshd drops its connection because too many clients connect at once. */
const DROPPED = /kex_exchange_identification|Connection (?:reset|closed) by/;

/** Starts a ProxyCommand. Its stdin and stdout are the stream; destroying the stream ends the command. */
export async function dialCommand(command: string): Promise<Duplex> {
  const child = spawn('/bin/sh', ['-c', /^exec\s/.test(command) ? command : `exec ${command}`], {
    cwd: workingDirectory(),
    stdio: 'pipe',
    detached: true,
  });
  let log = '';
  child.stderr.on('data', (chunk) => {
    log = `${log}${chunk}`.slice(-SHOWN);
  });
  const failure = (why: string) =>
    unreachableError(`the ProxyCommand ended: ${command}`, {
      // As for a direct connection, this code makes another attempt possible.
      code: DROPPED.test(log) ? 'connection-lost' : undefined,
      why: [why, log.trim()].filter(Boolean).join('\n'),
      next: 'run it in a terminal to see why',
    });
  const stream = new Duplex({
    read: () => child.stdout.resume(),
    write: (chunk, _encoding, done) => {
      child.stdin.write(chunk, done);
    },
    final: (done) => {
      child.stdin.end(done);
    },
    destroy: (error, done) => {
      // Ends the command and what it started, as ssh does.
      if (child.pid !== undefined) killGroup(child.pid, 'SIGHUP');
      done(error);
    },
  });
  child.stdin.on('error', () => {});
  child.stdout.on('data', (chunk) => {
    if (!stream.push(chunk)) child.stdout.pause();
  });
  child.on('error', (error) => stream.destroy(failure(error.message)));
  child.on('close', (code, signal) => {
    if (stream.destroyed) return;
    if (code === 0) stream.push(null);
    else stream.destroy(failure(signal ? `it was ended by ${signal}` : `exit code ${code}`));
  });
  return stream;
}
