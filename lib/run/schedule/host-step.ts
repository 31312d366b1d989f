import type { InventoryHost } from '../../inventory/inventory.ts';
import { strictly } from '../../validation/rules/strict.ts';
import { converge } from '../converge/converge.ts';
import type { TaskHooks } from '../converge/step.ts';
import { combineHooks } from '../converge/step-hooks.ts';
import type { Features } from '../feature.ts';
import type { StepBuilds } from '../sources/step-builds.ts';
import { noteFirstHost } from './first-host.ts';
import { canHalt, whyHalted } from './halt.ts';
import type { Shells } from './hosts/shells.ts';
import type { LaidOutStep, PlayBatch } from './play-batch.ts';
import { hostOptions, selectionOptions } from './step-options.ts';
import { stepReport } from './step-report.ts';
import type { StepOnHost } from './step-selection.ts';
import { StepSelection } from './step-selection.ts';

/** Runs the tasks of one step on one host. @returns false if the host failed */
export async function runHostStep(
  host: InventoryHost,
  laid: LaidOutStep,
  shells: Shells,
  batch: PlayBatch,
  builds: StepBuilds,
  features: Features,
): Promise<boolean> {
  const { plannedStep } = laid;
  const { running } = batch;
  const of = { play: batch.planned.name, role: plannedStep.role, host: host.name };
  const place = { host, laid, shells, batch, builds, of };
  noteFirstHost(host.name, laid, running, builds);
  const selection = new StepSelection(place);
  const hooks: TaskHooks[] = [];
  const warn = strictly(
    (text, code) => running.emit({ type: 'warning', code, host: host.name, text }),
    plannedStep,
  );
  const step: StepOnHost = { ...place, selection, summary: {}, warn, use: (own) => void hooks.push(own) };
  const { tasks } = selection;
  await selection.openShell();
  let isStopped = false;
  const report = stepReport(step);
  report.onInsert(tasks);

  const whyStop = () => {
    const reason = whyHalted(host.name, batch);
    isStopped ||= reason !== undefined;
    return reason;
  };
  const options = {
    ...hostOptions(step),
    whyStop: canHalt(plannedStep) && batch.planned.hosts.length > 1 ? whyStop : undefined,
    ...selectionOptions(step),
    ...report,
  };
  const ok = await features.step(step, () => converge(tasks, options, combineHooks(hooks)));

  selection.end(ok);
  if (isStopped && !report.hasFailed) {
    batch.unfinished.add(host.name);
    return true;
  }
  if (plannedStep.last || !ok) running.emit({ type: 'role-end', ...of, ok, ...step.summary });
  return ok;
}
