import type { Reply } from '../../model/fact.ts';
import type { Judge } from '../../model/task.ts';

/** How the result of a user's script counts. */
export interface Judged {
  /**
   * Decides whether the task reports a change and notifies handlers. If `changedWhen` is a function, check mode reports
   * `unknown`. If `changedWhen` is `false`, check mode skips the task. Default `true`.
   */
  readonly changedWhen?: boolean | ((reply: Reply) => boolean) | undefined;
  /** Decides whether the script has failed, like Ansible's `failed_when`. Default: a nonzero exit code. */
  readonly failedWhen?: false | ((reply: Reply) => boolean) | undefined;
}

export function judgeOf({ changedWhen = true, failedWhen }: Judged): Judge | undefined {
  if (changedWhen === true && failedWhen === undefined) return undefined;
  const hasFailed = failedWhen === undefined ? undefined : condition('failedWhen', failedWhen);
  return {
    failure:
      hasFailed &&
      ((reply) => (hasFailed(reply) ? `failedWhen is true; the exit code is ${reply.code}` : undefined)),
    hasChanged:
      changedWhen === true ? undefined : changedWhen !== false && condition('changedWhen', changedWhen),
  };
}

function condition(name: string, given: false | ((reply: Reply) => boolean)): (reply: Reply) => boolean {
  if (given === false) return () => false;
  return (reply) => {
    const answer = given(reply);
    if (typeof answer !== 'boolean')
      throw new Error(`${name} must return true or false, not a value of type ${typeof answer}`);
    return answer;
  };
}
