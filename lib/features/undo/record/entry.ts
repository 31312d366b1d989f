import { handlersOf, isHandlerTask, notified } from '../../../model/handler.ts';
import { storedOptions } from '../../../model/stored-handler.ts';
import type { Handler, Task, TaskChange } from '../../../model/task.ts';
import { hasTrait } from '../../../model/type-traits.ts';
import { randomHex } from '../../../util/random-hex.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import type { StoredHandler } from '../store/format.ts';
import type { Footprint, RecordedPath, RecordedValue } from './footprint.ts';

export interface RecordedTask extends Footprint, TaskChange {}

export interface EntryHandler extends Omit<StoredHandler, 'script'> {
  readonly script: Script;
}

/** What one payload of changes touches. The records for undo and the timer of `confirmed` are both written from it. */
export interface Entry {
  /** Letters and digits; unique in its run. */
  readonly name: string;
  readonly phase: string;
  readonly tasks: readonly RecordedTask[];
  readonly paths: readonly RecordedPath[];
  readonly values: readonly RecordedValue[];
  readonly unmanaged: Script | undefined;
  readonly handlers: readonly EntryHandler[];
  readonly repeats: readonly EntryHandler[];
  readonly checks: readonly EntryHandler[];
}

/** Whether `ts-play undo` makes these changes. */
export function isUndo({ tasks }: Entry): boolean {
  return tasks.some(({ task }) => hasTrait(task, 'isUndo'));
}

export function randomId(): string {
  return randomHex(6);
}

/** @param step all tasks of the step, with its handlers */
export function entryOf(tasks: readonly RecordedTask[], step: readonly Task[], phase: string): Entry {
  const unmanaged = tasks.flatMap((each) => each.unmanaged ?? []);
  return {
    name: randomId(),
    phase,
    tasks,
    paths: tasks.flatMap(({ paths }) => paths),
    values: distinctValues(tasks.flatMap(({ values }) => values)),
    unmanaged: unmanaged.length > 0 ? lines(...unmanaged) : undefined,
    handlers: [
      ...tasks.flatMap(ownHandlers),
      ...notifiedHandlers(
        tasks.flatMap(({ task, assessment }) => (assessment.notifies === false ? [] : task)),
        step,
      ),
    ],
    repeats: repeatsOf(tasks),
    checks: [...tasks.flatMap(({ check }) => check ?? []), ...checksAfter(tasks, step)],
  };
}

/** An entry has one state of each value. If its tasks restore a value in different ways, each takes back its own change. */
function distinctValues(all: readonly RecordedValue[]): readonly RecordedValue[] {
  return [...Map.groupBy(all, ({ key }) => key).values()].flatMap((some) => {
    const scripts = [...new Map(some.map(({ restore }) => [restore.reveal(), restore])).values()];
    const restore = lines(
      sh`before=$(cat; echo .)`,
      ...scripts.toReversed().map((each) => lines(sh`printf %s "\${before%.}" | (`, each, sh`)`)),
    );
    return some.slice(0, 1).map((first) => (scripts.length > 1 ? { ...first, restore } : first));
  });
}

/** A `repeat` with a `check` follows the task's own values, before the notified handlers. */
export function ownHandlers(task: RecordedTask): readonly EntryHandler[] {
  return task.check && task.values.length > 0 ? repeatsOf([task]).map((each) => ({ ...each, rank: -1 })) : [];
}

function repeatsOf(tasks: readonly RecordedTask[]): readonly EntryHandler[] {
  return tasks.flatMap(({ repeat, task }) => (repeat ? { ...repeat, ...storedOptions(task.options) } : []));
}

function checksAfter(tasks: readonly RecordedTask[], step: readonly Task[]): readonly EntryHandler[] {
  const restarting = tasks.find(({ task, repeat }) => repeat || notified(task).length > 0);
  if (!restarting) return [];
  return step
    .filter(({ options }) => options.on === restarting.task.options.on && options.as === undefined)
    .flatMap((task: TaskWithUndoCheck) => task.checkAfterUndo?.() ?? []);
}

function notifiedHandlers(tasks: readonly Task[], step: readonly Task[]): readonly EntryHandler[] {
  if (tasks.flatMap(notified).length === 0) return [];
  const order = handlersOf([...step, ...tasks]).map(({ name }) => name);
  return handlersOf(tasks).map(({ name, script, afterUndo = script, ...options }) => ({
    name,
    script: afterUndo,
    ...storedOptions(options),
    rank: order.indexOf(name),
    marker: step.filter(isHandlerTask).find(({ title }) => title === name)?.markerPrefix,
  }));
}

export interface TaskWithUndoCheck extends Task {
  /** Returns a check that undo runs after the handlers that it repeats. `$undo_began` is the Unix time of its start. */
  checkAfterUndo?(): Pick<Handler, 'name' | 'script' | 'timeLimit'>;
}
