// A play can begin with delegated tasks that create a host or wait for it. That host logs in at its first own task.
import { isLoss } from '../../../connection/renewable.ts';
import { factBook } from '../../../inventory/facts/book.ts';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import type { Task } from '../../../model/task.ts';
import { offlineStep } from '../../prepare/steps/offline-layout.ts';
import { type Stage, stagesOf } from '../../prepare/steps/stage.ts';
import type { PlayBatch } from '../play-batch.ts';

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

/** Whether the host's first task is delegated. Failure limits and `once` need to know the reachable hosts before the first task. */
export async function canDefer(host: InventoryHost, { planned, running }: PlayBatch): Promise<boolean> {
  if (planned.play.maxFailed !== undefined || planned.play.ignoreUnreachable) return false;
  const tasks: (Task | undefined)[] = [];
  for (const stage of stagesOf(planned, running).filter(({ includes }) => includes(host)))
    tasks.push(...((await knownTasks(stage, host).catch(() => undefined)) ?? [undefined]));
  return (tasks[0]?.options.on ?? host.name) !== host.name && !tasks.some((task) => task?.options.once);
}

/** The selected tasks of a step. Undefined if they depend on the hosts, or if the role decides itself which hosts it needs. */
async function knownTasks(stage: Stage, host: InventoryHost): Promise<readonly Task[] | undefined> {
  if (stage.isSelfContained) return undefined;
  const layout = await offlineStep(stage);
  return factBook()
    .attempt(() => stage.layOut(host, layout, host.name))
    .value?.filter(stage.selected);
}
