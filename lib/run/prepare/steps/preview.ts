// The only code that calls steps without hosts.

import { setImmediate as turn } from 'node:timers/promises';
import { factBook } from '../../../inventory/facts/book.ts';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import type { Fact } from '../../../model/fact.ts';
import { isOnceBarrier } from '../../../model/flow/once.ts';
import { isHandlerTask } from '../../../model/handler.ts';
import { turnLine } from '../../../model/handler-turns.ts';
import { isReadOnly } from '../../../model/resources/reversible.ts';
import type { StepContext } from '../../../model/step.ts';
import type { Task } from '../../../model/task.ts';
import { withSecrets } from '../../../util/secrets/slow-secrets.ts';
import type { CodedWarn } from '../../../validation/rules/warning.ts';
import type { CheckedVars } from '../../../validation/schema/schema.ts';
import { Handoffs, handoffContext } from './handoffs.ts';
import { hasSideEffects, type PlannedStep } from './planned-step.ts';
import type { StepCall } from './step-call.ts';
import { layOutEarly } from './step-call.ts';

interface Rule {
  /** Does not call a step that takes a context. */
  readonly skipsContext?: true;
  /** Loads the secrets that the tasks need, and explains their errors. */
  readonly validates?: true;
  /** Waits for asynchronous code. */
  readonly waits?: true;
  /** Collects titles, and answers queries with empty results. Otherwise a step never continues after a query. */
  readonly lists?: true;
  /** Ignores batches, and treats each host as the first host. */
  readonly isPerHost?: true;
}

const RULES = {
  run: { validates: true },
  check: { validates: true, waits: true },
  // No run follows the lists: `prepare`, `--list-hosts`, `--list-tasks` or `--list-tags`, and mere suggestions.
  prepare: { validates: true, waits: true, lists: true },
  hosts: { validates: true },
  tasks: { validates: true, waits: true, lists: true },
  names: { waits: true, lists: true },
  // An executor compares tasks between processes, divides plays into slices, and looks for builds and secret files.
  values: { isPerHost: true },
  slices: { skipsContext: true, isPerHost: true },
  files: { skipsContext: true, waits: true },
} as const satisfies Record<string, Rule>;

export type Purpose = keyof typeof RULES;

/** The most hosts whose tasks are in memory. Timers and signals get their turn between portions. */
const PORTION = 50;
const RUN_STATE = 'the state of a run';

/** What is known of a step without hosts. */
export interface Preview {
  readonly plannedStep: PlannedStep;
  /** Only for lists. Without handlers, which run only after a change. */
  readonly titles: Set<string>;
  /** The `on` of each host's first selected task; an empty list if it has no task. See `isSameForAll`. */
  readonly firstTargets: Map<string, readonly (string | undefined)[]>;
  /** The `on` of each selected task or handler that may change its host. */
  readonly changed: Set<string | undefined>;
  hasOnce?: boolean;
  /** The `turnLine` of each handler with `oneAtATime` on each host. Only set in a play with `serial`. */
  readonly turns: Set<string>;
  /** Whether a run has tasks that are missing here. */
  hasMore?: boolean;
  /** Whether the step itself needs a run, so that its tasks and errors may differ there. */
  needsRun?: boolean;
  /** Why only a run knows all tasks, as in `it needs facts`. */
  unknown?: string | undefined;
  /** The first error that its code has thrown. */
  error?: unknown;
}

/** The tasks of one host, including those that tags exclude. */
export interface HostPreview {
  readonly host: InventoryHost;
  readonly tasks: readonly Task[] | undefined;
  /** The hosts whose facts the function has tried to read. */
  readonly missing: ReadonlySet<string> | undefined;
  readonly isAsync: boolean;
  /** Calls the function again, but not the step. */
  again(): readonly Task[] | undefined;
}

interface Visitor {
  onHost?(own: HostPreview, step: Preview): void;
  onError?(thrown: unknown, own: Failed | undefined, step: Preview): void;
  /** These two are not called for a step that needs a run. */
  onPortion?(call: StepCall): Promise<void>;
  readonly warn?: CodedWarn;
  /** Answers the queries of the step. The caller must also provide the facts. */
  readonly query?: StepContext<unknown>['query'] | undefined;
}

type Failed = Pick<HostPreview, 'host' | 'isAsync'>;
type Call = Pick<StepCall, 'plannedStep' | 'layout' | 'first'>;

/** Calls a step for these hosts without contacting them, as far as the rule of the purpose permits. */
export async function previewOf(
  plannedStep: PlannedStep,
  all: readonly InventoryHost[],
  purpose: Purpose,
  visitor: Visitor = {},
): Promise<Preview> {
  const rule: Rule = RULES[purpose];
  const found: Preview = {
    plannedStep,
    titles: new Set(),
    firstTargets: new Map(),
    changed: new Set(),
    turns: new Set(),
  };
  if (hasSideEffects(plannedStep) || (plannedStep.hasContext && rule.skipsContext))
    return { ...found, needsRun: true, hasMore: true, unknown: 'it may have side effects' };
  const { planned } = plannedStep;
  const wanted = new Set(plannedStep.isSameForAll ? all.slice(0, 1) : all);
  const first = all.find(plannedStep.includes)?.name;
  for (const batch of plannedStep.hasContext ? (rule.isPerHost ? [planned.hosts] : planned.batches) : [all]) {
    const own = (rule.isPerHost ? all : batch).filter((host) => wanted.has(host));
    const called = own.length > 0 && (await callStep(batch, found, rule, visitor));
    for (let at = 0; called && at < own.length; at += PORTION) {
      if (at > 0) await turn();
      const call = { ...called, plannedStep, first, hosts: own.slice(at, at + PORTION) };
      const tasks = new Map<string, readonly Task[]>();
      for (const host of call.hosts) {
        const ofHost = rule.isPerHost ? { ...call, first: host.name } : call;
        tasks.set(host.name, await visitHost(ofHost, host, found, rule, visitor));
      }
      if (!found.needsRun) await visitor.onPortion?.({ ...call, tasks });
    }
    if (found.needsRun && !called && !rule.lists) break;
  }
  return found;
}

async function callStep(
  batch: readonly InventoryHost[],
  found: Preview,
  rule: Rule,
  visitor: Visitor,
): Promise<Pick<StepCall, 'layout' | 'step'> | undefined> {
  const { plannedStep } = found;
  const { promise: stopped, resolve: stop } = Promise.withResolvers<void>();
  const context = offlineContext(batch, found, rule.lists ? undefined : stop, visitor);
  const step = { context, reads: plannedStep.planned.views.reads };
  const { reads } = factBook();
  const called = factBook().attempt(() => plannedStep.step(context)).value;
  const limit = rule.waits ? stopped.then(() => turn(undefined)) : turn(undefined);
  const [result] = await Promise.allSettled([Promise.race([called, limit])]);
  if (factBook().reads > reads) needs(found, 'facts');
  if (result.status === 'rejected') return void fail(result.reason, undefined, found, visitor);
  if (result.value) return { step, layout: result.value };
  needs(found, 'to wait');
  // A diff must know all files with secrets.
  const layout =
    plannedStep.options.diff &&
    rule.validates &&
    !plannedStep.hasContext &&
    (await called?.catch(() => undefined));
  return layout ? { step, layout } : undefined;
}

async function visitHost(
  call: Call,
  host: InventoryHost,
  found: Preview,
  rule: Rule,
  visitor: Visitor,
): Promise<readonly Task[]> {
  const { plannedStep, layout, first } = call;
  let isAsync = false;
  const attempt = () =>
    factBook().attempt(() => {
      const tasks = rule.validates ? layOutEarly(call, host) : plannedStep.layOut(host, layout, first);
      isAsync = tasks === undefined;
      return tasks;
    });
  try {
    const { value, missing } = rule.validates ? await withSecrets(attempt) : attempt();
    const tasks =
      isAsync && !missing && rule.validates && rule.waits ? await awaitedTasks(call, host, visitor) : value;
    const selected = tasks?.filter((task) => plannedStep.selected(task) && !isHandlerTask(task));
    if (missing || !tasks) found.unknown ??= 'it needs facts';
    if (tasks?.some((task) => task.continuation))
      found.unknown ??= 'some tasks depend on the result of a task';
    found.hasMore ||= !selected?.every((task) => !task.continuation);
    found.hasOnce ||= selected?.some((task) => task.options.once || isOnceBarrier(task)) === true;
    if (plannedStep.planned.batches.length > 1)
      for (const turn of tasks?.flatMap((task) => (isHandlerTask(task) && task.turnOn(host.name)) || []) ??
        [])
        found.turns.add(turnLine(turn));
    for (const task of tasks ?? [])
      if (isHandlerTask(task) || (plannedStep.selected(task) && !isReadOnly(task)))
        found.changed.add(task.options.on);
    if (selected) found.firstTargets.set(host.name, selected[0] ? [selected[0].options.on] : []);
    if (rule.lists) for (const task of selected ?? []) if (!isOnceBarrier(task)) found.titles.add(task.title);
    visitor.onHost?.({ host, tasks, missing, isAsync, again: () => attempt().value }, found);
    return tasks ?? [];
  } catch (thrown) {
    fail(thrown, { host, isAsync }, found, visitor);
    return [];
  }
}

function fail(thrown: unknown, own: Failed | undefined, found: Preview, { onError }: Visitor): void {
  found.hasMore = true;
  found.error ??= thrown;
  onError?.(thrown, own, found);
}

/** The tasks of an async function; undefined if it asks for a fact. */
async function awaitedTasks(
  { plannedStep, layout, first }: Call,
  host: InventoryHost,
  { query: ask }: Visitor,
): Promise<readonly Task[] | undefined> {
  const { reads } = factBook();
  const [result] = await Promise.allSettled([
    new Promise<readonly Task[] | undefined>((resolve, reject) => {
      const query = async <T>(fact: Fact<T>) =>
        ask ? ((await ask([host], fact)).get(host.name) as T) : new Promise<never>(() => resolve(undefined));
      plannedStep
        .layOutReading(host, layout, first, { query, settle: async (code) => code() })
        .then(resolve, reject);
    }),
  ]);
  if (!ask && factBook().reads > reads) return undefined;
  if (result.status === 'rejected') throw result.reason;
  return result.value;
}

function needs(found: Preview, what: string): void {
  found.needsRun = true;
  found.unknown ??= `it needs ${what}`;
}

/** @param stop is called instead of answering a query, which then never ends */
function offlineContext(
  batch: readonly InventoryHost[],
  found: Preview,
  stop: (() => void) | undefined,
  { warn, query }: Visitor,
): StepContext<CheckedVars> {
  const { plannedStep } = found;
  const answer = <T>(what: string, guess: () => Promise<T>) => {
    needs(found, what);
    return stop ? new Promise<never>(() => stop()) : guess();
  };
  const { allHosts, views } = plannedStep.planned;
  const included = batch.filter(plannedStep.includes);
  // The step of a play's own tasks asks only whether there is a host.
  const seen = plannedStep.use ? included : included.slice(0, 1);
  const context: StepContext<CheckedVars> = {
    hosts: seen.map((host) =>
      views.counting(views.withVars(host, plannedStep.use ? plannedStep.vars(host) : {})),
    ),
    playHosts: allHosts,
    check: true,
    cacheDir: plannedStep.options.cacheDir ?? '',
    pending: () => {
      needs(found, RUN_STATE);
      return [];
    },
    group: (name) => views.group(name, found.needsRun ? undefined : warn),
    query: query ?? (() => answer('facts', async () => new Map())),
    download: () => answer('a download', () => Promise.reject(new Error('downloads need a run'))),
    handOff: () => {},
    received: (handoff, otherwise) =>
      answer(`the value "${handoff.name}"`, () =>
        handoffContext(new Handoffs()).received(handoff, otherwise),
      ),
    warn: () => {},
    report: () => {},
  };
  return new Proxy(context, {
    get(target, key) {
      if (['check', 'cacheDir', 'hasChanged', 'differing'].includes(String(key))) needs(found, RUN_STATE);
      return Reflect.get(target, key);
    },
  });
}
