// An attempt begins at the first task of its part. But a task that has finished must not run again: `file` absent would remove
// what a later action has written. So each attempt stores how far its hosts have come, before it begins the next change.

import { hostname } from 'node:os';
import { isHandlerTask } from '../../../model/handler.ts';
import type { Task } from '../../../model/task.ts';
import { replyOf } from '../../../run/converge/continuation.ts';
import { CONTROLLER } from '../../../run/prepare/hosts-of.ts';
import { counted } from '../../../util/counted.ts';
import { failedError, type PlayError } from '../../../util/errors.ts';
import { digest } from '../fingerprint.ts';
import { checkpointLimit } from '../protocol.ts';
import type { Attempt } from './attempt.ts';
import { Batches, failedBefore } from './batches.ts';
import type { Once } from './once.ts';
import { Replies } from './replies.ts';
import type { RunTask, StepCheckpoint, StepPlace } from './step-checkpoint.ts';
import { Verdicts } from './verdicts.ts';

/** A step or a task has finished without a change; a task has changed something, or is about to. */
const [OK, CHANGED, BEGUN] = ['o', 'c', 'b'];
/** Changes of finished steps are kept, to show them if their events were lost: one for this many bytes of the checkpoint's limit. */
const BYTES_PER_CHANGE = 95;

type Outcome = Awaited<ReturnType<RunTask>>;
const NEW_TASK: Outcome = {
  status: 'skipped',
  changes: [],
  reason: 'the step did not have it when it began',
};

/** Keeps the attempts of an activity from repeating what has finished on a host. */
export class Finished {
  readonly batches: Batches;
  readonly verdicts: Verdicts;
  readonly #attempt: Attempt;
  readonly #replies: Replies;
  /** The hosts that have failed because a reply is lost. Their `undo`, and plays with `always`, may follow. */
  readonly #refused = new Set<string>();
  readonly #hosts: Record<string, Record<string, string>>;
  readonly #steps = new Map<string, number>();
  /** The hosts on which a worker of an earlier release has run an action. It has not stored what came before. */
  readonly #unknown: ReadonlySet<string>;
  #changes: number;
  /** How many notes were made, and how many of them the server has. */
  #noted = 0;
  #stored = 0;

  /** @param sharesResults whether a callback of `withResult` may set a variable that other hosts read */
  constructor(attempt: Attempt, sharesResults = true) {
    this.#attempt = attempt;
    this.#replies = new Replies(attempt.checkpoint, attempt.share, sharesResults);
    const onNote = () => {
      this.#noted += 1;
    };
    this.batches = new Batches(attempt.checkpoint, this.#replies, onNote);
    this.verdicts = new Verdicts(attempt.checkpoint, onNote);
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
    this.verdicts.settle();
    const noted = this.#noted;
    if (this.#stored >= noted) return;
    if (await this.#attempt.save()) this.#stored = Math.max(this.#stored, noted);
    await this.#attempt.fence();
  }

  /**
   * @param inner knows the outcomes of actions and of tasks that have failed
   * @param tasks grows by those of `withResult`
   * @throws PlayError if the step can't continue as it would have with the earlier attempt
   */
  around({ play, role, host, branch }: StepPlace, inner: Once, tasks: readonly Task[] = []): StepCheckpoint {
    if (this.#unknown.has(host)) return withoutRecord(inner);
    const own = this.#hosts[host] ?? {};
    this.#hosts[host] = own;
    const name = [play, role, branch].join('\n');
    // The files of a worker are not those of the next one, unless that is on the same machine.
    const step = [name, counted(this.#steps, `${host}\n${name}`), host === CONTROLLER.name && hostname()];
    const isOver = own[keyOf(step)] !== undefined;
    const replies = this.#replies;
    const prefix = `${this.batches.prefix(play, host)} ${keyOf(step)}`;
    if (!isOver) this.#refuseRest(play, host, prefix);
    const titles = new Map<string, number>();
    const keys: string[] = [];
    const current = new Map<Task, string>();
    const left = { ...own };
    const keyAt = (title: string, count: number, place?: string) => keyOf([...step, title, count, place]);
    // The changes of a lost worker can alter the facts from which a step makes its tasks. Its first list holds.
    const listKey = keyOf([...step, 'tasks']);
    const initial = [...tasks];
    const listed = () => {
      const counts = new Map<string, number>();
      return initial.map(({ title }) => keyAt(title, counted(counts, title)));
    };
    const first = own[listKey]?.split(' ');
    const now = first ? listed() : [];
    // A task that has begun may be missing because of its own change, but not if another task has replaced it.
    const hasNewTask = now.some((key) => !first?.includes(key));
    const isOpen = (key: string) => own[key] === undefined || (own[key] === BEGUN && hasNewTask);
    if (first?.some((key) => isOpen(key) && !now.includes(key))) throw withoutRest();
    // Until `confirmed` has decided, its changes have not finished: the host may have reverted them since.
    const trialKey = keyOf([...step, 'trial']);
    if (own[trialKey] === BEGUN) throw withoutVerdict();
    const note = (key: string, state: string) => {
      own[key] = state;
      this.#noted += 1;
    };
    // What has run in a step that has failed is known, so all other work would be new.
    const failedKey = keyOf([...step, 'failed']);
    const hasFailed = own[failedKey] !== undefined;
    // The function of `withResult` may read the host, too.
    let continued: { key: string; from: number } | undefined;
    const compareAdded = () => {
      if (continued === undefined) return;
      const key = keyOf([continued.key, 'added']);
      const added = keyOf(tasks.slice(continued.from).map(({ title }) => title));
      continued = undefined;
      if (hasFailed && left[key] === undefined) throw failedBefore(host);
      if ((left[key] ?? added) !== added) throw withoutRest();
      keys.push(key);
      note(key, added);
    };
    return {
      isOver: isOver && replies.isLost(prefix),
      task: async (task, work) => {
        compareAdded();
        const count = counted(titles, task.title);
        const key = keyAt(task.title, count, task.download && hostname());
        const earlier = left[key];
        const plain = first && keyAt(task.title, count);
        if (plain && now.includes(plain) && !first.includes(plain)) return NEW_TASK;
        const reply = task.continuation && replies.earlier(`${prefix} ${key}`);
        if (task.continuation && isOver && !reply && !replies.isLost(prefix) && !task.download)
          return NEW_TASK;
        const withReply = (outcome: Outcome): Outcome => {
          if (task.continuation && !isOver) continued = { key, from: tasks.length };
          return reply && !outcome.reply ? { ...outcome, reply } : outcome;
        };
        // The markers on the host say whether a handler of an unfinished step is pending.
        const isFinished =
          (isOver && !task.download) ||
          (earlier !== undefined && earlier !== BEGUN && (!isHandlerTask(task) || hasFailed));
        if (!task.download) keys.push(key);
        const repeat = async () => ({ status: earlier === CHANGED ? 'changed' : 'ok', changes: [] }) as const;
        if (isFinished) return withReply(await inner.task(task, repeat, true));
        const keeping = async () => {
          if (hasFailed) throw failedBefore(host);
          const done = await work();
          // If a lost worker has made the change, only that has seen the reply.
          const isKnown = done.reply !== undefined || earlier === undefined;
          if (task.continuation && isKnown && done.status !== 'skipped')
            replies.keep(`${prefix} ${key}`, storedReply(task, done));
          return done;
        };
        current.set(task, key);
        const outcome = withReply(await inner.task(task, keeping).finally(() => current.delete(task)));
        if (task.confirmed?.part === 'decide') note(trialKey, OK);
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
        // The result of an evaluated script says whether it has changed something.
        if (key !== undefined && !task.always && task.judge?.hasChanged === undefined) note(key, BEGUN);
      },
      joining(task) {
        if (!current.has(task)) note(keyAt(task.title, (titles.get(task.title) ?? 0) + 1), BEGUN);
      },
      ended: (isOk) => {
        replies.passed(prefix);
        if (!isOk) return isOver ? undefined : note(failedKey, OK);
        compareAdded();
        if (hasFailed) throw failedBefore(host);
        for (const key of [listKey, trialKey]) delete own[key];
        note(keyOf(step), OK);
        replies.finish(prefix);
        const isKept = (key: string) =>
          own[key] === CHANGED && this.#changes * BYTES_PER_CHANGE <= checkpointLimit(this.#attempt.share);
        for (const key of keys) if (!isKept(key)) delete own[key];
      },
    };
  }

  /** @throws PlayError if a host must not begin or continue a step that has not finished */
  #refuseRest(play: string, host: string, prefix: string): void {
    this.batches.refuseDropped(play, host);
    if (!this.#replies.isLost(prefix) || this.#refused.has(host)) return;
    this.#refused.add(host);
    throw failedError(
      'its outcome is unknown: a result of withResult was lost with its worker, and later tasks may depend on it',
      {
        why: 'it had a secret, was too large, is encrypted for another worker, or its host or its task is gone',
        next: 'check what is left to do, then run the playbook again; give all workers the same TS_PLAY_HASH_KEY',
      },
    );
  }
}

function withoutRest(): PlayError {
  return failedError(
    'its outcome is unknown: its worker was lost in a step, which now makes other tasks from the changed host',
    { next: 'check which tasks of the step are missing on the host, then run the playbook again' },
  );
}

function withoutVerdict(): PlayError {
  return failedError('its outcome is unknown: its worker was lost or has left within confirmed', {
    why: 'the host reverts changes that were not confirmed',
    next: 'run the playbook again',
  });
}

/** Without a record of what has finished, a task that needs a change before an action that has run may undo its work. */
function withoutRecord({ task, isBehind }: Once): StepCheckpoint {
  return {
    task,
    applying() {
      if (!isBehind()) return;
      throw failedError(
        'its outcome is unknown: a worker of an earlier ts-play has come past it, and now it needs a change',
        { next: 'check the host, then run the playbook again' },
      );
    },
  };
}

function keyOf(parts: readonly unknown[]): string {
  return digest(JSON.stringify(parts)).slice(0, 10);
}

/** The reply that a later attempt gives to `withResult`. Secret output is never stored. */
function storedReply(task: Task, outcome: Outcome): Outcome['reply'] {
  if (task.hasSecretOutput && outcome.reply) return undefined;
  return task.call ? outcome.reply : replyOf(outcome);
}
