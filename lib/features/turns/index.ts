import type { Feature } from '../../run/feature.ts';
import { runState } from '../../run/feature.ts';
import { markersIn } from '../../run/schedule/hosts/orphaned-handlers.ts';
import { earlierTurns, leadingHosts, putFailedTurnsFirst } from './earlier-turns.ts';
import { FailedTurns } from './failed-turns.ts';
import { Turns } from './turns.ts';

const turnsOf = runState(() => new Turns());
const failedTurnsOf = runState(({ pool }) => new FailedTurns((host) => pool.roundTrips(host) > 0));

/** The option `oneAtATime`: tasks and handlers that run on one host at a time, and stop after a failure. */
export const turns: Feature = {
  session: (host, running) => ({
    notices: {
      onNotice(text) {
        for (const marker of markersIn(text)) failedTurnsOf(running).add(host, marker);
      },
    },
  }),
  async play(planned, running, _, next) {
    if (planned.batches.length > 1) await putFailedTurnsFirst(planned, running, failedTurnsOf(running));
    return next();
  },
  async steps(group, next) {
    const { laidOut, batch } = group;
    return next({ ...group, leading: await leadingHosts(laidOut, batch, failedTurnsOf(batch.running)) });
  },
  step({ batch, builds, use }, next) {
    const { planned, running } = batch;
    const turnScope = planned.play.always || !running.plays.includes(planned) ? planned.name : '';
    use(
      turnsOf(running).hooks({
        turnScope,
        earlierTurns: earlierTurns(batch, builds, failedTurnsOf(running)),
      }),
    );
    return next();
  },
};
