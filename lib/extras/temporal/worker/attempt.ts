import { setTimeout as sleep } from 'node:timers/promises';
import type { BatchResult } from '../../../run/schedule/batch-loop.ts';
import type { OnceRecords } from '../../../run/schedule/once-records.ts';
import { inputError, PlayError } from '../../../util/errors.ts';
import type { Stamps } from '../claims.ts';
import {
  checkpointLimit,
  type Fingerprint,
  type Inputs,
  type Outcomes,
  type UnsentRecord,
  VERSION,
} from '../protocol.ts';
import { pack, unpack } from '../sealed.ts';
import type { AttemptInfo, Services, Stop } from './process/messages.ts';

/** Each checkpoint is a database write on the server. After a write that many callers shared, a pause collects the next callers. */
const SAVE_PAUSE = { minCallers: 8, msPerCaller: 5, maxMs: 100 };

/** An attempt of a part of a run. */
export interface Identity {
  readonly run: string;
  readonly part: number | string;
  readonly attempt: number;
}

/** When and how a host has left a batch. */
export type Drop = readonly [host: string, phase: number, isUnreachable: boolean];

/** What an attempt has stored of a batch of a play. */
export interface StoredBatch {
  readonly drops?: readonly Drop[];
  /** Set when it has ended. */
  readonly result?: Partial<BatchResult>;
}

/** What an attempt leaves to the next one, in its heartbeats. */
export interface Checkpoint {
  readonly version: number;
  readonly outcomes: Outcomes;
  /** By host: the steps and tasks that have finished. Workers of earlier releases left none. */
  finished?: Outcomes;
  /** How hosts have left the batches of plays, and how these have ended. */
  batches?: Record<string, StoredBatch>;
  /** The hosts and results of the tasks with `once`. */
  once?: OnceRecords;
  /** For each gate, a letter for each of its verdicts. */
  gates?: Record<string, string>;
  /** The replies for `withResult`, encrypted. */
  replies?: Record<string, string>;
  /** How many signals and bytes the attempts have added to the history. */
  signals: number;
  bytes: number;
  /** How many attempts have begun the work. Temporal also counts those that were handed back, and a reset starts again at 1. */
  attempts?: number;
  /** Whether the last attempt has sent all its events. */
  isSent?: boolean;
  unsentRecords?: UnsentRecord[];
  /** By relative path: the sources that tasks on `localhost` have written, and a hash of that worker's machine and directory. */
  built?: Record<string, { readonly checkout: string; readonly changedMs: number }>;
  /** For `runPlaybook`: the version of the project that the first attempt had. */
  fingerprint?: Fingerprint;
  /** For `runPlaybook`: the packed digests of the first attempt's tasks. */
  values?: string;
  /** For `runPlaybook`: the inputs of the first attempt's playbook. */
  inputs?: Inputs;
  /** For `runPlaybook`, from its first change: the stamps of its hosts at their claim. */
  stamps?: Stamps;
}

/** One attempt of an activity, in the process of its run. */
export class Attempt {
  readonly info: AttemptInfo;
  readonly worker: Services;
  readonly checkpoint: Checkpoint;
  /** Counts from 1. */
  readonly number: number;
  /** How many parts of the run may be running at the same time. Their checkpoints share one size limit. */
  share = 1;
  readonly #cancel = new AbortController();
  readonly #handover = new AbortController();
  #current: Promise<unknown> = Promise.resolve();
  #next: Promise<boolean> | undefined;
  /** How many callers wait for the next checkpoint. */
  #callers = 0;
  #pause: Promise<void> | undefined;
  #fencing: Promise<boolean> | undefined;
  #isReplaced = false;

  constructor(info: AttemptInfo, worker: Services) {
    const left = info.left === undefined ? undefined : unpack<Checkpoint>(info.left);
    this.info = info;
    this.worker = worker;
    this.number = left === undefined ? 1 : (left.attempts ?? Math.max(info.attempt - 1, 1)) + 1;
    this.checkpoint = {
      version: VERSION,
      outcomes: {},
      signals: 0,
      bytes: 0,
      ...left,
      attempts: this.number,
    };
  }

  /** Aborts when the running scripts must stop. */
  get signal(): AbortSignal {
    return this.#cancel.signal;
  }

  /** Aborts when this attempt leaves the rest to another one. */
  get handover(): AbortSignal {
    return this.#handover.signal;
  }

  /** Whether the server has given the activity to another attempt, or has ended it. */
  get isReplaced(): boolean {
    return this.#isReplaced;
  }

  stop(how: Stop | PlayError): void {
    if (how === 'replaced') this.#isReplaced = true;
    else if (how === 'handover') this.#handover.abort(handedOver());
    else this.#cancel.abort(how === 'cancel' ? new Error('interrupted') : how);
  }

  /** Stores the checkpoint. All who call while one is on its way share the next. @returns whether this was still the current attempt then */
  save(): Promise<boolean> {
    this.#callers += 1;
    this.#next ??= Promise.all([this.#current, this.#pause]).then(() => {
      const { minCallers, msPerCaller, maxMs } = SAVE_PAUSE;
      if (this.#callers >= minCallers) this.#pause = sleep(Math.min(maxMs, this.#callers * msPerCaller));
      this.#callers = 0;
      this.#next = undefined;
      const packed = pack(this.checkpoint);
      if (packed.length <= checkpointLimit(this.share)) return this.worker.save(packed);
      const next = 'make several runs with --limit, or much smaller slices with --slice';
      this.stop(inputError("the progress of these hosts is too large for Temporal's heartbeats", { next }));
      return false;
    });
    this.#current = this.#next;
    return this.#next;
  }

  /** Waits until this attempt may begin a change. @throws PlayError `aborted` if it never may */
  async fence(): Promise<void> {
    this.#fencing ??= this.worker.fence().finally(() => {
      this.#fencing = undefined;
    });
    if (!(await this.#fencing) || this.signal.aborted || this.handover.aborted) throw handedOver();
  }
}

/** Ends an attempt without its signal, so that the changes that have begun are finished. */
export function handedOver(): PlayError {
  return new PlayError({ kind: 'aborted', what: 'this worker leaves the rest to another one' });
}
