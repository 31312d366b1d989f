// An attempt begins at the first task of its part. But a task that has finished must not run again: `file` absent would remove
// what a later action has written. So each attempt stores how far its hosts have come, before it begins the next change.
import { hostname } from 'node:os';
import type { Task } from '../../model/task.ts';
import type { AroundStep, StepPlace } from '../../run/converge/outcome.ts';
import { CONTROLLER } from '../../run/prepare/hosts-of.ts';
import { counted } from '../../util/counted.ts';
import { PlayError } from '../../util/errors.ts';
import { digest } from '../fingerprint.ts';
import type { Attempt } from './attempt.ts';
import type { Once } from './once.ts';

/** A step or a task has finished without a change; a task has changed something, or is about to. */
const [OK, CHANGED, BEGUN] = ['o', 'c', 'b'];
/** So many changes of finished steps are kept, to show them if their events were lost. A heartbeat may have 2 MB. */
const MOST_CHANGES = 20_000;

/** Keeps the attempts of an activity from repeating what has finished on a host. */
export class Finished {
  readonly #attempt: Attempt;
  readonly #hosts: Record<string, Record<string, string>>;
  readonly #steps = new Map<string, number>();
  /** The hosts on which a worker of an earlier release has run an action. It has not stored what came before. */
  readonly #unknown: ReadonlySet<string>;
  #changes: number;
  /** How many notes were made, and how many of them the server has. */
  #noted = 0;
  #stored = 0;

  constructor(attempt: Attempt) {
    this.#attempt = attempt;
    const { finished, outcomes } = attempt.checkpoint;
    this.#unknown = new Set(Object.keys(outcomes).filter((host) => !Object.hasOwn(finished ?? {}, host)));
    // A host may have any name.
    this.#hosts = Object.assign(Object.create(null), finished);
    attempt.checkpoint.finished = this.#hosts;
    this.#changes = Object.values(this.#hosts)
      .flatMap(Object.values)
      .filter((state) => state === CHANGED).length;
  }

  /** Waits until the server knows all that has finished, and this attempt may begin a change. */
  async beforeChange(): Promise<void> {
    await this.#attempt.fence();
    const noted = this.#noted;
    if (this.#stored >= noted) return;
    if (await this.#attempt.save()) this.#stored = Math.max(this.#stored, noted);
    await this.#attempt.fence();
  }

  /**
   * @param inner knows the outcomes of actions and of tasks that have failed
   * @throws PlayError if the step now lacks a task that an earlier attempt still had to do
   */
  around({ play, role, host, branch }: StepPlace, inner: Once, tasks: readonly Task[] = []): AroundStep {
    if (this.#unknown.has(host)) return withoutRecord(inner);
    const own = this.#hosts[host] ?? {};
    this.#hosts[host] = own;
    const name = [play, role, branch].join('\n');
    // The files of a worker are not those of the next one, unless that is on the same machine.
    const step = [name, counted(this.#steps, `${host}\n${name}`), host === CONTROLLER.name && hostname()];
    const isOver = own[keyOf(step)] !== undefined;
    const titles = new Map<string, number>();
    const keys: string[] = [];
    const current = new Map<Task, string>();
    const left = { ...own };
    const keyAt = (title: string, count: number, place?: string) => keyOf([...step, title, count, place]);
    // The changes of a lost worker can alter the facts from which a step makes its tasks. Its first list holds.
    const listKey = keyOf([...step, 'tasks']);
    const listed = () => {
      const counts = new Map<string, number>();
      return tasks.map(({ title }) => keyAt(title, counted(counts, title)));
    };
    const first = own[listKey]?.split(' ');
    const now = first ? listed() : [];
    if (first?.some((key) => own[key] === undefined && !now.includes(key))) throw withoutRest();
    // Until `confirmed` has decided, its changes have not finished: the host may have reverted them since.
    const trialKey = keyOf([...step, 'trial']);
    if (own[trialKey] === BEGUN) throw withoutVerdict();
    const note = (key: string, state: string) => {
      own[key] = state;
      this.#noted += 1;
    };
    return {
      isOver,
      task: async (task, work) => {
        const count = counted(titles, task.title);
        const key = keyAt(task.title, count, task.download && hostname());
        const earlier = left[key];
        const plain = first && keyAt(task.title, count);
        if (plain && now.includes(plain) && !first.includes(plain))
          return { status: 'skipped', changes: [], reason: 'the step did not have it when it began' };
        // The markers on the host say whether a handler of an unfinished step is pending.
        const isFinished =
          (isOver && !task.download) ||
          (earlier !== undefined && earlier !== BEGUN && task.type !== 'handler');
        if (!task.download) keys.push(key);
        if (isFinished)
          return inner.task(
            task,
            async () => ({ status: earlier === CHANGED ? 'changed' : 'ok', changes: [] }),
            true,
          );
        current.set(task, key);
        const outcome = await inner.task(task, work).finally(() => current.delete(task));
        if (task.type === 'confirm') note(trialKey, OK);
        if (outcome.status !== 'ok' && outcome.status !== 'changed') return outcome;
        // A lost worker has made the change that this one finds.
        const isChanged = outcome.status === 'changed' || earlier === BEGUN || earlier === CHANGED;
        note(key, isChanged ? CHANGED : OK);
        this.#changes += Number(isChanged);
        return isChanged ? { ...outcome, status: 'changed' } : outcome;
      },
      applying(task) {
        if (own[listKey] === undefined && tasks.length > 0) note(listKey, listed().join(' '));
        if ('confirmed' in task && task.confirmed) note(trialKey, BEGUN);
        const key = current.get(task);
        // The result of a judged script says whether it has changed something.
        if (key !== undefined && !task.always && task.judge?.hasChanged === undefined) note(key, BEGUN);
      },
      joining(task) {
        if (!current.has(task)) note(keyAt(task.title, (titles.get(task.title) ?? 0) + 1), BEGUN);
      },
      ended: () => {
        for (const key of [listKey, trialKey]) delete own[key];
        note(keyOf(step), OK);
        const isKept = (key: string) => own[key] === CHANGED && this.#changes <= MOST_CHANGES;
        for (const key of keys) if (!isKept(key)) delete own[key];
      },
    };
  }
}

function withoutRest(): PlayError {
  return new PlayError({
    kind: 'failed',
    what: 'its outcome is unknown: its worker was lost in a step, which now makes other tasks from the changed host',
    next: 'check which tasks of the step are missing on the host, then run the playbook again',
  });
}

function withoutVerdict(): PlayError {
  return new PlayError({
    kind: 'failed',
    what: 'its outcome is unknown: its worker was lost or has left within confirmed',
    why: 'the host reverts changes that were not confirmed',
    next: 'run the playbook again',
  });
}

/** Without a record of what has finished, a task that needs a change before an action that has run may undo its work. */
function withoutRecord({ task, isBehind }: Once): AroundStep {
  return {
    task,
    applying() {
      if (!isBehind()) return;
      throw new PlayError({
        kind: 'failed',
        what: 'its outcome is unknown: a worker of an earlier ts-play has come past it, and now it needs a change',
        next: 'check the host, then run the playbook again',
      });
    },
  };
}

function keyOf(parts: readonly unknown[]): string {
  return digest(JSON.stringify(parts)).slice(0, 10);
}
