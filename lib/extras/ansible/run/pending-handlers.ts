// Ansible's handlers have no markers on the hosts, so the journal keeps them for `resume`.

import { earlierRuns } from '../../../features/resume/earlier-runs.ts';
import type { RunEvent } from '../../../model/results/events.ts';
import type { Running } from '../../../run/schedule/running.ts';
import { failedError } from '../../../util/errors.ts';
import { perRun } from '../../../util/run-scope.ts';

const byPlay = perRun(() => new Map<string, Map<string, readonly string[]>>());

/** The pending handlers of a play, by host. */
export const pendingIn = (play: string) =>
  byPlay().getOrInsertComputed(play, () => new Map<string, readonly string[]>());

/** Emits events, and adds the host's pending handlers to those of results. */
export const withPending = (running: Running) => (event: RunEvent) => {
  const pending = ('status' in event || 'ok' in event) && pendingIn(event.play).get(event.host);
  running.emit({ ...event, ...(pending && { pending }) });
};

/** The handlers that the resumed run has left. */
function leftBy({ options }: Running) {
  return [...(earlierRuns(options).resumed?.pending.values() ?? [])].filter((of) => of.pending.length);
}

/** Takes over the handlers that the resumed run has left, and names them. */
export function resumeHandlers(running: Running): void {
  for (const { play, host, pending } of leftBy(running)) {
    pendingIn(play).set(host, pending);
    const text = `pending handlers of play "${play}": "${pending.join('", "')}"`;
    // With this event, the journal keeps them even if the run does not reach their play.
    running.emit({ type: 'warning', code: 'pending-handler', text, play, host, pending });
  }
}

/** Fails the run if one of them is still pending. */
export function refuseLostHandlers(running: Running): void {
  const lost = leftBy(running).map(({ play, host }) => [host, ...(pendingIn(play).get(host) ?? [])]);
  const why = lost.flatMap(([host, ...names]) => names.map((name) => `${host}: ${name}`)).join('\n');
  const next = 'restore the handlers and their play; or run them by hand, and do not resume this run';
  if (why) running.stop(failedError("pending handlers can't run", { why, next }));
}
