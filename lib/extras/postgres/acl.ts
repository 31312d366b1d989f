// Reads and changes the privileges of all kinds of objects in the same way.
import { literal, roleOid, type Sql } from './sql.ts';

/** The objects of one kind and place that have the same owner and privileges. */
export interface Acl {
  readonly kind: string;
  /** The name of the database, or of the schema. Empty for future objects in all schemas. */
  readonly place: string;
  /** For future objects, the role that creates them. */
  readonly owner: string;
  readonly count: number;
  /** Pairs of a role and a privilege. `public` is not a possible name of a role. */
  readonly grants: readonly (readonly [role: string, privilege: string])[];
}

/** Selects the objects of a task. */
export interface AclTarget {
  readonly kind: string;
  readonly place: string;
  readonly role: string;
  readonly createdBy?: string | undefined;
}

// These queries have a row for each object. `prefix` and `object` are parts of GRANT and REVOKE. A null ACL means the default.
const COLUMNS = 'objects (kind, place, owner, acl, prefix, object)';

export const DATABASE_ACLS = `SELECT 'database', datname, datdba, coalesce(datacl, acldefault('d', datdba)), '', format('ON DATABASE %I', datname)
  FROM pg_database`;

export const SCHEMA_ACLS = `SELECT 'schema', nspname, nspowner, coalesce(nspacl, acldefault('n', nspowner)), '', format('ON SCHEMA %I', nspname)
  FROM pg_namespace
UNION ALL SELECT CASE relkind WHEN 'S' THEN 'sequences' ELSE 'tables' END, nspname, relowner,
    coalesce(relacl, acldefault(CASE relkind WHEN 'S' THEN 's' ELSE 'r' END::"char", relowner)), '',
    format('ON %s %I.%I', CASE relkind WHEN 'S' THEN 'SEQUENCE' ELSE 'TABLE' END, nspname, relname)
  FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind IN ('r', 'p', 'v', 'm', 'f', 'S')
UNION ALL SELECT CASE relkind WHEN 'S' THEN 'columns of sequences' ELSE 'columns of tables' END, nspname, relowner, attacl, '',
    format('(%I) ON TABLE %I.%I', attname, nspname, relname)
  FROM pg_attribute JOIN pg_class c ON c.oid = attrelid JOIN pg_namespace n ON n.oid = relnamespace WHERE attacl IS NOT NULL AND NOT attisdropped
UNION ALL SELECT 'future ' || plural, coalesce(nspname, ''), defaclrole, defaclacl,
    format('ALTER DEFAULT PRIVILEGES FOR ROLE %I IN SCHEMA %I ', pg_get_userbyid(defaclrole), coalesce(nspname, '')), 'ON ' || plural
  FROM pg_default_acl LEFT JOIN pg_namespace n ON n.oid = defaclnamespace
  JOIN (VALUES ('r', 'tables'), ('S', 'sequences')) kinds (letter, plural) ON letter = defaclobjtype::text`;

/** A query for {@link Acl}. Its result is small even for thousands of tables. */
export function aclSummary(objects: string): string {
  return `SELECT kind, place, pg_get_userbyid(owner) AS owner, count(*), ARRAY(
    SELECT DISTINCT jsonb_build_array(CASE grantee WHEN 0 THEN 'public' ELSE pg_get_userbyid(grantee) END, privilege_type)
    FROM aclexplode(nullif(acl, '{}')) ORDER BY 1) AS grants
  FROM (${objects}) ${COLUMNS} GROUP BY kind, place, objects.owner, acl ORDER BY 1, 2, 3, 5`;
}

/**
 * A query for one statement for each privilege that the role has. Only its grantor can revoke or repeat a grant. The privileges
 * of an owner are omitted, so that they are never revoked.
 * @param statement an expression with the columns of the objects and of `aclexplode`
 */
function forEachGrant(
  { kind, place, role, createdBy }: AclTarget,
  statement: string,
  condition = 'true',
): string {
  const grantee = role === 'public' ? '0' : roleOid(role);
  return `SELECT CASE grantor WHEN owner THEN '' ELSE format('SET LOCAL ROLE %I; ', pg_get_userbyid(grantor)) END
    || prefix || ${statement} || CASE grantor WHEN owner THEN ';' ELSE format('; SET LOCAL ROLE %I;', current_user) END
  FROM (${kind === 'database' ? DATABASE_ACLS : SCHEMA_ACLS}) ${COLUMNS}, aclexplode(nullif(acl, '{}')),
    quote_ident(${literal(role)}) role_name
  WHERE kind IN (${literal(kind)}, ${literal(`columns of ${kind}`)}) AND place = ${literal(place)} AND grantee = ${grantee} AND ${condition}
    AND ${createdBy === undefined ? 'grantee <> owner' : `owner = ${roleOid(createdBy)}`}
  ORDER BY object, privilege_type, grantor`;
}

/** Revokes these privileges, or all. */
export function revoke(target: AclTarget, privileges?: readonly string[]): Sql {
  const statement = "format('REVOKE %s %s FROM %s', privilege_type, object, role_name)";
  return [
    forEachGrant(target, statement, privileges && `privilege_type IN (${privileges.map(literal)})`),
    '\\gexec',
  ];
}

/** Prints the statements that grant the present privileges. */
export function printGrants(target: AclTarget): Sql {
  const option = "CASE WHEN is_grantable THEN ' WITH GRANT OPTION' END";
  return [
    forEachGrant(target, `format('GRANT %s %s TO %s%s', privilege_type, object, role_name, ${option})`),
    ';',
  ];
}

/** Fails if a role has passed a privilege on, which its removal would take from the other role. */
export function requireNoGrantor(role: string, objects: string): string {
  const error = 'the role has granted privileges % to others: revoke them, or let the owner grant them';
  return `DO ${literal(`DECLARE name text = (SELECT min(object) FROM (${objects}) ${COLUMNS}, aclexplode(nullif(acl, '{}'))
    WHERE grantor = ${roleOid(role)} AND grantor NOT IN (owner, grantee));
  BEGIN IF name IS NOT NULL THEN RAISE ${literal(error)}, name; END IF; END`)};`;
}
