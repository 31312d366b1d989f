import { fieldsIn } from '../../job/check-request.ts';
import type { RunRequest } from '../../model/results/run-request.ts';
import type { RunFlags } from '../context.ts';
import { vaultOptions } from './vault-options.ts';

/** The fields of a request that the flags set. */
export function requestFields(flags: RunFlags): Partial<RunRequest> {
  const { passwordFiles, ask } = vaultOptions(flags);
  return fieldsIn({
    ...flags,
    roles: flags.role,
    write: flags.write === false ? false : undefined,
    typeCheck: flags.typeCheck === false ? false : undefined,
    scripts: (flags.verbose ?? 0) >= 3 || undefined,
    vaultPasswordFile: passwordFiles,
    askVaultPass: ask || undefined,
  });
}
