// What keeps a play from being cut into slices. Each reason is a clause that follows the name of the play.
import { setImmediate as turn } from 'node:timers/promises';
import { factBook } from '../../inventory/facts/book.ts';
import type { InventoryHost } from '../../inventory/inventory.ts';
import { isTemplateRefusal } from '../../inventory/vars/evaluation.ts';
import { notified } from '../../model/handler.ts';
import { supportOf } from '../../model/kinds/support.ts';
import type { Task } from '../../model/task.ts';
import type { PlannedPlay } from '../../run/prepare/plan.ts';
import type { PreparedRun } from '../../run/prepare/prepare.ts';
import { offlineStep, portionsOf } from '../../run/prepare/steps/offline-layout.ts';
import { hasReadActiveHosts } from '../../run/prepare/steps/run-vars.ts';
import { joined, type Stage, stagesOf } from '../../run/prepare/steps/stage.ts';
import { TagBook } from '../../run/prepare/steps/tag-book.ts';
import { undoPlay } from '../../run/schedule/roll-work.ts';
import { isSecretRefusal } from '../../util/secrets/deferred-secret.ts';
import { RESULT_TIE } from '../protocol.ts';
import { isController } from '../zones.ts';

/** What is known about a play before any host is contacted. */
export interface Ties {
  why?: string | undefined;
  /** Whether it shares something in memory or on the worker's disk with other such plays. */
  isShared: boolean;
  /** Whether it may write files on the worker, or reads some there. */
  writesHere: boolean;
  readsHere: boolean;
  hasPreflight: boolean;
  /** Whether it has a task with `withResult`. */
  hasResults?: boolean;
  needsFacts: boolean;
  needsFailedHosts?: boolean;
  /** The hosts that its tasks name in `on`. */
  readonly others: Set<string>;
  readonly barriers: readonly number[];
}

/** Why a task needs the other hosts of its play on the same worker. */
export function tieOf(task: Task): string | undefined {
  const { once, on } = task.options;
  if (task.continuation) return RESULT_TIE;
  if (once) return 'has a task with once';
  if (on !== undefined) return 'has a task with on';
  if (takesTurns(task)) return 'has a task or a handler with oneAtATime';
  return supportOf(task).temporal === 'one worker' ? 'fetches files to the worker' : undefined;
}

function takesTurns(task: Task): boolean {
  return [task.options, ...notified(task)].some(({ oneAtATime }) => oneAtATime !== undefined);
}

/** @throws PlayError `input` for a template or a secret that this worker can't read */
export async function tiesOf(planned: PlannedPlay, { options }: PreparedRun): Promise<Ties> {
  const { play, roles, hosts, maxFailed } = planned;
  const stages = stagesOf(planned, { options });
  const undo = play.undo && !options.check ? undoPlay(planned, hosts) : undefined;
  const undoing = undo ? stagesOf(undo, { options: { ...options, roles: [] }, tags: new TagBook() }) : [];
  const gates = [...(play.gates ?? []), ...roles.flatMap(({ use }) => use.gates ?? [])];
  const reading = stages.find(({ hasContext }) => hasContext);
  const groups = joined(stages, play.strategy);
  const isHere = hosts.some(isController);
  const reasons = [
    gates.length > 0 && 'has gates',
    reading && `has the role ${reading.role}, whose steps can read other hosts and use handoffs`,
    play.branches?.length && 'runs in parallel with other plays',
    stages.some(({ use }) => use?.branches?.length) && 'has roles in parallel',
    roles.some(({ usesFacts }) => usesFacts) &&
      'has a role whose variables are checked with the facts of all hosts',
    play.throttle !== undefined && 'has throttle',
    play.order === 'shuffle' && 'has a random order',
    isHere && 'is for localhost, which is the worker',
    options.check &&
      maxFailed !== undefined &&
      groups.length > 1 &&
      'has maxFailed and several steps in check mode',
  ];
  let end = 0;
  const ends = groups.map((group) => {
    end += group.length;
    return end;
  });
  const ties: Ties = {
    why: reasons.find((reason) => typeof reason === 'string'),
    isShared: gates.length > 0 || reading !== undefined,
    writesHere: isHere,
    readsHere: false,
    hasPreflight: gates.some(({ at }) => at?.includes('preflight')),
    needsFacts: false,
    others: new Set(),
    // Check mode changes nothing that a later step could rely on, and keeps its predictions in memory.
    barriers: [0, ...(options.check ? ends.slice(-1) : ends)],
  };
  for (const stage of [...stages, ...undoing].filter(({ hasContext }) => !hasContext)) {
    const layout = await Promise.race([offlineStep(stage).catch(() => undefined), turn()]);
    if (layout === undefined) ties.needsFacts = true;
    else
      for await (const some of portionsOf(stage, hosts))
        for (const host of some) inspect(ties, stage, host, () => stage.layOut(host, layout, host.name));
  }
  return { ...ties, needsFailedHosts: hasReadActiveHosts(planned) };
}

function inspect(
  ties: Ties,
  stage: Stage,
  host: InventoryHost,
  layOut: () => readonly Task[] | undefined,
): void {
  try {
    const { value: tasks = [], missing = new Set() } = factBook().attempt(
      () => layOut() ?? unknown(ties, 'has an async function of tasks'),
    );
    ties.needsFacts ||= missing.size > 0;
    if ([...missing].some((name) => name !== host.name)) ties.why ??= 'reads the facts of other hosts';
    for (const task of tasks.filter(stage.selected)) {
      const { on } = task.options;
      ties.why ??= tieOf(task);
      if (task.continuation) {
        unknown(ties, RESULT_TIE);
        ties.hasResults = true;
      }
      ties.isShared ||= takesTurns(task);
      ties.writesHere ||= task.download !== undefined || on === 'localhost';
      ties.readsHere ||= hasSource(task);
      if (on !== undefined) ties.others.add(on);
    }
  } catch (thrown) {
    if (isTemplateRefusal(thrown) || isSecretRefusal(thrown)) throw thrown;
    // It may need a value that an earlier play sets, or a file that one makes.
    unknown(ties, 'has tasks that are not known before it begins');
  }
}

/** Tasks that are not known may need anything. */
function unknown(ties: Ties, why: string): readonly Task[] {
  ties.why ??= why;
  ties.isShared = true;
  ties.readsHere = true;
  return [];
}

function hasSource(task: Task): boolean {
  const given = task.given?.();
  return Array.isArray(given) && typeof given[0]?.source === 'string';
}
