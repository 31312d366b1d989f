import { execFileSync } from 'node:child_process';
import { askUnderway, readUnderway } from '../../lib/host/lease/apply-record.ts';
import { attempts } from '../../lib/util/attempts.ts';
import { reportLateWarnings } from '../../lib/util/late-warnings.ts';
import { sharedValue } from '../../lib/util/shared.ts';
import { secretArguments } from '../../lib/util/shell/secret-arguments.ts';
import { defaultVaultOptions, useVaultPasswords } from '../../lib/vault/current.ts';

/** The runner calls this after each spec file, so that the order of the files in a worker does not matter. */
export async function resetProcess(): Promise<void> {
  await waitForAbandonedLeases();
  // Warnings about scripts that no run has reported would appear in the next run.
  reportLateWarnings(() => {});
  // A spec that calls `prepareRun` outside of a run has set this for the whole process.
  delete secretArguments.ofRun().refuse;
  if (defaultVaultOptions() === undefined) return;
  await useVaultPasswords({});
  // Even an empty default vault takes precedence over the passwords in the environment.
  const state = sharedValue<{ ofProcess: { vault?: unknown } }>('vault-passwords.1', () => {
    throw new Error('lib/vault/current.ts has renamed its shared value: update the name here');
  });
  delete state.ofProcess.vault;
}

/** The lease of a lost connection ends shortly after its run. The next run would wait for the lease, with a warning. */
async function waitForAbandonedLeases(): Promise<void> {
  for await (const _ of attempts({ pause: 0.1, within: 5 })) {
    const output = execFileSync('/bin/sh', { input: askUnderway().reveal(), encoding: 'utf8', cwd: '/' });
    if (!readUnderway(output).some(({ isAbandoned }) => isAbandoned)) return;
  }
}
