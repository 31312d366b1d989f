import { withHiddenErrors } from '../../model/secret-output.ts';
import type { Judge, SecretTask, Task } from '../../model/task.ts';
import type { Reply } from '../../util/shell/reply.ts';

/** How the result of a user's script counts. */
export interface ResultRules {
  /**
   * Decides whether the task reports a change and notifies handlers. Check mode reports `unknown` for a function, and
   * skips the task for `false`. Default `true`.
   */
  readonly changedWhen?: boolean | ((reply: Reply) => boolean) | undefined;
  /** Decides whether the script has failed, like Ansible's `failed_when`. Default: a nonzero exit code. */
  readonly failedWhen?: false | ((reply: Reply) => boolean) | undefined;
  /** Never show or record the output, like Ansible's `no_log`. `withResult` gets `stdout` and `stderr` as `Secret` objects. */
  readonly secret?: boolean | undefined;
}

/** The type of a task, given its `secret` argument. */
export type ScriptTask<IsSecret extends boolean> = IsSecret extends true ? SecretTask : Task;

export function judgeOf({ changedWhen = true, failedWhen, secret }: ResultRules): Judge | undefined {
  if (changedWhen === true && failedWhen === undefined) return undefined;
  const hasFailed = failedWhen === undefined ? undefined : condition('failedWhen', failedWhen, secret);
  return {
    failure:
      hasFailed &&
      ((reply) => (hasFailed(reply) ? `failedWhen is true; the exit code is ${reply.code}` : undefined)),
    hasChanged:
      changedWhen === true
        ? undefined
        : changedWhen !== false && condition('changedWhen', changedWhen, secret),
  };
}

function condition(
  name: string,
  given: false | ((reply: Reply) => boolean),
  isSecret = false,
): (reply: Reply) => boolean {
  if (given === false) return () => false;
  return (reply) => {
    const answer = isSecret ? withHiddenErrors(name, () => given(reply)) : given(reply);
    if (typeof answer !== 'boolean')
      throw new Error(`${name} must return true or false, not a value of type ${typeof answer}`);
    return answer;
  };
}
