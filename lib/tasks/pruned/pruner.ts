import { isOnceBarrier } from '../../model/flow/once.ts';
import type { PruneContext, PrunedBlock, Pruner } from '../../model/flow/pruning.ts';
import { knownHandlers, prunedBlockOf } from '../../model/flow/pruning.ts';
import { continuationTitle } from '../../model/flow/with-result.ts';
import { isHandlerTask } from '../../model/handler.ts';
import type { Assessment, Handler, Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { type Script, sh } from '../../util/sh.ts';
import { someOf } from '../../util/text/some-of.ts';
import { hashName, type Item, itemsOf, requireRemovable } from './items.ts';
import type { PrunedRecord, Records } from './records.ts';
import { CREATED, parseRecords, recordFile, recordOf, updateRecordsTask, writeRecords } from './records.ts';
import { removalTask } from './removal.ts';
import { usesOf } from './uses.ts';

type Listed = readonly [file: string, record: PrunedRecord, item: Item];

/** Keeps the records of the `pruned` blocks in one step on one host. */
export class StepPruner implements Pruner {
  readonly #context: PruneContext;
  /** The tasks of the blocks, with their positions. */
  readonly #members = new Map<Task, number>();
  readonly #statuses = new Map<Task, string>();
  /** The changes that wait for the end of the step. */
  readonly #updates = new Map<string, string | undefined>();
  /** The blocks that have ended. Further tasks are their removals. */
  readonly #ended = new Set<PrunedBlock | undefined>([undefined]);
  #directory = '';

  constructor(context: PruneContext) {
    this.#context = context;
  }

  add(task: Task): void {
    const block = prunedBlockOf(task);
    if (!block || this.#ended.has(block) || isOnceBarrier(task)) return;
    requireRemovable(task, block.name);
    // Otherwise each operator would have separate records, and would miss what the others have created.
    if (
      hasTrait(task, 'endsPrunedBlock')
        ? task.options.as
        : task.options.as === 'root' && this.#context.user !== 'root'
    )
      throw new Error(
        `pruned "${block.name}" keeps its records as the user of its play: set become in the play instead`,
      );
    this.#members.set(task, this.#members.size);
  }

  done(task: Task, status: string): void {
    this.#statuses.set(task, status);
  }

  before(task: Task, assessment: Assessment): Script | undefined {
    const files = new Map<string, string>();
    for (const [file, record, item] of this.#listed(task)) {
      files.set(file, JSON.stringify(record));
      if (item.isCreated(assessment)) files.set(file + CREATED, 'true');
    }
    for (const [file, text] of files) this.#context.predicted?.set(file, text);
    return files.size > 0 ? writeRecords(files) : undefined;
  }

  async removals(end: Task, state: unknown, all: readonly Task[]): Promise<readonly Task[]> {
    const { predicted = [], host, isInInventory, otherTasks, warn } = this.#context;
    const block = prunedBlockOf(end) as PrunedBlock;
    const { directory, files: onHost } = state as Records;
    const files = new Map([...onHost, ...predicted, ...this.#updates]);
    const records = parseRecords({ directory, files });
    const members = [...this.#members.keys()].filter((task) => prunedBlockOf(task) === block && task !== end);
    this.#ended.add(block);
    this.#directory = directory;
    const created = new Set(
      [...records].flatMap(([file, { names }]) => (files.get(file + CREATED) ? names : [])),
    );
    const isOwned = ({ names }: PrunedRecord) => block.adopt || names.some((name) => created.has(name));
    const set = (file: string, text?: string) => {
      if (files.get(file) === text) return;
      for (const map of [files, this.#updates, this.#context.predicted]) map?.set(file, text);
    };
    const hasStatus = (pattern: RegExp) => (task: Task) =>
      pattern.test(this.#statuses.get(task) ?? 'excluded');
    let order = -1;
    for (const [file, record] of new Map(
      members
        .filter(hasStatus(/ok|changed|unknown/))
        .flatMap((task) => this.#listed(task))
        .map(([id, each]) => [id, each]),
    )) {
      // A record keeps its number as long as the order is right.
      order = Math.max(order + 1, records.get(file)?.order ?? record.order);
      set(file, JSON.stringify({ ...record, order }));
      if (isOwned(record)) set(file + CREATED, 'true');
    }
    const listed = new Set(members.flatMap((task) => this.#listed(task).map(([file]) => file)));
    const sources = members.filter((task) => task.continuation).map(sourceName);
    const left = [...records]
      .filter(
        ([file, record]) =>
          file.startsWith(`${block.name}/`) && (record.host === host || !isInInventory(record.host)),
      )
      .filter(
        ([file, { source }]) => !listed.has(file) && (source === undefined || !sources.includes(source)),
      )
      .sort(([, a], [, b]) => b.order - a.order);
    if (left.length === 0) return [];
    const isPartial = members
      .filter((task) => !task.options.tags?.includes('never'))
      .some(hasStatus(/excluded|ignored|rescued|failed/));
    const others = isPartial ? undefined : await otherTasks();
    if (!others) {
      warn(
        `pruned "${block.name}" keeps ${someOf(
          left.flatMap(([, { label }]) => label || []),
          5,
        )} until a run without --role in which all its tasks succeed`,
      );
      return [];
    }
    const byName = usesOf([...all, ...others]);
    const managed = new Set([...this.#context.managed()].map(hashName));
    const removed: PrunedRecord[] = [];
    for (const [file, record] of left) {
      const uses = record.names.flatMap((name) => byName.get(name) ?? []);
      const heirs = [...records].filter(
        ([other, { names }]) => files.get(other) && other !== file && names[0] === record.names[0],
      );
      const manager = uses.find(({ how }) => how === 'manages');
      if (!manager && uses.some(({ how }) => how === 'needs')) continue;
      const next = manager && prunedBlockOf(manager.task)?.name;
      const moved = next && recordFile(next, { ...record, host, names: manager.names });
      if (moved === file) continue;
      if (moved && !files.get(moved)) set(moved, JSON.stringify({ ...record, host }));
      if (isOwned(record))
        for (const heir of [moved || [], heirs.map(([other]) => other)].flat()) set(heir + CREATED, 'true');
      const isTaken = manager || heirs.length > 0 || record.names.some((name) => managed.has(name));
      if (!isTaken && isOwned(record)) removed.push(record);
      else if (!isTaken && uses.length === 0 && (await this.#reportKept(record, block.name))) continue;
      set(file + CREATED);
      set(file);
    }
    return this.#tasksFor(removed, all.flatMap(knownHandlers));
  }

  updates(): readonly Task[] {
    // A rescue may have handled a failed removal, which the next run must repeat.
    const hasFailed = [...this.#statuses].some(
      ([task, status]) => status === 'rescued' && (prunedBlockOf(task) || isHandlerTask(task)),
    );
    const isDeclined = [...this.#statuses].some(
      ([task, status]) => status === 'skipped' && prunedBlockOf(task) && !this.#members.has(task),
    );
    return this.#updates.size === 0 || hasFailed || isDeclined
      ? []
      : [updateRecordsTask({ directory: this.#directory, files: this.#updates })];
  }

  /** Names a resource that the block has not created. @returns whether it still gives access, so that later runs must name it too */
  async #reportKept(record: PrunedRecord, block: string): Promise<boolean> {
    const { type, want, label } = record;
    const isAccess = type === 'user' || type === 'key' || String(want['path']).startsWith('/etc/sudoers');
    if (isAccess) {
      const { probe, assess } = removalTask({ ...record, handlers: [] }, [], true);
      const reply = await this.#context.query({ ...probe, name: label, parse: (whole) => whole });
      if (assess(reply, []).changes.length === 0) return false;
    }
    const advice = isAccess
      ? 'set adopt: true to remove it, or move its task outside the block to keep it'
      : 'remove it with a task of its own';
    if (label)
      this.#context.warn(
        `pruned "${block}" keeps ${label}${type === 'user' ? ' with its groups' : ''}, which it has not created: ${advice}`,
      );
    return isAccess;
  }

  /** An interrupted run may already have removed the user that a removal needs. */
  async #tasksFor(records: readonly PrunedRecord[], handlers: readonly Handler[]): Promise<readonly Task[]> {
    const { query, predicted, loginUser } = this.#context;
    if (records.some(({ type, want }) => type === 'user' && want['name'] === loginUser))
      throw new Error(
        `nothing is removed, because the run logs in as ${loginUser}, who has left the list: log in as another user, or move the tasks of ${loginUser} outside the block`,
      );
    const userOf = ({ as, type, want }: PrunedRecord) =>
      String((type === 'service' && want['user']) || as || 'root');
    const script = sh`for name in ${[...new Set(records.map(userOf))]}; do id "$name" >/dev/null 2>&1 || echo "$name"; done`;
    const gone = await query({ name: 'missing users', script, parse: ({ stdout }) => stdout.split('\n') });
    return records.flatMap((record) => {
      if (!gone.includes(userOf(record))) return removalTask(record, handlers, predicted !== undefined);
      return record.want['path']
        ? removalTask({ ...record, as: undefined }, handlers, predicted !== undefined)
        : [];
    });
  }

  #listed(task: Task): readonly Listed[] {
    const position = this.#members.get(task);
    if (position === undefined) return [];
    const block = prunedBlockOf(task);
    const source =
      task.follows &&
      [...this.#members.keys()].find(
        (each) =>
          prunedBlockOf(each) === block &&
          each.continuation &&
          task.follows?.includes(continuationTitle(each)),
      );
    return (itemsOf(task) ?? []).map((item, at) => {
      const record = recordOf(task, item, {
        host: this.#context.host,
        order: position * 100 + at,
        source: source && sourceName(source),
      });
      return [recordFile(block?.name ?? '', record), record, item];
    });
  }
}

function sourceName(task: Task): string {
  return itemsOf(task)?.at(-1)?.names[0] ?? '';
}
