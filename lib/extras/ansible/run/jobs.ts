import type { ConnectionType } from '../../../connection/definition.ts';
import type { WrittenVars } from '../../../inventory/vars/as-written.ts';
import type { Environment } from '../../../model/environment.ts';
import type { External, ExternalPlay, LoginVars } from '../../../model/external.ts';
import type { Status } from '../../../model/results/events.ts';
import type { RunRequest } from '../../../model/results/run-request.ts';
import type { FileChoice } from '../../../model/role-source.ts';
import type { Change } from '../../../model/task.ts';
import type { Place, PlayError } from '../../../util/errors.ts';
import type { Secret } from '../../../util/secrets/secret.ts';
import type { Script } from '../../../util/sh.ts';
import type { Reply } from '../../../util/shell/reply.ts';

// What a run and Ansible give each other. lib/model/external.ts has what the engine knows before the run.

export interface RunnableRole extends External {
  /** If it throws, all its hosts fail. */
  run(job: RolesJob): Promise<void>;
}

export interface RunnablePlay extends ExternalPlay {
  run(job: PlayJob): Promise<PlayResult>;
}

/** The key `foreignPlaybook` of a placeholder among the plays. The preparation of a run replaces it with the playbook's plays. */
export interface ExternalPlaybook {
  /** Starts the program, which contacts no host yet. @throws PlayError `input` */
  open(context: ExternalContext): Promise<OpenPlaybook>;
}

export interface OpenPlaybook {
  readonly plays: readonly RunnablePlay[];
  /** The connection variables of the plays' hosts, if only the program has read the inventory. */
  readonly logins: Readonly<Record<string, LoginVars>> | undefined;
  readonly warnings: readonly string[];
  close(): Promise<void>;
}

export interface PlayResult {
  /** All hosts that later plays must leave out, including those of earlier plays. */
  readonly failed: readonly string[];
  /** Whether no later play may start. */
  readonly isAborted: boolean;
}

/** The input of a run. */
export interface ExternalContext {
  readonly inventory: {
    /** Absolute paths and lists of hosts. Empty if only ts-play can read one of them. */
    readonly sources: readonly string[];
    /** Whether ts-play has left the sources to the program. */
    readonly isUnread: boolean;
    /** The directories whose `group_vars` and `host_vars` apply. */
    readonly varsFolders: readonly string[];
    readonly playbookFolder: string | undefined;
    readonly mergesMaps: boolean;
    readonly groups: ReadonlyMap<string, readonly string[]>;
    /** The hosts that the run reaches with the connection `local`. */
    readonly localHosts: readonly string[];
    /** The variables that are not in `varsFolders`. `common` has the variables of the group `all`. */
    translate(): Promise<{
      readonly groups: ReadonlyMap<string, readonly string[]>;
      readonly hosts: ReadonlyMap<string, { readonly vars: WrittenVars; readonly file?: string }>;
      readonly common: WrittenVars;
    }>;
  };
  readonly extraVars: WrittenVars;
  /** The extra variables that the program can read from the user's files. */
  readonly extraFiles: readonly (readonly [name: string, path: string])[];
  readonly connections: readonly ConnectionType[];
  readonly options: Pick<RunRequest, 'forks' | 'check' | 'diff' | 'tags' | 'skipTags' | 'user'> & {
    readonly limit?: string | undefined;
    readonly startAtTask?: string | undefined;
    readonly privateKeyFile?: string;
    readonly become?: boolean | string;
    readonly becomeMethod?: string;
    readonly password?: Secret;
    readonly cacheDir?: string;
    readonly becomePassword?: Secret;
    readonly signal?: AbortSignal;
  };
  vaultPasswords(): Promise<readonly Buffer[]>;
}

/** What the run lends to the program during one play. */
export interface ExternalJob {
  /** The hosts that have failed earlier. */
  readonly removedHosts: readonly string[];
  /** Whether it must begin at the task of `--start-at-task`. */
  readonly hasStartTask: boolean;
  readonly check: boolean;
  readonly drift: boolean;
  readonly signal: AbortSignal | undefined;
  /** Any host, even if the inventory lacks it. @throws PlayError for an invalid variable */
  host(name: string, login: LoginVars): ExternalHost;
  resetConnection(host: string): void;
  /** Reports the connection variables that tasks have set, which typed tasks do not use. */
  noteSettings(host: string, settings: LoginVars): void;
  /** Tests new logins, and ends the run if one fails. @param allowed the hosts that may close their logins */
  verifyLogins(logins: readonly (readonly [host: string, LoginVars])[], allowed: string[]): Promise<void>;
  /** By host: the play's notified handlers that have not run, at first those of the resumed run. The program updates it. */
  readonly pendingHandlers: Map<string, readonly string[]>;
  /** Reports no lost connection to the host until the returned function is called. */
  expectRestart(host: string): () => void;
  /** Reports that a task begins. @param role its index among the roles that run; a play's own tasks come last */
  begin(task: { host: string; role: number; title: string; tags: readonly string[] }): ExternalTask;
  /** Removes a host from the play for another reason than a task of its own. */
  drop(host: string, error: PlayError): void;
  /** Reports hosts that have not failed, but were stopped because others have. */
  halt(hosts: readonly string[]): void;
  /** Shows each warning once in a run. */
  warn(text: string, host?: string): void;
}

export interface PlayJob extends ExternalJob {
  /** Reports the hosts that the play matches now. @returns those that may run it */
  start(hosts: readonly string[]): Promise<readonly string[]>;
}

/** Adjacent roles on the hosts of one batch. */
export interface RolesJob extends ExternalJob {
  readonly context: ExternalContext;
  readonly play: string;
  /** All roles that the program has in the play, with the play's tags, and the hosts that their conditions exclude. */
  readonly roles: readonly {
    readonly foreign: External;
    readonly tags: readonly string[];
    readonly skippedHosts: readonly string[];
  }[];
  /** The indexes of the roles to run now. */
  readonly selected: readonly number[];
  readonly hosts: readonly string[];
  /** The hosts of all batches. */
  readonly playHosts: readonly string[];
  /** How many more hosts may fail. */
  readonly mayFail: number;
  readonly keywords: {
    readonly become?: boolean | string;
    readonly remoteUser?: string;
    readonly strategy?: 'linear' | 'free';
    readonly anyErrorsFatal?: boolean;
  };
  readonly varsFiles?: readonly FileChoice[] | undefined;
  /** The play's `env`, by host. */
  readonly environments?: ReadonlyMap<string, Environment> | undefined;
  /** Ends the play without a failure for some hosts, or for the batch if `hosts` is null. `endsPlay` also skips later batches. */
  leave(hosts: readonly string[] | null, endsPlay: boolean): void;
  /** The defaults in the play's schema. */
  readonly playDefaults: WrittenVars;
  /** The variables that the play's typed roles define on a host. */
  roleDefaults(host: string): WrittenVars;
}

/** A host, over the run's connection. Outside of check mode, commands take its lease. Each function throws a PlayError. */
export interface ExternalHost {
  /** The user who logs in, if that is known. */
  readonly login: string | undefined;
  /** Retries the run's first login to the host for this long. */
  logIn(seconds: number, signal: AbortSignal): Promise<void>;
  /** Its script and its output are never shown. */
  run(command: {
    readonly title: string;
    readonly script: Script;
    /** Default: the login user. */
    readonly user?: string | undefined;
    /** Until when it waits for another run's lock without `--wait`, as a value of `performance.now()`. */
    readonly waitsUntil?: number | undefined;
    /** Ends it on the host. */
    readonly signal: AbortSignal;
  }): Promise<Reply>;
  /** Copies a file of the controller to the host, as the login user. */
  put(title: string, from: string, to: string): Promise<Reply>;
  get(from: string, to: string): Promise<void>;
}

/** A task that has begun on a host. */
export interface ExternalTask {
  /** Shows a message. */
  show(text: string): void;
  /** A host with a `failed` task leaves the play when the program has ended. */
  end(outcome: ExternalOutcome): Promise<void>;
  /** Instead of `end`, if the host is unreachable. */
  lose(error: PlayError): void;
}

export interface ExternalOutcome {
  readonly status: Status;
  readonly changes: readonly Change[];
  readonly error?: PlayError;
  /** The file and line of a failed task. */
  readonly builtAt?: Place | undefined;
  readonly reason?: string;
}
