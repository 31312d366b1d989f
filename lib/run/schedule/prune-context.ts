import type { InventoryHost } from '../../inventory/inventory.ts';
import type { PruneContext } from '../../model/flow/pruning.ts';
import type { Task } from '../../model/task.ts';
import { getOrInsert } from '../../util/get-or-insert.ts';
import { type PlannedStep, plannedStepsOf } from '../prepare/steps/planned-step.ts';
import { previewOf } from '../prepare/steps/preview.ts';
import { hostsByName, type Shells } from './hosts/shells.ts';
import type { PlayBatch } from './play-batch.ts';

const predictions = new WeakMap<object, Map<string, string | undefined>>();

/** What the `pruned` blocks of a step may know about their run. */
export function pruneContext(
  host: InventoryHost,
  plannedStep: PlannedStep,
  batch: PlayBatch,
  shells: Shells,
): PruneContext {
  const { running } = batch;
  const { options } = running;
  const { name } = host;
  const reading = batch.reading(host, shells, plannedStep);
  return {
    host: name,
    user: shells.targetOf(name, { options: {} }).user,
    loginUser: running.connections.route(host).user,
    predicted: options.check
      ? getOrInsert(predictions, running.pendingChanges(name), () => new Map())
      : undefined,
    isInInventory: (other) => options.inventory.hosts.has(other),
    managed: () => running.histories.get(name)?.dynamic ?? [],
    query: reading.query,
    warn: (text) => running.emit({ type: 'warning', code: 'task', host: name, text }),
    async otherTasks() {
      if (options.roles?.length) return undefined;
      const found: Task[] = [];
      for (const other of running.plays.flatMap((play) => plannedStepsOf(play, { options }))) {
        const own = hostsByName(other.planned).get(name);
        if (
          !own ||
          other.isSelfContained ||
          (other.owner === plannedStep.owner && other.index === plannedStep.index)
        )
          continue;
        await previewOf(other, [own], 'check', {
          onHost: ({ tasks = [] }, { needsRun }) => needsRun && found.push(...tasks),
          // A step that depends on earlier tasks may fail here. It reports its errors in its turn.
          onPortion: async ({ layout }) =>
            void found.push(...(await other.layOutReading(own, layout, name, reading).catch(() => []))),
        });
      }
      return found;
    },
  };
}
