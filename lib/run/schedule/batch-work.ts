import type { InventoryHost } from '../../inventory/inventory.ts';
import { isInProcessPlay } from '../../model/in-process.ts';
import { undoName } from '../../model/play.ts';
import type { Features } from '../feature.ts';
import type { PlannedPlay } from '../prepare/plan.ts';
import { Omissions } from '../prepare/steps/omissions.ts';
import { TagBook } from '../prepare/steps/tag-book.ts';
import type { BatchWork } from './batch-loop.ts';
import { disconnectBatch } from './hosts/finished-batch.ts';
import { onceRecords } from './once-records.ts';
import { PlayBatch } from './play-batch.ts';
import { checkPlayGates } from './play-gates.ts';
import { runBatch } from './play-run.ts';
import type { Running } from './running.ts';

/** The work of a play, in this process. @param reached the hosts that other processes of the run have reached */
export function batchWork(
  planned: PlannedPlay,
  shared: Running,
  features: Features,
  reached: ReadonlySet<string>,
): BatchWork<InventoryHost> {
  const running = { ...shared, handoffs: shared.handoffs.forPlay() };
  const { emit, pool, options } = running;
  let previous: readonly InventoryHost[] = [];
  return {
    emit,
    gates: (moment, next, waits) => checkPlayGates(planned, running, moment, next, waits),
    async batch(hosts, how) {
      // Only now, because `undo` and the gates need the previous batch.
      await disconnectBatch(previous, planned, running);
      previous = hosts;
      return runBatch(new PlayBatch(planned, hosts, running, how), features);
    },
    async undo(hosts) {
      if (planned.play.undo === undefined || options.check) return;
      const play = undoName(planned.name);
      emit({ type: 'play', play, hosts: hosts.map((host) => host.name) });
      await runBatch(undoBatch(planned, hosts, running), features);
      emit({ type: 'play-end', play });
    },
    wasReached: (host) => isInProcessPlay(planned.play) || pool.roundTrips(host) > 0 || reached.has(host),
  };
}

/** A play's `undo` as a play. It is for all hosts of a batch, also for those that succeeded: they may depend on the failed ones. */
export function undoPlay(planned: PlannedPlay, batch: readonly InventoryHost[]): PlannedPlay {
  const { undo: tasks = [], become, remoteUser, vars, varsFiles, env, hosts } = planned.play;
  const name = undoName(planned.name);
  const play = {
    name,
    hosts,
    tasks,
    env,
    varsFiles,
    ...(become === undefined ? {} : { become }),
    ...(remoteUser === undefined ? {} : { remoteUser }),
    ...(vars === undefined ? {} : { vars }),
  };
  return { ...planned, name, play, roles: [], batches: [batch] };
}

/** `undo` always runs completely, even if the run was limited to some roles or tags. */
export function undoBatch(play: PlannedPlay, batch: readonly InventoryHost[], running: Running): PlayBatch {
  const options = { ...running.options, roles: [], tags: [], skipTags: [] };
  const complete = { options, tags: new TagBook(), omissions: new Omissions(), once: onceRecords() };
  return new PlayBatch(undoPlay(play, batch), batch, { ...running, ...complete });
}
