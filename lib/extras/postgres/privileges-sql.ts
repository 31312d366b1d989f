// The statements that change the privileges of a role.
import { aclsOf, COLUMNS } from './acl.ts';
import type { AclTarget } from './privileges-want.ts';
import { identifier, literal, roleOid, type Sql } from './sql.ts';

export const granteeOf = ({ role }: AclTarget) => (role === 'public' ? '0' : roleOid(role));

/** A table expression for the target's objects and their columns. @param condition has the columns of {@link COLUMNS} */
export function objectsOf({ kind, place, createdBy }: AclTarget, condition: string): string {
  return `(SELECT * FROM (${aclsOf(kind, createdBy)}) ${COLUMNS}
    WHERE kind IN (${literal(kind)}, ${literal(`columns of ${kind}`)}) AND place = ${literal(place)} AND ${condition}
    ${createdBy === undefined ? '' : `AND owner = ${roleOid(createdBy)}`}) objects`;
}

/** The same with a row for each privilege that the role has. Those of an owner are omitted, so that they are never revoked. */
function grantsOf(target: AclTarget, condition: string): string {
  return `${objectsOf(target, condition)} JOIN aclexplode(nullif(acl, '{}'))
    ON grantee = ${granteeOf(target)} ${target.createdBy === undefined ? 'AND grantee <> owner' : ''}`;
}

/** An expression that runs a statement as the grantor, who alone can revoke or repeat a grant. */
function asGrantor(statement: string): string {
  return `CASE grantor WHEN owner THEN '' ELSE format('SET LOCAL ROLE %I; ', pg_get_userbyid(grantor)) END
    || prefix || ${statement} || CASE grantor WHEN owner THEN ';' ELSE '; SET LOCAL role TO DEFAULT;' END`;
}

/** A query for the OIDs of the roles as which the present privileges were granted. */
export function grantorsOf(target: AclTarget, condition: string): string {
  return `SELECT grantor FROM ${grantsOf(target, condition)}`;
}

/** Revokes all privileges but those that are kept. */
export function revoke(target: AclTarget, condition: string, kept: readonly string[] = []): Sql {
  const statement = `format('REVOKE %s %s FROM %I', privilege_type, object, ${literal(target.role)})`;
  return [
    `SELECT string_agg(${asGrantor(statement)}, ' ' ORDER BY object, privilege_type, grantor)
    FROM ${grantsOf(target, condition)} WHERE privilege_type <> ALL (ARRAY[${kept.map(literal)}]::text[])`,
    '\\gexec',
  ];
}

/** Grants each of these privileges where the role lacks it. */
export function grant(target: AclTarget, condition: string, privileges: readonly string[]): Sql {
  const { kind, place, role, createdBy } = target;
  if (privileges.length === 0) return [];
  // Default privileges have no row before the first grant.
  if (createdBy !== undefined)
    return [
      `ALTER DEFAULT PRIVILEGES FOR ROLE ${identifier(createdBy)}`,
      place !== '' && `IN SCHEMA ${identifier(place)}`,
      `GRANT ${privileges} ON ${kind.replace('future ', '')} TO ${identifier(role)};`,
    ];
  return [
    `SELECT string_agg(format('GRANT %s %s TO %I;', array_to_string(missing, ', '), object, ${literal(role)}), ' ' ORDER BY object)
    FROM ${objectsOf(target, condition)}, LATERAL (SELECT ARRAY(SELECT unnest(ARRAY[${privileges.map(literal)}])
      EXCEPT SELECT privilege_type FROM aclexplode(nullif(acl, '{}')) WHERE grantee = ${granteeOf(target)})) lacks (missing)
    WHERE kind = ${literal(kind)} AND missing <> '{}'`,
    '\\gexec',
  ];
}

/** Prints the statements that grant the present privileges. */
export function printGrants(target: AclTarget, condition = 'true'): Sql {
  const option = "CASE WHEN is_grantable THEN ' WITH GRANT OPTION' END";
  const statement = `format('GRANT %s %s TO %I%s', privilege_type, object, ${literal(target.role)}, ${option})`;
  return [
    `SELECT ${asGrantor(statement)} FROM ${grantsOf(target, condition)} ORDER BY object, privilege_type, grantor;`,
  ];
}
