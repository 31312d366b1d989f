import type { Listener, Transfer } from '../model/results/events.ts';
import type { Apply } from '../model/task.ts';
import type { Script } from '../util/sh.ts';
import type { Reply } from '../util/shell/reply.ts';
import type { Epoch } from './answer-cache.ts';
import type { ChangesOptions } from './changes.ts';
import type { Receipt } from './lease/receipt.ts';
import type { Part } from './payload.ts';
import type { PayloadsOptions } from './payloads.ts';
import type { Answer, Cut } from './probe-set.ts';

export interface Applied {
  /** `outdated` if nothing was changed, because another run has changed the host meanwhile: probe again. */
  readonly reply: Reply | Cut | 'outdated';
  readonly answers: readonly Answer[];
  /** Why a script that has no reply did not finish. */
  readonly cut?: Cut;
}

export interface ApplyOptions {
  /** The task's title, for other runs that find this apply on the host. */
  readonly title: string;
  readonly apply: Apply;
  /** No listener gets the script's output, also in another run. */
  readonly hasSecretOutput?: boolean | undefined;
  /** Only `onLine` and `sequence` get the script's output. */
  readonly isPrivate?: boolean;
  readonly as?: string | undefined;
  readonly timeLimit?: number | undefined;
  /** A script that runs as the play's user directly before the apply. The apply only runs if it succeeds. */
  readonly before?: Script | undefined;
  /** The changes that follow this one in its payload. */
  readonly sequence?: {
    /** They precede this change. */
    readonly opening?: readonly Part[];
    readonly parts: readonly Part[];
    readonly changeCount: number;
    /** What it adds to the time limit, if it does not stop after the usual time. */
    readonly seconds?: number;
    /** Those that begin after this change. */
    readonly segments?: readonly Segment[];
    /** Takes a line of output; `raw` still has its secrets. @returns false if `onLine` must get it */
    take(id: string, stream: 'stdout' | 'stderr', line: string, raw: string): boolean;
  };
  readonly recording?: Recording | undefined;
  readonly receipt?: Receipt | undefined;
  /** A script that runs as the task's user when the payload ends, also after a failure. `onNotice` gets the lines that it prints. */
  readonly atExit?: { readonly script: Script; onNotice(line: string): void } | undefined;
  readonly onTransfer?: (transfer: Transfer) => void;
  readonly onLine?: (stream: 'stdout' | 'stderr', line: string) => void;
}

/** The changes of a payload that share their records. To its features, each segment is like a payload of its own. */
export type Segment = Pick<ApplyOptions, 'as' | 'recording' | 'atExit'>;

/** The scripts that record the changes of a payload. They run as the play's user, and can't fail it. */
export interface Recording {
  readonly before?: Script | undefined;
  readonly after?: Script | undefined;
  /** The shell functions that the scripts of its segment call. A payload has each definition once. */
  readonly functions?: readonly Script[] | undefined;
  /** Called if the payload has ended before these changes, so that neither script has run. */
  readonly onUnreached?: (() => void) | undefined;
  /** Gets each line that `after` prints. */
  readonly onNotice?: ((line: string) => void) | undefined;
}

/** A script that is not part of a task. */
export interface ExecOptions {
  readonly script: Script;
  /** In seconds. */
  readonly timeLimit: number;
  /** Called with each line of output as it arrives, also with empty ones. */
  readonly onLine: (stream: 'stdout' | 'stderr', line: string) => void;
}

/** A command of another program. */
export interface RelayOptions extends Pick<ApplyOptions, 'title' | 'as'> {
  readonly script: Script;
  /** Whether the sudo of `as` gets a terminal. */
  readonly hasTerminal?: boolean;
  /** Whether it needs the lease. */
  readonly isChange: boolean;
  /** Until when it waits for another run's lease without `--wait`, as a value of `performance.now()`. */
  readonly waitsUntil?: number | undefined;
  /** Ends it on the host, in place of the session's signal. */
  readonly signal: AbortSignal;
}

export interface SessionOptions
  extends Partial<Omit<PayloadsOptions, 'host' | 'connection' | 'redactor' | 'follows' | 'shared'>>,
    Partial<Omit<ChangesOptions, 'host' | 'author'>> {
  /** Shared by all sessions of a run. */
  readonly epoch?: Epoch;
  /** Time limit of one probe set, in seconds. */
  readonly probeSeconds?: number;
  /** Makes all sessions of the host log in again before their next payload. */
  readonly resetConnection?: (() => void) | undefined;
  /** Receives the `slow-query` events. */
  readonly onSlowQuery?: Listener | undefined;
}
