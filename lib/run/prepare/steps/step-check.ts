import type { InventoryHost } from '../../../inventory/inventory.ts';
import { isTemplateRefusal } from '../../../inventory/vars/evaluation.ts';
import type { Task } from '../../../model/task.ts';
import { asInputError, errorsIn, filePlace, PlayError } from '../../../util/errors.ts';
import type { Mistakes } from '../../../util/mistakes.ts';
import { isSecretRefusal } from '../../../util/secrets/deferred-secret.ts';
import { UnsetValue } from '../../../util/unset-value.ts';
import { isMistakeError } from '../../../validation/mistakes/unknown-keys.ts';
import { unlessAllowed } from '../../../validation/rules/strict.ts';
import type { CodedWarn } from '../../../validation/rules/warning.ts';
import type { Conflicts } from './conflicts.ts';
import type { EarlierTasks } from './earlier-tasks.ts';
import type { PlannedStep } from './planned-step.ts';
import { type HostPreview, type Preview, type Purpose, previewOf } from './preview.ts';
import type { StepCall } from './step-call.ts';

/** What the checks of one play's steps share. */
export interface Pass {
  readonly purpose: Purpose;
  readonly mistakes: Mistakes;
  readonly warn: CodedWarn;
  /** See the hook of the same name. */
  inspect(call: StepCall, warn: CodedWarn): Promise<ReadonlyMap<string, PlayError>>;
  readonly earlier: EarlierTasks;
  readonly conflicts: Conflicts;
  /** The hosts whose variables are valid. */
  readonly hosts: readonly InventoryHost[];
  /** Collects the hosts whose facts the play uses. */
  readonly expected: Set<string>;
  readonly isUndo?: boolean;
}

/** A step of a play, or of its `undo`. */
export interface CheckedStep extends Preview {
  readonly isUndo: boolean;
}

/** Checks the tasks of one step, unless the step needs something that only a run has. */
export class StepCheck {
  readonly #plannedStep: PlannedStep;
  readonly #pass: Pass;
  /** Why an error does not reject the run. */
  #excuse: string | undefined;

  constructor(plannedStep: PlannedStep, pass: Pass) {
    this.#plannedStep = plannedStep;
    this.#pass = pass;
  }

  async run(): Promise<CheckedStep> {
    const plannedStep = this.#plannedStep;
    const { hosts, purpose, earlier, warn, isUndo = false } = this.#pass;
    if (plannedStep.use?.foreign) earlier.addUnknown(plannedStep);
    const found = await previewOf(plannedStep, hosts, purpose, {
      warn: unlessAllowed(warn, plannedStep),
      onHost: (own, step) => this.#checkHost(own, step),
      onError: (thrown, own, { needsRun }) =>
        needsRun || this.#fail(thrown, own?.host, own?.isAsync || plannedStep.hasContext),
      onPortion: async (call) => {
        for (const error of (await this.#pass.inspect(call, warn)).values())
          this.#report(error, !plannedStep.hasContext);
      },
    });
    if (found.needsRun) earlier.addUnknown(plannedStep);
    return { ...found, isUndo, unknown: found.unknown ?? this.#excuse };
  }

  #checkHost({ host, tasks, missing }: HostPreview, { plannedStep, needsRun }: Preview): void {
    const { earlier, mistakes, expected, isUndo } = this.#pass;
    if (missing?.has(host.name) && !isUndo && !needsRun) expected.add(host.name);
    if (!tasks || needsRun) return void earlier.addUnknown(plannedStep);
    if (!isUndo) this.#compare(tasks, host, missing !== undefined);
    for (const error of earlier.add(tasks, host, plannedStep)) mistakes.add(error);
  }

  /** @param lacksFacts the function may have returned other tasks than it will with the facts */
  #compare(tasks: readonly Task[], host: InventoryHost, lacksFacts: boolean): void {
    const plannedStep = this.#plannedStep;
    const { conflicts } = this.#pass;
    const isConstant =
      !plannedStep.use && typeof plannedStep.planned.play[plannedStep.role as 'tasks'] !== 'function';
    const certain = isConstant ? conflicts.add(tasks, host.name, plannedStep, true) : undefined;
    const error = certain ?? (lacksFacts ? undefined : conflicts.add(tasks, host.name, plannedStep));
    if (error) this.#report(error, error === certain);
  }

  /** @param isLate whether the code is a step with a context or an async function */
  #fail(thrown: unknown, host: InventoryHost | undefined, isLate: boolean): void {
    const plannedStep = this.#plannedStep;
    const { earlier, isUndo, purpose } = this.#pass;
    const isList = purpose === 'hosts' || purpose === 'tasks';
    const isRefusal = thrown instanceof PlayError && (isTemplateRefusal(thrown) || isSecretRefusal(thrown));
    const isUnset =
      thrown instanceof PlayError && thrown.kind === 'input' && thrown.cause instanceof UnsetValue;
    const isCertain = host && !isList && !isUndo && earlier.isCertain(thrown, plannedStep);
    const error = isRefusal
      ? thrown.at({ role: plannedStep.role })
      : asInputError(thrown, host && !isMistakeError(thrown) ? { host: host.name } : {});
    if (isRefusal || isMistakeError(thrown) || isCertain) this.#report(error, !isLate);
    else if (isUnset) this.#report(error, false);
    // The code may succeed after the earlier tasks. The list reports the errors of a play's own tasks.
    else if (!isList || plannedStep.use) this.#doubt(error, 'unchecked-step');
    if (!this.#pass.mistakes.error) earlier.addUnknown(plannedStep);
  }

  /** Rejects the run, unless earlier code may still set a value that the step reads. */
  #report(error: PlayError, isCertain: boolean): void {
    const { earlier, mistakes, purpose } = this.#pass;
    if (!isCertain && this.#plannedStep.allow?.includes('early-error'))
      this.#excuse ??= `its ${this.#plannedStep.use ? 'role' : 'play'} allows early-error`;
    else if (isCertain || earlier.isSettled(this.#plannedStep, purpose === 'run')) mistakes.add(error);
    else this.#doubt(error, 'early-error');
  }

  /** A run needs no warning, because it reports an error that remains. The rule `early-error` rejects it. */
  #doubt(error: PlayError, code: 'early-error' | 'unchecked-step'): void {
    const { purpose, isUndo = false } = this.#pass;
    const label = stepLabel({ plannedStep: this.#plannedStep, isUndo });
    this.#excuse ??= 'it fails without the earlier tasks; see the warning';
    if ((purpose === 'run' || purpose === 'hosts') && code === 'unchecked-step') return;
    for (const { what, where, why, next } of errorsIn(error)) {
      const text = [filePlace(where), what, why?.replaceAll('\n', ', '), next].filter(Boolean).join(': ');
      this.#pass.warn(`${label} fails unless an earlier task resolves this: ${text}`, code);
    }
  }
}

/** As in `step "configure" of role web`. */
export function stepLabel({ plannedStep, isUndo }: Pick<CheckedStep, 'plannedStep' | 'isUndo'>): string {
  const { use, role, name, index, planned } = plannedStep;
  if (!use) return `the ${isUndo ? 'undo' : role} list of play "${planned.name}"`;
  if (name !== undefined) return `step "${name}" of role ${role}`;
  return use.steps.length > 1 ? `step ${index + 1} of role ${role}` : `role ${role}`;
}
