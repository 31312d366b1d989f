import { withoutLiveView } from '../report/live/suspension.ts';
import { describeUnmasked } from '../report/text/changes.ts';
import { oneLine } from '../report/text/text.ts';
import type { Proposal } from '../run/options.ts';
import { inputError } from '../util/errors.ts';
import { withoutSecrets } from '../util/secrets/redact.ts';
import { ask } from './process/terminal.ts';

const CHOICES = '(N)o, (y)es, yes for this task on (a)ll hosts, (c)ontinue without questions: ';

/** Asks before each change, for the option `--step`. @throws PlayError `input` in check mode and without a terminal */
export function confirmer(check = false): (proposal: Proposal) => Promise<boolean> {
  if (check)
    throw inputError('--step has no effect with --check, which changes nothing', { next: 'use one of them' });
  if (!process.stdin.isTTY || !process.stderr.isTTY)
    throw inputError("--step can't ask questions: there is no terminal", { next: 'run it without --step' });
  /** Tasks that were confirmed for all hosts. */
  const confirmed = new Set<string>();
  let isOver = false;
  let last: Promise<unknown> = Promise.resolve();

  async function decide({ play, role, host, task, changes }: Proposal): Promise<boolean> {
    const key = `${play}\n${role}\n${task}`;
    if (isOver || confirmed.has(key)) return true;
    const end = describeUnmasked(changes, task);
    const what = oneLine(withoutSecrets(`${host} | ${role} | ${task}${end && ` — ${end}`}`));
    const answer = (await withoutLiveView(() => ask(`${what}\n${CHOICES}`))).trim().toLowerCase();
    if (answer === 'a') confirmed.add(key);
    if (answer === 'c') isOver = true;
    return ['y', 'yes', 'a', 'c'].includes(answer);
  }

  return (proposal) => {
    // One question at a time.
    const decision = last.then(() => decide(proposal));
    last = decision.catch(() => {});
    return decision;
  };
}
