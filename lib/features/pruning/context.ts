import { originOf } from '../../run/schedule/hosts/playbook-origin.ts';
import type { StepOnHost } from '../../run/schedule/step-selection.ts';
import type { PruneContext } from './block.ts';
import { prunedBlockOf } from './block.ts';
import { blocksOf } from './leftovers.ts';
import { otherTasks } from './other-tasks.ts';

const predictions = new WeakMap<object, Map<string, string | undefined>>();

/** What the `pruned` blocks of a step may know about their run. */
export function pruneContext({ host, laid: { plannedStep }, batch, shells }: StepOnHost): PruneContext {
  const { running } = batch;
  const { options } = running;
  const { name } = host;
  const reading = batch.reading(host, shells, plannedStep);
  const blocks = blocksOf(running).of(name);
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
    managed: () => blocks.managed,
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
