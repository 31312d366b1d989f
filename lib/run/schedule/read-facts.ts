import type { Fact } from '../../model/fact.ts';
import { parseQueried } from '../../model/fact-failure.ts';
import type { Task } from '../../model/task.ts';
import { asPlayError } from '../../util/errors.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import type { Reply } from '../../util/shell/reply.ts';
import { misquotedScripts } from '../../util/shell/warnings.ts';
import { notePrinted } from '../../validation/mistakes/odd-texts.ts';
import { type AllowOption, strictFailure } from '../../validation/rules/strict.ts';
import { isFatal } from '../../validation/rules/warning-codes.ts';
import { unanswered } from '../converge/failures.ts';
import type { StepMode } from '../prepare/steps/step-context.ts';
import type { Shells } from './hosts/shells.ts';
import type { Running } from './running.ts';
import { warnOnce } from './strict-context.ts';

/** The tasks that are not in their desired state on a host. Running them later reuses the answers. */
export async function differingTasks(
  { query }: Pick<StepMode, 'query'>,
  host: string,
  tasks: readonly Task[],
): Promise<readonly Task[]> {
  const ask = (task: Task) =>
    query([{ name: host }], { ...task.probe, name: task.title, parse: (reply) => isDiffering(task, reply) });
  const answers = await Promise.all(tasks.map(ask));
  return tasks.filter((_, index) => answers[index]?.get(host));
}

function isDiffering(task: Task, reply: Reply): boolean {
  // The task reports an error when it runs, unless an earlier task removes the cause.
  return orUndefined(() => task.assess(reply, []))?.changes.length !== 0;
}

/** @throws if the fact can't be read or parsed */
export async function readFact<T>(
  shells: Shells,
  host: string,
  fact: Fact<T>,
  running: Running,
  owner: AllowOption,
): Promise<T> {
  try {
    const misquoted = fact.script.source && misquotedScripts.found.get(fact.script.source);
    if (misquoted && isFatal('script-quoting', owner)) throw strictFailure(misquoted, 'script-quoting');
    const shell = await shells.of(host);
    const seconds = fact.timeLimit ?? shell.probeSeconds;
    const [reply] = await shell.ask([fact], { fresh: fact.fresh ?? false, seconds });
    if (typeof reply !== 'object') throw unanswered(reply, `"${fact.name}"`, seconds);
    notePrinted(reply);
    return parseQueried(fact, reply, (text, rule) => {
      if (!isFatal(rule, owner)) return;
      // In check mode, the script may need an earlier change that was not made.
      if (running.pendingChanges(host).pending.length === 0) throw strictFailure(text, rule);
      warnOnce(running, text, rule, host);
    });
  } catch (thrown) {
    throw asPlayError(thrown, 'failed', { host, task: fact?.name });
  }
}
