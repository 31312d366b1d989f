import { type ChildProcess, fork } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { onAbort } from '../../../../util/abort.ts';
import { Cause } from '../../../../util/cause.ts';
import { failedError, messageOf, type PlayError } from '../../../../util/errors.ts';
import { packageRoot } from '../../../../util/package.ts';
import { reveal } from '../../../../util/secrets/secret.ts';
import { defaultVaultOptions } from '../../../../vault/current.ts';
import type { VaultOptions } from '../../../../vault/identities.ts';
import { programPrint } from '../../fingerprint.ts';
import type { Heartbeats } from '../heartbeats.ts';
import type { Ending, ToProcess, ToWorker, Work } from './messages.ts';

const PROGRAM = join(packageRoot, 'lib/launch/run-process.mjs');
/** How long a process may take to stop its scripts or to end, in milliseconds. Then its playbook blocks it. */
const PATIENCE_MS = 60_000;

/** How errors name this worker. */
export const workerName = (): string => `${process.pid}@${hostname()}`;

/** Whether a worker has started this process for a run. */
export const isRunProcess = (): boolean => process.argv[1] === PROGRAM;

/** The process of one run, as its worker sees it. What a playbook does to it affects no other run. */
export class RunProcess {
  /** Settles when it is gone, with the signal or the exit code in words. */
  readonly ended: Promise<string>;
  readonly #child: ChildProcess;
  readonly #calls = new Map<number, { beats: Heartbeats; settle(ending: Ending | undefined): void }>();
  #last = 0;
  #isGone = false;

  constructor(vault: VaultOptions | undefined) {
    const folder = mkdtempSync(join(tmpdir(), 'ts-play-run-'));
    const isBundled = import.meta.url.includes('/dist/bundle/');
    // In a session of its own, Ctrl-C at the worker's terminal does not end its connections.
    this.#child = fork(PROGRAM, isBundled ? [] : ['unbundled'], {
      detached: true,
      execArgv: [],
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    this.#child.on('message', (message: ToWorker) => void this.#take(message));
    this.ended = new Promise<string>((resolve) => {
      this.#child.on('error', (error) => resolve(messageOf(error)));
      this.#child.on('close', (code, signal) => resolve(signal ?? `the exit code ${code}`));
    }).finally(() => {
      this.#isGone = true;
      for (const { settle } of this.#calls.values()) settle(undefined);
      return rm(folder, { recursive: true, force: true }).catch(() => {});
    });
    const passwords = { vault: revealed(vault), defaultVault: revealed(defaultVaultOptions()) };
    this.#send({
      type: 'setup',
      setup: { worker: workerName(), program: programPrint(), folder, ...passwords },
    });
  }

  get isGone(): boolean {
    return this.#isGone;
  }

  /** @returns undefined if the process has ended before the work */
  async call(work: Work, beats: Heartbeats): Promise<Ending | undefined> {
    if (this.#isGone) return undefined;
    const id = ++this.#last;
    const ending = new Promise<Ending | undefined>((settle) => this.#calls.set(id, { beats, settle }));
    this.#send({ type: 'work', id, work, info: beats.info });
    let timer: NodeJS.Timeout | undefined;
    const releases = (['replaced', 'handover', 'cancel'] as const).map((how) =>
      onAbort([beats.stops[how].signal], () => {
        this.#send({ type: 'stop', id, how });
        if (how === 'cancel') timer = setTimeout(() => this.#child.kill('SIGKILL'), PATIENCE_MS);
      }),
    );
    try {
      return await ending;
    } finally {
      clearTimeout(timer);
      for (const release of releases) release();
      this.#calls.delete(id);
    }
  }

  async end(): Promise<void> {
    this.#send({ type: 'end' });
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), PATIENCE_MS);
    await this.ended;
    clearTimeout(timer);
  }

  async #take(message: ToWorker): Promise<void> {
    // A playbook can send messages, too.
    const call = this.#calls.get(message?.id);
    if (message?.type === 'ending') call?.settle(message.ending);
    if (message?.type !== 'question') return;
    const { question, name, args } = message;
    const service = call && (name in call.beats ? call.beats : call.beats.mailboxes);
    const value: unknown = service ? await Reflect.apply(Reflect.get(service, name), service, args) : false;
    this.#send({ type: 'answer', question, value });
  }

  #send(message: ToProcess): void {
    // The end of the process is noticed anyway.
    if (this.#child.connected) this.#child.send(message, () => {});
  }
}

/** The error of a run whose process is gone. @param how see {@link RunProcess.ended} */
export function processEnded(how: string): PlayError {
  const isMemory = how === 'SIGABRT' || how === 'SIGKILL';
  return failedError(`the process of the run on the worker ${workerName()} has ended with ${how}`, {
    cause: new Cause('worker'),
    next: `read the worker's log${isMemory ? '; the playbook may have used up the memory' : ''}`,
  });
}

function revealed(vault: VaultOptions | undefined): VaultOptions | undefined {
  return vault?.passwords ? { ...vault, passwords: vault.passwords.map(reveal) } : vault;
}
