import type { RunRequest } from '../model/results/run-request.ts';
import type { ParentRun } from '../run/prepare/parent-run.ts';
import { secret } from '../util/secrets/secret.ts';
import type { RunCommand } from './run-job.ts';

/** If another run has started this process, adopts its working directory, variables, passwords and login options. */
export function withParentRun(own: RunRequest, command: RunCommand): readonly [RunRequest, RunCommand] {
  const text = process.env['TS_PLAY_PARENT_RUN'];
  if (!text) return [own, command];
  // Programs that this run starts must not get the passwords.
  delete process.env['TS_PLAY_PARENT_RUN'];
  const { cwd, request, vaultPasswords, password, becomePassword } = JSON.parse(text) as ParentRun;
  process.chdir(cwd);
  return [
    {
      ...request,
      // A journal could not mask the secret parameters of the parent's playbook.
      journal: false,
      ...own,
      extraVars: [...(request.extraVars ?? []), ...(own.extraVars ?? [])],
      vars: { ...request.vars, ...own.vars },
    },
    {
      ...command,
      vault: { passwords: vaultPasswords },
      passwords: {
        ...(password !== undefined && { password: secret(password) }),
        ...(becomePassword !== undefined && { becomePassword: secret(becomePassword) }),
      },
    },
  ];
}
