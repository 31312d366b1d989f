// The type check has the types of roles as their files are now, so a run does not depend on `ts-play types` for them.
import { dirname, join } from 'node:path';
import { findTypesFile } from '../features/types/types-file.ts';
import { type RoleSource, rolesWithFiles } from '../model/role-source.ts';
import { cachedFile } from '../util/files/cache-files.ts';
import { sha256Of } from '../util/sha256.ts';

/** The roles with files of variables that these modules have defined. */
export function rolesDefinedIn(files: readonly string[]): readonly RoleSource[] {
  return [...rolesWithFiles().values()].filter(({ place }) => files.includes(place.file ?? ''));
}

/**
 * The file with the types of variables for the check of a playbook; none if it needs none.
 * @throws PlayError `input` for a mistake in the files of a role
 */
export async function varTypes(
  playbook: string,
  roles: readonly RoleSource[],
  cacheDir: string,
): Promise<readonly string[]> {
  const written = findTypesFile(dirname(playbook));
  if (roles.length === 0 && written === undefined) return [];
  const { hostVarsPartOf, typesText } = await import('../features/types/type-text.ts');
  const { readTypes } = await import('../features/types/stale-types.ts');
  const text = typesText(roles, written === undefined ? '' : hostVarsPartOf(readTypes(written)));
  return [cachedFile(join(cacheDir, 'types'), `vars-${sha256Of(text)}.d.ts`, text)];
}
