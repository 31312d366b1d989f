import { type ConnectionDefaults, type ConnectionType, type Route, VarReader, type Vars } from '../index.ts';
import type { WithUndefined } from '../util/with-undefined.ts';

/**
 * Prepares a connection from a host's variables, without connecting.
 * @param vars the host's variables in the inventory
 * @throws PlayError `input` for an invalid variable
 */
export function routeTo(
  type: ConnectionType,
  vars: Vars,
  { name = 'host1', defaults = {} }: WithUndefined<{ name?: string; defaults?: ConnectionDefaults }> = {},
): Route {
  const place = (variable: string) => ({ file: `variables of ${name}`, line: lineOf(vars, variable) });
  return type.prepare(new VarReader({ name, vars, groups: ['all'], place, definitions: () => [] }), defaults);
}

/** Each variable has its own line, in order. */
function lineOf(vars: Vars, variable: string): number {
  return Object.keys(vars).indexOf(variable) + 1;
}
