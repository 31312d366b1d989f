// A role that another program runs. Its step returns stand-ins for its tasks, which serve lists, tags and omissions. A run does not
// converge them: it calls the program, lends it the hosts and reports what it does.
import type { WrittenVars } from '../inventory/vars/as-written.ts';
import type { PlayError } from '../util/errors.ts';
import type { Script } from '../util/sh.ts';
import type { Reply } from './fact.ts';
import type { Status } from './results/events.ts';
import type { Change } from './task.ts';

/** The program of a role. */
export interface Foreign {
  /** Its name, for errors. Adjacent roles of one program run in one call. */
  readonly program: string;
  /** Never called on trial. If it throws, all its hosts fail. */
  run(job: ForeignJob): Promise<void>;
}

/** Adjacent roles on the hosts of one batch. */
export interface ForeignJob {
  readonly play: string;
  /** With the tags of the play. */
  readonly roles: readonly { readonly foreign: Foreign; readonly tags: readonly string[] }[];
  readonly hosts: readonly string[];
  /** The hosts of all batches. */
  readonly playHosts: readonly string[];
  /** Those of them that have failed. */
  readonly failedHosts: readonly string[];
  readonly inventory: {
    readonly hosts: ReadonlyMap<string, { readonly vars: WrittenVars; readonly file?: string }>;
    readonly groups: ReadonlyMap<string, readonly string[]>;
    readonly playbookFolder: string | undefined;
  };
  readonly extraVars: WrittenVars;
  readonly become: boolean | string | undefined;
  readonly user: string | undefined;
  readonly strategy: 'linear' | 'free';
  readonly forks: number;
  readonly check: boolean;
  readonly drift: boolean;
  readonly diff: boolean;
  readonly tags: readonly string[];
  readonly skipTags: readonly string[];
  /** Only if that task is one of these roles. */
  readonly startAtTask: string | undefined;
  readonly signal: AbortSignal | undefined;
  vaultPasswords(): Promise<readonly Buffer[]>;
  /** Any host of the inventory. @throws PlayError for another name */
  host(name: string): ForeignHost;
  /** Reports that a task begins. @param role its index */
  begin(task: { host: string; role: number; title: string; tags: readonly string[] }): ForeignTask;
  /** Removes a host from the play for another reason than a task of its own. */
  drop(host: string, error: PlayError): void;
  warn(text: string, host?: string): void;
  /** Hides the value of a secret in all output. It may come from another copy of the library. */
  hide(value: string): void;
}

/** A host, over the run's connection. Outside of check mode, commands take its lease. Each function throws a PlayError. */
export interface ForeignHost {
  /** The user who logs in, if that is known. */
  readonly login: string | undefined;
  /** Its script and its output are never shown. */
  run(command: {
    readonly title: string;
    readonly script: Script;
    /** Default: the login user. */
    readonly user?: string | undefined;
    /** Ends it on the host. */
    readonly signal: AbortSignal;
  }): Promise<Reply>;
  /** Copies a file of the controller to the host, as the login user. */
  put(title: string, from: string, to: string): Promise<Reply>;
  get(from: string, to: string): Promise<void>;
}

/** A task that has begun on a host. */
export interface ForeignTask {
  /** Shows a message. */
  show(text: string): void;
  /** A host with a `failed` task leaves the play when the program has ended. */
  end(outcome: ForeignOutcome): Promise<void>;
}

export interface ForeignOutcome {
  readonly status: Status;
  readonly changes: readonly Change[];
  readonly error?: PlayError;
  readonly reason?: string;
}
