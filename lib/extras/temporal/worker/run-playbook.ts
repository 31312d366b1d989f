import type { RunRequest } from '../../../model/results/run-request.ts';
import type { VaultOptions } from '../../../vault/identities.ts';
import { publicKeyOf, unpack, userKey } from '../sealed.ts';
import type { Checkpoint } from './attempt.ts';
import { attempted, endingIn, refusal } from './calls.ts';
import { RunProcess } from './process/run-process.ts';
import type { PlaybookSummary } from './summary.ts';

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
export function createActivities({ vault, signal }: ActivityOptions = {}): PlaybookActivities {
  return {
    runPlaybook: (request) =>
      attempted(signal, OFFERS, async (beats) => {
        const work = { kind: 'request', request, key: publicKeyOf(userKey()) } as const;
        const { left } = beats.info;
        const refused = await refusal(
          left === undefined ? undefined : unpack<Checkpoint>(left).fingerprint,
          work,
        );
        if (refused) return refused;
        const process = new RunProcess(vault);
        return endingIn(process, work, beats).finally(() => process.end());
      }),
  };
}
