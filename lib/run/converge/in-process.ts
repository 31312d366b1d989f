import type { InProcessTask } from '../../model/in-process.ts';
import { asPlayError, PlayError } from '../../util/errors.ts';
import type { ConvergeOptions } from './converge.ts';
import type { TaskOutcome } from './outcome.ts';

type Options = Pick<ConvergeOptions, 'check' | 'selected' | 'whyOmitted' | 'confirm' | 'progress'>;

/** Runs the tasks in order. @returns false if one has failed */
export async function convergeInProcess(tasks: readonly InProcessTask[], options: Options): Promise<boolean> {
  for (const [index, task] of tasks.entries()) {
    const started = performance.now();
    const outcome = await outcomeOf(task, options);
    options.progress.done(index, { ...outcome, durationMs: Math.round(performance.now() - started) });
    if (outcome.status === 'failed') return false;
  }
  return true;
}

async function outcomeOf(task: InProcessTask, options: Options): Promise<Omit<TaskOutcome, 'durationMs'>> {
  const skipped = (reason: string) => ({ status: 'skipped', changes: [], reason }) as const;
  if (!options.selected(task))
    return skipped(options.whyOmitted?.(task) ?? 'excluded by --tags or --skip-tags');
  try {
    const changes = task.inProcess.diff();
    if (changes.length === 0) return { status: 'ok', changes };
    if (options.check) return { status: 'changed', changes };
    if ((await options.confirm?.(task, changes)) === false) return skipped('not confirmed');
    task.inProcess.apply();
    return { status: 'changed', changes };
  } catch (thrown) {
    const error = asPlayError(thrown, 'failed', { task: task.title });
    if (error.kind === 'aborted') throw error;
    return { status: 'failed', changes: [], error: new PlayError({ ...error.toTrouble(), kind: 'failed' }) };
  }
}
