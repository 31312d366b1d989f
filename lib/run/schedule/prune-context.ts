import type { InventoryHost } from '../../inventory/inventory.ts';
import { type PruneContext, prunedBlockOf } from '../../model/flow/pruning.ts';
import type { Task } from '../../model/task.ts';
import { getOrInsert } from '../../util/get-or-insert.ts';
import { type PlannedStep, plannedStepsOf } from '../prepare/steps/planned-step.ts';
import { previewOf } from '../prepare/steps/preview.ts';
import { originOf } from './hosts/block-origin.ts';
import { hasTags, isThorough, reportKept } from './hosts/pruned-blocks.ts';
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
  const blocks = running.pool.blocks.of(name);
  const hasPlan = options.basis || options.refuse;
  return {
    host: name,
    // A plan has a hash of the records, and must be valid in every checkout.
    origin: { version: 1, host: name, ...originOf(running), ...(hasPlan && { location: undefined }) },
    user: shells.targetOf(name, { options: {} }).user,
    loginUser: running.connections.route(host).user,
    predicted: options.check
      ? getOrInsert(predictions, running.pendingChanges(name), () => new Map())
      : undefined,
    recordsOrigins: isThorough(options) && !options.check,
    postponed: running.around || hasTags(options) ? undefined : blocks.postponed,
    isPast: (block) => blocks.names.has(block),
    isInInventory: (other) => options.inventory.hosts.has(other),
    managed: () => running.histories.get(name)?.dynamic ?? [],
    query: reading.query,
    onAccident(end, exceedsLimit = false) {
      const code = 'unconfirmed-removal';
      // A plan may not show the follow-up tasks of `withResult`.
      const isPlanned = options.refuse !== undefined && !end.follows;
      const isConfirmed = [options.confirmRemoval].flat().includes(prunedBlockOf(end)?.name);
      if (isPlanned || isConfirmed || (!exceedsLimit && plannedStep.allow?.includes(code))) return 'nothing';
      // `plan` and `drift` must show the removals.
      return !options.basis && !options.drift ? 'error' : 'warning';
    },
    warn: (text, code = 'task') => running.emit({ type: 'warning', code, host: name, text }),
    keeps: (block, text) => reportKept(running, name, block, text, 'task'),
    afterRun: (report) => void blocks.reports.push(report),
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
