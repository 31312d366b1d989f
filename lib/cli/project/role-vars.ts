import { readFileSync } from 'node:fs';
import { importerFor } from '../../load/import-code.ts';
import type { LoadedPlaybook } from '../../load/load-playbook.ts';
import { loader } from '../../load/loader.ts';
import type { RoleSettings } from '../../model/host-view.ts';
import { isRoleUse } from '../../model/role.ts';
import { defaultCacheDir } from '../../run/options.ts';
import type { VarsSchema } from '../../validation/schema/schema.ts';
import { namesInFiles } from '../../variables/role-files.ts';
import { playsOf } from './plays.ts';

/** The variables of a role, or of a play's own tasks: then the prefix is empty. */
export type RoleVars = RoleSettings<VarsSchema>;

/** The schema of one variable, with its description. */
export type VarSchema = VarsSchema['properties'][string];

/**
 * The variables of everything that a playbook uses. If the plays depend on parameters, these are also the variables of all roles
 * that its files import or export.
 */
export async function roleVarsOf(loaded: LoadedPlaybook): Promise<readonly RoleVars[]> {
  const ofPlays = ((await playsOf(loaded)) ?? []).flatMap(({ name, vars, roles = [] }) => [
    ...roles
      .filter(isRoleUse)
      .map(({ schema, ...use }) => ({ ...use, vars: withFileNames(schema, use.source) })),
    ...(vars === undefined ? [] : [{ name, prefix: '', vars }]),
  ]);
  const modules = 'plays' in loaded.playbook ? [] : await modulesOf(loaded);
  return unique([...ofPlays, ...modules.flatMap(rolesIn)]);
}

/** The variables of all roles that are shipped with ts-play. */
export async function shippedRoleVars(): Promise<readonly RoleVars[]> {
  return unique(Object.values(await loader().modules()).flatMap(rolesIn));
}

/** The schema of each variable, by name. If several roles have the same variable, the first one counts. */
export function schemasOf(roles: readonly RoleVars[]): ReadonlyMap<string, VarSchema> {
  const all = roles.flatMap(({ vars }) => Object.entries(vars.properties));
  return new Map(all.reverse());
}

/** Editors complete the variables of a role's files. As in a run, these may have any value. */
function withFileNames(schema: VarsSchema, source: RoleVars['source']): VarsSchema {
  if (source?.files === undefined) return schema;
  const names = namesInFiles(source).map((name) => [name, {}]);
  return { ...schema, properties: { ...Object.fromEntries(names), ...schema.properties } };
}

function unique(roles: readonly RoleVars[]): readonly RoleVars[] {
  return [...new Map(roles.map((role) => [role.vars, role])).values()];
}

/** The playbook's own files, and the packages that they import. All of them are loaded already. */
async function modulesOf({ path, files }: LoadedPlaybook): Promise<readonly object[]> {
  const packages = files.flatMap((file) =>
    [...readFileSync(file, 'utf8').matchAll(/\bfrom\s*(['"])([^.'"/][^'"]*)\1/g)].map(
      ([, , name = '']) => name,
    ),
  );
  const ofShipped = await loader().modules();
  const names = [...new Set([...files, ...packages])].filter((name) => !/^(?:node:|ts-play$)/.test(name));
  const load = await importerFor(path, defaultCacheDir(), [ofShipped]);
  // A package that has only types can't be imported.
  return Promise.all(names.map((name) => ofShipped[name] ?? load(name).catch(() => ({}))));
}

/** The roles that a module exports: functions with the definition of a role. Operations have no variables. */
function rolesIn(module: object): readonly RoleVars[] {
  return Object.values(module).flatMap((value: unknown) => {
    if (typeof value !== 'function' || !('definition' in value)) return [];
    const { name, prefix, otherPrefixes = [], vars } = value.definition as Partial<RoleVars>;
    return name === undefined || prefix === undefined || vars === undefined
      ? []
      : [{ name, prefix, otherPrefixes, vars }];
  });
}
