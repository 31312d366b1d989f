import { defineTask } from '../../model/define-task.ts';
import { unexpandedReferences } from '../../model/environment.ts';
import type { GivenTaskOptions, TaskType } from '../../model/task.ts';
import { fromUser } from '../../model/user-pipes.ts';
import type { Script } from '../../util/sh.ts';
import { sh } from '../../util/sh.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { NO_STATE } from '../support/no-state.ts';
import { judgeOf, type ResultRules, type ScriptTask } from './result-rules.ts';
import { inContext, type ScriptContext, validateContext } from './script-context.ts';

/** An action runs every time. To run a script only when needed, use `command`. */
export interface ActionWant extends ScriptContext, ResultRules {
  /** The name of the task in the output. */
  readonly title: string;
  /** The script, which runs with `set -eu`. A failure inside a pipe fails it too. */
  readonly run: Script;
}

export const actionType: TaskType<ActionWant, null> = {
  name: 'action',
  argumentShape: SHAPES.ActionWant,
  judge: judgeOf,
  hasSecretOutput: ({ secret }) => secret === true,
  warnings: (_, { env }, rule) => unexpandedReferences(env, rule),
  sideEffects: () => 'anything',
  always: true,
  title: ({ title }) => title,
  validate({ title, ...context }) {
    validateContext(context);
    if (!title?.trim()) throw new Error('action needs a title');
  },
  fact: () => NO_STATE,
  diff: () => [{ what: 'run' }],
  // Its exit code is all that can be verified.
  expects: () => () => sh`${''}`,
  apply: (want) => inContext(fromUser(want.run), want),
};

/**
 * Runs a script on every run of the playbook.
 * @example
 * action({ title: 'empty the cache', run: sh`bin/console cache:clear`, cwd: '/srv/app' })
 */
export const action = defineTask(actionType) as <IsSecret extends boolean = false>(
  want: ActionWant & { readonly secret?: IsSecret | undefined },
  options?: GivenTaskOptions,
) => ScriptTask<IsSecret>;
