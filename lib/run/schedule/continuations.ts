import type { InventoryHost } from '../../inventory/inventory.ts';
import { flatTasks } from '../../model/flow/task-list.ts';
import type { CheckedVars } from '../../model/host-view.ts';
import { notePrinted } from '../../model/mistakes/odd-texts.ts';
import type { CodedWarn } from '../../model/results/warning.ts';
import { withSecretStrings } from '../../model/secret-output.ts';
import type { Layout } from '../../model/step.ts';
import type { ScriptResult, Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { recordPrintedOutput } from '../../util/secrets/printed-output.ts';
import type { ConvergeOptions } from '../converge/options.ts';
import { type StepCall, taskMistakes } from '../prepare/mistakes/task-mistakes.ts';
import type { Reading } from '../prepare/steps/planned-step.ts';
import {
  emptyResult,
  isWithoutOutput,
  resultWarnings,
  unsharedResult,
  watchedResult,
} from './result-mistakes.ts';

/** Returns the function that gets the tasks of `withResult` for one host's step. It throws the error of the user's function. */
export function continuationsOf(
  step: Pick<StepCall, 'plannedStep' | 'layout' | 'first'>,
  host: InventoryHost,
  ofStep: Reading,
  warn: CodedWarn,
  withUser: (task: Task) => Task,
): NonNullable<ConvergeOptions['after']> {
  const { plannedStep, first } = step;
  /** For each added task, the function that has returned it. */
  const layouts = new Map<Task, Layout<CheckedVars>>();
  return async (source, result, all) => {
    notePrinted(result);
    if (!source.hasSecretOutput && !source.call && !hasTrait(source, 'isCondition'))
      for (const text of [result.stdout, result.stderr]) recordPrintedOutput(text, `"${source.title}"`);
    // `withResult` declares the type of a secret result.
    const passed = source.hasSecretOutput ? (withSecretStrings(result) as ScriptResult) : result;
    const reads = new Set<string>();
    const given =
      source.options.on || isWithoutOutput(source, result) ? watchedResult(passed, reads) : passed;
    const reading = { ...ofStep, after: { source, tasks: all } };
    const next = (task: Task | undefined) => task?.continuation?.(given) as readonly Task[];
    const tasks = (await plannedStep.layOutReading(host, () => next(source), first, reading)).map(withUser);
    // The search for unset variables calls the function with another view of the host, which only the outer function takes.
    const outer = layouts.get(source) ?? step.layout;
    const again: unknown = async (view: Parameters<typeof outer>[0]) =>
      next(
        hasTrait(source, 'isExpansion')
          ? source
          : flatTasks(await outer(view)).find((each) => each.continuation && each.title === source.title),
      );
    const layout = again as Layout<CheckedVars>;
    const call = { plannedStep, layout, first, hosts: [host], tasks: new Map([[host.name, tasks]]) };
    const [mistake] = (await taskMistakes({ ...call, reading: () => reading }, warn)).values();
    if (mistake) throw mistake;
    const empty = isWithoutOutput(source, result) && emptyResult(source, reads, tasks);
    if (empty) warn(empty, 'empty-result');
    for (const text of resultWarnings(source, reads, tasks)) warn(text, 'task-result');
    const unshared = unsharedResult(source, tasks);
    if (unshared && plannedStep.planned.hosts.filter(plannedStep.includes).length > 1)
      warn(unshared, 'unshared-result');
    for (const task of tasks) layouts.set(task, layout);
    return tasks;
  };
}
