import { isPromise } from 'node:util/types';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import { activeSteps, IS_SHIPPED } from '../../../model/built-at.ts';
import { withGuards } from '../../../model/flow/guards.ts';
import { onceBarrier } from '../../../model/flow/once.ts';
import { withLateRemovals, withSelectedEnds } from '../../../model/flow/pruning.ts';
import { renewed } from '../../../model/flow/renewal.ts';
import { flatTasks, type HostQuery } from '../../../model/flow/task-list.ts';
import { continuationTitle, following } from '../../../model/flow/with-result.ts';
import { isHandlerTask, withHandlers } from '../../../model/handler.ts';
import { driftSupportOf } from '../../../model/kinds/support.ts';
import type { Play } from '../../../model/play.ts';
import type { RoleUse } from '../../../model/role.ts';
import { type Layout, nameOfStep, type StepContext } from '../../../model/step.ts';
import type { Task } from '../../../model/task.ts';
import { isTemplatedTask } from '../../../model/templated-task.ts';
import { playbookEvaluation } from '../../../util/playbook-evaluation.ts';
import { collectingUnsetReads } from '../../../util/secrets/unset-reads.ts';
import type { AllowOption } from '../../../validation/rules/strict.ts';
import type { CheckedVars } from '../../../validation/schema/schema.ts';
import { declaredVars } from '../../../variables/file-vars.ts';
import { validateLate } from '../../../variables/late-vars.ts';
import { taskHost, taskVars, withHostFacts, withTaskHosts } from '../../../variables/play-vars.ts';
import type { RunOptions } from '../../options.ts';
import type { SecretFiles } from '../../schedule/hosts/secret-files.ts';
import { hostCopy } from '../../sources/host-copies.ts';
import { omittedWrites, writeOf } from '../../sources/writes.ts';
import type { PlannedPlay, PlannedRole } from '../plan.ts';
import { playEnvironment } from '../play-environment.ts';
import { rejectLinuxTasks } from '../posix-controller.ts';
import { asLayout, asTasks } from '../well-formed.ts';
import { probeWithEnvironment, withInheritedOptions, withSecretEnvironment } from './inherited-options.ts';
import { originalVar, renderTasks, withRestoredSecrets } from './render-tasks.ts';
import { hasReadActiveHosts, runVars } from './run-vars.ts';
import { recording } from './step-context.ts';
import { TagBook } from './tag-book.ts';
import { type CachedStep, type StepTraits, taskCache } from './task-cache.ts';
import { checkUnsetSecrets } from './unset-secrets.ts';

/** How the function of a host's tasks reads the host. */
export interface Reading extends HostQuery {
  /** The result of the code when it has all facts that it asks for. */
  settle<T>(code: () => T | Promise<T>): Promise<T>;
  /** For the function of `withResult`: its task, and the tasks that the step has so far. */
  readonly after?: { readonly source: Task; readonly tasks: readonly Task[] };
}

/** One step of a role in a play, or the play's own tasks. */
export interface PlannedStep extends StepTraits, AllowOption {
  readonly planned: PlannedPlay;
  readonly options: RunOptions;
  readonly role: string;
  /** The name of the step, if it has one. */
  readonly name?: string | undefined;
  /** Missing for the play's own tasks. If another program runs the role, its tasks are only stand-ins. */
  readonly use?: RoleUse;
  /** Whether it is the last step of its role. */
  readonly last: boolean;
  /** Whether its role applies to the host. The other hosts have no tasks. */
  includes(host: InventoryHost): boolean;
  vars(host: InventoryHost): CheckedVars;
  /**
   * @param validates whether to make the checks of its role that had to wait for facts
   * @throws PlayError `failed` if the step returns neither a function nor nothing
   */
  step(context: StepContext<CheckedVars>, validates?: boolean): Promise<Layout<CheckedVars>>;
  /**
   * A host's tasks, followed by the handlers that they notify. Unless `host` is `first`, barriers replace the tasks with `once`.
   * Undefined if the function is async.
   */
  layOut(
    host: InventoryHost,
    layout: Layout<CheckedVars>,
    first: string | undefined,
  ): readonly Task[] | undefined;
  /** The same for any function. */
  layOutReading(...given: [...Parameters<PlannedStep['layOut']>, reading: Reading]): Promise<readonly Task[]>;
  /** False for a task that the tags exclude. */
  readonly selected: (task: Task) => boolean;
}

/** What the steps of a play need of their run. */
export interface Staging {
  readonly options: RunOptions;
  readonly tags?: TagBook;
  /** Returns the hosts that have failed or are unreachable. */
  readonly failedHosts?: (() => readonly string[]) | undefined;
  readonly secretFiles?: SecretFiles | undefined;
}

/** The play's `preTasks`, all steps of its roles, and then its `tasks`. */
export function plannedStepsOf(planned: PlannedPlay, staging: Staging): readonly PlannedStep[] {
  const { options, tags = new TagBook(options), secretFiles, failedHosts } = staging;
  const { name: playName, play, roles } = planned;
  const common = { planned, options, secretFiles, failedHosts, allow: play.allow };
  const plannedSteps = roles.flatMap(({ use, vars, usesFacts, decide }) =>
    use.steps.map((step, index) =>
      plannedStepOf({
        role: use.name,
        name: nameOfStep(step),
        isSelfContained: use.selfContained,
        ...common,
        decide,
        validate: usesFacts && index === 0 ? (context) => validateLate(use, context) : undefined,
        title: `step ${index + 1} of role ${use.name} in play "${playName}"`,
        last: index === use.steps.length - 1,
        includes: (host) => vars.has(host.name),
        vars: (host) =>
          use.foreign ? taskVars(play, host, planned.views, null) : (vars.get(host.name) ?? {}),
        step: use.foreign ? withTaskHosts(step) : withHostFacts(step),
        use,
        allow: use.allow,
        owner: vars,
        index,
        hasContext: step.length > 0,
        selected: tags.selectedBy([...(play.tags ?? []), ...use.tags]),
      }),
    ),
  );
  const own = (role: 'preTasks' | 'tasks', index: number): readonly PlannedStep[] => {
    const tasks = play[role];
    // With `--role`, the play's own tasks don't run.
    if (tasks === undefined || (options.roles ?? []).length > 0) return [];
    const layout: Layout<CheckedVars> = (host) =>
      typeof tasks === 'function' ? tasks(taskHost(host)) : tasks;
    const plannedStep = plannedStepOf({
      role,
      ...common,
      owner: planned,
      index,
      title: `${role} of play "${playName}"`,
      last: true,
      includes: () => true,
      vars: (host) => taskVars(play, host, planned.views),
      step: () => layout,
      hasContext: false,
      isSameForAll:
        typeof tasks !== 'function' &&
        typeof play.env !== 'function' &&
        !flatTasks(tasks).some(isTemplatedTask),
      selected: tags.selectedBy(play.tags ?? []),
    });
    return [plannedStep];
  };
  return [...own('preTasks', 0), ...plannedSteps, ...own('tasks', 1)];
}

/** Groups the steps between which hosts don't wait for each other. */
export function joined(
  plannedSteps: readonly PlannedStep[],
  strategy: Play['strategy'] = 'linear',
): readonly (readonly PlannedStep[])[] {
  const groups: PlannedStep[][] = [];
  for (const plannedStep of plannedSteps) {
    const last = groups.at(-1);
    const isSameProgram = plannedStep.use?.foreign?.program === last?.[0]?.use?.foreign?.program;
    if (
      last &&
      isSameProgram &&
      (plannedStep.use?.foreign || (strategy === 'free' && !plannedStep.hasContext))
    )
      last.push(plannedStep);
    else groups.push([plannedStep]);
  }
  return groups;
}

interface Source extends Omit<PlannedStep, 'step' | 'layOut' | 'layOutReading'>, Omit<Staging, 'tags'> {
  /** The name for errors. */
  readonly title: string;
  readonly decide?: PlannedRole['decide'] | undefined;
  readonly validate?: ((context: StepContext<CheckedVars>) => void) | undefined;
  step(context: StepContext<CheckedVars>): unknown;
}

function plannedStepOf({
  title,
  step,
  decide,
  validate,
  secretFiles,
  failedHosts,
  ...rest
}: Source): PlannedStep {
  const { planned, options, use } = rest;
  const active = activeSteps();
  const kind = use && Reflect.get(use, IS_SHIPPED) ? 'shipped' : 'others';
  /** Calls the role's code, which counts as active until it has settled. */
  const counted = <A, R>(code: (argument: A) => R, argument: A): R => {
    let result: R | undefined;
    active[kind] += 1;
    try {
      result = code(argument);
      return result;
    } finally {
      if (isPromise(result)) void Promise.allSettled([result]).then(() => active[kind]--);
      else active[kind] -= 1;
    }
  };
  const entries = new WeakMap<Layout<CheckedVars>, CachedStep | undefined>();
  const finish = (host: InventoryHost, given: unknown, isFirst: boolean, after?: Reading['after']) => {
    const all = after
      ? asTasks(given, `the function for the ${continuationTitle(after.source)}`).map((task) =>
          following(renewed(task), after.source),
        )
      : asTasks(given, title).map(renewed);
    const own: Task[] = [];
    for (const task of all) {
      if (options.drift && driftSupportOf(task) === 'skipped') {
        const write = writeOf(task, host, options.inventory);
        if (write) omittedWrites().set(write.title, write);
      } else own.push(task.options.once && !isFirst ? onceBarrier(task) : task);
    }
    const ordered = rest.isSelfContained || after ? own : withLateRemovals(own);
    const tasks = renderTasks(withSelectedEnds(ordered, rest.selected), {
      host,
      inventory: options.inventory,
      extra: planned.views.extra.vars,
      layers: () => [
        planned.views.scope(host, planned.play, use).vars,
        use
          ? withRestoredSecrets(declaredVars(rest.vars(host)), (name) => originalVar(host, use, name))
          : declaredVars(rest.vars(host)),
        runVars(planned, host, options, failedHosts),
      ],
      selected: rest.selected,
    });
    rejectLinuxTasks(tasks, host, options, rest.selected);
    secretFiles?.add(tasks);
    const env = playEnvironment(planned, host);
    const inheriting = tasks.map((task) =>
      hostCopy(task, (each) => collectingUnsetReads(() => withInheritedOptions(each, env))),
    );
    checkUnsetSecrets(inheriting, rest.selected);
    const list = withHandlers(rest.role, inheriting, use ? undefined : planned.name, after?.tasks);
    return env ? list.map((task) => (isHandlerTask(task) ? withSecretEnvironment(task, env) : task)) : list;
  };
  /** The tasks, or for an async function the promise of a function that finishes them. */
  const build = (...[host, layout, first, reading]: [...Parameters<PlannedStep['layOut']>, Reading?]) => {
    const { after } = reading ?? {};
    const query: HostQuery['query'] = (fact) =>
      reading?.query(probeWithEnvironment(fact, playEnvironment(planned, host))) ?? new Promise(() => {});
    const entry = entries.get(layout);
    const isFirst = host.name === first;
    const cached = entry?.tasks.get(host.name);
    if (cached?.isFirst === isFirst) {
      secretFiles?.add(cached.list);
      return cached.list;
    }
    const view = Object.assign(planned.views.withVars(host, rest.vars(host)), { query });
    const call = (counted<typeof view, ReturnType<typeof layout>>).bind(undefined, layout, view);
    const given = playbookEvaluation.tasks(() => withGuards(call, rest.selected), reading !== undefined);
    if (isPromise(given)) return given.then((list) => () => finish(host, list, isFirst, after));
    const tasks = finish(host, given, isFirst, after);
    const built = { isFirst, given: given as readonly Task[], list: tasks };
    if (entry && !hasReadActiveHosts(planned)) taskCache().store(rest, entry, host.name, built);
    return tasks;
  };
  return {
    ...rest,
    async step(context, validates) {
      decide?.(context.hosts);
      if (validates) validate?.(context);
      const hosts = context.hosts.map(({ name }) => name);
      if (hosts.length === 0) return () => [];
      const inputs: unknown[] = [rest.hasContext ? hosts : undefined];
      const find = () => taskCache().find(rest, hosts, inputs);
      // A step with a context is always called: it reads the facts that are compared, and may warn or hand values on.
      const call = () =>
        counted(
          step,
          recording(context, inputs, () => find()?.tasks),
        );
      const layout =
        (!rest.hasContext && find()?.layout) ||
        asLayout(await playbookEvaluation.tasks(call, rest.hasContext), title);
      entries.set(layout, find() ?? taskCache().add(rest, { inputs, layout, tasks: new Map() }));
      return layout;
    },
    layOut(host, layout, first) {
      const made = rest.includes(host) ? build(host, layout, first) : [];
      // The run calls an async function again, and reports its error.
      return isPromise(made) ? void made.catch(() => {}) : made;
    },
    async layOutReading(host, layout, first, reading) {
      if (!rest.includes(host)) return [];
      const made = await reading.settle<Awaited<ReturnType<typeof build>>>(() =>
        build(host, layout, first, reading),
      );
      return typeof made === 'function' ? reading.settle(made) : made;
    },
  };
}

/** Whether the role declares that this step must be called only in its turn. */
export function hasSideEffects({ hasContext, use }: PlannedStep): boolean {
  return hasContext && use?.allow?.includes('early-error') === true;
}
