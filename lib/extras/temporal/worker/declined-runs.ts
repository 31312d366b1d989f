import { EXIT } from '../../../model/results/exit-code.ts';
import type { Heartbeats } from './heartbeats.ts';
import type { Ending } from './process/messages.ts';

/** A run without progress fails after so many worker timeouts: ten minutes by default. */
const TIMEOUTS = 30;
/** After this time without an offer, another worker has taken the work. An attempt that lasts as long is not being declined. */
const ACCEPTED_MS = 30_000;
/** The state of an activity that a worker has. */
const STARTED = 2;

/** Ends the runs that this worker keeps declining, unless another worker continues them. */
export class DeclinedRuns {
  readonly #runs = new Map<string, { since: number; last: number; events: number | undefined }>();

  /** @returns the ending, or a failure in place of one that hands the work back */
  async limit(ending: Ending, beats: Heartbeats, workerTimeout: number, isRelay = false): Promise<Ending> {
    if (ending.is !== 'otherCode') return ending;
    const { historyLength: events, raw } = (await beats.describeRun().catch(() => undefined)) ?? {};
    const now = Date.now();
    for (const [id, { last }] of this.#runs) if (now - last > ACCEPTED_MS) this.#runs.delete(id);
    // The part that waits for a relay is running, but makes no progress.
    const isRunning = raw?.pendingActivities?.some(
      ({ state, lastStartedTime }) =>
        !isRelay && state === STARTED && now - Number(lastStartedTime?.seconds) * 1000 > ACCEPTED_MS,
    );
    const known = this.#runs.get(beats.runWorkflow);
    const seconds = TIMEOUTS * workerTimeout;
    const isOverdue = (since: number) => now - since >= seconds * 1000;
    // The failure of one part adds events, and must not make the other parts wait again.
    const isIdle = known && raw && !isRunning && (known.events === events || isOverdue(known.since));
    const since = isIdle ? known.since : now;
    this.#runs.set(beats.runWorkflow, { since, last: now, events });
    if (!isOverdue(since)) return ending;
    const error = {
      kind: 'failed',
      code: 'no-worker',
      what: `no worker has continued the run for ${seconds} s`,
      why: ending.failure.error?.what,
      next: 'check the unfinished hosts, then run the playbook again',
    } as const;
    return { is: 'failed', failure: { exitCode: EXIT.failed, error } };
  }
}
