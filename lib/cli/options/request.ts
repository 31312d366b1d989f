import { fieldsIn } from '../../job/check-request.ts';
import type { RunRequest } from '../../model/results/run-request.ts';
import type { RunFlags } from '../context.ts';
import { runFlags } from './run-flags.ts';
import { vaultOptions } from './vault-options.ts';

/** The fields of a request that the flags set. */
export function requestFields(flags: RunFlags): Partial<RunRequest> {
  const { passwordFiles, ask } = vaultOptions(flags);
  const given = runFlags().map(([name, option]) => {
    const value: unknown = Reflect.get(flags, option.attributeName());
    // Commander reports a missing `--no-NAME` as true, which would override the project's setting.
    return [name, option.negate && value ? undefined : value];
  });
  return fieldsIn({
    ...flags,
    ...Object.fromEntries(given),
    scripts: (flags.verbose ?? 0) >= 3 || undefined,
    vaultPasswordFile: passwordFiles,
    askVaultPass: ask || undefined,
  });
}
