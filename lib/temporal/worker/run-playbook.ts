import PQueue from 'p-queue';
import type { RunRequest } from '../../model/results/run-request.ts';
import { asRun } from '../../run/as-run.ts';
import { conclude } from '../../run/conclude.ts';
import { prepareRun } from '../../run/prepare/prepare.ts';
import { TagBook } from '../../run/prepare/steps/tag-book.ts';
import type { VaultOptions } from '../../vault/identities.ts';
import { publicKeyOf, userKey } from '../sealed.ts';
import { attempted, hooksOf } from './activities.ts';
import { runPart } from './part.ts';
import { openOwn } from './project.ts';

/** The result of the activity `runPlaybook`. It has only numbers and names of hosts, because Temporal stores it. */
export interface PlaybookSummary {
  /** As for the command line. */
  readonly exitCode: number;
  /** The hosts that were changed, or would be in check mode. */
  readonly changed: readonly string[];
  readonly failed: readonly string[];
  readonly unreachable: readonly string[];
}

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

/** The activities for a worker of your own, whose working directory is the project. `ts-play worker` has them, too. */
export function createActivities({ vault, signal }: ActivityOptions = {}): PlaybookActivities {
  return {
    runPlaybook: (request) =>
      attempted(publicKeyOf(userKey()), signal, (attempt) =>
        asRun(async (): Promise<PlaybookSummary | undefined> => {
          const { playbook, options } = await openOwn(request, vault);
          const prepared = await prepareRun(playbook, options);
          const lists = { changed: [] as string[], failed: [] as string[], unreachable: [] as string[] };
          const work = {
            kind: 'span',
            play: 0,
            end: prepared.plays.length,
            removed: [],
            reached: [],
            isOver: false,
          } as const;
          const result = await runPart(
            { prepared, forks: new PQueue(), ticket: { queue: '' } },
            { work, drifted: [] },
            {
              signal: attempt.signal,
              hooks: hooksOf(
                prepared,
                attempt,
                attempt.context.info.activityId.replaceAll(/\W/g, '-'),
                async () => undefined,
              ),
              listener(event) {
                for (const [host, counts] of event.type === 'recap' ? Object.entries(event.hosts) : [])
                  for (const name of ['changed', 'failed', 'unreachable'] as const)
                    if (counts[name] > 0) lists[name].push(host);
              },
            },
          ).finally(() => attempt.save());
          if (attempt.signal.aborted) return undefined;
          const tags = new TagBook(options);
          tags.merge(result.tags);
          const hasDrift = options.drift === true && result.drifted.length > 0;
          return {
            exitCode: conclude({ ...result, mistake: result.mistake, hasDrift, tags }, () => {}),
            ...lists,
          };
        }).then((summary) => summary ?? attempt.cancelled()),
      ),
  };
}
