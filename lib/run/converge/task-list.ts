import { isDeepStrictEqual } from 'node:util';
import type { Receipt } from '../../host/lease/receipt.ts';
import { byHandlerOrder, notifies } from '../../model/handler.ts';
import { type Kind, kindOf } from '../../model/kinds/kind.ts';
import type { RecordPlace } from '../../model/resources/undo.ts';
import type { Assessment, ScriptResult, Task } from '../../model/task.ts';
import type { PlayError } from '../../util/errors.ts';
import type { Reply } from '../../util/shell/reply.ts';
import type { Member } from './groups/task-group.ts';
import type { ConvergeOptions } from './options.ts';
import type { Outcome, TaskOutcome } from './outcome.ts';

const MAX_GROUP_TASKS = 100;

interface ListOptions extends Pick<ConvergeOptions, 'progressOf' | 'sources'> {
  selected(task: Task): boolean;
}

/** A task in a host's list, with everything that its step knows about it. */
export interface Entry<Name extends Kind['name'] = Kind['name']> extends Member {
  readonly kind: Kind & { readonly name: Name };
  readonly isSelected: boolean;
  /** The first answer to its probe. Later changes don't discard it. */
  firstAnswer?: Reply;
  /** The answer of its last assessment. */
  assessed?: Reply;
  /** The last reply of its script; null if the task has run without one. */
  reply?: Reply | null;
  /** Set by a feature: what each attempt does instead of the work of its kind. */
  work?: () => Promise<Outcome>;
  /** Set by a feature: the result for `withResult`, although the task has not run. */
  result?: ScriptResult | undefined;
  /** Set by a feature: returns the receipt for the next script of a task that must not run twice. */
  receipt?: () => Receipt | undefined;
  /** Set by a feature: returns where its change is recorded, for the event that announces it. */
  record?: (() => RecordPlace | undefined) | undefined;
  /** For a call: its answer in check mode, if that arrived with an earlier call's. */
  checked?: string | undefined;
  /** For an edit that shares a write with other edits: its assessments before and after its change, which replace its probes. */
  assessments?: Assessment[];
  /** The reply to a shared write that has failed. */
  failedWrite?: Reply;
  /** For a handler: true from a notification until it has run. Undefined while only its markers can tell. */
  isDue?: boolean;
  /** For a check that is repeated after handlers. Until one of them runs, it has the host's change counter from when it held. */
  repetition?: { readonly heldAt: number } | 'due' | 'dropped';
  /** Whether it has a result. After an `interim` result, a handler may run again. */
  reported?: 'interim' | 'final';
  /** A handler's result that waits to be combined with a later run's. */
  held?: TaskOutcome | undefined;
}

/** The tasks of one host's step, followed by their handlers. Only this class changes the list. */
export class TaskList {
  /** The blocks whose `rescue` is running. */
  readonly rescuing = new Set<symbol>();
  /** Set when the connection to the host is lost. */
  lost: PlayError | undefined;
  #entries: readonly Entry[];
  readonly #options: ListOptions;

  constructor(tasks: readonly Task[], options: ListOptions) {
    this.#options = options;
    this.#entries = this.#entriesOf(tasks);
  }

  get entries(): readonly Entry[] {
    return this.#entries;
  }

  get tasks(): readonly Task[] {
    return this.#entries.map(({ task }) => task);
  }

  get handlers(): readonly Entry[] {
    return this.#entries.filter(({ kind }) => kind.name === 'handler');
  }

  /** Inserts tasks after an entry. Handlers go to the end, in the order that the `notify` lists now require. */
  insertAfter({ index }: Entry, tasks: readonly Task[]): readonly Entry[] {
    const added = this.#entriesOf(tasks);
    this.#entries = this.#entries.toSpliced(index + 1, 0, ...added);
    const compare = byHandlerOrder(this.tasks);
    const handlers = this.handlers.toSorted((a, b) => compare(a.task, b.task));
    this.#entries = [...this.#entries.filter((entry) => !handlers.includes(entry)), ...handlers];
    for (const [at, entry] of this.#entries.entries()) entry.index = at;
    return added;
  }

  /** Whether the task runs if nothing fails from now on. Only such tasks are probed or sent in advance. */
  willRun({ task: { blocks = [], options }, isSelected }: Entry): boolean {
    if (this.lost !== undefined && options.on === undefined) return false;
    return isSelected && blocks.every(({ block, part }) => part !== 'rescue' || this.rescuing.has(block));
  }

  /** Whether a task that notifies the handler is still to come. */
  willNotify(handler: string): boolean {
    return this.#entries.some(
      (entry) => !entry.reported && this.willRun(entry) && notifies(entry.task, handler),
    );
  }

  /** Whether the task's sources must be read again before it is sent. */
  hasOutdatedSources({ task }: Entry): boolean {
    return this.#options.sources?.isOutdated(task) === true;
  }

  /** The tasks from this index on that may form a group: they will run one after the other, in the same part of a block. */
  *adjacent(from: number): Generator<Entry> {
    const blocksOf = (entry?: Entry) => entry?.task.blocks?.filter(({ isMark }) => !isMark) ?? [];
    const blocks = blocksOf(this.#entries[from]);
    for (let index = from, count = 0; count < MAX_GROUP_TASKS; index += 1) {
      const entry = this.#entries[index];
      if (entry === undefined || !isDeepStrictEqual(blocksOf(entry), blocks)) return;
      // A task that does not run may still insert the tasks of its stored result.
      if (!this.willRun(entry) && entry.task.continuation) return;
      if (!this.willRun(entry)) continue;
      count += 1;
      yield entry;
    }
  }

  #entriesOf(tasks: readonly Task[]): readonly Entry[] {
    const { selected, progressOf } = this.#options;
    return tasks.map((task, index) => {
      const { of, part = 'task' } = task.confirmed ?? {};
      // Whatever selects a task of `confirmed` also selects its end.
      const isInside = ({ confirmed }: Task) => confirmed?.part === 'task' && confirmed.of === of;
      const isSelected = part === 'task' ? selected(task) : tasks.filter(isInside).some(selected);
      return { index, task, kind: kindOf(task), isSelected, progress: progressOf(task) };
    });
  }
}
