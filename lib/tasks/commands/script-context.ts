import { exportsOf } from '../../model/environment.ts';
import type { Secret } from '../../util/secrets/secret.ts';
import { Script, sh } from '../../util/sh.ts';
import { validateName } from '../support/names.ts';
import { hostPath } from '../support/paths.ts';

/** What a script of the user runs with. */
export interface ScriptContext {
  /** The working directory, an absolute path. Default `/`. */
  readonly cwd?: string | undefined;
  /** Extra environment variables. `PATH` may contain `$PATH` and `$HOME`. */
  readonly env?: Readonly<Record<string, string | number | Secret>> | undefined;
  /** The script's standard input. No newline is added. Default: empty. */
  readonly stdin?: string | Secret | undefined;
}

/** Throws for a relative directory or an invalid variable. */
export function validateContext({ cwd, env = {} }: ScriptContext): void {
  if (cwd !== undefined) hostPath(cwd);
  for (const name of Object.keys(env)) validateName('variable', name, /^[A-Za-z_]\w*$/);
}

/** The script in its context. Only shell builtins see the values, so they are in no command line. */
export function inContext(script: Script, { cwd, env = {}, stdin }: ScriptContext): Script {
  return Script.lines([
    ...(cwd === undefined ? [] : [sh`cd ${cwd} || exit`]),
    ...exportsOf(env),
    ...(stdin === undefined ? [script] : [sh`printf %s ${stdin} | (`, script, sh`)`]),
  ]);
}
