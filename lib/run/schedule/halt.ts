// With `anyErrorsFatal`, the failure of one host stops the other hosts of its batch.
import type { PlannedStep } from '../prepare/steps/planned-step.ts';
import type { PlayBatch } from './play-batch.ts';

const RULE = 'change-after-failure';

/** Whether the step must not start. A role that allows it may still depend on a step that has stopped. */
export function isHalted(batch: PlayBatch, plannedStep: PlannedStep | undefined): boolean {
  if (!plannedStep?.planned.play.anyErrorsFatal) return false;
  return batch.unfinished.size > 0 || (!plannedStep.allow?.includes(RULE) && failedHost(batch) !== undefined);
}

/** As for the end of the run, a host that was never reached does not count. Check mode reads all hosts. */
function failedHost({ failing, hosts, ignored, running }: PlayBatch): string | undefined {
  if (running.options.check) return undefined;
  return failing ?? hosts.failed.find((host) => !ignored.includes(host) && running.pool.roundTrips(host) > 0);
}

/** Whether the failure of another host stops the step. */
export function canHalt({ planned, allow }: PlannedStep): boolean {
  return planned.play.anyErrorsFatal === true && !allow?.includes(RULE);
}

/** Why a host must not continue its step. Undefined if no other host has failed. */
export function whyHalted(host: string, batch: PlayBatch): string | undefined {
  const other = failedHost(batch) ?? host;
  return other === host ? undefined : `${other} has failed, and the play has anyErrorsFatal`;
}
