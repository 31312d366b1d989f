import { randomBytes } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import PQueue from 'p-queue';
import { orAborted } from '../../util/abort.ts';
import type { PlayError } from '../../util/errors.ts';
import { workingDirectory } from '../../util/working-directory.ts';
import type { CommandOptions, Connection, Exit } from '../connection.ts';
import { exitOf, shellLine } from '../remote-shell.ts';
import { connectSpawned } from '../spawned.ts';
import { firstLogin } from '../ssh/auth/agent-list.ts';
import { absolute } from '../ssh/config/paths.ts';
import { lostError } from '../ssh/loss.ts';
import { withRetries } from '../ssh/retry.ts';
import { type Askpass, makeAskpass } from './askpass.ts';
import { isDropped, opensshError } from './errors.ts';
import { configuredValues, type OpensshTarget } from './target.ts';

/** How many commands start at once: less than sshd's default MaxSessions, 10, of which the login uses one. */
const MAX_COMMANDS = 8;
/** After how many milliseconds a command lets the next one start: shells and locks stay until the run ends. */
const TURN_MS = 1000;
/** The exit code of ssh for its own errors. */
const OWN_ERROR = 255;
/** Milliseconds in which the login ends after its connection was lost. */
const LOSS_MS = 500;
/** A socket's path has at most about 100 characters, and ssh adds 17 to it for a moment. */
const MAX_FOLDER = 60;

/**
 * Logs in with the system's `ssh`. All commands share this login through a socket in a private folder. If this process
 * dies, the login ends, too.
 * @throws PlayError `unreachable` with why and next; the signal's reason when it aborts
 */
export async function connectOpenssh(
  target: OpensshTarget,
  signal: AbortSignal | undefined,
): Promise<Connection> {
  signal?.throwIfAborted();
  const parent = tmpdir().length > MAX_FOLDER ? '/tmp' : tmpdir();
  const folder = await mkdtemp(join(parent, 'ts-play-'));
  let askpass: Askpass | undefined;
  const cleanUp = async () => {
    await askpass?.close();
    await rm(folder, { recursive: true, force: true });
  };
  try {
    await firstLogin(process.env['SSH_AUTH_SOCK']);
    askpass = await makeAskpass(target, folder);
    const env = askpass?.env;
    const login = await withRetries(() => logIn(target, folder, env, signal), {
      again: (failure) => (failure instanceof LoginFailure && isDropped(failure.output) ? 'later' : false),
      within: 15_000,
      signal,
    });
    return sharing(target, folder, askpass, login, cleanUp);
  } catch (error) {
    await cleanUp();
    throw error instanceof LoginFailure ? await loginError(target, error.output) : error;
  }
}

async function loginError(target: OpensshTarget, output: string): Promise<PlayError> {
  const error = opensshError(target, output);
  if (error.code !== 'login-refused') return error;
  const { withLostCredential } = await import('../ssh/auth/lost-credential.ts');
  const paths = (name: string) => configuredValues(name, target).map(absolute);
  const agent = paths('identityagent').find(existsSync) ?? process.env['SSH_AUTH_SOCK'];
  const sources = {
    agent,
    privateKeyFiles: paths('identityfile'),
    certificateFiles: paths('certificatefile'),
  };
  return withLostCredential(error, sources, output.includes('signing failed'));
}

/** `ssh` ended before it was logged in. */
class LoginFailure extends Error {
  readonly output: string;

  constructor(output: string) {
    super('the login failed');
    this.output = output;
  }
}

/** A running `ssh` that is logged in. */
interface Login {
  /** Aborts when it has ended. */
  readonly lost: AbortSignal;
  close(): Promise<void>;
}

async function logIn(
  target: OpensshTarget,
  folder: string,
  env: Askpass['env'] | undefined,
  signal: AbortSignal | undefined,
): Promise<Login> {
  const { host, loginTimeoutMs } = target;
  const lost = new AbortController();
  const ready = Promise.withResolvers<void>();
  const mark = randomBytes(9).toString('hex');
  const options = ['-o', 'ControlMaster=yes', '-o', 'ControlPersist=no', ...baseOptions(target, folder, env)];
  const client = connectSpawned({
    name: `the connection to ${host}`,
    argv: (command) => [target.program, ...options, '--', target.address, command],
    cwd: workingDirectory(),
    env,
  });
  let output = '';
  const keep = (chunk: Buffer) => {
    output = (output + chunk.toString()).slice(-10_000);
    if (output.includes(mark)) ready.resolve();
  };
  const limit = AbortSignal.timeout(loginTimeoutMs);
  // `cat` ends when this process dies. Then ssh ends, too.
  const ended = client
    .run(`echo ${mark}; exec cat`, { stdin: [new PassThrough()], onStdout: keep, onStderr: keep })
    .then(
      () => new LoginFailure(output),
      (error: unknown) => error,
    );
  void ended.then(() => lost.abort(lostError(host, new Error(lastLine(output, mark)))));
  try {
    const failure = await orAborted(Promise.race([ended, ready.promise]), signal, limit);
    if (failure !== undefined) throw failure;
    return { lost: lost.signal, close: () => client.close() };
  } catch (error) {
    await client.close();
    signal?.throwIfAborted();
    if (limit.aborted) throw new LoginFailure(`${output}\nno login within ${loginTimeoutMs / 1000} s`);
    throw error;
  }
}

function lastLine(output: string, mark: string): string {
  const lines = output.split('\n').filter((line) => line.trim() !== '' && !line.includes(mark));
  return lines.at(-1)?.trim() ?? 'ssh ended';
}

/** Options that come first, so that neither the inventory nor ssh_config can change them. */
function baseOptions({ options }: OpensshTarget, folder: string, env: Askpass['env'] | undefined) {
  const own = {
    ControlPath: `"${join(folder, 'login')}"`,
    // Without passwords, ssh must not ask on a terminal that shows the run.
    ...(env === undefined ? { BatchMode: 'yes' } : { NumberOfPasswordPrompts: 1 }),
    // The run repeats the login itself, and shows its progress.
    ConnectionAttempts: 1,
    RemoteCommand: 'none',
    RequestTTY: 'no',
    PermitLocalCommand: 'no',
    ClearAllForwardings: 'yes',
  };
  return [...Object.entries(own).flatMap(([name, value]) => ['-o', `${name}=${value}`]), ...options];
}

/** The connection whose commands use a login. */
function sharing(
  target: OpensshTarget,
  folder: string,
  askpass: Askpass | undefined,
  { lost, close }: Login,
  cleanUp: () => Promise<void>,
): Connection {
  const env = askpass?.env;
  // A host that allows fewer sessions makes ssh log in again, about which it would print messages.
  const options = ['-o', 'ControlMaster=no', '-o', 'LogLevel=FATAL', ...baseOptions(target, folder, env)];
  const commands = connectSpawned({
    name: `the connection to ${target.host}`,
    argv: (command) => [target.program, ...options, '--', target.address, shellLine(command)],
    cwd: workingDirectory(),
    env,
  });
  const queue = new PQueue({ concurrency: MAX_COMMANDS });
  let closing: Promise<void> | undefined;
  return {
    async run(command, given = {}) {
      if (closing === undefined) lost.throwIfAborted();
      const { signal } = given;
      signal?.throwIfAborted();
      // One signal serves a whole run: many listeners are not a leak.
      if (signal) setMaxListeners(0, signal);
      const { onStderr, flush } = withoutOwnMessage(given.onStderr);
      const exit = await new Promise<Exit>((resolve, reject) => {
        const start = async () => {
          await askpass?.refill();
          const ended = commands.run(command, { ...given, onStderr }).then(resolve, reject);
          await Promise.race([ended, sleep(TURN_MS, undefined, { ref: false })]);
        };
        queue.add(start, signal ? { signal } : {}).catch(reject);
      });
      if (exit.code !== OWN_ERROR) {
        flush();
        return exitOf(exit);
      }
      // ssh may have ended before the login that it used.
      await sleep(LOSS_MS, undefined, { signal: lost }).catch(() => {});
      if (closing === undefined) lost.throwIfAborted();
      return exit;
    },
    close() {
      // Commands end at once when the login does.
      closing ??= Promise.all([commands.close(), close()]).then(cleanUp);
      return closing;
    },
  };
}

/** What `ssh` prints on the command's stderr when it loses a connection, at any log level. */
const LOSS =
  /(?:(?:Connection to \S+ closed by remote host\.|(?:Read from remote host \S+|client_loop): [^\n]*)\r\n)+$/;

/** A receiver for stderr that holds such a message back. `flush` passes it on: it was the command's own after all. */
function withoutOwnMessage(receiver: CommandOptions['onStderr']) {
  let held: Buffer = Buffer.alloc(0);
  const flush = () => {
    if (held.length > 0) receiver?.(held);
  };
  const onStderr = (chunk: Buffer) => {
    const all = Buffer.concat([held, chunk]);
    const at = LOSS.exec(all.toString('latin1'))?.index ?? all.length;
    held = all.subarray(at);
    if (at > 0) receiver?.(all.subarray(0, at));
  };
  return { onStderr, flush };
}
