import type { ApplyOptions } from '../../../host/session-options.ts';
import type { Confirmation } from '../../../model/flow/confirmation.ts';
import { handlerTasks } from '../../../model/flow/task-handler.ts';
import { isHandlerTask } from '../../../model/handler.ts';
import { isReadOnly, isRepeatable, isReversible, isUnreported } from '../../../model/resources/reversible.ts';
import type { RecordPlace } from '../../../model/resources/undo.ts';
import type { Assessment, Task, TaskChange } from '../../../model/task.ts';
import { hasTrait } from '../../../model/type-traits.ts';
import type { PlayError } from '../../../util/errors.ts';
import { perRun } from '../../../util/run-scope.ts';
import { lines, sh } from '../../../util/sh.ts';
import { knownHandlers } from '../../pruning/block.ts';
import { LoginGuard, replaceLogin } from '../confirmed/login-guard.ts';
import { canAffectLogin, isGuarded } from '../confirmed/login-risk.ts';
import { Transaction } from '../confirmed/transaction.ts';
import type { HostLogin, RecordedStep, RecordSource } from '../recorded-step.ts';
import { capacityOf } from './capacity.ts';
import { type Entry, entryOf, isUndo, randomId } from './entry.ts';
import {
  type AssessedTask,
  type Footprint,
  footprintOf,
  losesContent,
  secretPathsOf,
  UNKNOWN,
} from './footprint.ts';
import { continuationOf, isRolling, recordingOf } from './recording.ts';

/** The users and hosts, as `USER@HOST`, for which the run has recorded a file. */
const withChangedFiles = perRun(() => new Set<string>());

/** Adds the records to the changes of one step on one host, and runs the transactions of `confirmed`. */
export class StepRecords {
  readonly #step: RecordedStep;
  readonly #secretPaths: ReadonlySet<string>;
  readonly #announced = new Set<string | undefined>();
  #phase = randomId();
  /** The `confirmed` whose tasks are running. */
  #transaction: Transaction | undefined;
  #isComplete = false;
  #login: Confirmation['login'];
  /** By the `on` of their tasks. */
  readonly #guards = new Map<string | undefined, LoginGuard>();

  constructor(step: RecordedStep) {
    this.#step = step;
    this.#secretPaths = secretPathsOf(step.tasks);
  }

  /** Whether a change may have affected a login. */
  get hasGuards(): boolean {
    return this.#guards.size > 0;
  }

  /** Where the change of a task is recorded; undefined if it is not recorded, or if an earlier call returned that location. */
  placeOf(task: Task): RecordPlace | undefined {
    const { on } = task.options;
    if (!this.#step.setting || !isRecorded(task) || this.#announced.has(on)) return undefined;
    this.#announced.add(on);
    const { name, user, loginUser, isPlayLogin, isPosixOnly } = this.#step.host(on);
    if (isPosixOnly) return undefined;
    return {
      id: this.#step.author.run,
      host: name,
      ...((isPlayLogin || user !== loginUser) && { become: user }),
      ...(isRolling(this.#step) && { isRolling: true }),
      ...([task, ...this.#step.tasks].some((each) => knownHandlers(each).some(handlerTasks)) && {
        hasTaskHandlers: true,
      }),
    };
  }

  /**
   * What check mode says about a change that `undo` would not reverse. The setting `undo` has its own mark, because a plan may be
   * applied with another one.
   * @param assessment missing if check mode could not assess the task
   */
  async markOf(
    task: Task,
    assessment: Assessment | undefined,
  ): Promise<'irreversible' | 'unrecorded' | undefined> {
    if (!isRecorded(task) || hasTrait(task, 'isBookkeeping')) return undefined;
    const host = this.#step.host(task.options.on);
    if (host.isPosixOnly) return 'irreversible';
    const declared = { leaves: () => task.resources ?? [] };
    const footprint = this.#footprintOf({ task, assessment: assessment ?? declared }, host);
    const hasScope = (scopes: string) => footprint.paths.some(({ scope }) => scopes.includes(scope));
    const mayLose = !assessment || losesContent(assessment.changes);
    const isCovered = assessment ? footprint.isComplete && !(mayLose && hasScope('sS')) : isReversible(task);
    if (isCovered && ((mayLose && hasScope('cC')) || hasScope('A'))) {
      if (!this.#step.setting) return 'unrecorded';
      return (await capacityOf(host).holds(footprint, this.#step, task.options.on))
        ? undefined
        : 'irreversible';
    }
    capacityOf(host).add(footprint);
    return isCovered ? undefined : 'irreversible';
  }

  /** The options of a payload with these changes, and with their records. */
  around(changes: readonly TaskChange[], options: ApplyOptions, source?: RecordSource): ApplyOptions {
    const on = changes[0]?.task.options.on;
    const host = this.#step.host(on);
    if (host.isPosixOnly) return options;
    if (changes.some(({ task }) => isHandlerTask(task))) this.#phase = randomId();
    const tasks = changes
      .filter(({ task }) => isChange(task) || isUnreported(task))
      .map((change) => ({
        ...change,
        ...(isUnreported(change.task) ? asRepeated(change) : this.#footprintOf(change, host)),
      }));
    const entry = entryOf(tasks, this.#step.tasks, this.#phase);
    const recorded = { ...options, recording: this.#recordingOf(withRecords(entry, source), host) };
    const changing = tasks.filter(({ task }) => isChange(task));
    const transaction = on === undefined ? this.#transaction : undefined;
    if (transaction && (changing.length > 0 || transaction.isBegun))
      return transaction.around(entry, recorded);
    if (this.#step.guardsLogins && !isUndo(entry)) {
      const handlers = changes.flatMap((each) => (isHandlerTask(each.task) ? { ...each, ...UNKNOWN } : []));
      const guarded = [...changing, ...handlers].filter((each) =>
        isGuarded(each, host.loginUser, this.#step.isSelfContained),
      );
      if (guarded.length === 0) return recorded;
      const guard = this.#guards.getOrInsertComputed(on, () => new LoginGuard(this.#step, on));
      return { ...options, recording: guard.around(guarded, this.#phase, recorded.recording) };
    }
    const risky = changing.find((change) => canAffectLogin(change, host.loginUser));
    if (risky && !this.#step.isLockOutAllowed) host.verifyAtEnd(risky.task.title);
    return recorded;
  }

  /** Call it before each task of `confirmed`. */
  enter(confirmation: Confirmation, isLast: boolean): void {
    this.#transaction ??= new Transaction(confirmation, this.#step);
    this.#isComplete ||= isLast;
    this.#login = confirmation.login;
  }

  /** Ends a `confirmed`; see {@link Transaction.decide}. */
  async decide(): Promise<void> {
    const [transaction, isComplete] = [this.#transaction, this.#isComplete];
    this.#transaction = undefined;
    this.#isComplete = false;
    await transaction?.decide(isComplete);
    if (!transaction?.isBegun || !isComplete) return;
    if (this.#login) replaceLogin(this.#step.host(), this.#login);
    await this.#guards.get(undefined)?.close();
  }

  /**
   * Tests the logins that the step may have affected, and restores those that fail.
   * @param isFinal false if the step continues, because a pending handler may still activate a change
   * @returns the first failure
   */
  async verifyLogins(isFinal: boolean): Promise<PlayError | undefined> {
    const errors = [];
    // Within `confirmed`, the login may be changing on purpose.
    for (const guard of this.#transaction?.isBegun ? [] : this.#guards.values()) {
      errors.push(await guard.verify());
      if (isFinal) await guard.close();
    }
    return errors.find(Boolean);
  }

  /** For a step that has ended in the middle of a `confirmed`. @returns what happens to its changes */
  async abandon(): Promise<string | undefined> {
    for (const guard of this.#guards.values()) guard.abandon();
    if (!this.#transaction?.isBegun) return undefined;
    if (!this.#step.signal?.aborted) return this.#transaction.afterLoss();
    return 'the changes were not confirmed, so the host reverts them when its timer expires';
  }

  #footprintOf(change: AssessedTask, { user }: HostLogin): Footprint {
    const { task } = change;
    // Only root can read and restore what another user has changed.
    const isReadable = user === 'root' || (task.options.as ?? user) === user;
    try {
      return isReadable ? footprintOf(change, this.#secretPaths) : UNKNOWN;
    } catch (thrown) {
      // A record must not fail a run, unless the change depends on it.
      if (task.confirmed) throw thrown;
      return UNKNOWN;
    }
  }

  #recordingOf(entry: Entry, { user, name }: HostLogin): ApplyOptions['recording'] {
    const owner = `${user}@${name}`;
    if (entry.paths.length > 0) withChangedFiles().add(owner);
    if (!this.#step.setting) return undefined;
    if (entry.tasks.some(({ task }) => isRecorded(task))) return recordingOf(entry, this.#step, name);
    if (!entry.tasks.some(({ task }) => isUnreported(task))) return undefined;
    return withChangedFiles().has(owner)
      ? recordingOf(entry, this.#step, name)
      : continuationOf(entry, this.#step, name);
  }
}

function withRecords(entry: Entry, source?: RecordSource): Entry {
  const tasks = entry.tasks.map((each) => {
    const covered = each.isComplete ? (each.edits ?? [each]) : [];
    const records = covered.flatMap(({ task, assessment }) => source?.newRecords(task, assessment) ?? []);
    const paths = records.map((path) => ({ path, scope: 'c', follows: false }) as const);
    return { ...each, paths: [...each.paths, ...paths] };
  });
  return { ...entry, tasks, paths: tasks.flatMap(({ paths }) => paths) };
}

/** The host can't evaluate `failedWhen`, so the exit code of such a task is ignored. */
function asRepeated({ task, apply }: TaskChange): Footprint {
  if (!isRepeatable(task)) return UNKNOWN;
  const script = lines(
    task.hasSecretOutput && sh`exec >/dev/null 2>&1`,
    task.judge?.failure && sh`trap 'exit 0' EXIT`,
    apply.script,
  );
  return { paths: [], values: [], isComplete: true, repeat: { name: task.title, script } };
}

function isChange(task: Task): boolean {
  return !isHandlerTask(task) && !isReadOnly(task);
}

function isRecorded(task: Task): boolean {
  return isChange(task) && !hasTrait(task, 'isUndo');
}
