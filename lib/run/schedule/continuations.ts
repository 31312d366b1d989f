import type { InventoryHost } from '../../inventory/inventory.ts';
import { flatTasks } from '../../model/flow/task-list.ts';
import { isWithoutOutput } from '../../model/flow/with-result.ts';
import { withSecretStrings } from '../../model/secret-output.ts';
import type { Layout } from '../../model/step.ts';
import type { ScriptResult, Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { recordPrintedOutput } from '../../util/secrets/printed-output.ts';
import { notePrinted } from '../../validation/mistakes/odd-texts.ts';
import type { CodedWarn } from '../../validation/rules/warning.ts';
import type { CheckedVars } from '../../validation/schema/schema.ts';
import type { ConvergeOptions } from '../converge/options.ts';
import type { Reading } from '../prepare/steps/planned-step.ts';
import type { StepCall } from '../prepare/steps/step-call.ts';
import type { Running } from './running.ts';

/** Returns the function that gets the tasks of `withResult` for one host's step. It throws the error of the user's function. */
export function continuationsOf(
  step: Pick<StepCall, 'plannedStep' | 'layout' | 'first'>,
  host: InventoryHost,
  ofStep: Reading,
  warn: CodedWarn,
  withUser: (task: Task) => Task,
  inspect: Running['hooks']['inspect'],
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
    const after = { source, result, reads };
    const [mistake] = (await inspect({ ...call, after, reading: () => reading }, warn)).values();
    if (mistake) throw mistake;
    for (const task of tasks) layouts.set(task, layout);
    return tasks;
  };
}

/** A copy of the result that adds the name of each property that is read to `reads`. */
export function watchedResult(result: ScriptResult, reads: Set<string>): ScriptResult {
  const values: Record<string, unknown> = { ...result };
  const copy = { ...result };
  for (const name of Object.keys(values))
    Object.defineProperty(copy, name, {
      get() {
        reads.add(name);
        return values[name];
      },
      set: (value: unknown) => Reflect.set(values, name, value),
    });
  return copy;
}
