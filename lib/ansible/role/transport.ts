import { isUtf8 } from 'node:buffer';
import { readFile, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Reply } from '../../model/fact.ts';
import type { ForeignJob } from '../../model/foreign.ts';
import { asPlayError, type PlayError } from '../../util/errors.ts';
import { type Script, sh } from '../../util/sh.ts';
import type { CopyMessage, ExecMessage } from './messages.ts';
import { entering, isOtherLogin, localFolder, refuseOtherAddress } from './surroundings.ts';

/** Larger files are uploaded on a channel of their own, which costs more round trips. In bytes. */
const INLINE = 512 * 1024;

/** Carries Ansible's commands and files over the run's connections. */
export class Transport {
  readonly #job: ForeignJob;
  readonly #playbookFolder: string;
  readonly #titleOn: (host: string) => string;
  /** The last error of each host. */
  readonly #errors = new Map<string, PlayError>();

  /** @param titleOn the task that runs on a host, for other runs */
  constructor(job: ForeignJob, playbookFolder: string, titleOn: (host: string) => string) {
    this.#job = job;
    this.#playbookFolder = playbookFolder;
    this.#titleOn = titleOn;
  }

  /** @throws Error if the host can't be used: Ansible then takes it for unreachable */
  async carry(message: ExecMessage | CopyMessage, signal: AbortSignal): Promise<Reply> {
    try {
      refuseOtherAddress(this.#job, message);
      return await (message.type === 'exec' ? this.#exec(message, signal) : this.#copy(message, signal));
    } catch (thrown) {
      const error = asPlayError(thrown, 'failed', { host: message.host });
      this.#errors.set(message.host, error);
      throw new Error(`${message.host}: ${error.what}`);
    }
  }

  /** The error behind a text of Ansible. It is that of another host if the task was delegated. */
  errorIn(text: string, host: string): PlayError | undefined {
    const named = [...this.#errors].find(([name, { what }]) => text.includes(`${name}: ${what}`));
    return named?.[1] ?? this.#errors.get(host);
  }

  async #exec(message: ExecMessage, signal: AbortSignal): Promise<Reply> {
    const { host: name, command, stdin, user, flags, login } = message;
    const host = this.#job.host(name);
    if (isOtherLogin(this.#job, message, host.login))
      this.#job.warn(`a role asks for the login ${login}, but it stays ${host.login}: use become_user`, name);
    if (flags) this.#job.warn(`become_flags of a role have no effect: ${flags}`);
    // The dots keep a last line break.
    const script = sh`${entering(user, host.login, localFolder(this.#job, name, this.#playbookFolder))}
${printing(Buffer.from(stdin, 'base64'))} | ( eval ${command} )
code=$?; printf .; printf . >&2; exit "$code"`;
    const reply = await host.run({ title: this.#titleOn(name), script, user: user ?? undefined, signal });
    return { ...reply, stdout: reply.stdout.replace(/\.$/, ''), stderr: reply.stderr.replace(/\.$/, '') };
  }

  async #copy({ type, host: name, local, ...rest }: CopyMessage, signal: AbortSignal): Promise<Reply> {
    const folder = localFolder(this.#job, name, this.#playbookFolder);
    const remote = folder === undefined ? rest.remote : resolve(folder, rest.remote);
    const host = this.#job.host(name);
    const title = this.#titleOn(name);
    if (type === 'get') {
      const error = await host.get(remote, local).catch((thrown: unknown) => asPlayError(thrown, 'failed'));
      if (error && error.kind !== 'failed') throw error;
      return { code: error ? 1 : 0, stdout: '', stderr: error?.why ?? error?.what ?? '' };
    }
    if ((await stat(local)).size > INLINE) return host.put(title, local, remote);
    return host.run({ title, script: sh`${printing(await readFile(local))} >${remote}`, signal });
  }
}

/** A command that prints these bytes. They are in no process's arguments. */
function printing(bytes: Buffer): Script {
  return isUtf8(bytes) && !bytes.includes(0)
    ? sh`printf %s ${bytes.toString()}`
    : sh`printf %s ${bytes.toString('base64')} | base64 -d`;
}
