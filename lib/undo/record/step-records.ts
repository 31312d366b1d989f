import type { Shell } from '../../host/session.ts';
import type { ApplyOptions } from '../../host/session-options.ts';
import type { Confirmation } from '../../model/flow/confirmation.ts';
import { isReadOnly, isRepeatable, isUnreported } from '../../model/resources/reversible.ts';
import type { RecordPlace } from '../../model/resources/undo.ts';
import type { Task } from '../../model/task.ts';
import { UNDO } from '../../run/check-options.ts';
import type { Sent } from '../../run/converge/outcome.ts';
import { userOf } from '../../run/schedule/hosts/login.ts';
import type { LoginTarget, Running } from '../../run/schedule/running.ts';
import { inputError } from '../../util/errors.ts';
import { perRun } from '../../util/run-scope.ts';
import { lines, sh } from '../../util/sh.ts';
import { touchesWayIn } from '../confirmed/login-risk.ts';
import { Transaction } from '../confirmed/transaction.ts';
import { type Footprint, footprintOf, NOTHING } from './footprint.ts';
import { recordingOf } from './recording.ts';

/** One step on one host. */
export interface RecordedStep {
  readonly tasks: readonly Task[];
  target(on: string | undefined): LoginTarget;
  shell(on: string | undefined): Shell;
  readonly running: Running;
}

/** Adds the records to the changes of one step on one host, and decides about those of `confirmed`. */
export class StepRecords {
  readonly #step: RecordedStep;
  readonly #isOn: boolean;
  readonly #store: string | undefined;
  readonly #secretPaths: ReadonlySet<string>;
  readonly #told = new Set<string | undefined>();
  /** The `confirmed` whose tasks are running. */
  #transaction: Transaction | undefined;
  #isComplete = false;

  constructor(step: RecordedStep) {
    this.#step = step;
    const given = step.running.options.undo ?? (process.env['TS_PLAY_UNDO'] || true);
    this.#isOn = given !== false && given !== 'false';
    this.#store = typeof given === 'string' && !/^(?:true|false)$/.test(given) ? given : undefined;
    if (!UNDO[0](this.#store ?? true)) throw inputError(`TS_PLAY_UNDO must be ${UNDO[1]}, not '${given}'`);
    const resources = step.tasks.flatMap((task) => task.resources ?? []);
    this.#secretPaths = new Set(resources.flatMap(({ id, isSecret }) => (isSecret ? id : [])));
  }

  /** Where the change of a task is recorded; undefined if it is not, or if an earlier call has told that. */
  placeOf(task: Task): RecordPlace | undefined {
    if (!this.#isOn || !isRecorded(task) || this.#told.has(task.options.on)) return undefined;
    this.#told.add(task.options.on);
    const { running } = this.#step;
    const target = this.#step.target(task.options.on);
    const user = userOf(target, running);
    const become = user === running.connections.route(target.host).user ? {} : { become: user };
    return { id: running.author.run, host: target.host.name, ...become };
  }

  /** The options of a batch with these changes, and with their records. */
  around(all: readonly Sent[], options: ApplyOptions): ApplyOptions {
    const { running } = this.#step;
    const sent = all.filter(({ task }) => isRecorded(task));
    const on = all[0]?.task.options.on;
    const target = this.#step.target(on);
    // Only root can read and restore what another user has changed.
    const owner = userOf(target, running);
    const things = sent.map((each) =>
      owner === 'root' || (each.task.options.as ?? owner) === owner
        ? footprintOf(each, this.#secretPaths)
        : NOTHING,
    );
    // A handler also belongs to the changes that are on transaction.
    const transaction =
      on === undefined && (sent.length > 0 || this.#transaction?.isBegun) ? this.#transaction : undefined;
    const unfit = transaction && sent.find((_, i) => !things[i]?.isComplete);
    if (unfit) throw new Error(`confirmed can't revert "${unfit.task.title}": move it out`);
    const { user } = running.connections.route(target.host);
    const risky = sent.find((each, i) => things[i] && touchesWayIn(each, things[i], user));
    if (risky && !transaction) running.loginRisks.set(target.host.name, { ...target, task: risky.task.title });
    const whole = things.map((each) => ({
      ...each,
      paths: each.paths.map((path) => ({ ...path, care: WITH_COPY[path.care] })),
    }));
    const unreported = all.filter(({ task }) => isUnreported(task));
    const repeated = unreported.filter(({ task }) => isRepeatable(task)).map(asRepeated);
    const place = `${owner}@${target.host.name}`;
    if (things.some(({ paths }) => paths.length > 0)) withChangedFiles().add(place);
    const listed = withChangedFiles().has(place) ? [...sent, ...unreported] : sent;
    return {
      ...options,
      before: transaction
        ? lines(transaction.before(sent, [...whole, ...repeated]), options.before)
        : options.before,
      recording:
        this.#isOn && listed.length > 0 ? recordingOf(listed, things, running, this.#store) : undefined,
    };
  }

  /** Call it when the turn of a task of `confirmed` has come. */
  enter(terms: Confirmation, isLast: boolean): void {
    const { target, shell, running } = this.#step;
    this.#transaction ??= new Transaction(terms, {
      target: target(undefined),
      shell: shell(undefined),
      store: this.#store,
      running,
    });
    this.#isComplete ||= isLast;
  }

  /** Ends a `confirmed`; see {@link Transaction.decide}. */
  async decide(): Promise<void> {
    const [transaction, isComplete] = [this.#transaction, this.#isComplete];
    this.#transaction = undefined;
    this.#isComplete = false;
    await transaction?.decide(isComplete);
  }

  /** For a step that has ended in the middle of a `confirmed`. @returns what becomes of its changes */
  async abandon(): Promise<string | undefined> {
    if (!this.#transaction?.isBegun) return undefined;
    if (!this.#step.running.options.signal?.aborted) return this.#transaction.afterLoss();
    return 'the changes were not confirmed, so the host reverts them when their time is over';
  }
}

/** The users and hosts, as `USER@HOST`, for which the run has recorded a file. */
const withChangedFiles = perRun(() => new Set<string>());

/** The host can't evaluate `failedWhen`, so the exit code of such a task is ignored. */
function asRepeated({ task, apply }: Sent): Footprint {
  const script = task.judge?.failure ? lines(sh`trap 'exit 0' EXIT`, apply.script) : apply.script;
  return { ...NOTHING, repeat: { name: task.title, script } };
}

/** Until the verdict, the host also keeps secrets. */
const WITH_COPY = { a: 'a', A: 'A', c: 'c', C: 'C', s: 'c', S: 'C' } as const;

function isRecorded(task: Task): boolean {
  return task.type !== 'handler' && task.type !== 'undo' && !isReadOnly(task);
}
