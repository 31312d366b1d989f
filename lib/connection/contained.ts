import { type PlayError, unreachableError } from '../util/errors.ts';
import { quote } from '../util/sh.ts';
import { workingDirectory } from '../util/working-directory.ts';
import type { CommandOptions, Connection, Exit } from './connection.ts';
import { exitOf, shellArgv } from './remote-shell.ts';
import { type Argv, connectSpawned } from './spawned.ts';
import { lostError } from './ssh/loss.ts';

/** A host on which a program of the controller starts commands, such as a container. */
export interface ContainedHost {
  /** The name in the inventory, for messages. */
  readonly host: string;
  /** The program with its arguments; the command to run follows, as separate arguments. */
  readonly exec: Argv;
  /** Whether the program replaces `$NAME` in the command, and `$$` with `$`. */
  readonly expands?: boolean | undefined;
  /** The user that commands must run as. */
  readonly user: string;
  readonly timeoutMs: number;
}

/** Connects by running one command, which also checks the user. @throws PlayError `unreachable` */
export async function connectContained(
  target: ContainedHost,
  signal: AbortSignal | undefined,
): Promise<Connection> {
  const { host, exec, expands = false } = target;
  const escaped = (word: string) => (expands ? word.replaceAll('$', '$$$$') : word);
  const spawned = connectSpawned({
    name: `the connection to ${host}`,
    argv: (command) => [...exec, ...shellArgv(command).map(escaped)],
    cwd: workingDirectory(),
  });
  try {
    const { trouble, uid, name } = await identify(spawned, target, signal);
    if (trouble !== undefined) throw noShell(target, trouble);
    if (target.user !== (target.user === 'root' && uid === '0' ? 'root' : name))
      throw otherUser(target, name);
  } catch (error) {
    await spawned.close();
    throw error;
  }
  return {
    async run(command: string, options: CommandOptions = {}): Promise<Exit> {
      const exit = await spawned.run(command, options);
      if (exit.code === 0) return exit;
      // The exit code may be that of the program, because the host has stopped.
      const { trouble } = await identify(spawned, target, options.signal);
      if (trouble !== undefined) throw lostError(host, new Error(trouble));
      return exitOf(exit);
    },
    close: () => spawned.close(),
  };
}

/** The user that commands run as, or why none runs. */
async function identify(spawned: Connection, { timeoutMs }: ContainedHost, signal: AbortSignal | undefined) {
  let output = '';
  let errors = '';
  const limit = AbortSignal.timeout(timeoutMs);
  const options: CommandOptions = {
    onStdout: (chunk) => {
      output += chunk.toString();
    },
    onStderr: (chunk) => {
      errors += chunk.toString();
    },
    signal: signal === undefined ? limit : AbortSignal.any([signal, limit]),
  };
  const exit = await spawned.run('id -u; id -un', options).catch((error: unknown) => {
    if (!limit.aborted || signal?.aborted) throw error;
    errors = `no answer within ${timeoutMs / 1000} s`;
    return undefined;
  });
  const [uid = '', name = uid] = output.trim().split('\n');
  const hasShell = exit !== undefined && /^\d+$/.test(uid);
  return { trouble: hasShell ? undefined : errors.trim() || 'it printed no message', uid, name };
}

function noShell({ host, exec }: ContainedHost, why: string): PlayError {
  return unreachableError(`can't run commands on ${host}`, {
    where: { host },
    why,
    next: `check it with: ${[...exec, 'id'].map(quote).join(' ')}`,
  });
}

function otherUser({ host, user }: ContainedHost, actual: string): PlayError {
  return unreachableError(`commands on ${host} run as ${actual}, not as ${user}`, {
    where: { host },
    next: `set ansible_user: ${actual}`,
  });
}
