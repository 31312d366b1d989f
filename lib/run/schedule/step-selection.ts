import type { InventoryHost } from '../../inventory/inventory.ts';
import { isRescue } from '../../model/flow/block.ts';
import { behindBarrier } from '../../model/flow/once.ts';
import { isInProcessPlay, isInProcessTask } from '../../model/in-process.ts';
import type { TaskRef } from '../../model/results/events.ts';
import type { ScriptResult, Task } from '../../model/task.ts';
import type { CodedWarn } from '../../validation/rules/warning.ts';
import type { StepHosts } from '../converge/options.ts';
import type { TaskHooks } from '../converge/step.ts';
import { HostSources } from '../sources/host-sources.ts';
import type { StepBuilds } from '../sources/step-builds.ts';
import { writeOf } from '../sources/writes.ts';
import type { Shells } from './hosts/shells.ts';
import type { LaidOutStep, PlayBatch } from './play-batch.ts';

/** One step on one host, before it runs. */
export interface StepOnHost {
  readonly host: InventoryHost;
  readonly laid: LaidOutStep;
  readonly shells: Shells;
  readonly batch: PlayBatch;
  readonly builds: StepBuilds;
  readonly of: Pick<TaskRef, 'play' | 'role' | 'host'>;
  readonly selection: StepSelection;
  /** Further fields of the event `role-end`. */
  readonly summary: { made?: readonly string[] };
  /** Warns about this step, or throws if the code is that of a rule which the step does not allow. */
  readonly warn: CodedWarn;
  /** Adds hooks for the step's tasks. Call it before `next`. */
  use(hooks: TaskHooks): void;
}

type Place = Pick<StepOnHost, 'host' | 'laid' | 'shells' | 'batch' | 'builds' | 'of'>;

/** The tasks that a host runs in a step, and the shell that they need. `withResult` adds to them. */
export class StepSelection {
  /** The step's own tasks, selected or not. */
  readonly tasks: readonly Task[];
  readonly selected: Task[] = [];
  readonly sources: HostSources;
  shell: StepHosts['shell'] = noShell;
  readonly #step: Place;
  /** Tasks that follow from a change. They don't recur on a converged host, so they conflict with no other task. */
  readonly #transient = new Set<Task>();

  constructor(step: Place) {
    const { host, laid } = step;
    this.#step = step;
    this.tasks = laid.tasks.get(host.name) ?? [];
    this.sources = sourcesOf(step);
    this.sources.begin(this.tasks.filter(this.has));
    this.#select(this.tasks);
  }

  readonly has = (task: Task): boolean => {
    const { host, laid } = this.#step;
    return laid.plannedStep.selected(task) && laid.whyOmitted(host.name, task) === undefined;
  };

  async openShell(): Promise<void> {
    const { host, shells, batch } = this.#step;
    if (isInProcessPlay(batch.planned.play) && this.tasks.every(isInProcessTask)) return;
    this.shell = await shells.forTasks(host.name, this.selected);
  }

  /** Adds the tasks that follow from the result of a task. @param known the step's tasks so far */
  async follow(task: Task, result: ScriptResult, more: readonly Task[], known: readonly Task[]) {
    const source = behindBarrier(task);
    this.sources.checkRemaining([...more, ...known.slice(known.indexOf(task) + 1)].filter(this.has));
    const canConverge = !source.always || source.call !== undefined || source.judge?.hasChanged !== undefined;
    if ((result.changed && canConverge) || this.#transient.has(task))
      for (const each of more) this.#transient.add(each);
    this.#select(more);
    this.shell = await this.#step.shells.forTasks(this.#step.host.name, this.selected);
  }

  end(isOk: boolean): void {
    const { batch, of } = this.#step;
    const all = [...this.tasks, ...this.selected];
    batch.running.pool.orphans.addStep(of, all, this.selected, isOk);
  }

  #select(more: readonly Task[]): void {
    const { host, laid, batch } = this.#step;
    const added = more.filter(this.has);
    this.selected.push(...added);
    const lasting = added.filter((task) => !isRescue(task) && !this.#transient.has(task));
    batch.claim(host.name, lasting, laid.plannedStep);
  }
}

function sourcesOf({ host, laid, batch: { running }, builds }: Place): HostSources {
  const { inventory, check = false } = running.options;
  const hostOf = ({ options }: Task) => (options.once && inventory.hosts.get(laid.first ?? '')) || host;
  const ownWrite = (task: Task) => writeOf(task, hostOf(task), inventory);
  return new HostSources({
    writes: running.controllerWrites,
    builds,
    check,
    writeOf: (task) => ownWrite(behindBarrier(task)),
    warn: (text) =>
      laid.plannedStep.allow?.includes('missing-source') ||
      running.emit({ type: 'warning', code: 'missing-source', text }),
  });
}

function noShell(): never {
  throw new RangeError('an in-process play has no shell');
}

/** False for a self-contained role, and for a play's `undo` tasks and `ts-play undo`, which revert other tasks on purpose. */
export function isUsersWork({ laid, batch: { running, planned } }: StepOnHost): boolean {
  const isUndo = !running.playbook.plays.includes(planned.play) || running.options.playbookName === 'undo';
  return !isUndo && !laid.plannedStep.isSelfContained;
}
