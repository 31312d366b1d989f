import { checkTaskArguments } from '../../model/arguments/task-arguments.ts';
import { defineTask } from '../../model/define-task.ts';
import type { Task, TaskType, WrittenTaskOptions } from '../../model/task.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { apply, failure, hasChanged } from './apply.ts';
import { diff, warnings } from './plan.ts';
import { preview } from './preview.ts';
import { type Project, projectFact } from './state.ts';
import { undo } from './undo.ts';
import { type ComposeWant, validate } from './want.ts';

export type { ComposeWant, RegistryLogin } from './want.ts';

const composeType: TaskType<ComposeWant, Project> = {
  name: 'compose',
  argumentShape: SHAPES.ComposeWant,
  title: ({ path, state }) => `compose ${path}${state === 'absent' ? ' absent' : ''}`,
  validate,
  fact: projectFact,
  preview,
  sideEffects: () => 'additions',
  warnings,
  diff,
  judge: () => ({ failure }),
  apply: (want, _changes, project) => apply(want, project),
};

const reversible = defineTask<ComposeWant, Project>({ ...composeType, undo });
const irreversible = defineTask(composeType);

/** Only a pull or a build tells whether there is a new image. */
const fetching = defineTask<ComposeWant, Project>({
  ...composeType,
  always: true,
  undo,
  diff(project, want) {
    const changes = diff(project, want);
    return changes.length > 0 ? changes : [{ what: 'images', to: 'updated' }];
  },
  judge: () => ({ failure, hasChanged }),
});

/**
 * Runs a Docker Compose project.
 * @example
 * compose({ path: '/srv/shop', profiles: ['monitoring'] })
 */
export function compose(want: ComposeWant, options?: WrittenTaskOptions): Task {
  const { state, pull, build, removeVolumes } = checkTaskArguments(want, composeType).value;
  if (state === 'absent') return (removeVolumes ? irreversible : reversible)(want, options);
  return (pull === 'always' || build === 'always' ? fetching : reversible)(want, options);
}
