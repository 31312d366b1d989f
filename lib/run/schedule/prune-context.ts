import type { InventoryHost } from '../../inventory/inventory.ts';
import { type PruneContext, prunedBlockOf } from '../../model/flow/pruning.ts';
import type { PlannedStep } from '../prepare/steps/planned-step.ts';
import { originOf } from './hosts/block-origin.ts';
import type { Shells } from './hosts/shells.ts';
import { otherTasks } from './other-tasks.ts';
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
  const isPartial = [options.tags, options.skipTags, options.roles].some((names) => names?.length);
  const hasPlan = options.basis || options.refuse;
  return {
    host: name,
    // A plan has a hash of the records, and must be valid in every checkout.
    origin: {
      version: 2,
      host: name,
      ...originOf(running),
      role: plannedStep.use?.name,
      ...(hasPlan && { location: undefined }),
    },
    play: batch.planned.name,
    user: shells.targetOf(name, { options: {} }).user,
    loginUser: running.connections.route(host).user,
    predicted: options.check
      ? predictions.getOrInsertComputed(running.pendingChanges(name), () => new Map())
      : undefined,
    postponed: running.isPart || isPartial ? undefined : blocks.postponed,
    isPast: (block) => blocks.names.has(block),
    isInInventory: (other) => options.inventory.hosts.has(other),
    isInPlay: (other) => other === name || batch.planned.allHosts.some((each) => each.name === other),
    managed: () => running.histories.get(name)?.dynamic ?? [],
    query: reading.query,
    consent(end, acceptsAllow) {
      const code = 'unconfirmed-removal';
      // A plan may not show the follow-up tasks of `withResult`.
      const isPlanned = options.refuse !== undefined && !end.follows;
      const isConfirmed = [options.confirmRemoval].flat().includes(prunedBlockOf(end)?.name);
      if (isPlanned || isConfirmed || (acceptsAllow && plannedStep.allow?.includes(code))) return 'nothing';
      // `plan` and `drift` must show the removals.
      return options.basis || options.drift ? 'warning' : 'error';
    },
    warn: (text, code = 'task') => running.emit({ type: 'warning', code, host: name, text }),
    keeps: (kept) => void blocks.kept.push(kept),
    found: (file, text) => void blocks.records.add(`./${file}:${text}`),
    succeeds: (block, instances) => void blocks.predecessors.set(block, instances),
    ended: (block, isPruned) => void blocks.ended.set(block, isPruned || blocks.ended.get(block) === true),
    otherTasks: () => otherTasks(name, plannedStep, running, reading),
  };
}
