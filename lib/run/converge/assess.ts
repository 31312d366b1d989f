import type { Answer } from '../../host/probe-set.ts';
import type { Fact } from '../../model/fact.ts';
import type { Resource } from '../../model/resources/resource.ts';
import { strictFailure } from '../../model/results/strict.ts';
import { isStrictCode } from '../../model/results/warning-codes.ts';
import type { Assessment, Predicted } from '../../model/task.ts';
import { CUSTOM_TYPE, hasTrait } from '../../model/type-traits.ts';
import { quotingWarningsOf } from '../../util/late-warnings.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { resourcesBeside } from '../predict/resource-book.ts';
import { failed, refuseWithoutUser, unanswered } from './failures.ts';
import { checkHbaText } from './hba-typos.ts';
import type { HostStep } from './step.ts';
import type { Entry } from './task-list.ts';

/** Determines the changes that the task needs, and shows its warnings. */
export async function assess(entry: Entry, step: HostStep): Promise<Assessment> {
  const assessment = await reassess(entry, step);
  checkRules(assessment, step);
  checkChange(entry, assessment, step);
  step.hooks.check(entry, assessment, step);
  for (const text of assessment.warnings ?? []) step.warn(text, assessment.rules?.get(text) ?? 'task');
  for (const each of entry.task.resources ?? []) {
    if (each.id.startsWith('/etc/sudoers.d/')) checkSudoersName(each, step);
    if (each.kind === 'file' && each.id.endsWith('/pg_hba.conf')) checkHbaText(each.id, assessment);
  }
  return assessment;
}

function checkSudoersName({ kind, id, state }: Resource, step: HostStep): void {
  const isRemoved = typeof state === 'string' ? state === 'absent' : state['exists'] === false;
  if (kind === 'file' && !isRemoved && /(?:\.[^/]*|~)$/.test(id) && step.isFatal('ignored-sudoers'))
    throw strictFailure(
      `sudo ignores ${id}, because its name contains a dot or ends with ~`,
      'ignored-sudoers',
    );
}

/** @throws PlayError `failed` if the task breaks a rule */
export function checkRules({ rules }: Assessment, step: HostStep): void {
  for (const [text, code] of rules ?? [])
    if (isStrictCode(code) && step.isFatal(code)) throw strictFailure(text, code);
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

/** @param preview the fact that was read instead of the task's probe */
export function assessAnswer(
  answer: Answer,
  entry: Entry,
  step: HostStep,
  preview?: Fact<Predicted>,
): Assessment {
  const { task } = entry;
  if (typeof answer !== 'object')
    throw unanswered(answer, 'the state', step.shell(task.options.on).probeSeconds, task);
  refuseWithoutUser(answer, task, step.prediction.awaited(task) !== undefined);
  const reply = step.markers.visible(task, answer);
  if (task.continuation && hasTrait(task, 'isCondition')) entry.reply = reply;
  const resources = (which?: 'all') =>
    resourcesBeside(task, which ? step.list.tasks : step.list.tasks.filter(step.selected));
  const { originOf } = step;
  const origin = originOf && (() => originOf(task, step.list.tasks));
  try {
    return task.assess(reply, step.prediction.pending(task), preview?.parse(reply), resources, origin);
  } catch (thrown) {
    // A missing user explains the failure better than the probe's empty output.
    refuseWithoutUser(answer, task, false);
    throw thrown;
  }
}

/** @throws PlayError `failed` if the task's change would succeed with a wrong result */
export function checkChange({ task, index }: Entry, assessment: Assessment, step: HostStep): void {
  if (assessment.changes.length === 0) return;
  const later = () =>
    step.list.entries.slice(index + 1).flatMap((each) => (each.isSelected ? each.task : []));
  const late = step.lateAttribute?.(task, assessment.changes, later);
  if (late)
    throw failed(
      `${late.path} would get its ${late.key} from the earlier task "${late.title}" only in the next run`,
      { next: `swap the tasks, or set ${late.key} in both` },
    );
  // The other scripts of the user exist before their step begins.
  if (step.check || !(CUSTOM_TYPE in task) || !step.isFatal('script-quoting')) return;
  // A wait has no script. An error of any other `apply` is reported when its change begins.
  const [text] = task.wait ? [] : quotingWarningsOf(() => orUndefined(() => assessment.apply()));
  if (text !== undefined) throw strictFailure(text, 'script-quoting');
}
