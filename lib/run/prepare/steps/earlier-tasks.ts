import { existsSync } from 'node:fs';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import { argumentsOf } from '../../../model/arguments-of.ts';
import { isRescue } from '../../../model/flow/block.ts';
import type { Task } from '../../../model/task.ts';
import { hasTrait } from '../../../model/type-traits.ts';
import { isValidationError } from '../../../model/validate-task.ts';
import { messageOf, type PlayError } from '../../../util/errors.ts';
import { unlessAllowed } from '../../../validation/rules/strict.ts';
import { type CodedWarn, withCode } from '../../../validation/rules/warning.ts';
import { warnOfMissingSource } from '../../sources/missing-source.ts';
import { type ControllerWrite, canAffect, omittedWrites, writeOf } from '../../sources/writes.ts';
import type { PlannedStep } from './planned-step.ts';
import { hasCallback } from './task-cache.ts';

/** Follows a playbook's tasks before the run, to tell certain errors from errors that an earlier task may still resolve. */
export class EarlierTasks {
  readonly #writes: ControllerWrite[] = [];
  /** Whether some earlier tasks are known only during the run. */
  #hasUnknownTasks = false;
  /** Whether the run calls code of the playbook that may set the playbook's own variables. */
  #hasCallbacks = false;
  /** The hosts that a guard stops. */
  readonly #stopped = new Set<string>();
  readonly #warn: CodedWarn;
  /** The paths that scripts on the controller declare with `creates`. */
  readonly #created: string[] = [];

  constructor(warn: CodedWarn) {
    this.#warn = warn;
  }

  /** Records a step or a play whose tasks are not known before the run. */
  addUnknown(plannedStep?: PlannedStep): void {
    this.#hasUnknownTasks ||= !plannedStep?.isSelfContained;
  }

  /** Records a host's tasks. @returns the errors of the sources that no earlier task can make readable */
  add(tasks: readonly Task[], host: InventoryHost, plannedStep: PlannedStep): readonly PlayError[] {
    const errors: PlayError[] = [];
    this.#hasCallbacks ||= Boolean(plannedStep.planned.play.gates?.length);
    for (const task of tasks.filter(plannedStep.selected)) {
      // A guard stops the host, and explains why a source is missing.
      if (task.say && hasTrait(task, 'alwaysFails') && !isRescue(task) && !task.options.ignoreFailure) {
        this.addUnknown(plannedStep);
        this.#stopped.add(host.name);
        break;
      }
      // The task may have been created before the vault passwords were known.
      const { sources } = task.sources?.error ? task.sources.reread() : task;
      if (sources?.error) {
        const writes = [...this.#writes, ...omittedWrites().values()];
        const builds = writes.filter((write) => canAffect(write, sources));
        const script = builds.at(-1);
        const isDeclared =
          builds.some(({ paths }) => paths) || canAffect({ title: '', paths: this.#created }, sources);
        const warn = unlessAllowed(this.#warn, plannedStep);
        if (!(script || this.#hasUnknownTasks) || sources.paths.some(existsSync)) errors.push(sources.error);
        else if (isDeclared || this.#stopped.has(host.name)) continue;
        else warnOfMissingSource(sources.error, withCode(warn, 'missing-source'), script?.title);
        continue;
      }
      const write = writeOf(task, host, plannedStep.options.inventory);
      if (write) this.#writes.push(write);
      const creates = write && hasTrait(task, 'hasGuard') && argumentsOf(task)['creates'];
      if (typeof creates === 'string') this.#created.push(creates);
      if (task.continuation) this.addUnknown(plannedStep);
      this.#hasCallbacks ||= !plannedStep.isSelfContained && task.judge !== undefined && hasCallback(task);
    }
    return errors;
  }

  /**
   * Whether no code of the playbook that the run calls before the step can change what the step returns.
   * @param mayReadFiles also counts the files that earlier tasks write on the controller
   */
  isSettled({ planned: { play } }: PlannedStep, mayReadFiles: boolean): boolean {
    const hasGates = play.gates?.length || play.roles?.some((use) => use.gates?.length && !use.selfContained);
    const hasWrites = mayReadFiles && this.#writes.length > 0;
    return !(this.#hasUnknownTasks || this.#hasCallbacks || hasGates || hasWrites);
  }

  /** Whether a step that has thrown this error before the run would also throw it during the run. */
  isCertain(thrown: unknown, { use, index, planned: { play } }: PlannedStep): boolean {
    const isInvalid = isValidationError(thrown);
    if (use && !isInvalid) return false;
    // biome-ignore lint/plugin: the `validate` of a custom type names a value only in its message
    const rejected = isInvalid ? /(?<!\w)'([^']+)'/.exec(messageOf(thrown))?.[1] : undefined;
    if (this.#hasUnknownTasks || this.#hasCallbacks || play.gates?.length) {
      // Only a literal in the step's own code is sure to stay the same.
      const code = String(use ? use.steps[index] : [play.preTasks, play.tasks]);
      return rejected !== undefined && [...`'"\``].some((quote) => code.includes(quote + rejected + quote));
    }
    // The step's code may read a file that an earlier task writes.
    return rejected !== undefined || this.#writes.length === 0;
  }
}
