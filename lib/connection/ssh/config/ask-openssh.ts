import { execFile } from 'node:child_process';
import { availableParallelism } from 'node:os';
import PQueue from 'p-queue';
import { filePlace, unreachableError } from '../../../util/errors.ts';
import { endingWithRun, runSignal } from '../../../util/interrupt.ts';
import type { Directive } from './config-file.ts';
import { type Found, type SshOptions, setOption } from './options.ts';

/** The name that `Host` lines are compared with, and what is known about the host already. */
export interface Question {
  readonly name: string;
  readonly user: string | undefined;
  readonly port: number | undefined;
  /** The value of `-F`. */
  readonly file: string | undefined;
  readonly given: SshOptions;
  /** The line that makes the question necessary, for errors. */
  readonly because: Directive;
}

/** Milliseconds. `Match exec` may run a slow command. */
const TIMEOUT_MS = 20_000;
/** Defaults that ssh prints like settings; ts-play has its own. */
const DEFAULTS =
  /^(stricthostkeychecking ask|connecttimeout none|serveraliveinterval 0|identitiesonly no|forwardagent no|addressfamily any)$/;
/** The key files that ssh prints if none is set. */
const USUAL_KEYS = /^identityfile ~\/\.ssh\/id_\w+$/;

const processes = new PQueue({ concurrency: availableParallelism() });

/**
 * Asks OpenSSH's client for the settings of a host: `ssh -G`. It contacts no host, but runs the commands of `Match exec`.
 * @param known answers to earlier questions: the same question is asked only once
 * @throws PlayError `unreachable` when ssh is missing or refuses its configuration
 */
export async function askOpenSsh(
  question: Question,
  known: Map<string, Promise<string>>,
): Promise<SshOptions> {
  const { name, user, port, file, given } = question;
  const args = [
    '-G',
    ...(file === undefined ? [] : ['-F', file]),
    ...(user === undefined ? [] : ['-l', user]),
    ...(port === undefined ? [] : ['-p', String(port)]),
    '--',
    name,
  ];
  const key = args.join('\0');
  // The queue serves all runs of the process.
  const signal = runSignal();
  const answer = known.getOrInsertComputed(key, () => processes.add(() => print(args, question, signal)));
  return read(await answer, given);
}

function print(
  args: readonly string[],
  { name, because }: Question,
  signal: AbortSignal | undefined,
): Promise<string> {
  const place = filePlace(because.place);
  return new Promise((resolve, reject) => {
    const child = execFile('ssh', args, { timeout: TIMEOUT_MS }, (error, stdout, stderr) => {
      if (!error) return resolve(stdout);
      const isMissing = error.code === 'ENOENT';
      const what = isMissing
        ? `OpenSSH's client is missing, which ${place} needs`
        : `ssh can't tell how to reach ${name}`;
      reject(
        unreachableError(what, {
          code: 'connection-settings',
          why: isMissing
            ? `only ssh itself can evaluate ${because.under.some(({ kind }) => kind === 'match') ? 'Match' : because.name}`
            : stderr.trim() || error.message,
          next: isMissing
            ? 'apt-get install openssh-client, or use Host instead of Match'
            : `ssh ${args.join(' ')}`,
          cause: error,
        }),
      );
    });
    endingWithRun(child, signal);
  });
}

/** Adds the lines that ssh printed to the given options. */
function read(answer: string, given: SshOptions): SshOptions {
  const found: Found = { ...given, ignored: [...given.ignored] };
  const lines = answer.split('\n');
  const hasOwnKeys = lines.some((line) => line.startsWith('identityfile ') && !USUAL_KEYS.test(line));
  for (const line of lines) {
    const [, name, value] = /^(\w+) (.+)$/.exec(line) ?? [];
    if (name === undefined || value === undefined || DEFAULTS.test(line)) continue;
    if (!hasOwnKeys && USUAL_KEYS.test(line)) continue;
    setOption(found, name, value);
  }
  return found;
}
