// Validation, the prefetch and the run each call a step. Until something changes, equal inputs give equal tasks.
import { factBook } from '../../../inventory/facts/book.ts';
import type { RunEvent } from '../../../model/results/events.ts';
import type { Layout } from '../../../model/step.ts';
import type { Task } from '../../../model/task.ts';
import { isTemplatedTask } from '../../../model/templated-task.ts';
import { perRun } from '../../../util/run-scope.ts';
import { isSameData } from '../../../util/same-data.ts';
import { isSecretMissing } from '../../../util/secrets/slow-secrets.ts';
import type { CheckedVars } from '../../../validation/schema/schema.ts';

/** Limits the memory of a run on many hosts. */
const MAX_TASKS = 5000;

/** One call of a step: what it exchanged with its context, and the tasks by host. */
export interface CachedStep {
  readonly inputs: readonly unknown[];
  readonly layout: Layout<CheckedVars>;
  readonly tasks: Map<string, BuiltTasks>;
}

interface BuiltTasks {
  readonly isFirst: boolean;
  /** As the step returned them, without handlers. */
  readonly given: readonly Task[];
  readonly list: readonly Task[];
}

class TaskCache {
  /** Whether a variable of the playbook or a file that it reads may have changed. Self-contained roles depend on neither. */
  hasUntrackedState = false;
  /** By planned role or play. Undefined while the cache is off. */
  #steps: Map<object, CachedStep[]> | undefined;
  #isValidating = true;
  #size = 0;

  enable(): void {
    this.#steps = new Map();
  }

  /** A change, also a predicted one, ends all reuse: it may affect the local files that tasks read. */
  listen(event: RunEvent): void {
    this.#isValidating = false;
    if (event.type === 'applying' || (event.type === 'task' && !/^(?:ok|skipped)$/.test(event.status)))
      this.#steps = undefined;
  }

  /** An earlier call with the same inputs. It must have the tasks of all hosts, so that they get the same random values. */
  find(step: StepTraits, hosts: readonly string[], inputs: readonly unknown[]): CachedStep | undefined {
    const known = this.#steps?.get(step.owner)?.[step.index];
    if (known === undefined || (this.hasUntrackedState && !step.isSelfContained)) return undefined;
    return hosts.every((host) => known.tasks.has(host)) && isSameData(known.inputs, inputs)
      ? known
      : undefined;
  }

  /** Registers a new call. @returns undefined if its tasks can't be reused */
  add(step: StepTraits, entry: CachedStep): CachedStep | undefined {
    this.hasUntrackedState ||= !(step.isSelfContained || step.isSameForAll || this.#isValidating);
    if (!this.#steps || (step.hasContext && !step.isSelfContained)) return undefined;
    this.#steps.set(step.owner, Object.assign(this.#steps.get(step.owner) ?? [], { [step.index]: entry }));
    return entry;
  }

  /** Stores a host's tasks, unless they may depend on gathered facts, or lack a secret or the text of a template. */
  store(step: StepTraits, entry: CachedStep, host: string, built: BuiltTasks): void {
    const { list } = built;
    this.hasUntrackedState ||= !step.isSelfContained && list.some(hasCallback);
    this.#size += 1 + list.length;
    if (
      this.#size <= MAX_TASKS &&
      factBook().reads === 0 &&
      !isSecretMissing() &&
      !list.some(isTemplatedTask)
    )
      entry.tasks.set(host, built);
  }
}

export interface StepTraits {
  /** The planned role or play. */
  readonly owner: object;
  readonly index: number;
  /** Whether the step looks at the hosts before it returns their tasks. */
  readonly hasContext: boolean;
  /** Whether its role has the option `selfContained`. */
  readonly isSelfContained?: boolean | undefined;
  /** Whether the tasks of its first host include those of all others. */
  readonly isSameForAll?: boolean;
}

/** Whether the run calls a function of the playbook for this task. */
export function hasCallback({ continuation, given }: Task): boolean {
  const [args] = [given?.()].flat();
  return [continuation, ...Object.values(args ?? {})].some((value) => typeof value === 'function');
}

/** The task cache of the current run. */
export const taskCache = perRun(() => new TaskCache());
