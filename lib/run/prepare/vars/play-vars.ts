import { requireFacts } from '../../../inventory/facts/book.ts';
import { addFacts } from '../../../inventory/facts/variables.ts';
import type { Inventory, InventoryHost, Vars } from '../../../inventory/inventory.ts';
import { type ExtraVars, extraVarPlace } from '../../../inventory/vars/extra-vars.ts';
import { overlay } from '../../../inventory/vars/templates.ts';
import type { CheckedVars, RoleHost } from '../../../model/host-view.ts';
import type { ParametricPlaybook, Play, Playbook, TaskHost } from '../../../model/play.ts';
import { inputError } from '../../../util/errors.ts';
import { Mistakes } from '../../../util/mistakes.ts';
import { didYouMean } from '../../../util/text/nearest.ts';
import { allVars } from '../plan.ts';
import { formerNames, roleVars } from './vars.ts';

/**
 * The variables of a host for the play's own tasks: those in the play's schema, or all and the facts if it has none.
 * @throws PlayError `input` with the place of a value that doesn't match the schema
 */
export function taskVars(
  { name, vars: schema }: Pick<Play, 'name' | 'vars'>,
  host: InventoryHost,
  extra: ExtraVars,
): Vars | CheckedVars {
  if (schema === undefined) return addFacts(host.name, overlay(allVars(host, extra), {}));
  const use = { kind: 'play', name, prefix: '', schema, given: {}, tags: [], steps: [] } as const;
  return roleVars({ ...use, validate: () => {} }, host, extra);
}

/** The host for the function of a play's tasks. A copy of it has no `facts`, and so does not read them. */
export function taskHost(host: RoleHost<CheckedVars>): TaskHost {
  const get = () => requireFacts(host.name, 'facts').typed;
  return Object.defineProperty({ ...host }, 'facts', { get }) as unknown as TaskHost;
}

/**
 * Refuses unknown variables in `-e`, but only if a play of the playbook declares its variables. Known are those of the
 * inventory and of the schemas of roles, plays and the playbook.
 * @throws PlayError `input`
 */
export function refuseUnknownExtraVars(
  requested: Playbook | ParametricPlaybook,
  { plays }: Playbook,
  inventory: Inventory,
  extra: ExtraVars,
): void {
  const own = plays.flatMap(({ vars }) => (vars === undefined ? [] : [vars]));
  if (own.length === 0) return;
  const ofRoles = plays.flatMap(({ roles = [] }) => roles).map(({ schema }) => schema);
  const schemas = [...own, ...ofRoles, ...('params' in requested ? [requested.params] : [])];
  const declared = new Set(
    schemas.flatMap(({ properties }) => [
      ...Object.keys(properties),
      ...Object.values(properties).flatMap(formerNames),
    ]),
  );
  const hosts = [...inventory.hosts.values()];
  const mistakes = new Mistakes();
  for (const name of Object.keys(extra.vars)) {
    if (declared.has(name) || /^(ansible|lab|ts_play)_/.test(name)) continue;
    if (hosts.some((host) => Object.hasOwn(host.vars, name))) continue;
    mistakes.add(
      inputError(`unknown variable ${name}`, {
        where: extraVarPlace(extra, name),
        why: 'no play, role or host has a variable with this name',
        next: didYouMean(name, declared) ?? `the playbook's variables are: ${[...declared].join(', ')}`,
      }),
    );
  }
  mistakes.refuse();
}
