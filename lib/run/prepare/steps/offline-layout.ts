import { setImmediate as turn } from 'node:timers/promises';
import { factBook } from '../../../inventory/facts/book.ts';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import type { CheckedVars } from '../../../model/host-view.ts';
import type { CodedWarn } from '../../../model/results/warning.ts';
import type { StepContext } from '../../../model/step.ts';
import type { Task } from '../../../model/task.ts';
import type { PlannedPlay } from '../plan.ts';
import { Handoffs, handoffContext } from './handoffs.ts';
import { type Stage, type Staging, stagesOf } from './stage.ts';

/** The most hosts whose tasks a check before the run holds in memory. */
const PORTION = 50;

/** The hosts whose tasks show all that a step has, some at a time. Timers and signals get their turn in between. */
export async function* portionsOf(
  stage: Stage,
  all: readonly InventoryHost[],
): AsyncIterable<readonly InventoryHost[]> {
  const hosts = stage.isSameForAll ? all.slice(0, 1) : all;
  for (let at = 0; at < hosts.length; at += PORTION) {
    if (at > 0) await turn();
    yield hosts.slice(at, at + PORTION);
  }
}

/** How well the tasks of a step are known if no host is contacted. */
export interface OfflineLayout {
  /** True if a run has the same tasks: the step queries no facts and uses no handoffs. */
  readonly isComplete: boolean;
  /** Whether the tasks of a host are missing, because its function reads facts, or they depend on a result. */
  readonly needsFacts: boolean;
}

/**
 * Gets the tasks of a step without contacting a host.
 * @param onTask is called for the tasks of all hosts
 * @throws the error of the step if it needs facts
 */
export async function layOutOffline(stage: Stage, onTask?: (task: Task) => void): Promise<OfflineLayout> {
  const found = { isComplete: true, needsFacts: false };
  const layout = await offlineStep(stage, () => {
    found.isComplete = false;
  });
  const first = stage.planned.hosts.find(stage.includes)?.name;
  for await (const hosts of portionsOf(stage, stage.planned.hosts))
    for (const host of hosts) {
      const { value, missing } = factBook().attempt(() => stage.layOut(host, layout, first));
      for (const task of value ?? []) onTask?.(task);
      found.needsFacts ||=
        value === undefined || value.some((task) => task.continuation && stage.selected(task));
      found.isComplete &&= !missing && value?.every((task) => !task.continuation) === true;
    }
  return found;
}

/** Calls a step without contacting a host: queries return nothing. @param onAsked is called if it asks for facts or handoffs */
export function offlineStep(stage: Stage, onAsked = () => {}): ReturnType<Stage['step']> {
  const ask = (what: string) => what !== RUN_STATE && onAsked();
  return stage.step(offlineContext(stage, stage.planned.hosts, { ask }));
}

const RUN_STATE = 'the state of a run';

/** How a step is answered if no host is contacted. */
interface Offline {
  /** Is called when the step asks for something that only a run has. */
  ask(what: string): unknown;
  /** Whether the step then never continues. Otherwise its queries return nothing. */
  readonly stops?: boolean;
  readonly warn?: CodedWarn;
}

/** The context of a step for one batch, if no host is contacted. */
export function offlineContext(
  stage: Stage,
  batch: readonly InventoryHost[],
  { ask, stops, warn }: Offline,
): StepContext<CheckedVars> {
  const { allHosts, views } = stage.planned;
  const included = batch.filter(stage.includes);
  // The step of a play's own tasks asks only whether there is a host.
  const seen = stage.hasContext || stage.use ? included : included.slice(0, 1);
  const answer = <T>(what: string, guess: () => Promise<T>) => {
    ask(what);
    return stops ? new Promise<never>(() => {}) : guess();
  };
  const ofRun = <T>(value: T) => {
    ask(RUN_STATE);
    return value;
  };
  return {
    hosts: seen.map((host) => views.withVars(host, stage.vars(host))),
    playHosts: allHosts,
    get check() {
      return ofRun(true);
    },
    get cacheDir() {
      return ofRun(stage.options.cacheDir ?? '');
    },
    get hasChanged() {
      return ofRun(undefined);
    },
    get differing() {
      return ofRun(undefined);
    },
    pending: () => ofRun([]),
    group: (name) => views.group(name, warn),
    query: () => answer('facts', async () => new Map()),
    download: () => answer('a download', () => Promise.reject(new Error('downloads need a run'))),
    handOff: () => {},
    received: (handoff, otherwise) =>
      answer(`the value "${handoff.name}"`, () =>
        handoffContext(new Handoffs()).received(handoff, otherwise),
      ),
    warn: () => {},
    report: () => {},
  };
}

/** Lets the run know the secret files of later plays. A step that reads facts adds its own when its play looks ahead. */
export async function findSecretFiles(plays: readonly PlannedPlay[], staging: Staging): Promise<void> {
  // The run reports an error when it gets to the step.
  for (const stage of plays.flatMap((play) => stagesOf(play, staging)))
    if (!stage.hasContext) await layOutOffline(stage).catch(() => {});
}
