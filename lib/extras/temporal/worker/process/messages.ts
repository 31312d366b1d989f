// What a worker and the process of a run send each other. The worker talks to Temporal, and the process to the hosts.

import type { RunRequest } from '../../../../model/results/run-request.ts';
import type { VaultOptions } from '../../../../vault/identities.ts';
import type { ChangeRequest, ClaimOrder, Permit } from '../../claims.ts';
import type { Chunk, Failure, Outcomes, Part, Submission } from '../../protocol.ts';
import type { MailServices, RelayRequest } from '../../relay/messages.ts';

/** What the process needs of its worker. */
export interface Setup {
  /** How errors name the worker. */
  readonly worker: string;
  /** The fingerprint of the worker's ts-play. */
  readonly program: string;
  /** A private, empty folder. */
  readonly folder: string;
  /** The passwords of the worker, and those of `useVaultPasswords`. */
  readonly vault: VaultOptions | undefined;
  readonly defaultVault: VaultOptions | undefined;
}

/** The work of an activity. `key` is the public key for its texts, and `ticket` is the whole packed ticket. */
export type Work = { readonly key: string } & (
  | { readonly kind: 'plan'; readonly submission: Submission; readonly queue: string }
  | { readonly kind: 'load'; readonly ticket: string }
  | { readonly kind: 'part'; readonly ticket: string; readonly part: Part }
  | { readonly kind: 'claims'; readonly ticket: string; readonly order: ClaimOrder }
  | { readonly kind: 'relay'; readonly ticket: string; readonly request: RelayRequest }
  | { readonly kind: 'request'; readonly request: RunRequest }
);

/** What Temporal says about an attempt. */
export interface AttemptInfo {
  readonly run: string;
  /** The id of its workflow. */
  readonly workflow?: string | undefined;
  readonly activityId: string;
  readonly queue: string;
  readonly attempt: number;
  /** The packed checkpoint of the last heartbeat. */
  readonly left: string | undefined;
}

/** What an attempt can ask of its worker. False means that it is no longer the current attempt. */
export interface AttemptServices {
  /** Stores a packed checkpoint. */
  save(packed: string): Promise<boolean>;
  /** Waits until the attempt may begin a change. */
  fence(): Promise<boolean>;
  /** Waits until the run has the claims of all its hosts. */
  permit(request: ChangeRequest): Promise<Permit | false>;
  send(chunk: Chunk): Promise<boolean>;
  /** Leave and read the outcomes of an attempt that could not store them. */
  leaveLate(name: string, outcomes: Outcomes): Promise<unknown>;
  readLate(name: string): Promise<Outcomes | undefined>;
}

export type Services = AttemptServices & MailServices;

/** `cancel` stops the running scripts, and `handover` lets them end. After `replaced`, nothing can be stored. */
export type Stop = 'cancel' | 'handover' | 'replaced';

/** How the work has ended. `otherCode` is a failure that another worker may not have. */
export type Ending =
  | { readonly is: 'done'; readonly value: unknown }
  | { readonly is: 'handedOver' }
  | { readonly is: 'failed' | 'otherCode'; readonly failure: Failure; readonly isLoaded?: boolean };

export type ToProcess =
  | { readonly type: 'setup'; readonly setup: Setup }
  | { readonly type: 'work'; readonly id: number; readonly work: Work; readonly info: AttemptInfo }
  | { readonly type: 'stop'; readonly id: number; readonly how: Stop }
  | { readonly type: 'answer'; readonly question: number; readonly value: unknown }
  | { readonly type: 'end' };

export type ToWorker =
  | { readonly type: 'ending'; readonly id: number; readonly ending: Ending }
  | {
      readonly type: 'question';
      readonly id: number;
      readonly question: number;
      readonly name: keyof Services;
      readonly args: readonly unknown[];
    };
