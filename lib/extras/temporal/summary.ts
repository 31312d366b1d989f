// The workflow uses this file, so it must not import a module of Node.js.
import type { HostOutcome, RunError } from '../../model/results/events.ts';
import type { ResultSummary } from '../../run/summary.ts';

/** How many errors a summary has. */
export const MAX_ERRORS = 20;
/** The characters that the hosts of a summary may take. Temporal rejects a result of 2 MB. */
const MAX_HOST_CHARACTERS = 800_000;
/** The characters that a host takes in addition to its name. */
const HOST_OVERHEAD = 30;

/** A summary that fits into the result of an activity or a workflow. */
export function storedSummary(
  exitCode: number,
  all: readonly (readonly [host: string, outcome: HostOutcome | undefined])[],
  errors: readonly RunError[],
): ResultSummary {
  const rank = (outcome?: HostOutcome) => ['unknown', 'changed', 'ok'].indexOf(outcome ?? '');
  let room = MAX_HOST_CHARACTERS;
  const kept = all
    .toSorted(([, one], [, other]) => rank(one) - rank(other))
    .filter(([host]) => {
      room -= host.length + HOST_OVERHEAD;
      return room >= 0;
    });
  return {
    exitCode,
    hosts: Object.fromEntries(kept.map(([host, outcome]) => [host, { outcome }])),
    errors: errors.slice(0, MAX_ERRORS),
    ...(kept.length < all.length && { omittedHosts: all.length - kept.length }),
  };
}

/** The result of the activity `runPlaybook`. Temporal stores it, so it has no secrets and no diffs. An error's `why` may quote a host's output. */
export interface PlaybookSummary extends Partial<ResultSummary> {
  /** As for the command line. */
  readonly exitCode: number;
  /** The hosts that were changed, or would be in check mode. */
  readonly changed: readonly string[];
  /** Only in check mode, and if there are any: the hosts with a task that can't be predicted. */
  readonly unknown?: readonly string[];
  readonly failed: readonly string[];
  readonly unreachable: readonly string[];
}
