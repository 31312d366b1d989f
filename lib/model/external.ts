// Roles and playbooks that another program runs. A run does not converge their tasks: it calls the program, lends it the hosts and
// reports what it does. The step of such a role returns stand-ins for its tasks, which serve lists, tags and omissions.
import type { HostRecap } from './results/events.ts';
import type { Task } from './task.ts';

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
}

/** The result of a whole run, according to the program. */
export interface ExternalResult {
  readonly isSuccess: boolean;
  readonly hosts: ReadonlyMap<string, Omit<HostRecap, 'roundTrips'>>;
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

/** The connection variables of a task, as the program has evaluated them. */
export type LoginVars = Readonly<Record<string, string | number | boolean | null>>;
