import type { InventoryHost } from '../../../inventory/inventory.ts';
import { isTemplateRefusal } from '../../../inventory/vars/evaluation.ts';
import { isMistakeError } from '../../../model/mistakes/unknown-keys.ts';
import { strictly } from '../../../model/results/strict.ts';
import type { CodedWarn } from '../../../model/results/warning.ts';
import type { Task } from '../../../model/task.ts';
import { asInputError, errorsIn, filePlace, PlayError } from '../../../util/errors.ts';
import type { Mistakes } from '../../../util/mistakes.ts';
import { isSecretRefusal } from '../../../util/secrets/deferred-secret.ts';
import { UnsetValue } from '../../../util/unset-value.ts';
import type { EarlierTasks } from '../mistakes/earlier-tasks.ts';
import { taskMistakes } from '../mistakes/task-mistakes.ts';
import type { Conflicts } from './conflicts.ts';
import { type HostPreview, type Preview, type Purpose, previewOf } from './preview.ts';
import type { Stage } from './stage.ts';

/** What the checks of one play's steps share. */
export interface Pass {
  readonly purpose: Purpose;
  readonly mistakes: Mistakes;
  readonly warn: CodedWarn;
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
  readonly #stage: Stage;
  readonly #pass: Pass;
  /** Why an error does not reject the run. */
  #excuse: string | undefined;

  constructor(stage: Stage, pass: Pass) {
    this.#stage = stage;
    this.#pass = pass;
  }

  async run(): Promise<CheckedStep> {
    const stage = this.#stage;
    const { hosts, purpose, earlier, warn, isUndo = false } = this.#pass;
    if (stage.use?.foreign) earlier.addUnknown(stage);
    const found = await previewOf(stage, hosts, purpose, {
      warn: strictly(warn, false, stage.use),
      onHost: (own, step) => this.#checkHost(own, step),
      onError: (thrown, own, { needsRun }) =>
        needsRun || this.#fail(thrown, own?.host, own?.isAsync || stage.hasContext),
      onPortion: async (call) => {
        for (const error of (await taskMistakes(call, warn)).values()) this.#report(error, !stage.hasContext);
      },
    });
    if (found.needsRun) earlier.addUnknown(stage);
    return { ...found, isUndo, unknown: found.unknown ?? this.#excuse };
  }

  #checkHost({ host, tasks, missing }: HostPreview, { stage, needsRun }: Preview): void {
    const { earlier, mistakes, expected, isUndo } = this.#pass;
    if (missing?.has(host.name) && !isUndo && !needsRun) expected.add(host.name);
    if (!tasks || needsRun) return void earlier.addUnknown(stage);
    if (!isUndo) this.#compare(tasks, host, missing !== undefined);
    for (const error of earlier.add(tasks, host, stage)) mistakes.add(error);
  }

  /** @param lacksFacts the function may have returned other tasks than it will with the facts */
  #compare(tasks: readonly Task[], host: InventoryHost, lacksFacts: boolean): void {
    const stage = this.#stage;
    const { conflicts } = this.#pass;
    const isConstant = !stage.use && typeof stage.planned.play[stage.role as 'tasks'] !== 'function';
    const certain = isConstant ? conflicts.add(tasks, host.name, stage, true) : undefined;
    const error = certain ?? (lacksFacts ? undefined : conflicts.add(tasks, host.name, stage));
    if (error) this.#report(error, error === certain);
  }

  /** @param isLate whether the code is a step with a context or an async function */
  #fail(thrown: unknown, host: InventoryHost | undefined, isLate: boolean): void {
    const stage = this.#stage;
    const { earlier, isUndo, purpose } = this.#pass;
    const isList = purpose === 'hosts' || purpose === 'tasks';
    const isRefusal = thrown instanceof PlayError && (isTemplateRefusal(thrown) || isSecretRefusal(thrown));
    const isUnset =
      thrown instanceof PlayError && thrown.kind === 'input' && thrown.cause instanceof UnsetValue;
    const isCertain = host && !isList && !isUndo && earlier.isCertain(thrown, stage);
    const error = isRefusal
      ? thrown.at({ role: stage.role })
      : asInputError(thrown, host && !isMistakeError(thrown) ? { host: host.name } : {});
    if (isRefusal || isMistakeError(thrown) || isCertain) this.#report(error, !isLate);
    else if (isUnset) this.#report(error, false);
    // The code may succeed after the earlier tasks. The list reports the errors of a play's own tasks.
    else if (!isList || stage.use) this.#doubt(error, 'unchecked-step');
    if (!this.#pass.mistakes.error) earlier.addUnknown(stage);
  }

  /** Rejects the run, unless earlier code may still set a value that the step reads. */
  #report(error: PlayError, isCertain: boolean): void {
    const { earlier, mistakes, purpose } = this.#pass;
    if (!isCertain && this.#stage.use?.allow?.includes('early-error'))
      this.#excuse ??= 'its role allows early-error';
    else if (isCertain || earlier.isSettled(this.#stage, purpose === 'run')) mistakes.add(error);
    else this.#doubt(error, 'early-error');
  }

  /** A run needs no warning, because it reports an error that remains. With `strict`, `early-error` rejects it. */
  #doubt(error: PlayError, code: 'early-error' | 'unchecked-step'): void {
    const { purpose, isUndo = false } = this.#pass;
    const label = stepLabel({ stage: this.#stage, isUndo });
    this.#excuse ??= 'it fails without the earlier tasks; see the warning';
    if ((purpose === 'run' || purpose === 'hosts') && !(this.#stage.options.strict && code === 'early-error'))
      return;
    for (const { what, where, why, next } of errorsIn(error)) {
      const text = [filePlace(where), what, why?.replaceAll('\n', ', '), next].filter(Boolean).join(': ');
      this.#pass.warn(`${label} fails unless an earlier task resolves this: ${text}`, code);
    }
  }
}

/** As in `step "configure" of role web`. */
export function stepLabel({ stage, isUndo }: Pick<CheckedStep, 'stage' | 'isUndo'>): string {
  const { use, role, name, index, planned } = stage;
  if (!use) return `the ${isUndo ? 'undo' : role} list of play "${planned.name}"`;
  if (name !== undefined) return `step "${name}" of role ${role}`;
  return use.steps.length > 1 ? `step ${index + 1} of role ${role}` : `role ${role}`;
}
