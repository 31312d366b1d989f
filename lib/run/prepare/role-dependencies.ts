// A ported role keeps its meta/main.yml, but only Ansible runs the dependencies in it.

import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { RoleUse } from '../../model/role.ts';
import { externalDefinitions } from '../../variables/external-vars.ts';
import { readFile } from '../../variables/role-files.ts';

/**
 * Describes each unconditional dependency of a typed role that the playbook does not run.
 * @param all the roles of the playbook
 */
export function missingDependencies(
  { name, source, selfContained, foreign }: RoleUse,
  all: readonly RoleUse[],
  playbookFolder: string | undefined,
): readonly string[] {
  const file = source && !selfContained && !foreign && join(source.folder, 'meta/main.yml');
  if (!file || !existsSync(file)) return [];
  const present = all.flatMap((use) => [
    use.name,
    basename(use.source?.folder ?? ''),
    ...externalDefinitions(use, playbookFolder).map(({ role }) => role),
  ]);
  return [readFile(file, 'play').entries.get('dependencies')?.value ?? []].flat().flatMap((each) => {
    const { role = each, name: written = role, when } = typeof each === 'string' ? {} : Object(each);
    const dependency = basename(String(typeof role === 'string' ? role : written));
    return when !== undefined || present.some((other) => basename(other) === dependency)
      ? []
      : `the meta/main.yml of the role ${name} depends on ${dependency}, which the playbook does not run`;
  });
}
