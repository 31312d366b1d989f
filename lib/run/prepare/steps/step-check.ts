import { setImmediate as turn } from 'node:timers/promises';
import { factBook } from '../../../inventory/facts/book.ts';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import { isTemplateRefusal } from '../../../inventory/vars/evaluation.ts';
import { isHandlerTask } from '../../../model/handler.ts';
import { strictly } from '../../../model/results/strict.ts';
import type { CodedWarn } from '../../../model/results/warning.ts';
import { isSlipError } from '../../../model/slips/unknown-keys.ts';
import type { Task } from '../../../model/task.ts';
import { asInputError, errorsIn, filePlace, PlayError } from '../../../util/errors.ts';
import type { Mistakes } from '../../../util/mistakes.ts';
import { isSecretRefusal } from '../../../util/secrets/deferred-secret.ts';
import { withSecrets } from '../../../util/secrets/slow-secrets.ts';
import { UnsetValue } from '../../../util/unset-value.ts';
import type { EarlierTasks } from '../slips/earlier-tasks.ts';
import { layOutEarly, type StepCall, taskSlips } from '../slips/task-slips.ts';
import type { Conflicts } from './conflicts.ts';
import { offlineContext, portionsOf } from './offline-layout.ts';
import type { Stage } from './stage.ts';

/** What follows the checks: a run, nothing, or a list of the hosts or the tasks. */
export type Purpose = 'run' | 'check' | 'hosts' | 'tasks';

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

/** What is known of a step without hosts. */
export interface CheckedStep {
  readonly stage: Stage;
  readonly isUndo: boolean;
  /** Without handlers, which run only after a change. */
  readonly titles: Set<string>;
  /** Whether a run has tasks whose titles are missing. */
  hasMore?: boolean;
  /** Why only a run can check all its tasks, as in `it needs facts`. */
  unchecked?: string | undefined;
  /** The first error that its code has thrown. */
  error?: unknown;
}

type Call = Pick<StepCall, 'stage' | 'layout' | 'first'>;

const NEEDS_FACTS = 'it needs facts';

/** Calls one step without hosts, and checks its tasks until it asks for something that only a run has. */
export class StepCheck {
  readonly #stage: Stage;
  readonly #pass: Pass;
  readonly #found: CheckedStep;
  /** Whether to collect titles, wait for asynchronous code, and let the step continue after a query. */
  readonly #isThorough: boolean;
  readonly #isList: boolean;
  readonly #isAllowed: boolean;
  /** Once the step has asked for something, its tasks and errors may differ in a run. */
  #hasAsked = false;

  constructor(stage: Stage, pass: Pass) {
    this.#stage = stage;
    this.#pass = pass;
    this.#isAllowed = stage.use?.allow?.includes('early-error') === true;
    this.#isThorough = pass.purpose === 'check' || pass.purpose === 'tasks';
    this.#isList = pass.purpose === 'hosts' || pass.purpose === 'tasks';
    this.#found = { stage, isUndo: pass.isUndo ?? false, titles: new Set() };
  }

  async run(): Promise<CheckedStep> {
    const stage = this.#stage;
    const { hosts, earlier } = this.#pass;
    if (stage.use?.foreign) earlier.addUnknown(stage);
    // A step with a context may have side effects, and projects without `strict` may rely on their order.
    const isEarly = this.#isThorough || (stage.options.strict && !this.#isAllowed);
    if (stage.hasContext && !isEarly) earlier.addUnknown(stage);
    else for (const batch of stage.hasContext ? stage.planned.batches : [hosts]) await this.#check(batch);
    return this.#found;
  }

  async #check(batch: readonly InventoryHost[]): Promise<void> {
    const stage = this.#stage;
    const stops = !this.#isThorough;
    if (batch.length === 0 || (stops && this.#hasAsked)) return;
    const ask = (what: string) => {
      this.#hasAsked = true;
      this.#skip(`it needs ${what}`);
    };
    const warn = strictly((...given) => this.#hasAsked || this.#pass.warn(...given), false, stage.use);
    const context = offlineContext(stage, batch, { ask, stops, warn });
    const { reads } = factBook();
    const called = factBook().attempt(() => stage.step(context)).value;
    const [result] = await Promise.allSettled([stops ? Promise.race([called, turn()]) : called]);
    if (factBook().reads > reads) ask('facts');
    if (result.status === 'rejected') return this.#fail(result.reason);
    if (!result.value || (stops && this.#hasAsked)) return this.#skip('it is asynchronous');
    const call = { stage, layout: result.value, first: this.#pass.hosts.find(stage.includes)?.name };
    for await (const hosts of portionsOf(stage, batch)) {
      const tasks = new Map<string, readonly Task[]>();
      for (const host of hosts) tasks.set(host.name, await this.#checkHost(call, host));
      if (this.#hasAsked) continue;
      for (const error of (
        await taskSlips({ ...call, step: { context, reads: -1 }, hosts, tasks }, this.#pass.warn)
      ).values())
        this.#report(error, !stage.hasContext);
    }
  }

  async #checkHost(call: Call, host: InventoryHost): Promise<readonly Task[]> {
    const stage = this.#stage;
    const { earlier, mistakes, expected, isUndo } = this.#pass;
    let isAsync = false;
    try {
      const { value, missing } = await withSecrets(() => factBook().attempt(() => layOutEarly(call, host)));
      if (missing?.has(host.name) && !isUndo) expected.add(host.name);
      isAsync = !value && !missing && this.#isThorough;
      const tasks = isAsync ? await awaitedTasks(call, host) : value;
      if (missing || !tasks) this.#found.unchecked ??= NEEDS_FACTS;
      this.#list(tasks);
      if (!tasks || this.#hasAsked) return tasks ?? [];
      this.#compare(tasks, host, missing !== undefined);
      for (const error of earlier.add(tasks, host, stage)) mistakes.add(error);
      return tasks;
    } catch (thrown) {
      this.#fail(thrown, host, stage.hasContext || isAsync);
      return [];
    }
  }

  #list(tasks: readonly Task[] | undefined): void {
    const found = this.#found;
    if (!tasks) this.#pass.earlier.addUnknown(this.#stage);
    if (!this.#isThorough) return;
    const selected = tasks?.filter((task) => this.#stage.selected(task) && !isHandlerTask(task));
    for (const { title } of selected ?? []) found.titles.add(title);
    if (selected?.every((task) => !task.continuation)) return;
    found.hasMore = true;
    found.unchecked ??= 'some tasks depend on the result of a task';
  }

  /** @param lacksFacts the function may have returned other tasks than it will with the facts */
  #compare(tasks: readonly Task[], host: InventoryHost, lacksFacts: boolean): void {
    const stage = this.#stage;
    const { conflicts, isUndo } = this.#pass;
    if (isUndo) return;
    const isConstant = !stage.use && typeof stage.planned.play[stage.role as 'tasks'] !== 'function';
    const certain = isConstant ? conflicts.add(tasks, host.name, stage, true) : undefined;
    const error = certain ?? (lacksFacts ? undefined : conflicts.add(tasks, host.name, stage));
    if (error) this.#report(error, error === certain);
  }

  /** @param isLate whether the code is a step with a context or an async function */
  #fail(thrown: unknown, host?: InventoryHost, isLate = this.#stage.hasContext): void {
    const stage = this.#stage;
    const { earlier, isUndo } = this.#pass;
    this.#found.hasMore = true;
    this.#found.error ??= thrown;
    const isRefusal = thrown instanceof PlayError && (isTemplateRefusal(thrown) || isSecretRefusal(thrown));
    const isUnset =
      thrown instanceof PlayError && thrown.kind === 'input' && thrown.cause instanceof UnsetValue;
    const isCertain = host && !this.#isList && !isUndo && earlier.isCertain(thrown, stage);
    const error = isRefusal
      ? thrown.at({ role: stage.role })
      : asInputError(thrown, host && !isSlipError(thrown) ? { host: host.name } : {});
    if (this.#hasAsked) return;
    if (isRefusal || isSlipError(thrown) || isCertain) this.#report(error, !isLate);
    else if (isUnset) this.#report(error, false);
    // The code may succeed after the earlier tasks. The list reports the errors of a play's own tasks.
    else if (!this.#isList || stage.use) this.#doubt(error, 'unchecked-step');
    if (!this.#pass.mistakes.error) earlier.addUnknown(stage);
  }

  /** Rejects the run, unless earlier code may still set a value that the step reads. */
  #report(error: PlayError, isCertain: boolean): void {
    const { earlier, mistakes, purpose } = this.#pass;
    if (!isCertain && this.#isAllowed) this.#found.unchecked ??= 'its role allows early-error';
    else if (isCertain || earlier.isSettled(this.#stage, purpose === 'run')) mistakes.add(error);
    else this.#doubt(error, 'early-error');
  }

  /** A run needs no warning, because it reports an error that remains. With `strict`, `early-error` rejects it. */
  #doubt(error: PlayError, code: 'early-error' | 'unchecked-step'): void {
    this.#found.unchecked ??= 'it fails without the earlier tasks; see the warning';
    if (!this.#isThorough && !(this.#stage.options.strict && code === 'early-error')) return;
    for (const { what, where, why, next } of errorsIn(error)) {
      const text = [filePlace(where), what, why?.replaceAll('\n', ', '), next].filter(Boolean).join(': ');
      this.#pass.warn(`${stepLabel(this.#found)} fails unless an earlier task resolves this: ${text}`, code);
    }
  }

  #skip(reason: string): void {
    this.#found.unchecked ??= reason;
    this.#pass.earlier.addUnknown(this.#stage);
  }
}

/** As in `step "configure" of role web`. */
export function stepLabel({ stage: { use, role, name, index, planned }, isUndo }: CheckedStep): string {
  if (!use) return `the ${isUndo ? 'undo' : role} list of play "${planned.name}"`;
  if (name !== undefined) return `step "${name}" of role ${role}`;
  return use.steps.length > 1 ? `step ${index + 1} of role ${role}` : `role ${role}`;
}

/** The tasks of an async function; undefined if it asks for a fact. */
async function awaitedTasks(
  { stage, layout, first }: Call,
  host: InventoryHost,
): Promise<readonly Task[] | undefined> {
  const { reads } = factBook();
  const [result] = await Promise.allSettled([
    new Promise<readonly Task[] | undefined>((resolve, reject) => {
      const query = () => new Promise<never>(() => resolve(undefined));
      stage
        .layOutReading(host, layout, first, { query, settle: async (code) => code() })
        .then(resolve, reject);
    }),
  ]);
  if (factBook().reads > reads) return undefined;
  if (result.status === 'rejected') throw result.reason;
  return result.value;
}
