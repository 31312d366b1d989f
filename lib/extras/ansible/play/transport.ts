import { isUtf8 } from 'node:buffer';
import { readFile, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { asPlayError, causeOf, PlayError } from '../../../util/errors.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import type { Reply } from '../../../util/shell/reply.ts';
import type { ExternalJob } from '../run/jobs.ts';
import type { CopyMessage, ExecMessage, LoginMessage } from './messages.ts';
import type { Progress } from './progress.ts';

/** Larger files are uploaded on a channel of their own, which costs more round trips. In bytes. */
const INLINE = 512 * 1024;
/** How long a play that has begun waits for another run's lock. The limit ends a deadlock between two runs. */
const LOCK_WAIT_MS = 300_000;

/** Carries Ansible's commands and files over the run's connections. */
export class Transport {
  readonly #job: ExternalJob;
  readonly #progress: Progress;
  /** The last error of each host. */
  readonly #errors = new Map<string, PlayError>();

  constructor(job: ExternalJob, progress: Progress) {
    this.#job = job;
    this.#progress = progress;
  }

  /** @throws Error if the host can't be used: Ansible then takes it for unreachable */
  async carry(
    message: ExecMessage | CopyMessage,
    signal: AbortSignal,
  ): Promise<Reply | { readonly failure: string }> {
    try {
      return await (message.type === 'exec' ? this.#exec(message, signal) : this.#copy(message, signal));
    } catch (thrown) {
      const error = restartAsLoss(asPlayError(thrown, 'failed', { host: message.host }));
      // The host is still usable, so `ignore_errors` and `rescue` apply.
      if (causeOf(error)?.name === 'too-much-output') return { code: 1, stdout: '', stderr: error.what };
      const text = textOf(error, message.host);
      // Ansible runs no `rescue` or `always` on an unreachable host.
      if (error.kind === 'failed' && this.#progress.hasBegun) return { failure: text };
      this.#errors.set(message.host, error);
      throw new Error(text);
    }
  }

  /** Waits for the host's first login. Only a host key ends the task: after other errors, Ansible tries for the remaining time. */
  async logIn({ host, login, seconds }: LoginMessage, signal: AbortSignal): Promise<{ failure?: string }> {
    try {
      await this.#job.host(host, login).logIn(seconds, signal);
    } catch (thrown) {
      const error = asPlayError(thrown, 'failed');
      if (error.code === 'host-key-changed' || error.code === 'host-key-rejected')
        return { failure: textOf(error, host) };
    }
    return {};
  }

  /** The error behind a text of Ansible. It is that of another host if the task was delegated. */
  errorIn(text: string, host: string): PlayError | undefined {
    const named = [...this.#errors].find(([name, { what }]) => text.includes(`${name}: ${what}`));
    return named?.[1] ?? this.#errors.get(host);
  }

  async #exec(message: ExecMessage, signal: AbortSignal): Promise<Reply> {
    const { host: name, command, stdin, user, flags, login, folder } = message;
    const host = this.#job.host(name, login);
    if (flags) this.#job.warn(`become_flags have no effect together with a become password: ${flags}`);
    const input = printing(Buffer.from(stdin, 'base64'));
    // The dots keep a last line break.
    const script = sh`${entering(user, host.login, folder ?? undefined)}
${message.hasTerminal ? onTerminal(command) : sh`${input} | ( eval ${command} )`}
code=$?; printf .; printf . >&2; exit "$code"`;
    const reply = await host.run({
      title: this.#progress.titleOn(name),
      waitsUntil: this.#waitsUntil(),
      script,
      user: user ?? undefined,
      signal,
    });
    return { ...reply, stdout: reply.stdout.replace(/\.$/, ''), stderr: reply.stderr.replace(/\.$/, '') };
  }

  async #copy(
    { type, host: name, login, folder, local, ...rest }: CopyMessage,
    signal: AbortSignal,
  ): Promise<Reply> {
    const remote = folder === null ? rest.remote : resolve(folder, rest.remote);
    const host = this.#job.host(name, login);
    const title = this.#progress.titleOn(name);
    if (type === 'get') {
      const error = await host.get(remote, local).catch((thrown: unknown) => asPlayError(thrown, 'failed'));
      if (error && error.kind !== 'failed') throw error;
      return { code: error ? 1 : 0, stdout: '', stderr: error?.why ?? error?.what ?? '' };
    }
    if ((await stat(local)).size > INLINE) return host.put(title, local, remote);
    return host.run({
      title,
      script: sh`${printing(await readFile(local))} >${remote}`,
      signal,
      waitsUntil: this.#waitsUntil(),
    });
  }

  #waitsUntil(): number | undefined {
    return this.#progress.hasBegun ? performance.now() + LOCK_WAIT_MS : undefined;
  }
}

function textOf({ what, why, next }: PlayError, host: string): string {
  return [`${host}: ${what}`, why, next].filter(Boolean).join('\n');
}

/** Ansible's SSH connection reports a restart as a lost connection. `reboot` and `ignore_unreachable` depend on that. */
function restartAsLoss(error: PlayError): PlayError {
  return causeOf(error)?.name === 'restarted'
    ? new PlayError({ ...error.toTrouble(), kind: 'unreachable' })
    : error;
}

/** A command that prints these bytes. They are in no process's arguments. */
function printing(bytes: Buffer): Script {
  return isUtf8(bytes) && !bytes.includes(0)
    ? sh`printf %s ${bytes.toString()}`
    : sh`printf %s ${bytes.toString('base64')} | base64 -d`;
}

/**
 * Goes to the folder in which Ansible starts a command: become does not change it. A user who can't enter it stays at home.
 * @param folder set if the host is the controller
 */
function entering(user: string | null, login: string | undefined, folder: string | undefined): Script {
  const home = user !== null && login !== undefined && /^\w[\w.-]*$/.test(login) && `cd ~${login}`;
  return lines(
    sh`unset LC_ALL; cd 2>/dev/null || :`,
    home !== false && sh`eval ${home} 2>/dev/null || :`,
    folder !== undefined && sh`cd ${folder} 2>/dev/null || :`,
  );
}

/**
 * Runs a command as `ssh -tt` does, so that its standard error is part of its standard output. Without a usable `script`
 * program, the streams are only merged. Nobody could operate a pager. Job control keeps the final SIGHUP from background processes.
 */
export function onTerminal(command: string): Script {
  const restoreShell = sh`SHELL=$ts_play_shell; unset ts_play_shell`;
  const leader = sh`set -m; ( ${restoreShell}; eval "$(cat <&3)" ) ; exit $?`;
  return sh`SHELL=/bin/sh script -qec 'exit 7' /dev/null >/dev/null 2>&1
if [ $? = 7 ]; then
  export ts_play_shell="\${SHELL:-/bin/sh}"
  printf %s ${`exec 3<&-\n${command}`} |
    SHELL=/bin/sh TERM=${process.env['TERM'] || 'dumb'} PAGER=cat script -qec ${leader.quoted()} /dev/null 3<&0 </dev/null
else ( eval ${command} ) 2>&1; fi`;
}
