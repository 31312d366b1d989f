// The interface between `pruned` and the engine.

import { type Script, sh } from '../../util/sh.ts';
import type { Fact, Probe, Reply } from '../fact.ts';
import { notified } from '../handler.ts';
import type { Status } from '../results/events.ts';
import type { WarningCode } from '../results/warning-codes.ts';
import type { Assessment, Handler, Task } from '../task.ts';
import { hasTrait } from '../type-traits.ts';
import { isRescue } from './block.ts';

/** The keys of a task's `removal` and `builtInRemoval`. Another copy of the library finds them too. */
export const REMOVAL = Symbol.for('ts-play.removal.1');
export const BUILT_IN_REMOVAL = Symbol.for('ts-play.built-in-removal.1');

export const ROOT_RECORDS = '/var/lib/ts-play-pruned';

/** Sets `$records`. Hosts may share a home, so its directory names the machine. */
export const setRecords = sh`records=${ROOT_RECORDS}
[ -O /var/lib ] || {
  { read -r machine </etc/machine-id || read -r machine </proc/sys/kernel/hostname || machine=; } 2>/dev/null
  records=\${HOME-}/.local/state/ts-play/pruned-$machine
}`;

/** Whether a path is a directory that {@link setRecords} names, or is in it. */
export function isPruningRecord(path: string): boolean {
  return /\/(?:ts-play-pruned(?:\/|$)|\.local\/state\/ts-play\/pruned-)/.test(path);
}

/** The prefix of the files in a block's directory that contain a {@link BlockOrigin}. */
export const ORIGIN = '.origin_';

/** The playbook that has last run a block for an inventory host. */
export interface BlockOrigin {
  /** Version 1 has no `part`, `plays` and `role`, and no file if `run` has written it. */
  readonly version: 1 | 2;
  readonly host: string;
  /** Its file name and its `name`, which are the same in every checkout. Empty if it has no identity. */
  readonly playbook: string;
  /** The name of its package, and its path in that package. */
  readonly project?: string | undefined;
  readonly file?: string | undefined;
  /** If there is no package name: a hash of the directory on the controller. */
  readonly location?: string | undefined;
  /** For a playbook that has no `name` and is not the default export: hashes of its place in the file, and of its plays' names. */
  readonly part?: string | undefined;
  readonly plays?: readonly string[] | undefined;
  /** The role that has the block. */
  readonly role?: string | undefined;
  /** For a block that `withResult` returns: the title of these follow-up tasks. */
  readonly follows?: string | undefined;
  /** For a block with lists on servers: its play, and each server's instance by the `serverKey` of its records. */
  readonly lists?:
    | { readonly play: string; readonly instances: Readonly<Record<string, string>> }
    | undefined;
}

export interface PrunedBlock {
  readonly name: string;
  readonly adopt: boolean;
  readonly force: boolean;
  readonly maxRemoved?: number | undefined;
  readonly handlers: readonly Handler[];
  open(context: PruneContext): Pruner;
}

/** A failed removal that is tried again after these blocks. */
export interface Postponed {
  readonly task: Task;
  readonly file: string;
  readonly blocks: Set<string>;
}

/** Resources that stay although they have left a block. They fail the run if one gives access, and otherwise are a warning and drift. */
export interface Kept {
  readonly block: string;
  readonly what: string;
  readonly next: string;
  readonly isAccess: boolean;
}

/** One step on one host. */
export interface PruneContext {
  readonly host: string;
  readonly origin: BlockOrigin;
  /** The play's name. */
  readonly play: string;
  /** The play's user. */
  readonly user: string | undefined;
  readonly loginUser: string;
  /** In check mode: the predicted changes of the host's records in this run, by file. */
  readonly predicted: Map<string, string | undefined> | undefined;
  /** Shared by the host's steps. Undefined if a later step may not run in this process. */
  readonly postponed: Set<Postponed> | undefined;
  isInInventory(host: string): boolean;
  /** Whether the play has the host, without regard to the limit. */
  isInPlay(host: string): boolean;
  /** Whether an earlier step had this block. */
  isPast(block: string): boolean;
  /** The host's tasks in the other steps, as far as they are known. Undefined if a role that `--role` excludes has an error. */
  otherTasks(): Promise<readonly Task[] | undefined>;
  /** The names of the resources that finished tasks of this run manage. */
  managed(): Iterable<string>;
  query<T>(fact: Fact<T>): Promise<T>;
  /** What follows if this block's removal needs consent. @param end the block's last task */
  consent(end: Task, acceptsAllow: boolean): 'nothing' | 'warning' | 'error';
  warn(text: string, code?: WarningCode): void;
  /** Reports it at the end of the run. */
  keeps(kept: Kept): void;
  /** Adds a record from a server's list, so that the run reports its resource if the block does not remove it. */
  found(file: string, text: string): void;
  /** Notes the instances of servers whose lists the block has taken over. */
  succeeds(block: string, instances: readonly string[]): void;
  /** Called if the step has not failed. @param isPruned false if the block may have left a removal undone */
  ended(block: string, isPruned: boolean): void;
}

/** Gets the reply to a task's probe, from the step's last round trip if that is still valid. */
export type AskProbe = (probe: Probe) => Promise<Reply | undefined>;

/** The step of a block. */
export interface BlockStep {
  readonly tasks: readonly Task[];
  readonly ask: AskProbe;
  isSelected(task: Task): boolean;
}

/** Keeps the records of all blocks in a step. */
export interface Pruner {
  /** Gets each task of the step. Throws if a block can't contain it. */
  add(task: Task): void;
  /** Throws if the block must not start. @param state the state of its last task */
  begin(end: Task, state: unknown, step: BlockStep): Promise<void>;
  /** The script that records a change before it is made. */
  before(task: Task, assessment: Assessment): Script | undefined;
  /** The paths of the files that this script creates. */
  newRecords(task: Task, assessment: Assessment): readonly string[];
  done(task: Task, status: Status | 'excluded'): void;
  /** The tasks that follow the last task of a block. @param state the state of that task */
  removals(end: Task, state: unknown, step: BlockStep): Promise<readonly Task[]>;
  /** Replaces `removals` if the last task is not selected. */
  skip(end: Task, step: BlockStep): Promise<void>;
  /** For a failed task: the later blocks after which it is tried again, if any. */
  postpone(task: Task): readonly string[];
  /** The postponed removals that are due at the end of the step. */
  retries(): readonly Task[];
  /** The tasks that update the records at the end of the step. After a failure, they only add to the lists on servers. */
  updates(isOk: boolean): readonly Task[];
}

/** The innermost `pruned` block that contains the task; undefined within `unpruned`. */
export function prunedBlockOf({ blocks = [] }: Task): PrunedBlock | undefined {
  return Reflect.get(blocks.findLast((part) => 'pruned' in part) ?? {}, 'pruned');
}

/** The handlers that a task notifies, or that its block declares for removals. */
export function knownHandlers(task: Task): readonly Handler[] {
  return [...notified(task), ...(prunedBlockOf(task)?.handlers ?? [])];
}

/** Moves the end of each block behind the last `withResult`, whose follow-up tasks may take over a resource. */
export function withLateRemovals(tasks: readonly Task[]): readonly Task[] {
  const last = tasks.findLastIndex((task) => task.continuation);
  const ends = tasks.filter(
    (task, at) => at < last && hasTrait(task, 'endsPrunedBlock') && !task.confirmed && !isRescue(task),
  );
  const moved = ends.map((task) => ({ ...task, blocks: task.blocks?.slice(-1) ?? [] }));
  return [...tasks.filter((task) => !ends.includes(task)), ...moved];
}

/** Gives the end of a block the tags of its first task, if that is needed to select a block whose tasks are all selected. */
export function withSelectedEnds(
  tasks: readonly Task[],
  isSelected: (task: Task) => boolean,
): readonly Task[] {
  return tasks.map((end) => {
    if (!end.blocks || !hasTrait(end, 'endsPrunedBlock') || isSelected(end)) return end;
    const own = tasks.filter(
      (task) => task !== end && prunedBlockOf(task) === prunedBlockOf(end) && !isOnRequest(task),
    );
    const tags = own.every(isSelected) && own[0]?.options.tags;
    return tags ? { ...end, options: { ...end.options, tags } } : end;
  });
}

/** Whether a run omits the task unless it names one of its tags. */
export function isOnRequest({ options }: Task): boolean {
  return options.tags?.includes('never') === true;
}
