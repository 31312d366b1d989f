// The first host of a step runs its tasks with `once`. The other hosts get barriers instead.

import type { InventoryHost } from '../../inventory/inventory.ts';
import { isOnceBarrier } from '../../model/flow/once.ts';
import type { StepBuilds } from '../sources/step-builds.ts';
import type { Shells } from './hosts/shells.ts';
import { stepKey } from './once-records.ts';
import type { LaidOutStep, PlayBatch } from './play-batch.ts';
import type { Running } from './running.ts';

/** Records that the first host has begun its step. */
export function noteFirstHost(
  host: string,
  { first, plannedStep }: LaidOutStep,
  { once, plays }: Running,
  builds: StepBuilds,
): void {
  if (host !== first) return;
  once.hosts[stepKey(plannedStep, plays)] = host;
  builds.wake();
}

/**
 * The step, with the tasks with `once` given to the first host that has reached it. With `strategy: 'free'`, several steps get their
 * tasks together, and the first host may fail before it reaches a later step.
 */
export async function withFirstHost(
  host: InventoryHost,
  laid: LaidOutStep,
  { batch, shells, builds }: { batch: PlayBatch; shells: Shells; builds: StepBuilds },
): Promise<LaidOutStep> {
  const { plannedStep, layout, tasks } = laid;
  const { once, plays, options } = batch.running;
  const hasBarrier = tasks.get(host.name)?.some(isOnceBarrier);
  if (!hasBarrier || laid.first === undefined || options.startAtTask !== undefined) return laid;
  const key = stepKey(plannedStep, plays);
  for (const { name } of batch.hosts.left.filter(plannedStep.includes)) {
    if (name === host.name || key in once.hosts) break;
    await builds.waitFor(name, () => key in once.hosts, host.name);
  }
  once.hosts[key] ??= host.name;
  const first = once.hosts[key];
  if (first !== host.name) return { ...laid, first };
  const own = await plannedStep.layOutReading(host, layout, first, batch.reading(host, shells, plannedStep));
  return {
    ...laid,
    first,
    tasks: new Map(tasks).set(
      first,
      own.map((task) => shells.withUser(first, task)),
    ),
  };
}
