import type { ConnectionType } from '../connection/definition.ts';
import type { Inventory, Vars } from '../inventory/inventory.ts';
import type { Secret } from '../util/secrets/secret.ts';
import type { PositiveInteger } from '../util/shapes/scalars.ts';
import type { WithUndefined } from '../util/with-undefined.ts';
import { withOrigin } from '../validation/mistakes/unknown-keys.ts';
import type { AllowOption } from '../validation/rules/strict.ts';
import type { CheckedVars, VarsOf, VarsSchema } from '../validation/schema/schema.ts';
import type { Environment } from './environment.ts';
import type { HostFacts } from './fact-types.ts';
import type { BranchPart } from './flow/branch.ts';
import type { Gate } from './flow/gate.ts';
import type { OptionalTasks, TaskFunction, TaskList } from './flow/task-list.ts';
import type { RoleHost } from './host-view.ts';
import type { RoleUse } from './role.ts';
import type { VarsFiles } from './role-source.ts';
import type { HostVars } from './role-types.ts';
import type { Task } from './task.ts';

/**
 * A host, as a play's own tasks see it. `vars` has all variables from the inventory and `-e`, or only those that the play's
 * schema declares.
 */
export type PlayHost<V = HostVars> = Omit<RoleHost<CheckedVars>, 'vars' | 'inventoryVars'> & {
  readonly vars: V;
};

/** What the function of a play's tasks gets: a host with its facts. */
export type TaskHost<V = HostVars> = PlayHost<V> & {
  /** They are read from the host when a play first uses them, in one round trip. The function is then called again. */
  readonly facts: HostFacts;
};

/** The order of a play's hosts, as in Ansible. */
export type HostOrder = 'inventory' | 'reverse_inventory' | 'sorted' | 'reverse_sorted' | 'shuffle';

/**
 * Roles and tasks for the hosts of one pattern.
 * @typeParam T the form of its tasks
 */
export interface Play<T = readonly Task[] | ((host: TaskHost) => readonly Task[])> extends AllowOption {
  /** The title of the play in the output. */
  readonly name: string;
  /** A host pattern, as in Ansible: `brokers`, `web[0:2]`, `all:!spare`. */
  readonly hosts: string;
  /** Roles that run in this order, after `preTasks`. */
  readonly roles?: readonly RoleUse[];
  /**
   * A schema for the variables of the play's own tasks, as in a role. The variables of all hosts are checked before any host
   * is contacted. {@link definePlay} gives them their types in `tasks`.
   */
  readonly vars?: VarsSchema;
  /**
   * YAML files whose variables override the inventory for the play's tasks and roles, like Ansible's `vars_files`. Paths are
   * relative to the file that defines the play. The files may be encrypted.
   */
  readonly varsFiles?: VarsFiles | undefined;
  /** Environment variables for all tasks, roles and handlers of the play, or a function that returns them for a host. */
  readonly env?: Environment | ((host: TaskHost) => Environment | Partial<Vars> | undefined) | undefined;
  /** Tasks that run before the play's roles. The handlers that they notify also run before the roles. */
  readonly preTasks?: T;
  /** The play's own tasks. They run after its roles. */
  readonly tasks?: T;
  /**
   * The batch size: a number, `'30%'`, or a list of them. After a host fails, no further batch starts, unless `maxFailed`
   * allows it.
   */
  readonly serial?: number | string | readonly (number | string)[];
  /** The order of the hosts, and so of the batches. The first host runs the tasks with `once`. Default `inventory`. */
  readonly order?: HostOrder;
  /** The maximum number of hosts that work at the same time. `--forks` can make it lower, not higher. */
  readonly throttle?: PositiveInteger;
  /**
   * How many hosts may fail or be unreachable: a number, or a percentage of the play's hosts such as `'30%'`. If there are
   * more, no further step or batch of this play starts, and the run ends. Only plays with `always` still start.
   */
  readonly maxFailed?: number | string;
  /**
   * Continue without the hosts that are unreachable when their batch starts. They don't stop the play, count for `maxFailed` or
   * start `undo`, but the exit code is still 4. A host that is lost later, for example in a reboot, counts as failed.
   */
  readonly ignoreUnreachable?: boolean;
  /**
   * With `linear`, hosts wait for each other after every step. With `free`, they wait only before a step that can read
   * other hosts. Default `'linear'`.
   */
  readonly strategy?: 'linear' | 'free';
  /** Conditions that must hold before the first batch, between batches and after the last one. */
  readonly gates?: readonly Gate[];
  /** Rollback tasks that run on all hosts of a batch if one host fails. They are unrelated to `ts-play undo`. */
  readonly undo?: T;
  /**
   * If a host fails or its connection is lost, the run ends. Only plays with `always` still start. A host that was
   * unreachable from the start ends the run only with `maxFailed: 0`.
   */
  readonly anyErrorsFatal?: boolean;
  /** Also run on hosts that failed in an earlier play, because this play doesn't depend on earlier ones. */
  readonly always?: boolean;
  /** With `always`: the names of the earlier plays whose work it reverts. `resume` repeats them. */
  readonly reverts?: readonly string[] | undefined;
  /** Become root (`true`) or another user, with sudo by default. `ansible_become*` in the inventory override it. */
  readonly become?: boolean | string;
  /** The user to log in as. It overrides `-u` and `ansible.cfg`; `ansible_user` in the inventory or in `-e` overrides it. */
  readonly remoteUser?: string;
  /** Tags for all tasks and roles of the play, which `--tags` and `--skip-tags` select. */
  readonly tags?: readonly string[];
  /** The branches that contain the play, outermost first. Set by `parallel`. */
  readonly branches?: readonly BranchPart[];
}

/** A play as it is written: its lists of tasks may be nested, and its functions `async`. */
export type WrittenPlay = Play<TaskList | TaskFunction<TaskHost, OptionalTasks>>;

/** The name of the play that runs the `undo` of a play. */
export function undoName(play: string): string {
  return `${play}: undo`;
}

/** Prevents two runs with the same lock at the same time, also of different playbooks. Held for the whole run. */
export interface Lock {
  /** One word, such as `shop`. */
  readonly name: string;
  /** A host pattern: where the lock is held. Unreachable hosts are ignored. */
  readonly hosts: string;
}

/** Plays that run one after the other. */
export interface Playbook<P = Play> {
  readonly name?: string;
  /** What the playbook does. `ts-play PLAYBOOK --help` begins with it. */
  readonly description?: string;
  /** Example arguments for `ts-play PLAYBOOK --help`, such as `-i inventory.yml --node mq3`. */
  readonly examples?: readonly string[];
  readonly plays: readonly P[];
  readonly lock?: Lock;
  /**
   * The reports of its steps are what the playbook is for, such as a file to save: the command line writes their text to stdout
   * as it is, and everything else to stderr. With `--output json` all events stay on stdout.
   */
  readonly printsReports?: boolean;
  /** @internal The variables that the playbook has taken as parameters, by their former names. */
  readonly formerParams?: readonly { readonly variable: string; readonly param: string }[];
  /** Custom connection types, in addition to ssh, local and lab. A host selects one with `ansible_connection`. */
  readonly connections?: readonly ConnectionType[];
}

/** What a playbook with parameters receives. */
export interface PlaybookInput<P> {
  /** The checked parameters from the command line. */
  readonly params: P;
  readonly inventory: Inventory;
  /** False with `--no-write`: don't write files on the controller; show what would be written. */
  readonly write: boolean;
  /** @internal The value of `TS_PLAY_PARENT_RUN`, with which a ts-play process inherits this run's variables, passwords and login options. */
  readonly describeRun?: () => Promise<Secret>;
}

/** What it returns: plays, and an inventory if they need a different one. */
export interface PlaybookMade<P = Play>
  extends Omit<Playbook<P>, 'printsReports' | 'description' | 'examples'> {
  readonly inventory?: Inventory;
}

/** A playbook whose plays depend on parameters. They are set with options of their own on the command line, or with `-e`. */
export interface ParametricPlaybook extends Pick<Playbook, 'description' | 'examples' | 'printsReports'> {
  readonly name: string;
  readonly params: VarsSchema;
  /** Called before any host is contacted. Throws an Error for invalid parameters. */
  make(input: PlaybookInput<CheckedVars>): PlaybookMade | Promise<PlaybookMade>;
}

/** Defines a playbook: the default export of a playbook file. */
export function definePlaybook(playbook: WithUndefined<Playbook<WrittenPlay>>): Playbook {
  // The engine awaits and flattens the tasks.
  return withOrigin(playbook) as Playbook;
}

/** The variables of a play with this schema. Without one, or with one that has a mistake, they are those of an inventory. */
type PlayVars<S> = S extends VarsSchema ? (VarsSchema extends S ? HostVars : VarsOf<S>) : HostVars;

/** Tasks of a play: a list, or a function of each host. */
type TasksOf<S> = TaskList | TaskFunction<TaskHost<PlayVars<S>>, OptionalTasks>;

/**
 * Defines a play with typed variables for its tasks:
 * `definePlay({ vars: { … }, tasks: (host) => [ … host.vars.port … ] })`. Without `vars`, `host.vars` has all variables of
 * the host, with the types that an inventory can contain.
 */
export function definePlay<const S extends VarsSchema | undefined = undefined>(
  play: WithUndefined<Omit<Play, 'vars' | 'env' | 'preTasks' | 'tasks' | 'undo'>> & {
    readonly vars?: S | undefined;
    readonly env?:
      | Environment
      | ((host: TaskHost<PlayVars<S>>) => Environment | Partial<Vars> | undefined)
      | undefined;
    readonly preTasks?: TasksOf<S> | undefined;
    readonly tasks?: TasksOf<S> | undefined;
    readonly undo?: TasksOf<S> | undefined;
  },
): Play {
  // The engine checks every host's variables against the schema first, so they have this type.
  return withOrigin(play) as unknown as Play;
}

type GivenPlays = WithUndefined<PlaybookMade<WrittenPlay>>;

/** Defines a playbook whose plays depend on parameters. Make it the file's default export. */
export function defineParametricPlaybook<const S extends VarsSchema>(playbook: {
  readonly name: string;
  readonly description?: string | undefined;
  readonly examples?: readonly string[] | undefined;
  readonly params: S;
  readonly printsReports?: boolean | undefined;
  make(input: PlaybookInput<VarsOf<S>>): GivenPlays | Promise<GivenPlays>;
}): ParametricPlaybook {
  // The engine checks the parameters against the schema first, so they have this type.
  return withOrigin(playbook) as unknown as ParametricPlaybook;
}
