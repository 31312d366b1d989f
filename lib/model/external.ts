// Roles and playbooks that another program runs. A run does not converge their tasks: it calls the program, lends it the hosts and
// reports what it does. The step of such a role returns stand-ins for its tasks, which serve lists, tags and omissions.
import type { ConnectionType } from '../connection/definition.ts';
import type { WrittenVars } from '../inventory/vars/as-written.ts';
import type { Place, PlayError } from '../util/errors.ts';
import type { Secret } from '../util/secrets/secret.ts';
import type { Script } from '../util/sh.ts';
import type { Environment } from './environment.ts';
import type { Reply } from './fact.ts';
import type { HostRecap, Status } from './results/events.ts';
import type { RunRequest } from './results/run-request.ts';
import type { Change, Task } from './task.ts';
import type { FileChoice } from './vars/role-source.ts';

/** The program of a role. */
export interface External {
  /** Its name, for errors. Adjacent roles of one program run in one call. */
  readonly program: string;
  /** Checks all its roles of one play, before any host is contacted. @returns warnings @throws PlayError `input` */
  check(roles: readonly External[], playbookFolder: string | undefined): readonly string[];
  /** The names of the variables that the playbook gives to the role. */
  variables?(): readonly string[];
  /** The variables of the role and its dependencies, lowest precedence first. */
  definitions?(playbookFolder: string | undefined): readonly Definitions[];
  /** Whether a file of the role or of one that it loads has this name. True if that is unknown. */
  mayRead?(name: string, playbookFolder: string | undefined): boolean;
  /** Never called on trial. If it throws, all its hosts fail. */
  run(job: RolesJob): Promise<void>;
}

/** A file of variables in a role of another program, or what the role's tasks set. */
export interface Definitions {
  readonly role: string;
  readonly kind: 'defaults' | 'vars' | 'set_fact' | 'register' | 'include_vars';
  readonly file: string;
  /** Null if the file is encrypted. */
  readonly names: readonly string[] | null;
  /** Set for a task without a condition, whose values replace those of the inventory. */
  readonly overrides?: boolean;
}

/** The key `foreignPlaybook` of a placeholder among the plays. The preparation of a run replaces it with the playbook's plays. */
export interface ExternalPlaybook {
  /** Starts the program, which contacts no host yet. @throws PlayError `input` */
  open(context: ExternalContext): Promise<OpenPlaybook>;
}

export interface OpenPlaybook {
  readonly plays: readonly ExternalPlay[];
  /** The connection variables of the plays' hosts, if only the program has read the inventory. */
  readonly logins: Readonly<Record<string, LoginVars>> | undefined;
  readonly warnings: readonly string[];
  close(): Promise<void>;
}

/** A play of such a playbook. The program decides about its hosts, batches and failures. */
export interface ExternalPlay {
  readonly file: string;
  readonly name: string;
  readonly pattern: string;
  /** The hosts that match before the run. Earlier plays can change them. */
  readonly hosts: readonly string[];
  readonly roles: readonly string[];
  /** The tasks that the tags select, each with the index of its role. */
  readonly tasks: readonly { readonly role: number | null; readonly title: string }[];
  /** The names that `--start-at-task` can match. */
  readonly startNames: readonly string[];
  readonly tags: readonly string[];
  /** Whether a run may find further tasks and tags. */
  readonly hasIncludes: boolean;
  readonly standIn: Task;
  /** Set if the run has no other plays. The program then validates the options, and decides the result. */
  readonly wholeRun?: { result?: ExternalResult } | undefined;
  /** Whether one of its files has the name of this variable. */
  mayRead?(name: string): boolean;
  run(job: PlayJob): Promise<PlayResult>;
}

/** The result of a whole run, according to the program. */
export interface ExternalResult {
  readonly isSuccess: boolean;
  readonly hosts: ReadonlyMap<string, Omit<HostRecap, 'roundTrips'>>;
}

export interface PlayResult {
  /** All hosts that later plays must leave out, including those of earlier plays. */
  readonly failed: readonly string[];
  /** Whether no later play may start. */
  readonly isAborted: boolean;
}

/** Undefined for a typed play. */
export function externalPlayOf(play: object): ExternalPlay | undefined {
  return (play as { readonly foreignPlay?: ExternalPlay }).foreignPlay;
}

/** Defined if another program runs the whole playbook. */
export function wholeRunOf({
  plays: [first],
}: {
  readonly plays: readonly object[];
}): ExternalPlay['wholeRun'] {
  return first && externalPlayOf(first)?.wholeRun;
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

/** The connection variables of a task, as the program has evaluated them. */
export type LoginVars = Readonly<Record<string, string | number | boolean | null>>;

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
