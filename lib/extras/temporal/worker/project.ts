import { existsSync, readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import PQueue from 'p-queue';
import { prepareRun } from '../../../features/run.ts';
import { missingHosts } from '../../../inventory/missing-hosts.ts';
import { storedRequest } from '../../../job/check-request.ts';
import type { Job } from '../../../job/job.ts';
import { findPlaybook } from '../../../load/find-playbook.ts';
import type { Playbook } from '../../../model/play.ts';
import type { RunRequest } from '../../../model/results/run-request.ts';
import { openJob } from '../../../request/job.ts';
import { playbookConnections } from '../../../request/own-connections.ts';
import type { OmitOptions } from '../../../run/options.ts';
import type { PreparedRun } from '../../../run/prepare/check-input.ts';
import { FORKS } from '../../../run/schedule/play-hosts.ts';
import { Cause } from '../../../util/cause.ts';
import { counted } from '../../../util/counted.ts';
import { inputError } from '../../../util/errors.ts';
import { expandHome } from '../../../util/files/home.ts';
import { orUndefined } from '../../../util/or-undefined.ts';
import { playbookEvaluation } from '../../../util/playbook-evaluation.ts';
import { runSources } from '../../../util/run-sources.ts';
import { hasPasswords, type VaultOptions } from '../../../vault/identities.ts';
import { buildsOf, withoutOutput } from '../builds.ts';
import { digestOfEnvironment } from '../environment-digest.ts';
import { fingerprintOver, OtherCode, pathsOf, refuseOther } from '../fingerprint.ts';
import { confined, inProject } from '../project-files.ts';
import type { EnvironmentDigest, Fingerprint, Finished, Inputs, Ticket } from '../protocol.ts';
import { unpack } from '../sealed.ts';
import { firstDifference, isCompared, type Values, valuesOf } from '../values.ts';
import { withHostList } from './host-list.ts';
import { PlaybookInputs } from './inputs.ts';
import type { KeptFiles } from './kept/files.ts';
import { redirectImports } from './kept/redirect.ts';
import { Snapshot } from './kept/snapshot.ts';
import type { Setup } from './process/messages.ts';
import { VariableCheck } from './variables.ts';

/**
 * Loads a request from the project of this worker, within the current run.
 * @param vault the worker's own passwords
 * @throws PlayError `input`
 */
async function openOwn(given: RunRequest, vault: VaultOptions = {}, playbook?: Playbook): Promise<Job> {
  const { vaultId, vaultPasswordFile, privateKey, ...rest } = confined(storedRequest(given));
  const unsupported = (['askPass', 'askBecomePass', 'askVaultPass', 'resume'] as const).find(
    (name) => rest[name],
  );
  if (unsupported)
    throw inputError(`a request for a worker can't have ${unsupported}`, { cause: new Cause('worker') });
  const vaultIds = [vaultId ?? []].flat().filter((id) => isUsable(id.slice(id.lastIndexOf('@') + 1)));
  const passwordFiles = [vaultPasswordFile ?? []].flat().filter(isUsable);
  const named = hasPasswords(vault) ? vault : { vaultIds, passwordFiles };
  const request = { ...rest, ...(privateKey && existsSync(expandHome(privateKey)) && { privateKey }) };
  return openJob(request, { playbook, ...(hasPasswords(named) && { vault: named }) });
}

/** A job without tasks, which has the hosts and the connections of a rollback. */
async function openRollback({ request, rollback }: Ticket, vault?: VaultOptions): Promise<Job> {
  const job = await openOwn(request, vault, { plays: [] });
  const connections = rollback?.needsPlaybook ? await playbookConnections(job) : [];
  const hosts = job.options.inventory.hosts.size > 0 ? 'all' : 'localhost';
  return { ...job, playbook: { plays: [{ name: 'undo', hosts, tasks: [] }], connections } };
}

/** A password file that is a program is run, so a request may only name those of the project. */
function isUsable(file: string): boolean {
  const found = statSync(expandHome(file), { throwIfNoEntry: false });
  if (file === 'prompt' || !found?.isFile()) return false;
  return (found.mode & 0o111) === 0 || inProject(expandHome(file)) !== undefined;
}

/** A run, as its process keeps it for its parts. */
export interface Loaded {
  readonly ticket: Ticket;
  readonly prepared: PreparedRun;
  /** The turns of the hosts of all its slices on this worker. */
  readonly forks: PQueue;
  /** The hosts of the run that this worker's inventory does not list. */
  readonly missing: readonly string[];
}

/** The run of this process, with its version of the project. It is loaded once. */
export class OwnRun {
  readonly worker: string;
  readonly files: KeptFiles;
  readonly variables: VariableCheck;
  readonly inputs = new PlaybookInputs((read) => this.variables.add(read));
  readonly #vault: VaultOptions | undefined;
  #job: Job | undefined;
  #loading: Promise<Loaded> | undefined;
  #difference: Promise<string | undefined> | undefined;

  constructor({ worker, vault }: Pick<Setup, 'worker' | 'vault'>, files: KeptFiles) {
    this.worker = worker;
    this.files = files;
    this.variables = new VariableCheck(worker);
    this.#vault = vault;
  }

  /**
   * @param fingerprint of the version that it must have
   * @param snapshot is used if the checkout has another version
   * @throws OtherCode, or PlayError `input`
   */
  async open(request: RunRequest, fingerprint: Fingerprint | undefined, snapshot?: Snapshot): Promise<Job> {
    const isUpdated =
      fingerprint && snapshot?.exists && (await refuseOther(fingerprint, this.worker).catch(() => true));
    if (isUpdated && this.files.restore(snapshot)) redirectImports(this.files);
    else if (fingerprint) {
      this.files.keep(Object.keys(fingerprint.files));
      await refuseOther(fingerprint, this.worker);
    }
    this.inputs.outputs = snapshot?.readOutputs() ?? {};
    this.#job = await this.inputs.observe('open', () => openOwn(request, this.#vault));
    return this.#job;
  }

  /** Keeps the project of a request whose tasks are made. @returns its fingerprint, with the other files that the run has read */
  async keep(request: RunRequest, prepared: PreparedRun, given?: Fingerprint): Promise<Fingerprint> {
    const builds = await buildsOf(prepared);
    // The client's fingerprint has all sources that exist there, so any other source is the output of an earlier build.
    const isOutput = (path: string) => given && builds.length > 0 && runSources().has(resolve(path));
    const paths = [
      ...new Set([...(given ? Object.keys(given.files) : pathsOf(request)), ...this.files.read]),
    ];
    this.files.keep(paths);
    const { program, files } = await fingerprintOver(
      withoutOutput(paths, builds).filter((path) => given?.files[path] === undefined && !isOutput(path)),
    );
    return { program, files: { ...given?.files, ...files } };
  }

  /** Stores what a restarted worker needs to continue the run. */
  store(snapshot: Snapshot): void {
    this.files.store(snapshot);
    // A worker that must decline the run may be updated, and must then start its programs again.
    if (Object.keys(this.inputs.outputs).length > 0 && !this.inputs.difference(this.#source()))
      snapshot.storeOutputs(this.inputs.outputs);
  }

  /** Gives `work` the run's start time, and checks the environment variables that the project has read, or reads meanwhile. */
  withInputs<T>(inputs: Inputs | undefined, work: () => Promise<T>): Promise<T> {
    playbookEvaluation.epoch = inputs?.epoch;
    return this.variables.during({ inputs }, work);
  }

  /** Makes the values of this process the values of the run. */
  defineValues(prepared: PreparedRun): Promise<Values> {
    this.#difference = Promise.resolve(undefined);
    return this.inputs.observe('prepare', () => valuesOf(prepared));
  }

  /** The inputs that other processes must have. A role that may differ may also have other inputs, except for the clock. */
  recordInputs({ playbook }: PreparedRun, client?: EnvironmentDigest): Inputs {
    const inputs = this.inputs.record(this.#source());
    if (playbook.plays.every((play) => [play, ...(play.roles ?? [])].every(isCompared)))
      return { ...inputs, client, first: digestOfEnvironment() };
    return { epoch: inputs.epoch, times: inputs.times };
  }

  /** Names a task or an input that differs from the values of the run. The first answer holds, because callbacks may modify variables later. */
  differenceFrom(values: string | undefined, prepared: PreparedRun): Promise<string | undefined> {
    if (values === undefined) return Promise.resolve(undefined);
    this.#difference ??= valuesOf(prepared).then(
      (own) => firstDifference(values, own) ?? this.inputs.difference(this.#source()),
    );
    return this.#difference;
  }

  /** The reason why this process must not change a host. */
  otherValues(difference: string): OtherCode {
    const error = inputError(
      `the worker ${this.worker} rejects the run: the playbook computes other values than at the start`,
      {
        why: `${difference} differs`,
        next: 'pass values such as a version or a timestamp with -e',
        cause: new Cause('worker'),
      },
    );
    return new OtherCode(error, true);
  }

  load(ticket: string): Promise<Loaded> {
    this.#loading ??= this.#load(unpack(ticket), new Snapshot(ticket));
    return this.#loading;
  }

  #source(): string {
    return orUndefined(() => readFileSync(findPlaybook(this.#job?.request.playbook ?? ''), 'utf8')) ?? '';
  }

  async #load(ticket: Ticket, snapshot: Snapshot): Promise<Loaded> {
    this.inputs.first = ticket.inputs;
    if (ticket.rollback) this.#job = await openRollback(ticket, this.#vault);
    const { playbook, options } =
      this.#job ?? (await this.open(ticket.request, ticket.fingerprint, snapshot));
    const inventory = ticket.hostList ? withHostList(options.inventory, ticket.hostList) : options.inventory;
    const prepared = await this.inputs.observe('prepare', () =>
      prepareRun(playbook, { ...options, inventory, ...omitted(ticket.finished) }, true),
    );
    if (!ticket.rollback) this.store(snapshot);
    const forks = new PQueue({ concurrency: options.forks ?? FORKS });
    return { ticket, prepared, forks, missing: missingHosts(inventory) };
  }
}

function omitted(packed: string | undefined): OmitOptions {
  if (packed === undefined) return {};
  const counts = new Map<string, number>();
  for (const [play, role, hosts] of unpack<Finished>(packed))
    for (const host of hosts) counted(counts, `${play}\n${host}\n${role}`);
  return { finished: (...of) => counts.get(of.join('\n')) ?? 0, made: () => undefined };
}
