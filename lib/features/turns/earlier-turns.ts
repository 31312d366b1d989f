// A host on which a handler with `oneAtATime` failed in an earlier run may be down. Until the handler succeeds there, it must not
// start on another host.

import type { InventoryHost } from '../../inventory/inventory.ts';
import { isHandlerTask } from '../../model/handler.ts';
import { type Turn, turnLine } from '../../model/handler-turns.ts';
import type { Task } from '../../model/task.ts';
import { paceOf } from '../../run/prepare/pace.ts';
import type { PlannedPlay } from '../../run/prepare/plan.ts';
import { type LaidOutStep, PlayBatch } from '../../run/schedule/play-batch.ts';
import type { Running } from '../../run/schedule/running.ts';
import type { StepBuilds } from '../../run/sources/step-builds.ts';
import { sh } from '../../util/sh.ts';
import { failedFirst, keepsOrder, reportOrder } from '../resume/earlier-runs.ts';
import type { FailedTurns } from './failed-turns.ts';
import type { EarlierTurns } from './turns.ts';

const markersRead = new WeakMap<PlayBatch, Promise<unknown>>();

/** The hosts that must start before the others, because the others may wait for them. */
export async function leadingHosts(
  all: readonly LaidOutStep[],
  batch: PlayBatch,
  failedTurns: FailedTurns,
): Promise<string[]> {
  const { options } = batch.running;
  const takesTurn = (task: Task) => isHandlerTask(task) && task.options.oneAtATime !== undefined;
  if (!options.check && all.some(({ tasks }) => [...tasks.values()].flat().some(takesTurn)))
    await readMarkers(batch, true);
  const failed = failedTurns.open().map(({ host }) => host);
  const firsts = all.flatMap(({ first = '', tasks }) =>
    tasks.get(first)?.some((task) => task.options.once || task.continuation) ? first : [],
  );
  return failed.length > 0 ? [...firsts, ...failed] : [];
}

/** Moves the hosts on which one of the play's own such handlers has failed to its first batches. A saved plan keeps its order. */
export async function putFailedTurnsFirst(
  planned: PlannedPlay,
  running: Running,
  failedTurns: FailedTurns,
): Promise<void> {
  const { options, steps, removed } = running;
  const own = steps.filter(
    ({ plannedStep, turns }) => turns.size > 0 && plannedStep.planned.hosts === planned.hosts,
  );
  const isFixed = options.check || options.refuse || keepsOrder(planned.play);
  if (own.length === 0 || isFixed) return;
  const batch = new PlayBatch(
    planned,
    planned.hosts.filter(({ name }) => !removed?.has(name)),
    running,
  );
  await readMarkers(batch, true, (read) => batch.hosts.inTurn(read));
  const failed = failedTurns.open().filter((turn) => own.some(({ turns }) => turns.has(turnLine(turn))));
  const moved = failedFirst(
    planned.hosts,
    failed.map(({ host }) => host),
  );
  const hosts = reportOrder(
    planned,
    planned.hosts,
    moved,
    `where "${failed[0]?.title}" has failed`,
    batch.warn,
  );
  // The play is updated in place, because its steps identify it by reference, and must see its batches.
  Object.assign(planned, paceOf(hosts, planned.play));
}

/** The markers arrive with a shell's first answer. A host that fails to answer reports that in its own step. */
function readMarkers(
  batch: PlayBatch,
  isIdle: boolean,
  limit = (read: () => Promise<void>) => read(),
): Promise<unknown> {
  const read = async (host: InventoryHost) => {
    const shell = batch.running.pool.isDeferred(host.name) ? undefined : await batch.shells.session(host);
    if (!isIdle || shell?.roundTrips === 0) await shell?.ask([{ script: sh`:` }]);
  };
  return markersRead.getOrInsertComputed(batch, () =>
    Promise.allSettled(batch.hosts.left.map((host) => limit(() => read(host)))),
  );
}

/** What the failures of earlier runs mean for the handlers of a step. */
export function earlierTurns(batch: PlayBatch, builds: StepBuilds, failedTurns: FailedTurns): EarlierTurns {
  const { hosts, running } = batch;
  const { removed } = running;
  const isLost = ({ host }: Turn) => !hosts.has(host) && (hosts.failed.includes(host) || removed?.has(host));
  return {
    async wait(own) {
      await readMarkers(batch, false);
      const open = () => failedTurns.open(own.lock);
      const isDue = ({ host, role }: Turn) => role === own.role && hosts.has(host) && !builds.ended.has(host);
      const isOver = (turn: Turn) => !open().includes(turn) || builds.isWaiting(turn.host, own.host);
      if (open().some(({ host }) => host === own.host)) return undefined;
      for (const turn of open().filter(isDue)) await builds.waitFor(turn.host, () => isOver(turn));
      return open().find((turn) => isLost(turn) || isDue(turn));
    },
    repair(turn) {
      failedTurns.repair(turn);
      builds.wake();
    },
  };
}
