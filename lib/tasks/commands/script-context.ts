import { Secret } from '../../util/secrets/secret.ts';
import { Script, sh } from '../../util/sh.ts';
import { validateName } from '../support/names.ts';
import { hostPath } from '../support/paths.ts';

/** What a script of the user runs with. */
export interface ScriptContext {
  /** The working directory, an absolute path. Default `/`. */
  readonly cwd?: string | undefined;
  /** More environment variables. Values are text: `$PATH` in one is not expanded. */
  readonly env?: Readonly<Record<string, string | number | Secret>> | undefined;
  /** The input of `run`; no newline is added. Default: empty. */
  readonly stdin?: string | Secret | undefined;
}

/** Throws for a relative directory or an invalid variable. */
export function validateContext({ cwd, env = {} }: ScriptContext): void {
  if (cwd !== undefined) hostPath(cwd);
  for (const [name, value] of Object.entries(env)) {
    validateName('variable', name, /^[A-Za-z_]\w*$/);
    if (typeof value !== 'string' && typeof value !== 'number' && !(value instanceof Secret))
      throw new Error(`env.${name} must be a text, a number or a secret`);
  }
}

/** Throws for a text in place of a script. JavaScript has no compiler that finds it. */
export function validateScripts(scripts: Readonly<Record<string, unknown>>): void {
  for (const [key, script] of Object.entries(scripts))
    if (!(script instanceof Script)) throw new Error(`${key} must be a script: write ${key}: sh\`…\``);
}

/** The script in its context. Only shell builtins see the values, so they are in no command line. */
export function inContext(script: Script, { cwd, env = {}, stdin }: ScriptContext): Script {
  return Script.lines([
    ...(cwd === undefined ? [] : [sh`cd ${cwd} || exit`]),
    ...Object.entries(env).map(([name, value]) => sh`export ${name}=${value}`),
    ...(stdin === undefined ? [script] : [sh`printf %s ${stdin} | (`, script, sh`)`]),
  ]);
}
