import type { Shell } from '../../host/session.ts';
import type { Probe } from '../../model/fact.ts';
import { willHaveAccount } from '../../model/resources/accounts.ts';
import { desiredStatesOf } from '../../model/resources/desired-state.ts';
import { pendingSummary } from '../../model/resources/pending-summary.ts';
import { WHOLE_STATE } from '../../model/resources/whole-state.ts';
import type { Assessment, Pending, Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { announce } from '../../util/secrets/secret.ts';
import { sh } from '../../util/sh.ts';
import { applyOf } from './basis.ts';

/** A package can create accounts, and so can a task that does not say what it manages. */
const accountsOf = pendingSummary(
  () => ({ areKnown: true }),
  (accounts, task) => {
    const desiredStates = desiredStatesOf(task).filter(({ kind }) => kind !== WHOLE_STATE);
    accounts.areKnown &&= desiredStates.length > 0 && desiredStates.every(({ kind }) => kind !== 'package');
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
  hideSecrets(assessment);
  if (hasTrait(task, 'probesAccounts') || !accountsOf(pending).areKnown) return;
  const needed = (task.accounts ?? [])
    .map(accountOf)
    .filter(({ kind, name }) => !willHaveAccount(pending, kind, name));
  if (needed.length === 0) return;
  const answers = await shell.ask(needed.map(accountProbe));
  for (const [index, { kind, name }] of needed.entries()) {
    const answer = answers[index];
    const isAbsent = typeof answer === 'object' && answer.stdout === 'absent';
    if (willHaveAccount(pending, kind, name) ?? !isAbsent) continue;
    throw new Error(`the host has no ${kind} ${name}: add ${kind}({ name: '${name}' }) before it`);
  }
}

/** A run hides the secrets of a change, also in the diffs of other tasks. */
export function hideSecrets(assessment: Assessment): void {
  for (const secret of applyOf(assessment)?.script.secrets ?? []) announce(secret.reveal());
}

function accountOf(words: string): { readonly kind: 'user' | 'group'; readonly name: string } {
  return { kind: words.startsWith('user ') ? 'user' : 'group', name: words.slice(words.indexOf(' ') + 1) };
}

function accountProbe({ kind, name }: ReturnType<typeof accountOf>): Probe {
  return {
    script: sh`! command -v getent >/dev/null || getent ${kind === 'user' ? 'passwd' : 'group'} ${name} >/dev/null || echo absent`,
  };
}
