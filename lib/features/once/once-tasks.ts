import { behindBarrier, isOnceBarrier, type OnceBarrier } from '../../model/flow/once.ts';
import { continuationTitle, isSharedOnce } from '../../model/flow/with-result.ts';
import { isHandlerTask } from '../../model/handler.ts';
import { FINISHED_ONCE, PERFORMED_ONCE } from '../../model/results/events.ts';
import { maskOutput } from '../../model/secret-output.ts';
import type { ScriptResult, Task } from '../../model/task.ts';
import { failed } from '../../run/converge/failures.ts';
import { OK, type Outcome, unknown } from '../../run/converge/outcome.ts';
import type { TaskHooks } from '../../run/converge/step.ts';
import type { Entry } from '../../run/converge/task-list.ts';
import { inOrder } from '../../run/prepare/pace.ts';
import type { OnceRecords } from '../../run/schedule/once-records.ts';
import { stepKey } from '../../run/schedule/once-records.ts';
import type { StepOnHost } from '../../run/schedule/step-selection.ts';
import { PlayError } from '../../util/errors.ts';
import { someOf } from '../../util/text/some-of.ts';
import { strictFailure } from '../../validation/rules/strict.ts';
import { earlierRuns, keepsOrder } from '../resume/earlier-runs.ts';
import { FINISHED, isDoneOnce } from '../resume/finished.ts';
import { isRequiredOnce, OnceKeys } from './keys.ts';

/** By the key of a task that has ended: its shared result, if it has one. It may be secret, so an executor does not store it. */
const sharedResults = new WeakMap<OnceRecords, Map<string, ScriptResult | undefined>>();

/** The tasks with `once` in one host's step. The first host records their results, and the others wait for them at barriers. */
export function onceTasks({
  of: { host },
  laid,
  batch,
  builds,
  selection,
}: StepOnHost): TaskHooks & { end(isOk: boolean): void } {
  const { plannedStep, tasks, first, whyOmitted } = laid;
  const { running, options, planned } = batch;
  const { results } = running.once;
  const shared = sharedResults.getOrInsertComputed(running.once, () => new Map());
  /** The key of the step's own result, which applies to the tasks that the first host has not run. */
  const step = stepKey(plannedStep, running.plays);
  const taskKeys = new OnceKeys(step);
  /** By their keys: the tasks whose result includes their follow-up tasks, which have not finished yet. */
  const open = new Map<readonly string[], Task>();
  /** The keys of the latest task with `once`, or barrier. */
  let current: readonly string[] = [];
  /** The results of the tasks that an earlier run has finished. */
  const restored = new Map<Task, ScriptResult>();
  add(selection.tasks);
  return {
    entry(entry, _, next) {
      entry.result ??= restored.get(entry.task);
      return next();
    },
    task: (entry, _, next) => runTask(entry, next),
    approve({ task }, { changes }) {
      if (task.options.once && changes.length > 0) beforeChange(task);
      return true;
    },
    // The journal must announce an action before it runs.
    mayJoin: (task) =>
      !(task.options.once && (task.always || running.options.finished || planned.play.serial)),
    done(_, { status }) {
      if (status === 'failed') fail();
    },
    async followUp(task, result, next) {
      const more = await next(task, resultOf(task, result));
      add(more);
      return more;
    },
    end,
  };

  /** Adds the host's tasks, or follow-up tasks. */
  function add(more: readonly Task[]): void {
    taskKeys.add(more);
    for (const task of more) {
      if (!isSharedOnce(behindBarrier(task)) || !plannedStep.selected(task)) continue;
      if (![FINISHED_ONCE, PERFORMED_ONCE].includes(whyOmitted(host, task) ?? '')) continue;
      const result = earlierRuns(running.options).results?.get(storedKey(taskKeys.next(task)));
      if (!result)
        throw withoutResult(task, 'an earlier run has finished the task, but its result is not stored');
      if (behindBarrier(task).hasSecretOutput) maskOutput(result);
      restored.set(task, result);
    }
  }

  /** The playbook may be edited between runs, so the key has names instead of a line of code. */
  function storedKey(keys: readonly string[] = []): string {
    return [planned.name, plannedStep.role, keys[1]].join();
  }

  /** Runs any task of the step. */
  async function runTask(entry: Entry, work: () => Promise<Outcome>): Promise<Outcome> {
    const { task } = entry;
    const own = taskKeys.next(task);
    current = own ?? current;
    if (own && isOnceBarrier(task)) {
      const passed = await pass(task, own);
      entry.work = async () => passed;
      return work();
    }
    for (const [keys, source] of isHandlerTask(task) ? [] : open)
      if (!task.follows?.includes(continuationTitle(source))) settle(keys, true);
    if (own) open.set(own, task);
    const outcome = await work();
    if (outcome.status === 'failed' && !task.options.ignoreFailure) fail();
    else if (own && !task.continuation) settle(own, true);
    return outcome.error && !own ? { ...outcome, error: withWaitingHosts(task, outcome.error) } : outcome;
  }

  /** @throws PlayError if an earlier run may have made the change of this task with `once` */
  function beforeChange(task: Task): void {
    if (isDoneOnce(task, plannedStep)) {
      const text = `"${task.title}" runs only once, and has succeeded in the run that is resumed`;
      throw strictFailure(text, 'repeated-once');
    }
    const { play, allHosts, batches } = planned;
    if (task.options.on || keepsOrder(play) || play.order === 'shuffle') return;
    const ordered = batches.flat();
    const rest = new Set(
      ordered
        .slice(ordered.findIndex(({ name }) => name === host))
        .filter(plannedStep.includes)
        .map(({ name }) => name),
    );
    const usual = inOrder(allHosts, play).find(({ name }) => rest.has(name))?.name ?? host;
    if (usual === host) return;
    const text = `"${task.title}" runs only once, usually on ${usual}, but ${host} goes first after its failure: give the task on: '${usual}'`;
    // Its state or its result may differ on this host, as for a primary or a generated key.
    if (!task.always || task.continuation) throw strictFailure(text, 'failed-host-later');
    batch.warn(`${text} if its host matters`, 'failed-host-later');
  }

  /** Records the failure of the tasks that have no result yet. */
  function fail(): void {
    for (const keys of open.keys()) settle(keys, false);
  }

  /** The result for the `withResult` function of the task that has just ended. */
  function resultOf(task: Task, own: ScriptResult): ScriptResult {
    if (restored.has(task)) return { ...own };
    if (isSharedOnce(task)) {
      settle(current, true, own);
      if (!running.options.check) earlierRuns(running.options).results?.set(storedKey(current), own);
    }
    const result = isOnceBarrier(task) ? sharedResult() : own;
    if (result === undefined)
      throw withoutResult(task, 'it has failed, was skipped, or ran on a lost worker');
    return { ...result };
  }

  function sharedResult(): ScriptResult | undefined {
    return current.map((key) => shared.get(key)).find(Boolean);
  }

  /** The first host may have waited for something that the other hosts do only after their barrier. */
  function withWaitingHosts(task: Task, error: PlayError): PlayError {
    if (host !== first || (error.code !== 'task-timeout' && !task.options.retry)) return error;
    const waiting = [...tasks.keys()].filter((other) => builds.isWaiting(other, host));
    if (waiting.length === 0) return error;
    const cause = `meanwhile, ${someOf(waiting, 3)} waited for a later task with once on ${host}`;
    const next = 'if this task needs later tasks of those hosts, move these tasks before the task with once';
    return new PlayError({
      ...error.toTrouble(),
      why: [error.why, cause].filter(Boolean).join('\n'),
      next: [error.next, next].filter(Boolean).join('; '),
    });
  }

  /** Records the result of the whole step. */
  function end(isOk: boolean): void {
    if (host !== first) return;
    // After a resume, an earlier run may have finished the tasks that have no result.
    const isResumed = tasks
      .get(first)
      ?.some((task) => [FINISHED, FINISHED_ONCE, PERFORMED_ONCE].includes(whyOmitted(first, task) ?? ''));
    if (isOk && !isResumed) settle([`${step} complete`], true);
    for (const keys of [...open.keys(), [step]]) settle(keys, isOk);
  }

  async function pass({ replaces }: OnceBarrier, keys: readonly string[]): Promise<Outcome> {
    if (first === undefined && options.lacksOnceResults) return OK;
    const isShared = isSharedOnce(replaces);
    const isKnown = () => [keys[0] ?? '', step].some((key) => (isShared ? shared.has(key) : key in results));
    await builds.waitFor(first ?? '', isKnown, host);
    const passed = isShared && running.options.check && !sharedResult() ? unknown('it has not run') : OK;
    const [own] = keys.flatMap((key) => results[key] ?? []);
    const isAbsent = own === undefined && `${step} complete` in results;
    if (!isAbsent && (own ?? results[step])) return passed;
    if (!isAbsent) selection.sources.failedTasks.push(replaces);
    // Check mode changes nothing that a host could depend on, and a play's `undo` must finish.
    if (running.options.check || !running.plays.includes(planned) || !isRequiredOnce(replaces)) return passed;
    const text = isAbsent
      ? 'runs only once, but the first host has not run it: give every host the task, or move it to a play for the hosts that need it'
      : 'runs only once, and has not succeeded on the first host';
    return { status: 'failed', changes: [], error: strictFailure(`this task ${text}`, 'failed-once') };
  }

  function settle(keys: readonly string[], isOk: boolean, result?: ScriptResult): void {
    open.delete(keys);
    for (const key of keys) {
      results[key] = isOk;
      shared.set(key, result);
    }
    builds.wake();
  }
}

function withoutResult({ title }: Task, why: string): PlayError {
  const next = 'run the playbook again for all hosts that need the result';
  return failed(`the shared result of "${title}" is not available`, { why, next });
}
