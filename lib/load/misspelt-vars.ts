import type { ParametricPlaybook, Playbook } from '../model/play.ts';
import { isRoleUse } from '../model/role.ts';
import type { Place } from '../util/errors.ts';
import { findPlace } from '../util/files/source-places.ts';
import { didYouMean } from '../util/text/nearest.ts';

/** A variable that the playbook gives a role, but the role does not have. */
export interface MisspeltVar {
  readonly name: string;
  readonly text: string;
  /** The first place of the name in the playbook's files; undefined if the name is made at run time. */
  readonly where?: Place | undefined;
}

/**
 * Variables of roles that no role has. The compiler reports at most one error per object literal, so that a wrong type
 * hides a wrong name next to it. A playbook with parameters has no roles yet.
 */
export function misspeltVars(
  playbook: Playbook | ParametricPlaybook,
  files: readonly string[],
): readonly MisspeltVar[] {
  if (!('plays' in playbook)) return [];
  const uses = playbook.plays
    .flatMap(({ roles = [] }) => roles)
    .filter(isRoleUse)
    .filter(({ source }) => !source?.files);
  return uses.flatMap(({ name: role, given, schema: { properties } }) =>
    Object.keys(given)
      .filter((name) => !(name in properties))
      .map((name) => ({
        name,
        text: [`unknown variable ${name} for role ${role}`, didYouMean(name, Object.keys(properties))]
          .filter(Boolean)
          .join('; '),
        where: findPlace(
          files,
          (line) => line.matchAll(/[\w$]+/g).find(([word]) => word === name)?.index ?? -1,
        ),
      })),
  );
}
