// With `anyErrorsFatal`, the failure of one host stops the other hosts of its batch.
import type { Halt } from '../converge/options.ts';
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

/** Stops one host's step. Undefined if its play lets the hosts finish. */
export function haltOf(host: string, plannedStep: PlannedStep, batch: PlayBatch): Halt | undefined {
  if (!plannedStep.planned.play.anyErrorsFatal || plannedStep.allow?.includes(RULE)) return undefined;
  const halt: Halt = {
    mayStart() {
      const other = failedHost(batch) ?? host;
      if (other === host || halt.isExempt) return true;
      halt.reason = `${other} has failed, and the play has anyErrorsFatal`;
      return false;
    },
  };
  return halt;
}
