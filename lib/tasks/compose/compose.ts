import { defineTask } from '../../model/define-task.ts';
import type { Change, GivenTaskOptions, Task, TaskType } from '../../model/task.ts';
import { checkTaskArguments, checkTaskOptions } from '../../model/task-arguments.ts';
import { lines, sh } from '../../util/sh.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { apply, hasChanged, prepareWait } from './apply.ts';
import { failure } from './failure.ts';
import { diff } from './plan.ts';
import { preview } from './preview.ts';
import { type Project, projectFact } from './state.ts';
import { awaitRestoredProject, undo } from './undo/undo.ts';
import { type ComposeWant, mayFetch, validate } from './want.ts';
import { warnings } from './warnings.ts';

export type { ComposeWant, RegistryLogin } from './want.ts';

type ComposeType = TaskType<ComposeWant, Project>;

const composeType: Omit<ComposeType, 'apply'> = {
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
};

const NEW_IMAGES: Change = { what: 'images', to: 'updated' };

/** Only a pull or a build tells whether there is a new image. */
const fetching: Pick<ComposeType, 'always' | 'diff' | 'judge'> = {
  always: true,
  diff(project, want) {
    const changes = diff(project, want);
    return changes.length > 0 ? changes : [NEW_IMAGES];
  },
  judge: () => ({
    failure,
    hasChanged,
    known(all) {
      const changes = all.filter((each) => each !== NEW_IMAGES);
      const texts = changes.map(({ what, to }) => `${what} → ${to}; `);
      return {
        changes,
        reason: `${texts.join('')}only a pull or a build shows whether an image has changed`,
      };
    },
  }),
};

const health = defineTask<ComposeWant, Project>({
  name: 'compose',
  title: ({ path }) => `health of ${path} after the handlers`,
  always: true,
  fact: projectFact,
  diff: () => [{ what: 'health' }],
  judge: () => ({ failure, hasChanged: false }),
  apply: (want, _changes, project) => lines(prepareWait(want, project), sh`await`),
});

/**
 * Runs a Docker Compose project.
 * @example
 * compose({ path: '/srv/shop', profiles: ['monitoring'] })
 */
export function compose(want: ComposeWant, options?: GivenTaskOptions): Task {
  const { timeLimit = 600 } = checkTaskOptions(options ?? {}, 'compose').value;
  const type: ComposeType = {
    ...composeType,
    apply: (own, _changes, project) => apply(own, project, timeLimit),
  };
  const checked = checkTaskArguments(want, type).value;
  if (checked.state === 'absent')
    return defineTask(checked.removeVolumes ? type : { ...type, undo })(want, options);
  const task = defineTask({ ...type, undo, ...(mayFetch(checked) && fetching) })(want, options);
  // Handlers may need the new containers, so they cannot run before the task.
  const afterHandlers: Task['afterHandlers'] = ({
    options: { title, notify, once, oneAtATime, ...rest },
    blocks = [],
    confirmed,
  }) => ({
    ...health({ ...checked, logins: undefined }, rest),
    ...(confirmed && { confirmed }),
    blocks,
    flushesHandlers: true,
  });
  const checkAfterUndo = () => ({
    name: `health of ${checked.path} after the handlers`,
    script: awaitRestoredProject(checked),
    timeLimit,
  });
  return Object.assign(task, { afterHandlers, checkAfterUndo });
}
