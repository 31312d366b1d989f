import type { RunRequest } from '../../../model/results/run-request.ts';
import { someOf } from '../../../util/text/some-of.ts';
import type { WithUndefined } from '../../../util/with-undefined.ts';
import type { VaultOptions } from '../../../vault/identities.ts';
import { publicKeyOf, unpack, userKey } from '../sealed.ts';
import type { PlaybookSummary } from '../summary.ts';
import type { Checkpoint } from './attempt.ts';
import { attempted, endingIn, refusal } from './calls.ts';
import { snapshotOfActivity } from './kept/snapshot.ts';
import { RunProcess } from './process/run-process.ts';

/** So often a request that has begun is offered to workers with other code: for about ten minutes. */
const OFFERS = 170;

/** The activities for your own workflows. */
export interface PlaybookActivities {
  /**
   * Runs a request of the worker's project, on this one worker. Give it a `heartbeatTimeout`: after the loss of the worker, another
   * one then continues, and repeats no action. Failed hosts are in the result; a mistake in the request is a failure without retry.
   */
  runPlaybook(request: RunRequest): Promise<PlaybookSummary>;
}

/** What the activities need of their worker. */
export interface ActivityOptions {
  /** Default: the passwords that the project's configuration, the environment or the request names. */
  readonly vault?: VaultOptions | undefined;
  /** When it aborts, running changes are finished, and the rest is left to other workers. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Creates the Temporal activities for a custom worker, which must run in the project directory. `ts-play worker` has
 * them, too.
 */
export function createActivities(options: WithUndefined<ActivityOptions> = {}): PlaybookActivities {
  const { vault, signal } = options as ActivityOptions;
  return {
    runPlaybook: (request) =>
      attempted(signal, OFFERS, async (beats) => {
        const work = { kind: 'request', request, key: publicKeyOf(userKey()) } as const;
        const { left } = beats.info;
        const snapshot = snapshotOfActivity(beats.info);
        const { fingerprint, finished = {} } = left === undefined ? {} : unpack<Checkpoint>(left);
        let ending = await refusal(fingerprint, work, snapshot);
        if (ending === undefined) {
          const process = new RunProcess(vault);
          ending = await endingIn(process, work, beats).finally(() => process.end());
        }
        if (ending.is === 'done' || ending.is === 'failed') snapshot.remove();
        const hosts = Object.keys(finished);
        if (ending.is !== 'otherCode' || !ending.failure.error || hosts.length === 0) return ending;
        const { failure } = ending;
        const what = `${ending.failure.error.what}; not finished: ${someOf(hosts, 10)}`;
        return { ...ending, failure: { ...failure, error: { ...ending.failure.error, what } } };
      }),
  };
}
