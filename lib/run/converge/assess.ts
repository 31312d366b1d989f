import type { Answer } from '../../host/probe-set.ts';
import type { Fact } from '../../model/fact.ts';
import type { Assessment, Pending, Predicted } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { strictFailure } from '../../validation/rules/strict.ts';
import { isStrictCode } from '../../validation/rules/warning-codes.ts';
import { resourcesBeside } from '../predict/resource-book.ts';
import { refuseWithoutUser, unanswered } from './failures.ts';
import type { HostStep } from './step.ts';
import type { Entry } from './task-list.ts';

/** Determines the changes that the task needs, and shows its warnings. */
export async function assess(entry: Entry, step: HostStep): Promise<Assessment> {
  const assessment = await reassess(entry, step);
  checkAssessment(entry, assessment, step);
  for (const text of assessment.warnings ?? []) step.warn(text, assessment.rules?.get(text) ?? 'task');
  return assessment;
}

/** @throws PlayError `failed` if the task breaks a rule, or a feature refuses it */
export function checkAssessment(entry: Entry, assessment: Assessment, step: HostStep): void {
  for (const [text, code] of assessment.rules ?? [])
    if (isStrictCode(code) && step.isFatal(code)) throw strictFailure(text, code);
  step.hooks.check(entry, assessment, step);
}

/** If this fails, the task is probed once more, alone: the other probes may have used up the time, or the answer may be outdated. */
export async function reassess(entry: Entry, step: HostStep): Promise<Assessment> {
  if (entry.assessments?.[0]) return entry.assessments[0];
  const { task } = entry;
  const preview = task.preview?.(step.prediction.pending(task));
  if (preview) {
    const [previewed = 'died'] = await step.shell(task.options.on).ask([preview]);
    return assessAnswer(previewed, entry, step, preview);
  }
  const answer = await step.answers.of(entry);
  try {
    return assessAnswer(answer, entry, step);
  } catch (thrown) {
    // In check mode the task may depend on an earlier change that was not made. Then a second probe gives the same answer,
    // so it is needed only if there was no answer at all.
    if (typeof answer === 'object' && step.prediction.awaited(entry.task) !== undefined) throw thrown;
    return assessAnswer(await step.answers.alone(entry), entry, step);
  }
}

/**
 * @param preview the fact that was read instead of the task's probe
 * @param pending the earlier changes that the answer lacks
 */
export function assessAnswer(
  answer: Answer,
  entry: Entry,
  step: HostStep,
  preview?: Fact<Predicted>,
  pending?: readonly Pending[],
): Assessment {
  const { task } = entry;
  if (typeof answer !== 'object')
    throw unanswered(answer, 'the state', step.shell(task.options.on).probeSeconds, task);
  refuseWithoutUser(answer, task, step.prediction.awaited(task) !== undefined);
  entry.assessed = answer;
  const reply = step.markers.visible(task, answer);
  if (task.continuation && hasTrait(task, 'isCondition')) entry.reply = reply;
  const resources = (which?: 'all') =>
    resourcesBeside(task, which ? step.list.tasks : step.list.tasks.filter(step.selected));
  const { originOf } = step;
  const origin = originOf && (() => originOf(task, step.list.tasks));
  try {
    return task.assess(
      reply,
      pending ?? step.prediction.pending(task),
      preview?.parse(reply),
      resources,
      origin,
    );
  } catch (thrown) {
    // A missing user explains the failure better than the probe's empty output.
    refuseWithoutUser(answer, task, false);
    throw thrown;
  }
}
