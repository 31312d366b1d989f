import { noExtraVars } from '../../inventory/vars/extra-vars.ts';
import type { RunRequest } from '../../model/results/run-request.ts';
import { Secret, secretsIn } from '../../util/secrets/secret.ts';
import { loadSecrets } from '../../util/secrets/slow-secrets.ts';
import { workingDirectory } from '../../util/working-directory.ts';
import { mapParts } from '../../validation/schema/schema-parts.ts';
import { readablePasswords } from '../../vault/current.ts';
import type { RunOptions } from '../options.ts';

/** What a ts-play process inherits from the run that starts it: the JSON in `TS_PLAY_PARENT_RUN`. It is never stored. */
export interface ParentRun {
  readonly cwd: string;
  readonly request: Partial<RunRequest>;
  readonly vaultPasswords: readonly string[];
  readonly password?: string;
  readonly becomePassword?: string;
}

/** The variables, passwords and login options of the current run, as a {@link ParentRun}. */
export async function describeRun(options: RunOptions): Promise<Secret> {
  const { extraVars = noExtraVars, user, become, becomeMethod, acceptNew, waitForLogin, undo } = options;
  const { args = [], vars, flags, definitions } = extraVars;
  const literal = Object.keys(vars).filter((name) => flags?.has(name) || !definitions?.has(name));
  const parent = {
    cwd: workingDirectory(),
    request: {
      extraVars: args,
      vars: Object.fromEntries(literal.map((name) => [name, vars[name]])),
      user,
      privateKey: options.privateKeyFile,
      become: become ? true : undefined,
      becomeUser: typeof become === 'string' ? become : undefined,
      becomeMethod,
      acceptNew,
      waitForLogin,
      undo,
    } satisfies { [Field in keyof RunRequest]?: unknown },
    vaultPasswords: (await readablePasswords()).map(String),
    password: options.password,
    becomePassword: options.becomePassword,
  } satisfies Record<keyof ParentRun, unknown>;
  await loadSecrets(secretsIn(parent));
  return new Secret(JSON.stringify(revealed(parent)));
}

function revealed(value: unknown): unknown {
  return value instanceof Secret ? value.reveal() : mapParts(value, revealed);
}
