import type { Resource } from '../../model/resources/resource.ts';
import type { Assessment, Change, Task } from '../../model/task.ts';
import { CUSTOM_TYPE } from '../../model/type-traits.ts';
import type { HostStep, TaskHooks } from '../../run/converge/step.ts';
import { runState } from '../../run/feature.ts';
import type { StepOnHost } from '../../run/schedule/step-selection.ts';
import { failedError } from '../../util/errors.ts';
import { quotingWarningsOf } from '../../util/late-warnings.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { strictFailure } from '../../validation/rules/strict.ts';
import { checkHbaText } from './hba-typos.ts';
import { lackingAttributes, TaskHistory } from './task-history.ts';

// Changes that would succeed with a wrong result.

const historiesOf = runState(() => new Map<string, TaskHistory>());

/** The hooks that check each change of a step by itself. */
export const changeChecks: TaskHooks = {
  check({ task, reply }, assessment, step) {
    if (reply) return;
    if (assessment.changes.length > 0) checkQuoting(task, assessment, step);
    for (const each of task.resources ?? []) {
      if (each.id.startsWith('/etc/sudoers.d/')) checkSudoersName(each, step);
      if (each.kind === 'file' && each.id.endsWith('/pg_hba.conf')) checkHbaText(each.id, assessment);
    }
  },
};

/** The hooks that compare each task of a step with the finished tasks of its host. */
export function orderChecks({
  of,
  shells,
  selection,
  batch: { running, planned },
  warn,
}: StepOnHost): TaskHooks {
  const history = historiesOf(running).getOrInsertComputed(of.host, () => new TaskHistory());
  const play = running.playbook.plays.indexOf(planned.play);
  /** The changes of the tasks that have succeeded in their own place, until they are reported. */
  const succeeded = new Map<Task, readonly Change[]>();
  let dependent: ReadonlySet<Task> | undefined;
  return {
    mayJoin(task, changes) {
      // The history has only finished tasks.
      if (!changes.some(({ from }) => from === 'absent')) return true;
      dependent ??= lackingAttributes(selection.tasks);
      return !dependent.has(task);
    },
    async entry({ task }, _, next) {
      const outcome = await next();
      if (outcome.status === 'ok' || outcome.status === 'changed') succeeded.set(task, outcome.changes);
      return outcome;
    },
    check({ task, index, reply }, { changes }, { list }) {
      if (reply || changes.length === 0) return;
      const later = () => list.entries.slice(index + 1).flatMap((each) => (each.isSelected ? each.task : []));
      const late = history.lateAttribute(task, changes, shells.targetOf(of.host, task).user, later);
      if (late)
        throw failedError(
          `${late.path} would get its ${late.key} from the earlier task "${late.title}" only in the next run`,
          { next: `swap the tasks, or set ${late.key} in both` },
        );
    },
    done(task) {
      const changes = succeeded.get(task);
      succeeded.delete(task);
      const warning = changes && history.add(task, changes, play);
      if (warning) warn(warning, 'task-order');
    },
  };
}

/** Only a custom type builds its script this late. The other scripts of the user exist before their step begins. */
function checkQuoting(task: Task, assessment: Assessment, step: HostStep): void {
  // A wait has no script.
  if (step.check || task.wait || !(CUSTOM_TYPE in task) || !step.isFatal('script-quoting')) return;
  // An error of `apply` is reported when the change begins.
  const [text] = quotingWarningsOf(() => orUndefined(() => assessment.apply()));
  if (text !== undefined) throw strictFailure(text, 'script-quoting');
}

function checkSudoersName({ kind, id, state }: Resource, step: HostStep): void {
  const isRemoved = typeof state === 'string' ? state === 'absent' : state['exists'] === false;
  if (kind === 'file' && !isRemoved && /(?:\.[^/]*|~)$/.test(id) && step.isFatal('ignored-sudoers'))
    throw strictFailure(
      `sudo ignores ${id}, because its name contains a dot or ends with ~`,
      'ignored-sudoers',
    );
}
