import { randomBytes } from 'node:crypto';
import { join, resolve } from 'node:path';
import type { ForeignJob } from '../../model/foreign.ts';
import { asPlayError, PlayError } from '../../util/errors.ts';
import { perRun } from '../../util/run-scope.ts';
import { withSecrets } from '../../util/secrets/slow-secrets.ts';
import {
  type AnsibleRole,
  extraVarsOf,
  implicitHosts,
  inventoryOf,
  playbookOf,
  type RoleEntry,
} from './documents.ts';
import type { Message } from './messages.ts';
import { runPlaybook } from './process.ts';
import { Progress } from './progress.ts';
import { serve } from './socket.ts';
import { Transport } from './transport.ts';
import { Workspace } from './workspace.ts';
import { YamlWriter } from './yaml.ts';

/** By host, the facts and the variables that earlier roles of the run have set. */
const memories = perRun(() => new Map<string, string>());
const warned = perRun(() => new Set<string>());

/** Runs adjacent roles in one `ansible-playbook`. */
export async function runRoles(given: ForeignJob): Promise<void> {
  const warn = (text: string, host?: string) => {
    if (!warned().has(`${host} ${text}`)) given.warn(text, host);
    warned().add(`${host} ${text}`);
  };
  const workspace = new Workspace();
  try {
    await new RoleRun({ ...given, warn }, workspace).run();
  } finally {
    workspace.remove();
  }
}

class RoleRun {
  readonly #job: ForeignJob;
  readonly #roles: readonly RoleEntry[];
  readonly #workspace: Workspace;
  readonly #playbookFolder: string;
  readonly #yaml = new YamlWriter();
  readonly #progress: Progress;
  readonly #transport: Transport;
  /** Whether the play is limited to the hosts of the batch. Ansible would only warn if the callback failed to do that. */
  #isReady = false;
  /** The hosts that Ansible has failed, once it has ended. */
  #failed: readonly string[] | undefined;

  constructor(job: ForeignJob, workspace: Workspace) {
    this.#job = job;
    // The engine joins only roles of one program.
    this.#roles = job.roles.map(({ foreign, tags }) => ({ ...(foreign as AnsibleRole), tags }));
    this.#workspace = workspace;
    this.#progress = new Progress(job);
    this.#playbookFolder = resolve(job.inventory.playbookFolder ?? this.#roles[0]?.folders[0] ?? '.');
    this.#transport = new Transport(job, this.#playbookFolder, (host) => this.#progress.titleOn(host));
  }

  async run(): Promise<void> {
    const [job, workspace, progress] = [this.#job, this.#workspace, this.#progress];
    const { folder } = workspace;
    workspace.link(this.#roles.flatMap(({ folders }) => folders));
    const key = Buffer.from(randomBytes(24).toString('hex'));
    const files = [
      `--inventory=${workspace.seal('hosts.yml', this.#yaml.document(inventoryOf(job)), key)}`,
      `--extra-vars=@${workspace.seal('extra.yml', this.#yaml.document(extraVarsOf(job)), key)}`,
      workspace.seal('play.yml', this.#yaml.document(playbookOf(job, this.#roles)), key),
    ];
    const passwords = [key, ...(await job.vaultPasswords())] as const;
    const close = await serve(join(folder, 'socket'), (message, gone) => this.#answer(message, gone));
    const { end, output } = await runPlaybook(job, { folder, files, passwords }).finally(close);
    const isOver = this.#failed !== undefined;
    progress.warnOfHandlers(this.#failed ? [...this.#failed, ...progress.failed] : job.hosts);
    if (job.signal?.aborted) return;
    const messages = output.split(/^(?=\[[A-Z ]+\]:|ERROR!)/m);
    const isWarning = (text: string) => text.startsWith('[WARNING]: ');
    for (const text of messages.filter(isWarning))
      job.warn(text.slice('[WARNING]: '.length).trim().replaceAll(/\s+/g, ' '));
    const rest = messages.filter((text) => !isWarning(text)).join('');
    if (!isOver) progress.stop(job.hosts, rest.trim(), `ansible-playbook has ended with ${end}`);
    else
      progress.stop(
        this.#failed ?? [],
        rest.trim() || 'a task with run_once or any_errors_fatal has failed on another host',
      );
  }

  async #answer(message: Message, gone: AbortSignal): Promise<object> {
    const job = this.#job;
    switch (message.type) {
      case 'start':
        return {
          folder: this.#playbookFolder,
          implicit: implicitHosts(job),
          roles: this.#roles.length,
          hosts: job.hosts,
          failed: job.failedHosts,
          memories: [...memories()],
        };
      case 'ready':
        this.#isReady = true;
        return {};
      case 'task':
        this.#progress.begin(message);
        return {};
      case 'result': {
        const isLost = message.status === 'unreachable';
        const cause = isLost
          ? this.#transport.errorIn(JSON.stringify(message.result), message.host)
          : undefined;
        await this.#progress.end(message, cause);
        return {};
      }
      case 'secret':
        return this.#secret(message.number);
      case 'reset':
        job.warn('a role asks for a new login, but the connection stays: new groups count from the next run');
        return {};
      case 'end':
        this.#failed = message.failed;
        for (const [host, text] of message.memories) memories().set(host, text);
        return {};
      default:
        if (!this.#isReady)
          throw new PlayError({ kind: 'failed', what: 'ts-play does not support this Ansible' });
        return this.#transport.carry(message, gone);
    }
  }

  async #secret(number: number): Promise<object> {
    try {
      const value = await withSecrets(() => this.#yaml.secret(number)?.reveal() ?? '');
      this.#job.hide(value);
      return { value };
    } catch (thrown) {
      const { what, why, next } = asPlayError(thrown, 'failed');
      return { error: [what, why, next].filter(Boolean).join('; ') };
    }
  }
}
