import { factBook } from '../../../inventory/facts/book.ts';
import type { Task } from '../../../model/task.ts';
import type { RunOptions } from '../../options.ts';
import type { Running } from '../../schedule/running.ts';
import type { PlannedPlay } from '../plan.ts';
import { nothingReceived } from './handoffs.ts';
import { type Stage, stagesOf } from './stage.ts';
import { type StepMode, stepContext } from './step-context.ts';

/** The tasks that a step returns for each host if no host is contacted. */
export interface OfflineLayout {
  readonly tasks: readonly (readonly Task[])[];
  /** True if a run has the same tasks: the step queries no facts and uses no handoffs. */
  readonly isComplete: boolean;
  /** Whether the tasks of a host are missing, because its function reads facts. */
  readonly needsFacts: boolean;
}

/** Gets the tasks of a step without contacting a host. @throws the error of the step if it needs facts */
export async function layOutOffline(
  stage: Stage,
  play: PlannedPlay,
  options: Pick<RunOptions, 'cacheDir'>,
): Promise<OfflineLayout> {
  let isComplete = true;
  const layout = await offlineStep(stage, play, options, () => {
    isComplete = false;
  });
  const first = play.hosts.find((host) => stage.includes(host))?.name;
  const attempts = play.hosts.map((host) => factBook().attempt(() => stage.layOut(host, layout, first)));
  return {
    tasks: attempts.map(({ value = [] }) => value),
    isComplete: isComplete && attempts.every(({ missing }) => !missing),
    needsFacts: attempts.some(({ value }) => value === undefined),
  };
}

/** Calls a step without contacting a host. @param onAsked is called if it asks for facts or handoffs */
export function offlineStep(
  stage: Stage,
  { hosts, allHosts, views }: PlannedPlay,
  options: Pick<RunOptions, 'cacheDir'>,
  onAsked = () => {},
): ReturnType<Stage['step']> {
  const included = hosts.filter((host) => stage.includes(host));
  const own = included.map((host) => views.withVars(host, stage.vars(host)));
  const view = {
    hosts: () => own,
    playHosts: allHosts,
    check: true,
    cacheDir: options.cacheDir ?? '',
    pending: () => [],
    group: (name: string) => views.group(name),
  };
  return stage.step(stepContext(view, listMode(onAsked)));
}

/** Lets the run know the secret files of later plays. A step that reads facts adds its own when its play looks ahead. */
export async function findSecretFiles(plays: readonly PlannedPlay[], running: Running): Promise<void> {
  for (const play of plays) {
    for (const stage of stagesOf(play, running)) {
      // The run reports an error when it gets to the step.
      if (!stage.hasContext) await layOutOffline(stage, play, running.options).catch(() => {});
    }
  }
}

/** The mode for listing tasks: all queries return nothing, and there are no handoffs. */
function listMode(onAsked: () => void): StepMode {
  return {
    query: async () => {
      onAsked();
      return new Map();
    },
    download: async () => {
      throw new Error('downloads need a run');
    },
    handOff: () => {},
    received: async (handoff, otherwise) => {
      onAsked();
      if (otherwise === undefined) throw nothingReceived(handoff);
      return otherwise();
    },
    warn: () => {},
    report: () => {},
  };
}
