import { defineTask } from '../../model/define-task.ts';
import type { TaskType } from '../../model/task.ts';
import { fromUser, verdictOf } from '../../model/user-pipes.ts';
import { failedError } from '../../util/errors.ts';
import type { Script } from '../../util/sh.ts';
import type { Reply } from '../../util/shell/reply.ts';
import { SHAPES } from '../support/argument-shapes.ts';

/** The task changes nothing. It runs the `probe` script, and fails unless `holds` returns `true`. */
export interface CheckWant {
  /** The condition in words, such as `the clock is synchronised`. */
  readonly that: string;
  /** A read-only script. */
  readonly probe: Script;
  /** Receives the result of `probe`. Return `true` to pass, or an error message to fail. */
  readonly holds: (reply: Reply) => true | string;
  /** Advice to show in the error. */
  readonly next?: string | undefined;
}

export const requirementType: TaskType<CheckWant, Reply> = {
  name: 'requirement',
  argumentShape: SHAPES.CheckWant,
  title: ({ that }) => `check that ${that}`,
  fact: ({ that, probe }) => ({ name: that, script: fromUser(probe), parse: (reply) => reply }),
  diff(reply, { that, holds, next }) {
    const verdict = verdictOf(holds, reply);
    if (verdict === true) return [];
    throw failedError(`the condition is false: ${that}`, { why: verdict, next });
  },
  apply() {
    throw new Error('a check changes nothing');
  },
};

/**
 * Asserts a condition on the host.
 * @example
 * check({
 *   that: 'the data volume is mounted',
 *   probe: sh`mountpoint -q /data`,
 *   holds: ({ code }) => code === 0 || '/data is not a mount point',
 * })
 */
export const check = defineTask(requirementType);
