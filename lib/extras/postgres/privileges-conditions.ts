// Conditions on the privileges of a role, before and after a change.
import { hash } from 'node:crypto';
import { REMOTE_GRANTS } from './acl.ts';
import { type Managed, managedOf, wantedOf } from './privileges-diff.ts';
import { selectionOf, treatedAs } from './privileges-selection.ts';
import { granteeOf, objectsOf } from './privileges-sql.ts';
import { heldBy, isOwnedBy, rolesOf, type State } from './privileges-state.ts';
import { targetOf, type PostgresPrivilegesWant as Want } from './privileges-want.ts';
import { literal, roleOid } from './sql.ts';

/**
 * Holds if the task has the objects of this state, and the role these privileges on them. There may be thousands, so the server
 * compares a hash of one line for each object and for each privilege.
 */
function hasPrivileges(want: Want, state: State, privilegesOn: (acl: Managed) => readonly string[]): string {
  const [target, selection] = [targetOf(want), selectionOf(want, state.elsewhere)];
  // Default privileges have no name, and no row before the first grant.
  const isFuture = target.createdBy !== undefined;
  const texts = [...managedOf(state, want), ...managedOf(state, want, state.columns)].flatMap((acl) => {
    const own = acl.kind === target.kind && !isFuture ? [''] : [];
    const start = [acl.kind, acl.isException, isOwnedBy(target.role, acl)].join();
    const names = isFuture ? [''] : acl.names;
    return [...own, ...privilegesOn(acl)].flatMap((each) => names.map((name) => `${start},${each},${name}`));
  });
  const sorted = [...new Set(texts)].map((text) => Buffer.from(`${text}\0`)).sort(Buffer.compare);
  const line = `concat_ws(',', kind, (${treatedAs(selection, 'excepted')})::text,
    (${!isFuture} AND owner = ${granteeOf(target)})::text, privilege, name)`;
  return `(SELECT encode(sha256(coalesce(string_agg(line || decode('00', 'hex'), '' ORDER BY line), '')), 'hex')
  FROM (SELECT DISTINCT convert_to(${line}, 'UTF8') AS line
    FROM ${objectsOf(target, treatedAs(selection, 'listed', 'excepted'))}, LATERAL (
      SELECT privilege_type FROM aclexplode(nullif(acl, '{}')) WHERE grantee = ${granteeOf(target)}
      UNION ALL SELECT '' WHERE ${!isFuture} AND kind = ${literal(target.kind)}) held (privilege)) lines
  ) = '${hash('sha256', Buffer.concat(sorted))}'`;
}

/** Holds unless the task must refuse. */
function isPossible(want: Want, state: State): string {
  const target = targetOf(want);
  const { kind, place, role, createdBy } = target;
  return [
    ...rolesOf(want).map((name) => `${roleOid(name)} IS NOT NULL`),
    kind === 'database' || place === ''
      ? 'true'
      : `EXISTS (SELECT FROM pg_namespace WHERE nspname = ${literal(place)})`,
    kind === 'tables' &&
      want.except &&
      `NOT EXISTS (SELECT FROM (${REMOTE_GRANTS}) each WHERE place = ${literal(place)} AND role = ${literal(role)}
        AND ancestor = ANY (ARRAY[${want.except.map(literal)}]::text[]))`,
    createdBy !== undefined &&
      createdBy !== role &&
      `NOT EXISTS (SELECT FROM ${objectsOf({ ...target, place: '' }, String(place !== ''))}, aclexplode(nullif(acl, '{}'))
        WHERE grantee = ${granteeOf(target)} AND privilege_type <> ALL (ARRAY[${wantedOf(state, want).map(literal)}]::text[]))`,
  ]
    .filter(Boolean)
    .join(' AND ');
}

export function conditionsOf(want: Want, state: State): { readonly found: string; readonly left: string } {
  const { kind, role } = targetOf(want);
  const after = (acl: Managed) => [
    ...heldBy(role, acl).filter((each) => isOwnedBy(role, acl) || acl.wanted.includes(each)),
    ...(acl.kind === kind ? acl.wanted : []),
  ];
  const possible = isPossible(want, state);
  return {
    found: `${possible} AND ${hasPrivileges(want, state, (acl) => heldBy(role, acl))}`,
    left: `${possible} AND ${hasPrivileges(want, state, after)}`,
  };
}
