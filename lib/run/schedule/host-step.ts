import type { InventoryHost } from '../../inventory/inventory.ts';
import { isRescue } from '../../model/flow/block.ts';
import { behindBarrier, isOnceBarrier } from '../../model/flow/once.ts';
import type { Pruner } from '../../model/flow/pruning.ts';
import { prunedBlockOf } from '../../model/flow/pruning.ts';
import { isInProcessPlay, isInProcessTask } from '../../model/in-process.ts';
import { desiredStatesOf } from '../../model/resources/desired-state.ts';
import { PERFORMED_ONCE } from '../../model/results/events.ts';
import { strictly } from '../../model/results/strict.ts';
import type { CodedWarn } from '../../model/results/warning.ts';
import { isFatal } from '../../model/results/warning-codes.ts';
import type { Change, Task } from '../../model/task.ts';
import { getOrInsert } from '../../util/get-or-insert.ts';
import { decryptedValue } from '../../util/secrets/decrypted-secret.ts';
import { converge } from '../converge/converge.ts';
import type { ConvergeOptions } from '../converge/options.ts';
import { NOT_CONFIRMED } from '../converge/outcome.ts';
import { type BasisOf, basisOfChange } from '../predict/basis.ts';
import { TaskHistory } from '../predict/task-history.ts';
import { FINISHED } from '../prepare/steps/omissions.ts';
import type { PlannedStep } from '../prepare/steps/planned-step.ts';
import { HostSources } from '../sources/host-sources.ts';
import type { StepBuilds } from '../sources/step-builds.ts';
import { writeOf } from '../sources/writes.ts';
import { continuationsOf, followedTitles } from './continuations.ts';
import { earlierTurns, turnRule } from './failed-turns.ts';
import { haltOf } from './halt.ts';
import type { Shells } from './hosts/shells.ts';
import { onceTasks } from './once-tasks.ts';
import { type LaidOutStep, type PlayBatch, placeOf } from './play-batch.ts';
import { pruneContext } from './prune-context.ts';
import { stepHook } from './step-hook.ts';
import { shownTitle, taskEvents } from './task-events.ts';
import { originOf } from './task-origin.ts';
import { noteUnseenFollowUps } from './unseen-follow-ups.ts';

/** Runs the tasks of one step on one host. @returns false if the host failed */
export async function runHostStep(
  host: InventoryHost,
  laid: LaidOutStep,
  shells: Shells,
  batch: PlayBatch,
  builds: StepBuilds,
): Promise<boolean> {
  const { plannedStep, whyOmitted } = laid;
  const { planned: play, running, made } = batch;
  const tasks = laid.tasks.get(host.name) ?? [];
  const { options, emit } = running;
  const { confirm, basisOf } = options;
  const of = { play: play.name, role: plannedStep.role, host: host.name };
  const isSelected = (task: Task) => plannedStep.selected(task) && whyOmitted(host.name, task) === undefined;
  const selected: Task[] = [];
  /** Tasks that follow from a change. They don't recur on a converged host, so they conflict with no other task. */
  const transient = new Set<Task>();
  let pruner: Pruner | undefined;
  const select = (more: readonly Task[]) => {
    for (const task of more)
      if (task.blocks) {
        pruner ??= prunedBlockOf(task)?.open(pruneContext(host, plannedStep, batch, shells));
        pruner?.add(task);
      }
    once.add(more);
    const added = more.filter(isSelected);
    selected.push(...added);
    const lasting = added.filter((task) => !isRescue(task) && !transient.has(task));
    batch.claim(host.name, lasting, plannedStep);
  };
  const sources = sourcesOf(host, laid, batch, builds);
  const once = onceTasks(host.name, laid, batch, sources);
  sources.begin(tasks.filter(isSelected));
  select(tasks);
  noteUnseenFollowUps(tasks, plannedStep);
  const isInProcess = isInProcessPlay(play.play) && tasks.every(isInProcessTask);
  let shell = isInProcess ? noShell : await shells.forTasks(host.name, selected);
  const shown = { ...of, ...placeOf(plannedStep) };
  const announce = (more: readonly Task[]) =>
    emit({ type: 'role', ...shown, tasks: more.flatMap((task) => (isOnceBarrier(task) ? [] : task.title)) });
  const warn = strictly(
    (text, code) => emit({ type: 'warning', code, host: host.name, text }),
    options.strict,
    plannedStep,
  );
  announce(tasks);
  const finished = tasks.filter(
    (task) =>
      [FINISHED, PERFORMED_ONCE].includes(whyOmitted(host.name, task) ?? '') && plannedStep.selected(task),
  );
  if (finished.length > 0) await made.compare(of, finished);
  const basis: BasisOf = (assessment, task) => {
    const target = shells.targetOf(host.name, task);
    const own = basisOfChange(assessment, target, options.hashKey);
    return basisOf?.({ ...of, host, task, assessment, user: target.user, basis: own }) ?? own;
  };
  const tasksAfter = continuationsOf(laid, host, batch.reading(host, shells, plannedStep), warn, (task) =>
    shells.withUser(host.name, task),
  );
  const proposal = (task: Task, changes: readonly Change[]) => ({
    ...of,
    task: shownTitle(task),
    changes,
    resources: task.resources,
    isRescue: isRescue(task),
    follows: followedTitles(task, selected),
  });
  const branch = [running.branch, ...(plannedStep.use?.branches ?? []).map((part) => part.branch)].join();
  const around = running.around?.({ ...of, branch }, selected);
  const halt = haltOf(host.name, plannedStep, batch);
  let hasFailed = false;
  const settings: ConvergeOptions = {
    shell: (on) => shell(on),
    records: () => shells.records(host.name, tasks, (on) => shell(on), selected, plannedStep.use),
    playbook: options.playbookName ?? running.playbook.name,
    host: host.name,
    isLoginDeferred: () => running.pool.isDeferred(host.name),
    changes: (on) => running.pool.changes(on ?? host.name),
    check: options.check ?? false,
    turns: running.turns,
    sources,
    pendingChanges: (on) => running.pendingChanges(on ?? host.name),
    isSelfContained: plannedStep.isSelfContained ?? false,
    selected: isSelected,
    whyOmitted: (task) => whyOmitted(host.name, task),
    basis: options.basis ? basis : undefined,
    onApply: (task, apply) => {
      made.add(of, task, apply);
      around?.applying?.(task, apply);
    },
    async confirm(...given) {
      if (given[0].options.once) once.beforeChange(given[0]);
      return halt?.mayStart(true) !== false && (confirm?.(proposal(...given)) ?? true);
    },
    isConfirmed: (...given) => {
      if (given[0].options.once && (options.finished || play.play.serial)) return false;
      around?.joining?.(given[0]);
      return confirm === undefined || confirm.isCertain?.(proposal(...given)) === true;
    },
    isPlanned: confirm?.isCertain !== undefined,
    hasDiffs: options.diff ?? false,
    runsValidators: options.runValidators,
    hostOf: (task) => {
      const target = shells.targetOf(host.name, task).host;
      return {
        isController: !options.inventory.hosts.has(target.name),
        login: running.connections.route(target).user,
        variable: (name) => decryptedValue(play.views.scope(target, play.play).vars[name]),
      };
    },
    originOf: (task, all) => originOf(task, all, host.name, plannedStep, running),
    around,
    once,
    earlierTurns: earlierTurns(batch, builds),
    turnRule: turnRule(plannedStep, running),
    halt,
    async after(task, own, known) {
      const [source, result] = [behindBarrier(task), once.resultOf(task, own)];
      const more = await tasksAfter(source, result, known);
      sources.checkRemaining([...more, ...known.slice(known.indexOf(task) + 1)].filter(isSelected));
      const canConverge =
        !source.always || source.call !== undefined || source.judge?.hasChanged !== undefined;
      if ((result.changed && canConverge) || transient.has(task))
        for (const each of more) transient.add(each);
      select(more);
      shell = await shells.forTasks(host.name, selected);
      return more;
    },
    onInsert: announce,
    ...(!plannedStep.isSelfContained && { onSuccess: historyOf(host, batch, warn, plannedStep) }),
    progressOf(task) {
      const events = taskEvents(
        task,
        shown,
        running,
        () => shells.canBecome(host),
        plannedStep,
        () => shells.targetOf(host.name, task).user,
      );
      const done: typeof events.done = (outcome) => {
        if (outcome.status === 'failed') {
          hasFailed = true;
          batch.failing ??= host.name;
          once.fail();
        }
        pruner?.done(task, isSelected(task) ? outcome.status : 'excluded');
        if (task.options.on !== undefined) builds.wake();
        const reason = outcome.reason === NOT_CONFIRMED.reason && halt?.reason;
        events.done(reason ? { ...outcome, reason } : outcome);
      };
      return { ...events, done };
    },
    warn,
    isFatal: (code) => isFatal(code, options.strict, plannedStep),
    signal: options.signal,
  };
  const hook = stepHook(() => pruner);
  const ok = await converge(tasks, settings, hook);
  once.end(ok);
  running.pool.orphans.addStep(of, [...tasks, ...selected]);
  running.pool.blocks.addStep(host.name, [...tasks, ...selected]);
  around?.ended?.(ok);
  if (halt?.reason && !hasFailed) {
    batch.unfinished.add(host.name);
    return true;
  }
  if (plannedStep.last || !ok) emit({ type: 'role-end', ...of, ok, ...made.summary(of) });
  return ok;
}

function sourcesOf(
  host: InventoryHost,
  { first = '', plannedStep: { allow } }: LaidOutStep,
  { running }: PlayBatch,
  builds: StepBuilds,
): HostSources {
  const { inventory, check = false } = running.options;
  const hostOf = ({ options }: Task) => (options.once && inventory.hosts.get(first)) || host;
  const ownWrite = (task: Task) => writeOf(task, hostOf(task), inventory);
  return new HostSources({
    writes: running.controllerWrites,
    builds,
    check,
    writeOf: (task) => ownWrite(behindBarrier(task)),
    warn: (text) =>
      allow?.includes('missing-source') || running.emit({ type: 'warning', code: 'missing-source', text }),
  });
}

/** Returns a function that adds a finished task to the host's history, and shows the resulting warning. */
function historyOf(
  host: InventoryHost,
  { running, planned }: PlayBatch,
  warn: CodedWarn,
  { hasContext }: PlannedStep,
): (task: Task, changes: readonly Change[]) => void {
  const history = getOrInsert(running.histories, host.name, () => new TaskHistory());
  const play = running.playbook.plays.indexOf(planned.play);
  return (task, changes) => {
    // A play's `undo` tasks and `ts-play undo` revert other tasks on purpose.
    if (play < 0 || running.options.playbookName === 'undo') return;
    if ((task.follows || hasContext) && !task.options.on)
      for (const { name, state } of desiredStatesOf(task))
        if (state['exists'] !== false) history.dynamic.add(name);
    const warning = history.add(task, changes, play);
    if (warning !== undefined) warn(warning, 'task-order');
  };
}

function noShell(): never {
  throw new RangeError('an in-process play has no shell');
}
