import { isOnceBarrier } from '../../model/flow/once.ts';
import { isOnRequest } from '../../model/flow/pruning.ts';
import { continuationTitle } from '../../model/flow/with-result.ts';
import { isHandlerTask } from '../../model/handler.ts';
import type { Assessment, Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { type Script, sh } from '../../util/sh.ts';
import { withAliases } from './aliases.ts';
import type { BlockStep, Postponed, PruneContext, PrunedBlock, Pruner } from './block.ts';
import { knownHandlers, prunedBlockOf } from './block.ts';
import { checkConsent } from './consent.ts';
import { type BlockRecords, reportUnowned, settle, withoutImplied } from './departures.ts';
import { hashName, type Item, itemsOf, requireRemovable } from './items.ts';
import { convertedGroups } from './memberships.ts';
import { type PrunedRecord, parseRecords, type Recorded } from './record.ts';
import {
  CREATED,
  originFile,
  type Records,
  recordFile,
  recordOf,
  requireIntact,
  staleOrigins,
  updateRecordsTask,
  writeRecords,
} from './records.ts';
import { removalTasks } from './removal.ts';
import { ServerLists } from './server-lists.ts';

type Listed = readonly [file: string, record: PrunedRecord, item: Item];

/** Keeps the records of the `pruned` blocks in one step on one host. */
export class StepPruner implements Pruner {
  readonly #context: PruneContext;
  /** The tasks of the blocks, with their positions. */
  readonly #members = new Map<Task, number>();
  readonly #statuses = new Map<Task, string>();
  /** The changes that wait for the end of the step. */
  readonly #updates = new Map<string, string | undefined>();
  /** The origins that differ on the host. */
  readonly #origins = new Map<string, string>();
  /** The blocks whose removals have begun. */
  readonly #pruned = new Set<PrunedBlock | undefined>();
  /** The files that each block has found at its start. */
  readonly #found = new Map<PrunedBlock, Records['files']>();
  /** The blocks that have ended. Further tasks are their removals. */
  readonly #ended = new Set<PrunedBlock | undefined>([undefined]);
  /** By title, the removals that a later block may make possible. */
  readonly #retriable = new Map<string, Postponed>();
  readonly #postponed: Set<Postponed>;
  /** The blocks that have ended, with their lists on servers. */
  readonly #lists: { readonly end: Task; readonly lists: ServerLists; readonly view: BlockRecords }[] = [];
  /** By file, the records whose removals have begun. */
  readonly #removed = new Map<string, PrunedRecord>();
  #directory = '';

  constructor(context: PruneContext) {
    this.#context = context;
    this.#postponed = context.postponed ?? new Set();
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

  async begin(end: Task, state: unknown, step: BlockStep) {
    const { tasks: all, isSelected } = step;
    const block = prunedBlockOf(end) as PrunedBlock;
    const view = this.#view(end, state as Records, false, await this.#readLists(end, step));
    this.#found.set(block, new Map(view.files));
    if (view.left.length === 0 || this.#context.consent(end, block.maxRemoved === undefined) !== 'error')
      return;
    const isWhole = this.#tasksOf(end).every((task) => isSelected(task) || isOnRequest(task));
    const others = isWhole && (await this.#context.otherTasks());
    // The end of the block shows the warnings.
    const silent = { ...this.#context, warn: () => {}, keeps: () => {} };
    if (!others) return;
    const { removed } = await this.#settle(end, view, [...all, ...others], silent);
    checkConsent(end, removed, silent);
  }

  done(task: Task, status: string): void {
    this.#statuses.set(task, status);
  }

  before(task: Task, assessment: Assessment): Script | undefined {
    const files = this.#filesBefore(task, assessment);
    for (const [file, text] of files) this.#context.predicted?.set(file, text);
    const origin = originFile(prunedBlockOf(task)?.name ?? '', this.#context.host);
    const text = this.#origins.get(origin);
    // It starts no program, because it precedes each change of a first run.
    const writeOrigin = text === undefined ? undefined : sh`printf '%s\n' ${text} >"$records"/${origin}`;
    return files.size > 0 ? writeRecords(files, writeOrigin) : undefined;
  }

  newRecords(task: Task, assessment: Assessment): readonly string[] {
    const found = this.#found.get(prunedBlockOf(task) as PrunedBlock);
    const files = found ? [...this.#filesBefore(task, assessment).keys()] : [];
    return files.flatMap((file) => (found?.has(file) ? [] : `${this.#directory}/${file}`));
  }

  #filesBefore(task: Task, assessment: Assessment): ReadonlyMap<string, string> {
    const files = new Map<string, string>();
    for (const [file, record, item] of this.#listed(task)) {
      files.set(file, JSON.stringify(record));
      if (item.isCreated(assessment.changes, assessment.state)) files.set(file + CREATED, 'true');
    }
    // A removal may add a narrower rule for a task that has had no rule of its own.
    if (hasTrait(task, 'changesFirewall') && !this.#members.has(task))
      for (const [file, { type }, item] of this.#tasksOf(task).flatMap((each) => this.#listed(each)))
        if (type === 'firewall' && item.isCreated([], assessment.state)) files.set(file + CREATED, 'true');
    return files;
  }

  async removals(end: Task, state: unknown, step: BlockStep): Promise<readonly Task[]> {
    const all = step.tasks;
    const block = prunedBlockOf(end) as PrunedBlock;
    const lists = await this.#readLists(end, step);
    const view = this.#view(end, state as Records, true, lists);
    this.#ended.add(block);
    this.#record(end, view);
    const isPartial = this.#tasksOf(end).some(
      (task) => !isOnRequest(task) && this.#hasStatus(task, 'excluded', 'ignored', 'rescued', 'failed'),
    );
    this.#context.succeeds(block.name, lists.predecessors);
    if (lists.hasServers) this.#lists.push({ end, lists, view });
    if (view.left.length === 0) this.#pruned.add(block);
    const others = view.left.length > 0 && !isPartial && (await this.#context.otherTasks());
    if (!others) return [];
    const known = [...all, ...others];
    const departures = await this.#settle(end, view, known, this.#context);
    checkConsent(end, departures.removed, this.#context);
    for (const [file, record] of departures.removed) this.#removed.set(file, record);
    for (const [file] of await reportUnowned(block.name, departures.unowned, known, this.#context))
      view.set(file);
    for (const file of staleOrigins(block.name, view.files)) view.set(file);
    const handlers = all.flatMap(knownHandlers);
    const tasks = await removalTasks(departures.removed, block, handlers, known, this.#context);
    const later = this.#laterBlocks(this.#context.postponed ? known : all, view);
    for (const [file, task] of later.length > 0 ? tasks : [])
      this.#retriable.set(task.title, { file, task, blocks: new Set(later) });
    this.#pruned.add(block);
    return tasks.map(([, task]) => task);
  }

  async skip(end: Task, step: BlockStep): Promise<void> {
    this.#ended.add(prunedBlockOf(end));
    const tasks = this.#tasksOf(end).filter((task) => this.#hasSucceeded(task));
    const { added } = (await this.#readLists(end, { ...step, tasks })).merge(new Map());
    for (const [file, text] of added) this.#context.found(file, text);
  }

  postpone(task: Task): readonly string[] {
    const removal = prunedBlockOf(task) && !this.#members.has(task) && this.#retriable.get(task.title);
    if (!removal) return [];
    this.#postponed.add(removal);
    for (const file of [removal.file, removal.file + CREATED]) this.#updates.delete(file);
    // Its record stays, so the other records can change.
    this.#members.set(task, -1);
    return [...removal.blocks];
  }

  retries(): readonly Task[] {
    this.#retriable.clear();
    return [...this.#postponed].flatMap((removal) => {
      for (const block of this.#ended) if (block) removal.blocks.delete(block.name);
      if (removal.blocks.size > 0) return [];
      this.#postponed.delete(removal);
      for (const file of [removal.file + CREATED, removal.file]) this.#updates.set(file, undefined);
      return removal.task;
    });
  }

  updates(isOk: boolean): readonly Task[] {
    if (!isOk) return this.#listUpdates(false);
    // A rescue may have handled a failed removal, which the next run must repeat.
    const hasFailed = [...this.#statuses].some(
      ([task, status]) => status === 'rescued' && (prunedBlockOf(task) || isHandlerTask(task)),
    );
    const isDeclined = [...this.#statuses].some(
      ([task, status]) => status === 'skipped' && prunedBlockOf(task) && !this.#members.has(task),
    );
    for (const block of new Set([...this.#members.keys()].map(prunedBlockOf)))
      if (block) this.#context.ended(block.name, this.#pruned.has(block) && !this.#hasOpenRemoval(block));
    const files = new Map<string, string | undefined>([...this.#origins, ...this.#updates]);
    const isNeeded = this.#updates.size > 0 || (files.size > 0 && !this.#context.predicted);
    const onServers = this.#listUpdates(!hasFailed && !isDeclined);
    return !isNeeded || hasFailed || isDeclined
      ? onServers
      : [...onServers, updateRecordsTask({ directory: this.#directory, files }, this.#updates.size > 0)];
  }

  /** A block that has lost its last task for a server finds that server through the step's other tasks. */
  #readLists(end: Task, { tasks, ask, isSelected }: BlockStep): Promise<ServerLists> {
    const members = this.#tasksOf(end);
    const isRequired = (task: Task) =>
      !this.#context.predicted && members.includes(task) && this.#hasSucceeded(task);
    const used = tasks.filter((task) => members.length === 0 || isSelected(task));
    return new ServerLists(prunedBlockOf(end) as PrunedBlock, members, this.#context).read(
      used,
      ask,
      isRequired,
    );
  }

  /** @param isComplete whether all removals have succeeded */
  #listUpdates(isComplete: boolean): readonly Task[] {
    if (this.#context.predicted) return [];
    return this.#lists.flatMap(({ end, lists, view }) =>
      lists.updates({
        listed: this.#succeeded(end),
        isCreated: (file) =>
          (this.#updates.get(file + CREATED) ?? view.files.get(file + CREATED)) !== undefined,
        departureOf: (file) => {
          if (!isComplete || !this.#updates.has(file) || this.#updates.get(file) !== undefined)
            return undefined;
          const removed = this.#removed.get(file);
          return !removed ? 'released' : removed.want['isKept'] ? 'locked' : 'removed';
        },
      }),
    );
  }

  /** Whether a removal has failed or was declined, although the host goes on. */
  #hasOpenRemoval(block: PrunedBlock): boolean {
    return [...this.#statuses].some(
      ([task, status]) =>
        prunedBlockOf(task) === block &&
        !this.#members.has(task) &&
        !['ok', 'changed', 'unknown'].includes(status),
    );
  }

  /**
   * @param isFinal whether its `set` changes the records of the host
   * @throws Error if a record of the block is damaged
   */
  #view(end: Task, state: Records, isFinal: boolean, lists?: ServerLists): BlockRecords {
    const { directory, files: onHost } = state;
    const { predicted, host, origin, play } = this.#context;
    const block = prunedBlockOf(end) as PrunedBlock;
    const files = new Map([...onHost, ...(predicted ?? []), ...this.#updates]);
    const set: BlockRecords['set'] = (file, text) => {
      if (files.get(file) === text) return;
      for (const map of isFinal ? [files, this.#updates, predicted] : [files]) map?.set(file, text);
    };
    for (const [file, text] of convertedGroups(block.name, host, files)) set(file, text);
    const listed = this.#filesOf(end);
    let records = parseRecords(files);
    requireIntact(block.name, { directory, files }, records, listed);
    const { added = [], stored = [] } = lists?.merge(records) ?? {};
    for (const [file, text] of stored) set(file, text);
    for (const [file, text] of added) {
      files.set(file, text);
      if (isFinal) this.#context.found(file, text);
    }
    if (lists?.hasServers) records = parseRecords(files);
    this.#directory = directory;
    const [noted, text] = [
      originFile(block.name, host),
      JSON.stringify({
        ...origin,
        follows: end.follows?.[0],
        lists: lists?.hasServers ? { play, instances: lists.instances } : undefined,
      }),
    ];
    if (listed.size > 0 && onHost.get(noted) !== text) this.#origins.set(noted, text);
    else this.#origins.delete(noted);
    const created = new Set(
      [...records].flatMap(([file, { names }]) => (files.get(file + CREATED) === undefined ? [] : names)),
    );
    return {
      files,
      records,
      left: this.#unlisted(end, this.#own(block.name, records)),
      // The groups of an account belong to it.
      isOwned: ({ type, names, want }) =>
        block.adopt ||
        want['adopt'] === true ||
        names.some((name) => created.has(name)) ||
        (type === 'member' && created.has(hashName(`user ${want['user']}`))),
      set,
    };
  }

  #own(block: string, records: BlockRecords['records']): readonly Recorded[] {
    const { host, isInInventory } = this.#context;
    return [...records].filter(
      ([file, record]) =>
        file.startsWith(`${block}/`) && (record.host === host || !isInInventory(record.host)),
    );
  }

  #unlisted(end: Task, own: readonly Recorded[]): readonly Recorded[] {
    const listed = this.#filesOf(end);
    const sources = this.#tasksOf(end).flatMap((task) => (task.continuation ? sourceName(task) : []));
    return own
      .filter(
        ([file, { source }]) => !listed.has(file) && (source === undefined || !sources.includes(source)),
      )
      .sort(([, a], [, b]) => b.order - a.order);
  }

  /** Records the resources of the tasks that have succeeded. */
  #record(end: Task, { records, isOwned, set }: BlockRecords): void {
    let order = -1;
    for (const [file, record] of this.#succeeded(end)) {
      // A record keeps its number as long as the order is right.
      order = Math.max(order + 1, records.get(file)?.order ?? record.order);
      set(file, JSON.stringify({ ...record, order }));
      if (isOwned(record)) set(file + CREATED, 'true');
    }
  }

  /** By file, the records of the block's tasks that have succeeded. */
  #succeeded(end: Task): ReadonlyMap<string, PrunedRecord> {
    const tasks = this.#tasksOf(end).filter((task) => this.#hasSucceeded(task));
    return new Map(tasks.flatMap((task) => this.#listed(task)).map(([file, record]) => [file, record]));
  }

  #hasSucceeded(task: Task): boolean {
    return this.#hasStatus(task, 'ok', 'changed', 'unknown');
  }

  async #settle(end: Task, view: BlockRecords, tasks: readonly Task[], context: PruneContext) {
    const left = await withAliases((prunedBlockOf(end) as PrunedBlock).name, view.left, tasks, context);
    const managed = new Set([...context.managed()].map(hashName));
    return withoutImplied(settle({ ...view, left }, context.host, tasks, managed), this.#tasksOf(end), view);
  }

  /** The names of the blocks that are still to come, and have records that their tasks do not list. */
  #laterBlocks(tasks: readonly Task[], { records }: BlockRecords): readonly string[] {
    const { host, isPast } = this.#context;
    return tasks.flatMap((end) => {
      const block = hasTrait(end, 'endsPrunedBlock') && prunedBlockOf(end);
      if (!block || this.#ended.has(block) || isPast(block.name)) return [];
      const items = tasks.flatMap((task) => (prunedBlockOf(task) === block && itemsOf(task)) || []);
      const listed = new Set(items.map(({ names }) => recordFile(block.name, { host, names })));
      return this.#own(block.name, records).some(([file]) => !listed.has(file)) ? block.name : [];
    });
  }

  #hasStatus(task: Task, ...statuses: readonly string[]): boolean {
    return statuses.includes(this.#statuses.get(task) ?? 'excluded');
  }

  #tasksOf(end: Task): readonly Task[] {
    return [...this.#members.keys()].filter(
      (task) => prunedBlockOf(task) === prunedBlockOf(end) && task !== end,
    );
  }

  #filesOf(end: Task): ReadonlySet<string> {
    const { name } = prunedBlockOf(end) as PrunedBlock;
    const items = this.#tasksOf(end).flatMap((task) => itemsOf(task) ?? []);
    return new Set(items.map(({ names }) => recordFile(name, { host: this.#context.host, names })));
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
