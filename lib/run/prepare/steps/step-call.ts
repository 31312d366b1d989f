import { isDeepStrictEqual } from 'node:util';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import type { Layout, StepContext } from '../../../model/step.ts';
import type { ScriptResult, Task } from '../../../model/task.ts';
import { inputError } from '../../../util/errors.ts';
import { perRun } from '../../../util/run-scope.ts';
import { ownPlace } from '../../../util/stack.ts';
import { didYouMean } from '../../../util/text/nearest.ts';
import { UnsetValue } from '../../../util/unset-value.ts';
import { ArgumentError } from '../../../validation/arguments/argument-error.ts';
import { MISTAKE } from '../../../validation/mistakes/unknown-keys.ts';
import type { CodedWarn } from '../../../validation/rules/warning.ts';
import type { CheckedVars } from '../../../validation/schema/schema.ts';
import { watchHost } from '../../../variables/watch.ts';
import type { PlannedStep, Reading } from './planned-step.ts';

/** A call of a step, and the tasks that it has given, by host. */
export interface StepCall {
  readonly plannedStep: PlannedStep;
  /** The step's context, and the variable reads before its call. The step is called again only if it has read a variable. */
  readonly step?: { readonly context: StepContext<CheckedVars>; readonly reads: number };
  readonly layout: Layout<CheckedVars>;
  readonly hosts: readonly InventoryHost[];
  /** The host with the tasks that run once. */
  readonly first: string | undefined;
  readonly tasks: ReadonlyMap<string, readonly Task[]>;
  /** Missing before the run. */
  reading?(host: InventoryHost): Reading;
  /** For the function of `withResult`: its task, the result, and the properties that it has read of it. */
  readonly after?: {
    readonly source: Task;
    readonly result: ScriptResult;
    readonly reads: ReadonlySet<string>;
  };
}

/** The checks that could not be completed before the run. They get the tasks of a step, and throw to stop it. */
export const lateChecks = perRun(
  (): { tags?(tasks: readonly Task[], plannedStep: PlannedStep, warn: CodedWarn): Promise<void> } => ({}),
);

/**
 * The tasks of a host before the run. An undefined value is a mistake only if it comes from a variable: an earlier play may still
 * set one of the playbook's own.
 */
export function layOutEarly(
  { plannedStep, layout, first }: Pick<StepCall, 'plannedStep' | 'layout' | 'first'>,
  host: InventoryHost,
): readonly Task[] | undefined {
  try {
    return plannedStep.layOut(host, layout, first);
  } catch (thrown) {
    if (thrown instanceof ArgumentError) throw thrown.at({ host: host.name, role: plannedStep.role });
    if (!(thrown instanceof UnsetValue)) throw thrown;
    const unset = new Set<string>();
    let next: string | undefined;
    const fill = (path: string, siblings?: () => readonly string[]) => {
      next ??= siblings && didYouMean(path, siblings());
      unset.add(path);
      return 'unset';
    };
    const watcher = thrown.isNull ? Object.assign(() => undefined, { onNull: fill }) : fill;
    try {
      plannedStep.layOut(host, (view) => layout(watchHost(view, watcher)), first);
    } catch (again) {
      // If the same call now rejects the placeholder, a variable is the cause. Otherwise the run reports the error.
      const isRejected =
        again instanceof Error &&
        !(again instanceof UnsetValue) &&
        isDeepStrictEqual(ownPlace(again), ownPlace(thrown));
      if (!isRejected) throw thrown;
    }
    throw inputError(thrown.message, {
      where: { host: host.name, ...ownPlace(thrown) },
      why: `not set: ${[...unset].join(', ')}`,
      next,
      // With another copy of the library, released playbooks may fall back to a later value.
      cause: Object.getPrototypeOf(thrown) === UnsetValue.prototype ? MISTAKE : thrown,
    });
  }
}
