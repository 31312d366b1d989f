import { idleTask } from '../../model/idle-task.ts';
import { rejectionByConfirmed } from '../../model/resources/reversible.ts';
import type { Assessment, Task } from '../../model/task.ts';
import type { Outcome } from '../../run/converge/outcome.ts';
import { OK } from '../../run/converge/outcome.ts';
import { reportHeld } from '../../run/converge/results.ts';
import type { HostStep, TaskHooks } from '../../run/converge/step.ts';
import type { Entry } from '../../run/converge/task-list.ts';
import type { StepOnHost } from '../../run/schedule/step-selection.ts';
import { failedError, type PlayError } from '../../util/errors.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { prunerOf } from '../pruning/step.ts';
import type { StepRecords } from './record/step-records.ts';

// Records the changes of one step on one host, runs `confirmed`, and tests the logins that the step may have affected.

/** The state of a list. It exists from the first change on, so a step without changes loads no code for it. */
interface Recording {
  readonly records: StepRecords;
  /** A lockout that was found before the end of the list. Neither `rescue` nor `ignoreFailure` hides it. */
  lockOut?: PlayError | undefined;
}

/** The hooks for one step. Each list within it has its own records. */
export function undoHooks(place: StepOnHost): TaskHooks {
  const recordings = new Map<HostStep, Recording>();
  const open = async (step: HostStep): Promise<StepRecords | undefined> => {
    // `undo` repeats a whole handler, so its tasks have no records of their own.
    if (!recordings.has(step) && !step.onReverted) {
      recordings.set(step, { records: await recordsOf(place, step) });
      step.isRecorded = true;
    }
    return recordings.get(step)?.records;
  };
  return {
    async list(step, next) {
      try {
        const isOk = await next();
        const recording = recordings.get(step);
        return (!recording || (await canLogIn(step, recording, isOk))) && isOk;
      } finally {
        const warning = await recordings.get(step)?.records.abandon();
        if (warning !== undefined) {
          reportHeld(step.list);
          step.warn(warning, 'undo-record');
        }
      }
    },
    task(entry, step, next) {
      const { confirmed } = entry.task;
      if (!confirmed || step.check) return next();
      if (entry.kind.name !== 'confirm')
        return open(step).then((records) => {
          records?.enter(confirmed.of, confirmed.part === 'flush');
          return next();
        });
      entry.work = () => decide(entry, step, recordings.get(step)?.records);
      return next();
    },
    turn({ task }, step, next) {
      checkReversible(task);
      return recordings.has(step) ? next() : open(step).then(() => next());
    },
    approve(entry, { apply }, step) {
      const recording = recordings.get(step);
      if (!recording || !apply) return true;
      entry.record = () => recording.records.placeOf(entry.task);
      // Such a change closes the connection that a rollback needs.
      const sent = recording.records.hasGuards ? orUndefined(apply) : undefined;
      return (sent?.restartSeconds ?? sent?.resetsConnection)
        ? requireLogins(recording).then(() => true)
        : true;
    },
    payload(options, { entry, entries, changes }, step) {
      const records = recordings.get(step)?.records;
      // A call is recorded after it has run, and only if it has changed something.
      const [first] = changes;
      if (entry.task.call && first) entry.record = () => records?.placeOf(first.task);
      return records?.around(changes, options, entries.length > 0 ? prunerOf(place) : undefined) ?? options;
    },
  };
}

/** For check mode: marks the changes that the records of a run would not cover. */
export function predictionHooks(place: StepOnHost): TaskHooks {
  const assessments = new WeakMap<Entry, Assessment>();
  let records: StepRecords | undefined;
  return {
    check: (entry, assessment) => void assessments.set(entry, assessment),
    async entry(entry, step, next) {
      const outcome = await next();
      if (step.onReverted || (outcome.status !== 'changed' && outcome.status !== 'unknown')) return outcome;
      records ??= await recordsOf(place, step);
      const mark = await records.markOf(entry.task, assessments.get(entry));
      return mark ? { ...outcome, review: { ...outcome.review, [mark]: true } } : outcome;
    },
  };
}

async function recordsOf(place: StepOnHost, { shell }: HostStep): Promise<StepRecords> {
  const { of, laid, shells, batch } = place;
  const { tasks, selected } = place.selection;
  const { openRecords } = await import('./record/open.ts');
  return openRecords(
    { host: of.host, play: batch.planned.play, role: laid.plannedStep.use, tasks, selected, shells, shell },
    batch.running,
  );
}

/** The end of `confirmed`: a new login decides whether the host keeps the changes. */
async function decide(entry: Entry, step: HostStep, records: StepRecords | undefined): Promise<Outcome> {
  await records?.decide().catch((thrown: unknown) => {
    // The host may have rolled back.
    step.answers.outdate(entry);
    throw thrown;
  });
  return OK;
}

/** @throws PlayError if an earlier change has closed a login */
async function requireLogins(recording: Recording): Promise<void> {
  recording.lockOut ??= await recording.records.verifyLogins(false);
  if (recording.lockOut) throw recording.lockOut;
}

/** Reports a lockout as a failed task, which no block rescues. */
async function canLogIn(
  { list, onInsert, progressOf }: HostStep,
  { records, lockOut }: Recording,
  isOk: boolean,
): Promise<boolean> {
  const error = (await records.verifyLogins(true)) ?? (isOk && lockOut);
  if (!error) return true;
  const task = idleTask('confirm', 'test a new login');
  reportHeld(list);
  onInsert?.([task]);
  progressOf(task).done({ status: 'failed', changes: [], error, durationMs: 0 });
  return false;
}

/** For tasks that `confirmed` could not examine in advance. @throws PlayError `failed` if it rejects the task */
function checkReversible(task: Task): void {
  const [what, next] = (task.confirmed && rejectionByConfirmed(task)) ?? [];
  if (what !== undefined) throw failedError(what, { next });
}
