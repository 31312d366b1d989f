import type { RoleUse } from '../../model/role.ts';
import { isSetByTask } from '../../variables/external-vars.ts';
import { namesOf } from '../../variables/vars.ts';

/**
 * Checks the roles of one play that another program runs.
 * @param isSet whether the inventory or `-e` sets a variable
 * @returns warnings
 * @throws PlayError `input`
 */
export function checkExternalRoles(
  uses: readonly RoleUse[],
  playbookFolder: string | undefined,
  isSet: (name: string) => boolean,
): readonly string[] {
  const all = uses.flatMap(({ foreign: external }) => external ?? []);
  const warnings = [...(all[0]?.check(all, playbookFolder) ?? [])];
  for (const { name, foreign: external } of uses) {
    if (external === undefined) continue;
    const unseen = (external.definitions?.(playbookFolder) ?? []).flatMap(
      (each) => (isSetByTask(each) && each.names) || [],
    );
    const variables = [...new Set([...(external.variables?.() ?? []), ...unseen])];
    for (const use of uses) {
      const declared = namesOf(use);
      const shared = variables.filter(
        (each) => declared.includes(each) && !Object.hasOwn(use.given, each) && !isSet(each),
      );
      if (shared.length > 0)
        warnings.push(
          `the role ${use.name} does not see the values that the ${external.program} role ${name} sets for ${shared.join(', ')}; set them in the inventory, or pass them to ${use.name}`,
        );
    }
  }
  return warnings;
}
