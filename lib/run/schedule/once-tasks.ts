import { isOnceBarrier, isRequiredOnce, type OnceBarrier, OnceKeys } from '../../model/flow/once.ts';
import { continuationTitle } from '../../model/flow/with-result.ts';
import { isHandlerTask } from '../../model/handler.ts';
import { FINISHED_ONCE } from '../../model/results/events.ts';
import { strictFailure } from '../../model/results/strict.ts';
import { isFatal } from '../../model/results/warning-codes.ts';
import type { Task } from '../../model/task.ts';
import { OK, type Outcome } from '../converge/outcome.ts';
import { FINISHED } from '../prepare/steps/omissions.ts';
import type { HostSources } from '../sources/host-sources.ts';
import type { LaidOutStage, PlayBatch } from './play-batch.ts';
import { strictWarn } from './strict-context.ts';

/** The tasks with `once` in one host's step. The first host records their results, and the others wait for them at barriers. */
export function onceTasks(host: string, laid: LaidOutStage, batch: PlayBatch, sources: HostSources) {
  const { stage, tasks, first, whyOmitted } = laid;
  const { running, options, planned } = batch;
  const { onceResults: results } = running;
  const play = running.plays.indexOf(planned);
  /** The key of the step's own result, which applies to the tasks that the first host has not run. */
  const step = [play, planned.roles.findIndex(({ vars }) => vars === stage.owner), stage.index].join();
  const taskKeys = new OnceKeys(step);
  /** By their keys: the tasks whose result includes their follow-up tasks, which have not finished yet. */
  const open = new Map<readonly string[], Task>();
  return { keys: taskKeys, around, end };

  /** Runs any task of the step. @param work gets the outcome of a barrier */
  async function around(task: Task, work: (outcome?: Outcome) => Promise<Outcome>): Promise<Outcome> {
    const own = taskKeys.next(task);
    if (own && isOnceBarrier(task)) return work(await pass(task, own));
    for (const [keys, source] of isHandlerTask(task) ? [] : open)
      if (!task.follows?.includes(continuationTitle(source))) settle(keys, true);
    if (own) open.set(own, task);
    const outcome = await work();
    if (outcome.status === 'failed' && !task.options.ignoreFailure)
      for (const keys of open.keys()) settle(keys, false);
    else if (own && !task.continuation) settle(own, true);
    return outcome;
  }

  /** Records the result of the whole step. */
  function end(isOk: boolean): void {
    if (host !== first) return;
    // After a resume, an earlier run may have finished the tasks that have no result.
    const isResumed = tasks
      .get(first)
      ?.some((task) => [FINISHED, FINISHED_ONCE].includes(whyOmitted(first, task) ?? ''));
    if (isOk && !isResumed) settle([`${step} complete`], true);
    for (const keys of [...open.keys(), [step]]) settle(keys, isOk);
  }

  async function pass({ title, replaces }: OnceBarrier, keys: readonly string[]): Promise<Outcome> {
    if (first === undefined && options.lacksOnceResults) return OK;
    const isKnown = () => results.has(keys[0] ?? '') || results.has(step);
    await sources.context.builds.waitFor(first ?? '', isKnown, host);
    const [own] = keys.flatMap((key) => results.get(key) ?? []);
    const isAbsent = own === undefined && results.has(`${step} complete`);
    if (!isAbsent && (own ?? results.get(step))) return OK;
    if (!isAbsent) sources.failedTasks.push(replaces);
    // Check mode changes nothing that a host could depend on, and a play's `undo` must finish.
    if (running.options.check || play < 0 || !isRequiredOnce(replaces)) return OK;
    const text = isAbsent
      ? 'runs only once, but the first host has not run it: give every host the task, or move it to a play for the hosts that need it'
      : 'runs only once, and has not succeeded on the first host';
    if (isFatal('failed-once', running.options.strict, stage.use))
      return { status: 'failed', changes: [], error: strictFailure(`this task ${text}`, 'failed-once') };
    const warn = strictWarn(running, stage.use);
    warn(`"${title}" ${text}; without strict, the other hosts continue`, 'failed-once');
    return OK;
  }

  function settle(keys: readonly string[], isOk: boolean): void {
    open.delete(keys);
    for (const key of keys) results.set(key, isOk);
    sources.context.builds.wake();
  }
}
