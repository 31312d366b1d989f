import { willHaveAccount } from '../../model/accounts.ts';
import { defineFact } from '../../model/fact.ts';
import { pendingSummary } from '../../model/pending-summary.ts';
import type { Assessment, Pending, Task } from '../../model/task.ts';
import { announce } from '../../util/secrets/secret.ts';
import { sh } from '../../util/sh.ts';
import type { Shell } from '../schedule/hosts/shells.ts';

/** Tasks with other claims, or without any, can create accounts too: installing a package often does. */
const NO_ACCOUNTS = /^(?:file|line|link|group|user|service|sysctl|handler) /;

const accountsOf = pendingSummary(
  () => ({ areKnown: true }),
  (accounts, { claims }) => {
    const names = Object.keys(claims);
    accounts.areKnown &&= names.length > 0 && names.every((name) => NO_ACCOUNTS.test(name));
  },
);

/**
 * For check mode: finds out whether a change could be made, as far as this is possible without making it.
 * @param pending the earlier tasks that check mode did not apply
 * @throws Error if the change would fail
 */
export async function foresee(
  task: Task,
  assessment: Assessment,
  pending: readonly Pending[],
  shell: Shell,
): Promise<void> {
  if (assessment.changes.length === 0 || task.wait) return;
  hideSecrets(assessment);
  if (!accountsOf(pending).areKnown) return;
  const needed = (task.accounts ?? []).filter((account) => !willHaveAccount(pending, account));
  if (needed.length === 0) return;
  const answers = await shell.ask(needed.map(accountFact));
  for (const [index, account] of needed.entries()) {
    const answer = answers[index];
    const isAbsent = typeof answer === 'object' && answer.stdout === 'absent';
    if (willHaveAccount(pending, account) ?? !isAbsent) continue;
    const [kind, name] = account.split(/ (.*)/);
    throw new Error(`the host has no ${account}: add ${kind}({ name: '${name}' }) before it`);
  }
}

/** A run hides the secrets of a change, also in the diffs of other tasks. */
function hideSecrets({ apply }: Assessment): void {
  try {
    for (const secret of apply().script.secrets) announce(secret.reveal());
  } catch {
    // The change needs something that check mode did not make, such as a build.
  }
}

function accountFact(account: string) {
  const [kind = '', name = ''] = account.split(/ (.*)/);
  return defineFact({
    name: account,
    script: sh`! command -v getent >/dev/null || getent ${kind === 'user' ? 'passwd' : 'group'} ${name} >/dev/null || echo absent`,
    parse: ({ stdout }) => stdout !== 'absent',
  });
}
