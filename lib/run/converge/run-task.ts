import type { Kind } from '../../model/kinds/kind.ts';
import { attempts } from '../../util/attempts.ts';
import { asPlayError } from '../../util/errors.ts';
import { failInBlock } from './blocks.ts';
import { predictChange } from './change.ts';
import { withPending } from './failures.ts';
import { withFullDisks } from './full-disks.ts';
import { action } from './kinds/action.ts';
import { call } from './kinds/call.ts';
import { download } from './kinds/download.ts';
import { flush } from './kinds/flush.ts';
import { handler } from './kinds/handler.ts';
import { inProcess } from './kinds/in-process.ts';
import { message } from './kinds/message.ts';
import { state } from './kinds/state.ts';
import { wait } from './kinds/wait.ts';
import { EXCLUDED, OK, type Outcome, skipped, type TaskOutcome } from './outcome.ts';
import { pendingBefore } from './pending-handlers.ts';
import { recordWrite, withCurrentSources } from './sources.ts';
import type { HostStep, Runner } from './step.ts';
import type { Entry } from './task-list.ts';
import { endTemporaryState } from './temporary-states.ts';

type Runners = { readonly [Name in Kind['name']]: Runner<Name> };

/** The end of `confirmed`. In a run, its feature has the work. */
const confirm: Runner = { predict: predictChange, apply: () => OK };

const RUNNERS: Runners = { state, action, call, wait, download, message, handler, flush, confirm, inProcess };

/** Runs a task of any kind, with the options that all tasks have. */
export async function runTask(entry: Entry, step: HostStep): Promise<TaskOutcome> {
  const { task } = entry;
  if (!entry.isSelected) return { ...skipped(step.whySkipped(task) ?? EXCLUDED), durationMs: 0 };
  const started = performance.now();
  let hasRun = false;
  const work = async () => {
    const own = await runWithRetries(entry, step);
    hasRun = true;
    recordWrite(entry, step, own);
    return own;
  };
  const outcome = await step.hooks.task(entry, step, work);
  // An executor may repeat the outcome of an earlier attempt.
  if (!hasRun) recordWrite(entry, step, outcome);
  const durationMs = Math.round(performance.now() - started);
  endTemporaryState(task, outcome.status);
  if (outcome.status !== 'failed') return { ...outcome, durationMs };
  return {
    ...outcome,
    status: task.options.ignoreFailure ? 'ignored' : failInBlock(outcome.error, step),
    durationMs,
  };
}

async function runWithRetries(entry: Entry, step: HostStep): Promise<Outcome> {
  const { title, options } = entry.task;
  const { attempts: limit = 1, delay = 0 } = options.retry ?? {};
  let outcome = await runOnce(entry, step);
  if (outcome.status === 'failed' && !step.check)
    for await (const attempt of attempts({ pause: delay, signals: [step.signal] })) {
      if (attempt > 1) {
        step.answers.outdate(entry);
        step.answers.dropAfterChange();
        outcome = await runOnce(entry, step);
      }
      if (outcome.status !== 'failed' || attempt >= limit) break;
      entry.progress.applied();
      step.warn(
        `"${title}" failed: ${outcome.error?.what}; attempt ${attempt + 1} of ${limit} begins in ${delay} s`,
        'retry',
      );
    }
  return entry.reply ? { ...outcome, reply: entry.reply } : outcome;
}

async function runOnce(entry: Entry, step: HostStep): Promise<Outcome> {
  const { task, kind } = entry;
  const runner: Runner = RUNNERS[kind.name];
  entry.reply = null;
  try {
    if (step.check)
      return await withCurrentSources(entry, step, entry.work ?? (async () => runner.predict(entry, step)));
    return await withCurrentSources(entry, step, entry.work ?? (async () => runner.apply(entry, step)));
  } catch (thrown) {
    const error = asPlayError(thrown, 'failed', { task: task.title });
    if (error.kind !== 'failed') throw error;
    if (step.check) return step.prediction.failed(task, error);
    return {
      status: 'failed',
      changes: [],
      error: withPending(await withFullDisks(error, task, step), pendingBefore(entry, step.list), task),
    };
  }
}
