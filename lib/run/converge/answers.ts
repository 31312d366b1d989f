import type { Answer } from '../../host/look.ts';
import { Series } from '../../host/series.ts';
import type { Applied, ApplyOptions } from '../../host/session-options.ts';
import type { Probe, Reply } from '../../model/fact.ts';
import type { Task } from '../../model/task.ts';
import type { Shell } from '../schedule/hosts/shells.ts';
import type { Sent } from './outcome.ts';
import { JointSeries, jointMembers } from './series/joint-series.ts';
import { candidates, membersOf, type SeriesRules } from './series/members.ts';
import { SentSeries } from './series/sent-series.ts';
import { type Insertion, shift } from './shift.ts';

/** The hosts of the tasks: the host itself, or the one that a task's `on` names. */
export interface TaskHosts {
  shell(on: string | undefined): Shell;
  /** Counter of all changes on the host in this run. */
  changes(on: string | undefined): number;
}

/** How many tasks are probed together after a change. It is low because the next task may change something too. */
const PROBES_AFTER_CHANGE = 2;

/** An answer, and the host's change counter when it was read. The answer is valid until the counter increases. */
interface Known {
  readonly answer: Answer;
  readonly changes: number;
}

/**
 * The states of a list of tasks, as read from the hosts. The first round trip reads all of them. After a change all answers
 * are dropped, and the next round trip reads only a few tasks. The number doubles until the next change.
 */
export class Answers {
  readonly #tasks: readonly Task[];
  readonly #hosts: TaskHosts;
  readonly #rules: SeriesRules;
  readonly #known = new Map<number, Known>();
  /** The first answer for each task. Later changes don't remove it. */
  readonly #first = new Map<number, Reply>();
  #look: number;
  /** The series whose results the tasks are taking. `end` waits for its batch, and keeps the answers that came with it. */
  #sent: { readonly series: SentSeries | JointSeries; end(): Promise<unknown> } | undefined;
  /** False after a joint script has stopped: the next one would stop, too. */
  #joins = true;

  constructor(tasks: readonly Task[], hosts: TaskHosts, rules: SeriesRules) {
    this.#tasks = tasks;
    this.#hosts = hosts;
    this.#rules = rules;
    this.#look = tasks.length;
  }

  /** A valid answer for a task. If there is none, it is read now, together with those of the next tasks. */
  async of(index: number): Promise<Answer> {
    if (this.#sent) {
      const answer = await this.#sent.series.answer(index);
      if (answer) return answer;
      await this.endSeries();
    }
    const known = this.#known.get(index);
    if (known !== undefined && !this.isStale(index)) return known.answer;
    if (this.#known.size > 0 || index > 0) this.#look *= 2;
    await this.#lookFrom(index);
    return this.#known.get(index)?.answer;
  }

  /** The first answer for a task; undefined if it was never read. */
  first(index: number): Reply | undefined {
    return this.#first.get(index);
  }

  /** Whether the task's host was changed after the answer was read, for example by another host's task with `on`. */
  isStale(index: number): boolean {
    const known = this.#known.get(index);
    return known !== undefined && known.changes !== this.#hosts.changes(this.#on(index));
  }

  /** Reads the state of one task now, with its own script. */
  async alone(index: number): Promise<Answer> {
    const { script, as } = this.#probe(index);
    const [answer] = await this.#hosts.shell(this.#on(index)).ask([{ script, as }], { fresh: true });
    return answer;
  }

  inserted(insertion: Insertion): void {
    shift(insertion, this.#known, this.#first);
    this.#look += insertion.count;
  }

  /** Drops all answers. */
  drop(): void {
    this.#known.clear();
  }

  /** Drops all answers, and reads only a few tasks next time because more changes are likely. */
  dropAfterChange(): void {
    this.drop();
    this.#look = PROBES_AFTER_CHANGE;
  }

  /**
   * Makes a task's change, if possible in a series with those of the next tasks. The same round trip also probes the next tasks
   * on that host, beginning with `from`.
   * @param complete returns the options of the batch, given its later changes
   */
  async change(
    index: number,
    from: number,
    given: ApplyOptions,
    complete: (later: readonly Sent[]) => ApplyOptions = () => given,
  ): Promise<Applied['reply']> {
    if (this.#sent) return this.#takeChange(this.#sent.series, index, given);
    const on = this.#on(index);
    const all = membersOf(
      candidates(this.#tasks, index, this.#rules),
      (i) => this.#known.get(i)?.answer,
      this.#rules,
    );
    const joint = this.#joins ? jointMembers(all) : [];
    const members = joint.length > 0 ? joint : all;
    const series = joint.length > 0 ? new JointSeries(joint) : members.length > 1 && new Series(members);
    const options = complete(members.slice(1).flatMap(({ sent }) => sent ?? []));
    this.dropAfterChange();
    const next = this.#nextIndexes(members.at(-1)?.index ?? from).filter((i) => this.#on(i) === on);
    const asked = [...joint.slice(0, -1).map((member) => member.index), ...next];
    // Each change is counted twice: at its beginning and at its end.
    const changes = this.#hosts.changes(on) + 2;
    const { probe: script } = options.apply;
    const probes = asked.map((i) =>
      i === index && script ? { script, as: this.#probe(i).as } : this.#probe(i),
    );
    const applied = this.#hosts.shell(on).apply(series ? { ...options, series } : options, probes);
    const end = async () => {
      const { reply, answers } = await applied;
      this.#keep(asked, answers, changes);
      if (series instanceof JointSeries) this.#joins = series.isWhole;
      return reply;
    };
    if (!series) return end();
    this.#sent = {
      series: series instanceof JointSeries ? series.sent(applied) : new SentSeries(series, applied),
      end,
    };
    return this.#takeChange(this.#sent.series, index, options);
  }

  /** Waits for the end of the series that was sent. @returns false if there is none */
  async endSeries(): Promise<boolean> {
    const sent = this.#sent;
    this.#sent = undefined;
    await sent?.end();
    return sent !== undefined;
  }

  async #takeChange(
    series: SentSeries | JointSeries,
    index: number,
    { onLine }: ApplyOptions,
  ): Promise<Applied['reply']> {
    let reply: Applied['reply'] | undefined;
    try {
      reply = await series.change(index, onLine);
      return reply;
    } finally {
      if (typeof reply !== 'object' || reply.code !== 0) this.#sent = undefined;
    }
  }

  async #lookFrom(index: number): Promise<void> {
    const next = this.#nextIndexes(index);
    await Promise.all(
      [...new Set(next.map((i) => this.#on(i)))].map(async (on) => {
        const indexes = next.filter((i) => this.#on(i) === on);
        const changes = this.#hosts.changes(on);
        this.#keep(indexes, await this.#hosts.shell(on).ask(indexes.map((i) => this.#probe(i))), changes);
      }),
    );
  }

  #keep(indexes: readonly number[], answers: readonly Answer[], changes: number): void {
    indexes.forEach((i, n) => {
      this.#known.delete(i);
      const answer = answers[n];
      if (answer === undefined) return;
      this.#known.set(i, { answer, changes });
      if (typeof answer !== 'string' && !this.#first.has(i)) this.#first.set(i, answer);
    });
  }

  /** The next selected tasks to probe together. */
  #nextIndexes(from: number): number[] {
    const indexes: number[] = [];
    // The answers for a whole series, which may begin after the task that is being verified.
    const count =
      this.#look >= this.#tasks.length
        ? this.#look
        : Math.max(this.#look, 1 + candidates(this.#tasks, from + 1, this.#rules).size);
    for (let i = from; i < this.#tasks.length && indexes.length < count; i += 1) {
      const task = this.#tasks[i];
      if (task && this.#rules.isNext(task)) indexes.push(i);
    }
    return indexes;
  }

  #on(index: number): string | undefined {
    return this.#tasks[index]?.options.on;
  }

  #probe(index: number): Probe {
    const task = this.#tasks[index];
    if (task === undefined) throw new RangeError(`no task ${index}`);
    return task.probe;
  }
}
