import { SERIES_SECONDS } from '../../../host/batch.ts';
import type { ApplyOptions } from '../../../host/session-options.ts';
import type { Called, CallMode } from '../../../model/call.ts';
import { notified } from '../../../model/handler.ts';
import { isReadOnly } from '../../../model/resources/reversible.ts';
import type { Change, Task } from '../../../model/task.ts';
import type { StepRecords } from '../../../undo/record/step-records.ts';
import { reasonOf } from '../../../util/errors.ts';
import { lines, sh } from '../../../util/sh.ts';
import type { StepParts } from '../assessor.ts';
import { failed } from '../failures.ts';
import type { Sent, TaskOutcome } from '../outcome.ts';
import { checkCalls } from './checked-calls.ts';
import { type Member, type Members, membersFrom } from './members.ts';
import { SentCalls } from './sent-calls.ts';

type Outcome = Omit<TaskOutcome, 'durationMs'>;

const RUN: readonly Change[] = [{ what: 'run' }];

/** What calls share with the other tasks of their step. */
export interface CallsStep extends StepParts {
  isNext(task: Task): boolean;
  notifiedBy(task: Task): void;
  records(): Promise<StepRecords | undefined>;
}

/** Runs the calls of one host's step. Adjacent ones share a round trip. */
export class Calls {
  readonly #step: CallsStep;
  #sent: SentCalls | undefined;
  /** Answers in check mode that no task has taken yet. */
  #checked: (readonly [Member | undefined, string])[] = [];

  constructor(step: CallsStep) {
    this.#step = step;
  }

  /** @throws PlayError `failed` if the call has failed */
  async run(member: Member): Promise<Outcome> {
    const { task } = member;
    const { check, confirm, isPlanned, turns } = this.#step.options;
    if (check) return this.#predict(member);
    if (task.confirmed && !isReadOnly(task))
      throw new Error(`confirmed can't revert "${task.title}": move it out`);
    if (!isSame(this.#sent?.next, member) && !this.#isAllowed(task)) {
      // The plan has no change for it, so it must not run. If it would make one now, `confirm` refuses.
      const now = isPlanned ? await this.#check(member, (later) => !this.#isAllowed(later)) : undefined;
      if (now && now.changes.length === 0 && now.skipped === undefined) return { status: 'ok', changes: [] };
      if ((await confirm?.(task, RUN)) === false)
        return { status: 'skipped', changes: [], reason: 'not confirmed' };
    }
    const key = task.options.oneAtATime;
    const { reply, changes, skipped } = await (key === undefined
      ? this.#make(member)
      : turns.take(key, () => this.#make(member)));
    const verdict = task.options.retry?.until?.(reply) ?? true;
    if (verdict !== true) throw failed('the condition of retry.until is false', { why: verdict });
    if (changes.length > 0) return { status: 'changed', changes };
    return skipped === undefined
      ? { status: 'ok', changes }
      : { status: 'skipped', changes, reason: skipped };
  }

  #isAllowed(task: Task): boolean {
    const { confirm, isConfirmed = () => confirm === undefined } = this.#step.options;
    return isReadOnly(task) || isConfirmed(task, RUN);
  }

  async #predict(member: Member): Promise<Outcome> {
    const { task } = member;
    const { prediction, options } = this.#step;
    const { changes, skipped } = await this.#check(member, () => true);
    if (skipped !== undefined) return prediction.unknown(task, skipped);
    const outcome = prediction.of(task, { changes });
    const basis = outcome.status === 'changed' && options.basis?.(sentOf(member).assessment, task);
    return basis ? { ...outcome, basis } : outcome;
  }

  async #check(member: Member, canJoin: (task: Task) => boolean): Promise<Called<Change>> {
    if (!isSame(this.#checked[0]?.[0], member)) {
      await this.#step.answers.endSeries();
      const members = this.#membersFrom(member, canJoin);
      const shell = this.#step.options.shell(member.task.options.on);
      const answers = await checkCalls(members, this.#mode(member, true), shell);
      this.#checked = answers.map((answer, i) => [members[i], answer]);
    }
    return this.#take(member, member.call.read(this.#checked.shift()?.[1] ?? '', true));
  }

  async #make(member: Member): Promise<Called<Change>> {
    const { progress, onApply } = this.#step.options;
    progress.applying(member.index);
    onApply?.(member.task, sentOf(member).apply);
    for (;;) {
      const called = await this.#answer(member);
      if (called) return this.#take(member, called);
    }
  }

  /** Undefined if the script that has the call has ended before it. */
  async #answer(member: Member): Promise<Called<Change> | undefined> {
    const sent = this.#sent && isSame(this.#sent.next, member) ? this.#sent : await this.#send(member);
    const own = sent.next ?? member;
    let [isTouched, goesOn] = [true, false];
    try {
      const answer = await sent.take(own);
      const called = answer === undefined ? undefined : own.call.read(answer, false);
      isTouched = called?.failure ? !called.isUnstarted : Boolean(called?.changes.length);
      goesOn = called !== undefined && called.failure === undefined && sent.next !== undefined;
      return called;
    } finally {
      if (isTouched) {
        sent.touched.add(own);
        this.#step.notifiedBy(own.task);
      }
      // If its end is not known, it stays: its other calls must fail, and not be sent again.
      if (!goesOn && (await sent.hasEnded())) await this.#settle(sent, own);
    }
  }

  async #send(first: Member): Promise<SentCalls> {
    const { answers, markers, options } = this.#step;
    await answers.endSeries();
    // After a lost connection, a change can be followed only if an earlier batch has seen the host's boot.
    if (options.changes(first.task.options.on) === 0) await answers.of(first.index);
    const members = this.#membersFrom(first, (task) => this.#isAllowed(task));
    const marks = members.flatMap(({ task }) => markers.before(task) ?? []);
    this.#sent = new SentCalls(members, this.#mode(first, false), answers, {
      before: marks.length > 0 ? lines(...marks) : undefined,
      onLine: (stream, line) => options.progress.line(first.index, stream, line),
    });
    return this.#sent;
  }

  /** Takes back the handlers of the calls that have changed nothing, and records the others for undo. */
  async #settle({ members, touched }: SentCalls, { index, task }: Member): Promise<void> {
    const { answers, markers, options } = this.#step;
    this.#sent = undefined;
    const idle = members.filter((each) => !touched.has(each) && notified(each.task).length > 0);
    const script = lines(sh`:`, ...idle.map((each) => markers.withdraw(each.task)));
    const plain: ApplyOptions = { title: task.title, apply: { script }, onLine() {} };
    const changed = [...touched].map(sentOf);
    const records = changed.length > 0 ? await this.#step.records() : undefined;
    const whole = records?.around(changed, plain) ?? plain;
    if (idle.length === 0 && whole.recording === undefined) return;
    const place = changed[0] && records?.placeOf(changed[0].task);
    if (place) {
      options.progress.applied(index);
      options.progress.applying(index, place);
    }
    // The results of the calls hold in any case. If the host is lost, its next task finds that.
    const reply = await answers.change(index, index + 1, whole).catch(reasonOf);
    if (idle.length > 0 && (typeof reply === 'string' || reply.code !== 0))
      options.progress.warn(
        `the handlers of "${idle[0]?.task.title}" stay pending, although it has changed nothing: ${typeof reply === 'string' ? reply : reply.stderr}`,
      );
  }

  #take({ index, task }: Member, called: Called<Change>): Called<Change> {
    const { progress } = this.#step.options;
    const { reply, warnings, failure } = called;
    this.#step.replies.set(task, reply);
    for (const text of warnings) progress.warn(`"${task.title}": ${text}`);
    if (failure) throw failed(failure.what, failure);
    if (reply.stderr) for (const line of reply.stderr.split('\n')) progress.line(index, 'stderr', line);
    return called;
  }

  /** An executor must know of each call that it begins, so there each has its own round trip. */
  #membersFrom(first: Member, canJoin: (task: Task) => boolean): Members {
    const { tasks, isNext, options } = this.#step;
    return options.around && !options.check ? [first] : membersFrom(first, tasks, isNext, canJoin);
  }

  #mode({ task }: Member, isCheck: boolean): CallMode {
    const { hasDiffs = false, hostOf } = this.#step.options;
    return { isCheck, hasDiffs, seconds: SERIES_SECONDS, needs: [], host: hostOf?.(task) };
  }
}

function isSame(one: Member | undefined, other: Member): boolean {
  return one?.index === other.index && one.task === other.task;
}

/** The change of a call by itself, which identifies it in plans and journals. */
function sentOf({ task }: Member): Sent {
  const assessment = task.assess({ code: 0, stdout: '', stderr: '' }, []);
  return { task, assessment, apply: assessment.apply() };
}
