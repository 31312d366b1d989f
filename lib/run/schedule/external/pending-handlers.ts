// Ansible's handlers have no markers on the hosts, so the journal keeps them for `resume`.

import { earlierRuns } from '../../../features/resume/earlier-runs.ts';
import type { RunEvent } from '../../../model/results/events.ts';
import { failedError } from '../../../util/errors.ts';
import { perRun } from '../../../util/run-scope.ts';
import type { Running } from '../running.ts';

const byPlay = perRun(() => new Map<string, Map<string, readonly string[]>>());

/** The pending handlers of a play, by host. */
export const pendingIn = (play: string) =>
  byPlay().getOrInsertComputed(play, () => new Map<string, readonly string[]>());

/** Emits events, and adds the host's pending handlers to those of results. */
export const withPending = (running: Running) => (event: RunEvent) => {
  const pending = ('status' in event || 'ok' in event) && pendingIn(event.play).get(event.host);
  running.emit({ ...event, ...(pending && { pending }) });
};

/** Names the handlers that the resumed run has left. @returns a function that fails the run if they are still pending */
export function resumeHandlers({ options, emit, stop }: Running): () => void {
  const left = [...(earlierRuns(options).resumed?.pending.values() ?? [])].filter((of) => of.pending.length);
  for (const { play, host, pending } of left) {
    pendingIn(play).set(host, pending);
    const text = `pending handlers of play "${play}": "${pending.join('", "')}"`;
    // With this event, the journal keeps them even if the run does not reach their play.
    emit({ type: 'warning', code: 'pending-handler', text, play, host, pending });
  }
  return () => {
    const lost = left.map(({ play, host }) => [host, ...(pendingIn(play).get(host) ?? [])]);
    const why = lost.flatMap(([host, ...names]) => names.map((name) => `${host}: ${name}`)).join('\n');
    const next = 'restore the handlers and their play; or run them by hand, and do not resume this run';
    if (why) stop(failedError("pending handlers can't run", { why, next }));
  };
}
