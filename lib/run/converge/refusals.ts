import { strictFailure } from '../../model/results/strict.ts';
import type { Assessment } from '../../model/task.ts';
import { CUSTOM_TYPE } from '../../model/type-traits.ts';
import { quotingWarningsOf } from '../../util/late-warnings.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { failed } from './failures.ts';
import type { HostStep } from './step.ts';
import type { Entry } from './task-list.ts';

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
  if (step.check || !(CUSTOM_TYPE in task) || !step.isFatal?.('script-quoting')) return;
  // A wait has no script. An error of any other `apply` is reported when its change begins.
  const [text] = task.wait ? [] : quotingWarningsOf(() => orUndefined(() => assessment.apply()));
  if (text !== undefined) throw strictFailure(text, 'script-quoting');
}
