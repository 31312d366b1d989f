import { onAbort } from '../../util/abort.ts';
import { failedError, type PlayError, unreachableError } from '../../util/errors.ts';
import { randomHex } from '../../util/random-hex.ts';
import { expiredLogin } from '../become/become-error.ts';
import type { CommandOptions, Connection, Exit } from '../connection.ts';
import { MarkedStream, markingPrefix } from './channel-marks.ts';

/** How long a login may take until its command runs, in seconds. */
const START_SECONDS = 90;
/** How long a channel may stay open after its command, in milliseconds: a process of the login may hold it forever. */
const LINGER_MS = 500;
/** The most characters that are kept of what comes before the command's output. */
const MAX_NOISE = 10_000;
/** The exit code of the system's `ssh` when it has lost its connection. */
const SSH_FAILED = 255;

/** How a command is started. */
export interface Framing {
  /** Returns the command line. @param prefix the words that must come directly before the command */
  readonly line: (prefix: string) => string;
  /** See {@link markingPrefix}. */
  readonly hasEnd: boolean;
  /** The error if the command line ends before the command runs. */
  readonly refusal?: (noise: string, code: number | null) => PlayError | undefined;
  /** Called with what is printed before the command runs. */
  readonly onNoise?: (text: string) => void;
  /** Called when the command runs. */
  readonly onBegin?: () => void;
  /** Called when all its output has arrived. */
  readonly onEnd?: () => void;
}

/**
 * Runs a command between marks, and passes on only its own output: not that of a banner, an rc file, sudo or a logout.
 * @throws PlayError `failed`, with what the host has printed, if the command does not begin
 */
export async function runFramed(
  connection: Pick<Connection, 'run'>,
  { line, hasEnd, refusal, onNoise, onBegin, onEnd }: Framing,
  options: CommandOptions,
): Promise<Exit> {
  const mark = randomHex(9);
  const stop = new AbortController();
  const release = onAbort([options.signal], (reason) => stop.abort(reason));
  let noise = '';
  const keep = (chunk: Buffer) => {
    noise = (noise + chunk.toString()).slice(-MAX_NOISE);
    onNoise?.(chunk.toString());
  };
  const stdout = new MarkedStream(mark, keep, options.onStdout);
  const stderr = new MarkedStream(mark, keep, options.onStderr);
  const ownCode = () => (stderr.code === undefined ? undefined : stdout.code);
  const starting = setTimeout(() => stop.abort(notStarted(noise)), START_SECONDS * 1000).unref();
  let lingering: NodeJS.Timeout | undefined;
  const into = (stream: MarkedStream) => (chunk: Buffer) => {
    const hadBegun = stdout.hasBegun;
    stream.push(chunk);
    if (!hadBegun && stdout.hasBegun) onBegin?.();
    if (stdout.hasBegun && stderr.hasBegun) clearTimeout(starting);
    if (ownCode() === undefined || lingering) return;
    onEnd?.();
    lingering = setTimeout(() => stop.abort(), LINGER_MS);
  };
  try {
    const framed = { ...options, onStdout: into(stdout), onStderr: into(stderr), signal: stop.signal };
    const exit = await connection.run(line(markingPrefix(mark, hasEnd)), framed);
    const code = ownCode();
    if (code !== undefined) return { code, signal: undefined };
    if (exit.code === SSH_FAILED) throw channelLost(stdout.hasBegun ? '' : noise);
    if (stdout.hasBegun && stderr.hasBegun) return exit;
    if (stdout.hasBegun || stderr.hasBegun) throw shellEnded('the login redirects stdout or stderr');
    throw refusal?.(noise, exit.code) ?? expiredLogin(noise) ?? shellEnded(noise);
  } catch (thrown) {
    const code = ownCode();
    if (code === undefined) throw thrown;
    return { code, signal: undefined };
  } finally {
    clearTimeout(starting);
    clearTimeout(lingering);
    release();
  }
}

/** The error when a shell ends before its work is done. */
export function shellEnded(printed: string): PlayError {
  return failedError('the shell on the host ended unexpectedly', {
    why: printed.trim() || 'it printed no message',
  });
}

function channelLost(noise: string): PlayError {
  return unreachableError('connection lost', { code: 'connection-lost', why: noise.trim() || undefined });
}

function notStarted(noise: string): PlayError {
  return failedError(`the host started no command within ${START_SECONDS} s`, {
    why: noise.trim() || 'it printed no message',
    next: `check whether 'ssh HOST true' hangs too; an rc file must not wait for input, start another shell or redirect the output`,
  });
}
