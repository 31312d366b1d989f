import type { Answer } from '../../host/probe-set.ts';
import type { Applied, ApplyOptions } from '../../host/session-options.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { type Candidate, sequenceCandidates } from './groups/members.ts';
import type { StepHosts } from './options.ts';
import type { Entry, TaskList } from './task-list.ts';

/** How many tasks are probed together after a change. It is low because the next task may change something too. */
const PROBES_AFTER_CHANGE = 2;
/** How many tasks that are unlikely to change anything are probed in addition. */
const MAX_CONVERGED = 8;
/** The range of {@link Answers.#window}, and the factor by which it shrinks and grows. */
const WINDOW = { min: 2, max: 100, factor: 4 };

type Probed = Pick<Candidate, 'entry' | 'overlaps'>;

/**
 * The states of a list of tasks, as read from the hosts. The first round trip reads all of them. After a change all answers
 * are dropped, and the next round trip reads only a few tasks. The number doubles until the next change.
 */
export class Answers {
  /** How often {@link Answers.dropAfterChange} was called. */
  drops = 0;
  readonly #list: TaskList;
  readonly #hosts: StepHosts;
  /** Each answer with the host's change counter when it was read. It is valid until the counter increases. */
  readonly #known = new Map<Entry, { readonly answer: Answer; readonly changes: number }>();
  /** How many tasks the next round trip leaves out. Inserted tasks are therefore probed in addition. */
  #unprobed = 0;
  /** How many scripts the probes for a change sequence may have. It keeps the probes of sequences that end early from being quadratic. */
  #window = WINDOW.max;

  constructor(list: TaskList, hosts: StepHosts) {
    this.#list = list;
    this.#hosts = hosts;
  }

  /** A valid answer for a task. If there is none, it is read now, together with the answers for the next tasks. */
  async of(entry: Entry): Promise<Answer> {
    const fromGroup = entry.group && (await entry.group.probed(entry));
    if (fromGroup) return fromGroup;
    if (this.#known.has(entry) && !this.isStale(entry)) return this.known(entry);
    this.#unprobed = Math.max(0, this.#unprobed - this.#probeCount);
    const isDeferred = this.#hosts.isLoginDeferred?.();
    const next = this.#next(entry.index).filter(
      ({ task }) => !isDeferred || task.options.on === entry.task.options.on,
    );
    await Promise.all(
      [...new Set(next.map(({ task }) => task.options.on))].map(async (on) => {
        const entries = next.filter(({ task }) => task.options.on === on);
        const changes = this.#hosts.changes(on);
        this.#keep(entries, await this.#hosts.shell(on).ask(entries.map(({ task }) => task.probe)), changes);
      }),
    );
    return this.known(entry);
  }

  known(entry: Entry): Answer {
    return this.#known.get(entry)?.answer;
  }

  /** Whether the task's host was changed after the answer was read, for example by another host's task with `on`. */
  isStale(entry: Entry): boolean {
    const known = this.#known.get(entry);
    return known !== undefined && known.changes !== this.#hosts.changes(entry.task.options.on);
  }

  /** Reads the state of one task now, with its own script. */
  async alone(entry: Entry): Promise<Answer> {
    const { probe, options } = entry.task;
    const changes = this.#hosts.changes(options.on);
    const answers = await this.#hosts
      .shell(options.on)
      .ask([{ ...probe, joint: undefined }], { fresh: true });
    this.#keep([entry], answers, changes);
    return this.known(entry);
  }

  /** Drops the answer for a task whose probe has changed. */
  forget(entry: Entry): void {
    this.#known.delete(entry);
  }

  /** Drops all answers, also from the shell's cache: something other than the run may have changed the task's host. */
  outdate({ task }: Entry): void {
    this.#hosts.shell(task.options.on).outdate();
    this.#known.clear();
  }

  /** Drops all answers, and reads only a few tasks next time because more changes are likely. */
  dropAfterChange(): void {
    this.drops += 1;
    this.#known.clear();
    this.#unprobed = this.#list.entries.length - PROBES_AFTER_CHANGE;
  }

  /** Call it with the number of tasks that were probed for a change sequence, and those of them that it has had. */
  noteGroup(offered: number, used: readonly Probed[]): void {
    const { min, max, factor } = WINDOW;
    if (2 * used.length < offered)
      this.#window = Math.max(min, 2 * withOwnScript(used).length, Math.floor(this.#window / factor));
    else if (used.length > 1 && 4 * used.length > 3 * offered)
      this.#window = Math.min(max, this.#window * factor);
  }

  /** Sends a task's change. The same round trip then probes `also`, and the next tasks on that host from the index `from`. */
  async send(
    entry: Entry,
    options: ApplyOptions,
    from: number,
    also: readonly Entry[] = [],
  ): Promise<Applied> {
    const { on } = entry.task.options;
    this.dropAfterChange();
    const next = this.#next(from);
    // Notified handlers run before a wait or a flush, and in their own order.
    const isFlushNear = next.some(({ kind }) => ['wait', 'flush', 'handler'].includes(kind.name));
    const later = isFlushNear ? this.#list.handlers.filter((each) => each.isDue && each.index >= from) : [];
    const due = later
      .filter((each) => !next.includes(each))
      .slice(0, entry.kind.name === 'handler' ? 1 : undefined);
    const resumed = entry.kind.name === 'handler' ? this.#afterFlush(entry) : [];
    const asked = [...also, ...[...next, ...due, ...resumed].filter(({ task }) => task.options.on === on)];
    // Each change is counted twice: at its beginning and at its end.
    const changes = this.#hosts.changes(on) + 2;
    const own = options.apply.probe && { script: options.apply.probe, as: entry.task.probe.as };
    const probes = asked.map((each) => (each === entry && own) || each.task.probe);
    const applied = await this.#hosts.shell(on).apply(options, probes);
    this.#keep(asked, applied.answers, changes);
    return applied;
  }

  /** The tasks that follow, if this is the last handler before a wait or a flush. */
  #afterFlush({ index }: Entry): readonly Entry[] {
    const list = this.#list;
    const waiting = list.entries.find((each) => !each.reported && list.willRun(each));
    if (!waiting || waiting.index >= index || !(waiting.kind.name === 'wait' || waiting.task.flushesHandlers))
      return [];
    if (list.handlers.some((each) => each.isDue && each.index > index)) return [];
    return this.#next(waiting.index).filter(({ kind }) => kind.name !== 'handler');
  }

  #keep(entries: readonly Entry[], answers: readonly Answer[], changes: number): void {
    for (const [at, entry] of entries.entries()) {
      const answer = answers[at];
      if (answer === undefined) this.#known.delete(entry);
      else this.#known.set(entry, { answer, changes });
      if (typeof answer === 'object') entry.firstAnswer ??= answer;
    }
  }

  get #probeCount(): number {
    return this.#list.entries.length - this.#unprobed;
  }

  /** The next tasks to probe together. They include a whole change sequence, which may begin after the task that is being verified. */
  #next(from: number): readonly Entry[] {
    const count = Math.max(this.#probeCount, this.#unprobed > 0 ? 1 + this.#countToNextChange(from + 1) : 0);
    const next: Entry[] = [];
    for (const entry of this.#list.entries.slice(from))
      if (this.#list.willRun(entry) && next.push(entry) === count) break;
    return next;
  }

  /** The number of tasks from this index to the end of the next likely change or change sequence. */
  #countToNextChange(from: number): number {
    const following = this.#list.entries.slice(from, from + MAX_CONVERGED);
    const converged = Math.max(
      0,
      following.findIndex((entry) => !isLikelyConverged(entry)),
    );
    const sequenceAt = (index: number) => {
      const all = sequenceCandidates(this.#list, index);
      const beyond = withOwnScript(all)[this.#window];
      return beyond ? all.indexOf(beyond) : all.length;
    };
    return Math.max(sequenceAt(from), converged && converged + Math.max(1, sequenceAt(from + converged)));
  }
}

/** The tasks whose probes start programs of their own. A joint script needs a switch for each other user. */
function withOwnScript<Each extends Probed>(all: readonly Each[]): readonly Each[] {
  const users = new Set<string | undefined>([undefined]);
  return all.filter(({ entry, overlaps }) => {
    const { joint, as } = entry.task.probe;
    const isShared = users.has(as) && joint !== undefined && !joint.probe.isSlow;
    users.add(as);
    return overlaps || !isShared;
  });
}

/** Whether a task is a check, or a verifiable task whose first probe found no difference. */
function isLikelyConverged({ task, kind, firstAnswer }: Entry): boolean {
  // Its first probe precedes the changes that notify it.
  if (kind.name === 'handler') return false;
  if (!task.isVerifiable || firstAnswer === undefined) return hasTrait(task, 'isCheck');
  // The task reports an error in its turn.
  return orUndefined(() => task.assess(firstAnswer, []))?.changes.length === 0;
}
