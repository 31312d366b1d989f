import { SERIES_SECONDS } from '../../../host/batch.ts';
import type { CallMode } from '../../../model/call.ts';
import type { Shell } from '../../schedule/hosts/shells.ts';
import { CallAnswers } from './call-answers.ts';
import { CALL_SECONDS, type Members, scriptOf, unansweredCall } from './members.ts';

/**
 * Asks calls what they would change. That takes no lease.
 * @returns the answers of the first ones; at least one
 * @throws PlayError `failed` if the first has none
 */
export async function checkCalls(members: Members, mode: CallMode, shell: Shell): Promise<readonly string[]> {
  const [first] = members;
  const { as, timeLimit = CALL_SECONDS + SERIES_SECONDS } = first.task.options;
  const probe = { script: scriptOf(members, mode), as };
  const [reply] = await shell.ask([probe], { fresh: true, seconds: timeLimit });
  const answers = new CallAnswers();
  if (typeof reply === 'object') answers.complete(reply.stdout);
  const needs = answers.needs(mode.needs);
  if (needs) return checkCalls(members, { ...mode, needs }, shell);
  if (answers.all.length > 0) return answers.all;
  // A look that was cut short does not tell which call is to blame.
  if (typeof reply !== 'object' && members.length > 1) return checkCalls([first], mode, shell);
  throw unansweredCall(reply, first.task);
}
