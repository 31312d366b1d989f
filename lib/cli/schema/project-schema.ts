import { parseTerms } from '../../inventory/patterns/terms.ts';
import { inputError } from '../../util/errors.ts';
import { findPlaybooks } from '../project/playbooks.ts';
import { loadGiven, playsOf } from '../project/plays.ts';
import { type RoleVars, roleVarsOf } from '../project/role-vars.ts';
import type { Used } from './inventory-schema.ts';

/**
 * What playbooks use: their roles, and the groups that their plays name.
 * @param given paths of playbooks; without any, all of the project in the current folder
 */
export async function usedBy(given: readonly string[]): Promise<Used> {
  const paths = given.length > 0 ? given : findPlaybooks(process.cwd());
  if (paths.length === 0) {
    throw inputError('there is no playbook in this directory or in playbooks/', {
      next: 'name a playbook: ts-play schema site.ts > inventory.schema.json',
    });
  }
  const roles: RoleVars[] = [];
  const groups = new Set<string>();
  for (const path of paths) {
    const loaded = await loadGiven(path);
    roles.push(...(await roleVarsOf(loaded)));
    for (const { hosts } of (await playsOf(loaded)) ?? [])
      for (const name of groupsIn(hosts)) groups.add(name);
  }
  return { roles: withoutRepeats(roles), groups: [...groups] };
}

/** Playbooks can load the same role several times. */
function withoutRepeats(roles: Used['roles']): Used['roles'] {
  return [
    ...new Map(roles.map((role) => [`${role.name} ${Object.keys(role.vars.properties)}`, role])).values(),
  ];
}

function groupsIn(pattern: string): readonly string[] {
  try {
    return parseTerms(pattern)
      .map(({ text }) => text)
      .filter((text) => /^[A-Za-z_]\w*$/.test(text) && text !== 'localhost' && text !== 'all');
  } catch {
    // A run reports a malformed pattern.
    return [];
  }
}
