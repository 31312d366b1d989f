// A play can begin with delegated tasks that create a host or wait for it. That host logs in at its first own task.
import { isLoss } from '../../../connection/renewable.ts';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import { plannedStepsOf } from '../../prepare/steps/planned-step.ts';
import { type Preview, previewOf } from '../../prepare/steps/preview.ts';
import type { PlayBatch } from '../play-batch.ts';

const previews = new WeakMap<PlayBatch, Promise<readonly Preview[]>>();

/** Logs in at the start of a batch. @returns false if the login has failed and can be deferred */
export async function logInOrDefer(host: InventoryHost, batch: PlayBatch): Promise<boolean> {
  try {
    await batch.shells.session(host);
    return true;
  } catch (thrown) {
    if (isLoss(thrown) && (await canDefer(host, batch))) return false;
    throw thrown;
  }
}

/** Whether the host's first task is known to be delegated. Failure limits and `once` need to know the reachable hosts before it. */
export async function canDefer(host: InventoryHost, batch: PlayBatch): Promise<boolean> {
  const { maxFailed, ignoreUnreachable } = batch.planned.play;
  if (maxFailed !== undefined || ignoreUnreachable) return false;
  const steps = (await previews.getOrInsertComputed(batch, () => stepsOf(batch))).filter(({ plannedStep }) =>
    plannedStep.includes(host),
  );
  const [first = host.name] = steps.flatMap(({ plannedStep, firstTargets }) => {
    const own = plannedStep.isSameForAll ? [...firstTargets.values()][0] : firstTargets.get(host.name);
    // A self-contained role decides itself which hosts it needs.
    return plannedStep.isSelfContained ? undefined : own;
  });
  return first !== host.name && !steps.some(({ hasOnce }) => hasOnce);
}

/** What the checks before the run have found. A worker has not performed them, and an earlier play may have resolved an error. */
function stepsOf({ planned, running, hosts }: PlayBatch): Promise<readonly Preview[]> {
  // A play and its `undo` share their hosts.
  const checked = running.steps.filter(
    ({ plannedStep }) =>
      plannedStep.planned.hosts === planned.hosts && plannedStep.planned.play.tasks === planned.play.tasks,
  );
  return Promise.all(
    plannedStepsOf(planned, running).map((plannedStep, at) => {
      const known = checked[at];
      return known && (plannedStep.hasContext || known.error === undefined)
        ? known
        : previewOf(plannedStep, hosts.left, 'run');
    }),
  );
}
