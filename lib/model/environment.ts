// Environment variables of plays, blocks and tasks.

import { currentStack } from '../util/caller.ts';
import { inputError } from '../util/errors.ts';
import type { Secret } from '../util/secrets/secret.ts';
import { type Script, sh } from '../util/sh.ts';
import type { ObjectShape } from '../util/shapes/shape.ts';
import { ownPlace } from '../util/stack.ts';
import { checkShape } from '../validation/arguments/check.ts';
import { type CheckContext, isPlainObject, MISTAKE } from '../validation/mistakes/unknown-keys.ts';
import { type MarkRule, unmarked } from '../validation/rules/warning.ts';

/** Environment variables by name. A variable whose value is `undefined` or `null` is left out. */
export type Environment = Readonly<Record<string, string | number | boolean | Secret | null | undefined>>;

const SHAPE: ObjectShape = {
  fields: { env: [{ fields: {}, rest: ['string', 'number', 'boolean', 'Secret'] }] },
};
/** An entry of `PATH` that stands for the previous value. */
const PATH_REFERENCE = /(?<=^|:)\$(?:PATH|\{PATH\})(?=:|$)/g;
const HOME_REFERENCE = /^(?:~|\$HOME|\$\{HOME\})(?=\/)/;

/**
 * Validates an `env` option, and removes its unset variables. Proxy variables also get their lower-case name, because apt, curl
 * and git ignore `HTTP_PROXY`.
 * @throws PlayError `input`
 */
export function checkEnvironment(given: unknown, context: CheckContext): Environment {
  const set = isPlainObject(given)
    ? Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined && value !== null))
    : given;
  const env = (checkShape({ env: set }, SHAPE, context).value.env ?? {}) as Environment;
  const invalid = Object.keys(env).find((name) => !/^[A-Za-z_]\w*$/.test(name));
  if (invalid !== undefined)
    throw inputError(`'${invalid}' in env of ${context.subject} is not the name of a variable`, {
      where: ownPlace(context.origin ?? currentStack()) ?? {},
      next: 'use only letters, digits and underscores',
      cause: MISTAKE,
    });
  const proxies = Object.entries(env).filter(([name]) => /^(?:HTTPS?|NO)_PROXY$/.test(name));
  return { ...Object.fromEntries(proxies.map(([name, value]) => [name.toLowerCase(), value])), ...env };
}

/** The inner variables override the outer variables. An inner `PATH` can extend the outer `PATH`. */
export function mergeEnvironments(outer: Environment, inner: Environment | undefined): Environment {
  if (inner === undefined) return outer;
  const [previous, path] = [outer['PATH'], inner['PATH']];
  if (typeof previous !== 'string' || typeof path !== 'string') return { ...outer, ...inner };
  return { ...outer, ...inner, PATH: path.replaceAll(PATH_REFERENCE, () => previous) };
}

/** One `export` for each variable. Values are literal, except for `$PATH`, `$HOME` and `~` in `PATH`. */
export function exportsOf(env: Environment): readonly Script[] {
  return Object.entries(env).map(([name, given]) => {
    const value = typeof given === 'boolean' ? String(given) : (given ?? '');
    const isExpanded = name === 'PATH' && typeof value === 'string' && /[$~]/.test(value);
    return sh`export ${name}=${isExpanded ? expandedPath(value) : value}`;
  });
}

function expandedPath(path: string): Script {
  const entries = path.split(':').map((entry) => {
    if (entry.match(PATH_REFERENCE)) return sh`"$PATH"`;
    return HOME_REFERENCE.test(entry) ? sh`"$HOME"${entry.replace(HOME_REFERENCE, '')}` : sh`${entry}`;
  });
  return entries.reduce((all, entry) => sh`${all}:${entry}`);
}

/** A warning for each path or list that refers to a shell variable which is not expanded. */
export function unexpandedReferences(env: Environment = {}, rule: MarkRule = unmarked): readonly string[] {
  const texts = Object.entries(env).flatMap(([name, value]) => {
    if (typeof value !== 'string') return [];
    const found = [...value.matchAll(/(?<=^|[: ])\$\{?([A-Z_][A-Z\d_]*)\}?(?=([/: ]|$))/g)].find(
      ([, used, after]) =>
        name === 'PATH' ? used !== 'PATH' && used !== 'HOME' : used === name || after === '/',
    );
    return found
      ? `${found[0]} in the environment variable ${name} is not expanded: write its value instead`
      : [];
  });
  return rule('unexpanded-variable', texts);
}
