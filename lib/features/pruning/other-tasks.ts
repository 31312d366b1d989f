// The tasks that a host has outside the current step. A resource that has left a `pruned` block may have moved there.

import { noExtraVars } from '../../inventory/vars/extra-vars.ts';
import type { Task } from '../../model/task.ts';
import { type PlannedPlay, plan } from '../../run/prepare/plan.ts';
import { type PlannedStep, plannedStepsOf, type Reading } from '../../run/prepare/steps/planned-step.ts';
import { previewOf } from '../../run/prepare/steps/preview.ts';
import { hostsByName } from '../../run/schedule/hosts/shells.ts';
import type { Running } from '../../run/schedule/running.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { blocksOf } from './leftovers.ts';

const wholePlans = new WeakMap<object, { readonly plays: readonly PlannedPlay[] | undefined }>();

/** Undefined if a step that `--role` excludes has an error, which the run would never report. */
export async function otherTasks(
  host: string,
  { owner, index }: PlannedStep,
  running: Running,
  reading: Reading,
): Promise<readonly Task[] | undefined> {
  const steps = running.plays
    .flatMap((play) => plannedStepsOf(play, { options: running.options }))
    .filter((other) => other.owner !== owner || other.index !== index);
  // A step that depends on earlier tasks may fail here. It reports its errors in its turn.
  const { tasks } = await tasksOf(host, steps, reading);
  const excluded = await excludedTasks(host, running, reading);
  return excluded && [...tasks, ...excluded];
}

/** Shows the blocks that `--role` excludes to the check at the end of the run. It sends nothing to the host. */
export async function noteExcludedBlocks(host: string, running: Running): Promise<void> {
  const blocks = blocksOf(running).of(host);
  if (!running.options.roles?.length || blocks.excluded || blocks.records.size === 0) return;
  blocks.excluded = (await excludedTasks(host, running)) ?? [];
}

async function excludedTasks(
  host: string,
  { playbook, plays: selected, options: given, pool }: Running,
  reading?: Reading,
): Promise<readonly Task[] | undefined> {
  if (!given.roles?.length) return [];
  const options = { ...given, roles: [] };
  const { plays } = wholePlans.getOrInsertComputed(pool, () => ({
    plays: orUndefined(() => plan(playbook, options.inventory, options.extraVars ?? noExtraVars, options)),
  }));
  const isSelected = ({ planned, use }: PlannedStep) =>
    selected.some(
      ({ name, roles }) =>
        name === planned.name && roles.some((role) => role.use.name === use?.name && role.vars.has(host)),
    );
  const steps = plays
    ?.flatMap((play) => plannedStepsOf(play, { options }))
    .filter((step) => !isSelected(step));
  const found = steps && (await tasksOf(host, steps, reading));
  return found?.hasError ? undefined : found?.tasks;
}

/** @param reading without it, the result lacks the tasks of functions that read the host */
async function tasksOf(
  host: string,
  steps: readonly PlannedStep[],
  reading: Reading | undefined,
): Promise<{ readonly tasks: readonly Task[]; readonly hasError: boolean }> {
  const found: Task[] = [];
  let hasError = false;
  const onError = (): readonly Task[] => {
    hasError = true;
    return [];
  };
  for (const step of steps) {
    const own = hostsByName(step.planned).get(host);
    if (!own || step.isSelfContained) continue;
    await previewOf(step, [own], 'check', {
      onError,
      onHost: ({ tasks = [] }, { needsRun }) => (needsRun || !reading) && found.push(...tasks),
      async onPortion({ layout }) {
        if (reading) found.push(...(await step.layOutReading(own, layout, host, reading).catch(onError)));
      },
    });
  }
  return { tasks: found, hasError };
}
