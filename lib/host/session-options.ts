import type { Reply } from '../model/fact.ts';
import type { Listener, Transfer } from '../model/results/events.ts';
import type { Apply } from '../model/task.ts';
import type { Secret } from '../util/secrets/secret.ts';
import type { Script } from '../util/sh.ts';
import type { Epoch } from './answer-cache.ts';
import type { BecomeUser } from './become/become-user.ts';
import type { ChangeSequence } from './change-sequence.ts';
import type { Shared } from './changes.ts';
import type { Author } from './lease/apply-record.ts';
import type { Patience } from './lease/busy.ts';
import type { Receipt } from './lease/receipt.ts';
import type { Notices, OnScript, Renew } from './payloads.ts';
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
  readonly as?: string | undefined;
  readonly timeLimit?: number | undefined;
  /** A script that runs as the play's user directly before the apply. The apply only runs if it succeeds. */
  readonly before?: Script | undefined;
  /** The changes that follow this one in its payload. */
  readonly sequence?: Pick<ChangeSequence, 'parts' | 'changeCount'> & {
    /** Takes a line of output; `raw` still has its secrets. @returns false if `onLine` must get it */
    take(id: string, stream: 'stdout' | 'stderr', line: string, raw: string): boolean;
  };
  readonly recording?: Recording | undefined;
  readonly receipt?: Receipt | undefined;
  /** A script that runs as the task's user when the payload ends, also after a failure. `onNotice` gets the lines that it prints. */
  readonly atExit?: { readonly script: Script; onNotice(line: string): void } | undefined;
  readonly onTransfer?: (transfer: Transfer) => void;
  readonly onLine: (stream: 'stdout' | 'stderr', line: string) => void;
}

/** The scripts that record the changes of a payload. They run as the play's user, and can't fail it. */
export interface Recording {
  readonly before: Script;
  readonly after: Script | undefined;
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

export interface SessionOptions {
  /** The user to become; a string is the name of one who is reached with passwordless sudo. Default: the login user. */
  readonly become?: BecomeUser | string | undefined;
  /** Returns the password that sudo asks the login user for. It is called only when a task runs as another user. */
  readonly sudoPassword?: (() => Secret | undefined) | undefined;
  /** True for a controller without Linux. */
  readonly isPosixOnly?: boolean;
  /** Shared by all sessions of a run. */
  readonly epoch?: Epoch;
  /** Shared by all sessions of a host. */
  readonly shared?: Shared;
  readonly signal?: AbortSignal | undefined;
  /** Time limit of one probe set, in seconds. */
  readonly probeSeconds?: number;
  /** Who is named to other runs that find an apply of this one. */
  readonly author?: Author;
  readonly onScript?: OnScript | undefined;
  readonly notices?: Notices | undefined;
  readonly renew?: Renew | undefined;
  /** Makes all sessions of the host log in again before their next payload. */
  readonly resetConnection?: (() => void) | undefined;
  /** For how long `renew` tries. The host keeps the run's lease meanwhile. */
  readonly reconnectSeconds?: number;
  /** What to do when another run is changing the host. Default: refuse. */
  readonly patience?: Patience | undefined;
  /** Receives the `slow-query` events. */
  readonly onSlowQuery?: Listener | undefined;
  /** Called with a text for the user when a change waits for another run, or the host weakens a guarantee. */
  readonly onWait?: ((text: string) => void) | undefined;
  /** Awaited before each change, when the run has the lease. */
  readonly beforeChange?: (() => Promise<void>) | undefined;
}
