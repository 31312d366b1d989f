// The variables next to a playbook apply to every inventory, so they can give production the values of staging.
import { isDeepStrictEqual } from 'node:util';
import { filePlace } from '../../util/errors.ts';
import { secretsIn } from '../../util/secrets/secret.ts';
import type { FolderVars, Layer } from './precedence.ts';

/** Warnings for the values of an inventory that the playbook's directory replaces. @param hosts the layers of each host */
export function overrideWarnings(
  hosts: readonly (readonly Layer[])[],
  playbook: FolderVars,
): readonly string[] {
  const own = new Set([...playbook.groups.values(), ...playbook.hosts.values()].flat());
  const warnings = new Map<string, string>();
  for (const layers of hosts)
    for (const layer of layers.filter((each) => own.has(each)))
      for (const [name, { value, place }] of layer.vars) {
        const setters = layers.filter(({ vars }) => vars.has(name));
        const lost = setters.at(-1) === layer && setters.findLast((each) => !own.has(each))?.vars.get(name);
        // A comparison does not see the text of a secret.
        if (!lost || (isDeepStrictEqual(lost.value, value) && secretsIn(value).length === 0)) continue;
        warnings.set(
          name,
          `${name} in ${filePlace(place)}, next to the playbook, overrides the inventory's value in ${filePlace(lost.place)}: move it into the inventories that need it`,
        );
      }
  return [...warnings.values()];
}
