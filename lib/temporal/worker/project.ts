import { AsyncLocalStorage } from 'node:async_hooks';
import { existsSync, statSync } from 'node:fs';
import { hostname } from 'node:os';
import PQueue from 'p-queue';
import type { RunRequest } from '../../model/results/run-request.ts';
import { checkRequest } from '../../request/check-request.ts';
import { type Job, openJob } from '../../request/job.ts';
import { asRun } from '../../run/as-run.ts';
import type { OmitOptions } from '../../run/options.ts';
import { type PreparedRun, prepareRun } from '../../run/prepare/prepare.ts';
import { FORKS } from '../../run/schedule/play-hosts.ts';
import { inputError } from '../../util/errors.ts';
import { expandHome } from '../../util/files/home.ts';
import { hasPasswords, type VaultOptions } from '../../vault/identities.ts';
import { digest, refuseOther } from '../fingerprint.ts';
import { confined, inProject } from '../project-files.ts';
import type { Finished, Ticket } from '../protocol.ts';
import { unpack } from '../sealed.ts';

/** How long a worker keeps a run, with its secrets, after its last part, in milliseconds. */
const KEEP_MS = 30_000;

/** How errors name this worker. */
export const workerName = (): string => `${process.pid}@${hostname()}`;

/**
 * Loads a request from the project of this worker, within the current run.
 * @param vault the worker's own passwords
 * @throws PlayError `input`
 */
export async function openOwn(given: RunRequest, vault: VaultOptions = {}): Promise<Job> {
  checkRequest(given);
  const { vaultId, vaultPasswordFile, askVaultPass: _ask, privateKey, ...rest } = confined(given);
  const unsupported = (['askPass', 'askBecomePass', 'resume'] as const).find((name) => rest[name]);
  if (unsupported) throw inputError(`a request for a worker can't have ${unsupported}`);
  const vaultIds = [vaultId ?? []].flat().filter((id) => isUsable(id.slice(id.lastIndexOf('@') + 1)));
  const passwordFiles = [vaultPasswordFile ?? []].flat().filter(isUsable);
  const named = hasPasswords(vault) ? vault : { vaultIds, passwordFiles };
  const request = { ...rest, ...(privateKey && existsSync(expandHome(privateKey)) && { privateKey }) };
  return openJob(request, hasPasswords(named) ? { vault: named } : {});
}

/** A password file that is a program is run, so a request may only name those of the project. */
function isUsable(file: string): boolean {
  const found = statSync(expandHome(file), { throwIfNoEntry: false });
  if (file === 'prompt' || !found?.isFile()) return false;
  return (found.mode & 0o111) === 0 || inProject(expandHome(file)) !== undefined;
}

/** A hash of the hosts of all plays, in any order. */
export function hostsPrint({ plays }: PreparedRun): string {
  return digest(
    JSON.stringify(plays.map(({ name, hosts }) => [name, hosts.map((host) => host.name).sort()])),
  );
}

/** A run, as a worker keeps it for its parts. */
export interface Loaded {
  readonly ticket: Ticket;
  readonly prepared: PreparedRun;
  /** The turns of the hosts of all its slices on this worker. */
  readonly forks: PQueue;
  /** Calls `work` with the secrets and caches of the run. */
  within<T>(work: () => T): T;
}

/** The runs that a worker has loaded. A part would otherwise read the whole inventory. */
export class LoadedRuns {
  readonly #vault: VaultOptions | undefined;
  readonly #runs = new Map<string, { loading: Promise<Loaded>; users: number; timer?: NodeJS.Timeout }>();

  constructor(vault: VaultOptions | undefined) {
    this.#vault = vault;
  }

  async use<T>(run: string, ticket: string, work: (loaded: Loaded) => Promise<T>): Promise<T> {
    const key = digest(`${run}\n${ticket}`);
    const entry = this.#runs.get(key) ?? { loading: asRun(() => this.#load(unpack(ticket))), users: 0 };
    this.#runs.set(key, entry);
    clearTimeout(entry.timer);
    entry.users += 1;
    try {
      const loaded = await entry.loading;
      return await loaded.within(() => work(loaded));
    } finally {
      entry.users -= 1;
      if (entry.users === 0) entry.timer = setTimeout(() => this.#runs.delete(key), KEEP_MS).unref();
    }
  }

  async #load(ticket: Ticket): Promise<Loaded> {
    await refuseOther(ticket.fingerprint, workerName());
    const { playbook, options } = await openOwn(ticket.request, this.#vault);
    const prepared = await prepareRun(playbook, { ...options, ...omitted(ticket.finished) }, true);
    if (hostsPrint(prepared) !== ticket.hosts)
      throw inputError(`the worker ${workerName()} refuses the run: its inventory has other hosts`, {
        next: 'make the inventory script print the same hosts on all workers, and run the playbook again',
      });
    const forks = new PQueue({ concurrency: options.forks ?? FORKS });
    return { ticket, prepared, forks, within: AsyncLocalStorage.snapshot() };
  }
}

function omitted(packed: string | undefined): OmitOptions {
  if (packed === undefined) return {};
  const counts = new Map<string, number>();
  for (const [play, role, hosts] of unpack<Finished>(packed))
    for (const key of hosts.map((host) => `${play}\n${host}\n${role}`))
      counts.set(key, (counts.get(key) ?? 0) + 1);
  return { finished: (...of) => counts.get(of.join('\n')) ?? 0, made: () => undefined };
}
