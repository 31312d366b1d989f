// Gives an administrator who is no superuser the privileges of other roles, within one transaction.
// A committed membership could lock it out: on Amazon RDS, even an indirect member of rds_iam has no password login.
import { literal, type Sql } from './sql.ts';

/** Names of roles, or a query for their OIDs. Roles that do not exist are left out. */
export type Roles = readonly string[] | { readonly oids: string };

/** Since PostgreSQL 16, each membership has the options INHERIT and SET. */
const HAS_OPTIONS = "current_setting('server_version_num')::int >= 160000";
const SELF = '(SELECT oid FROM pg_roles WHERE rolname = current_user)';

/** Whether the administrator has the privileges of the row `r` of `pg_roles`, and can give it objects. */
const ACTS_AS = `(pg_has_role(r.oid, 'USAGE') AND pg_has_role(r.oid, CASE WHEN ${HAS_OPTIONS} THEN 'SET' ELSE 'USAGE' END))`;
const CAN_JOIN = `(NOT r.rolsuper AND (pg_has_role(r.oid, 'MEMBER WITH ADMIN OPTION')
  OR NOT ${HAS_OPTIONS} AND (SELECT rolcreaterole FROM pg_roles WHERE oid = ${SELF})))`;

/** Whether {@link withMembership} gives the administrator the privileges of the row `r` of `pg_roles`. */
export const CAN_ACT_AS = `(${ACTS_AS} OR ${CAN_JOIN})`;

/**
 * The two halves of {@link withMembership}, for SQL that a script reads from elsewhere.
 * @param id tells the psql variables of nested uses apart
 */
export function membershipSteps(roles: Roles, id = 0): { readonly grant: Sql; readonly revoke: Sql } {
  const oids =
    'oids' in roles
      ? roles.oids
      : `SELECT oid FROM pg_roles WHERE rolname = ANY (ARRAY[${roles.map(literal)}]::name[])`;
  const prefix = `lent_${id}_`;
  const lent = `:'${prefix}roles'::oid[]`;
  const setInherit = (keyword: string) =>
    `SELECT format('ALTER ROLE %I ${keyword}', current_user) WHERE :'${prefix}needs_inherit'::bool \\gexec`;
  const grant = [
    // pg_database_owner has no explicit members.
    `SELECT roles, NOT ${HAS_OPTIONS} AND NOT rolinherit AND roles <> '{}' AS needs_inherit,
  (SELECT coalesce(jsonb_object_agg(roleid || ' ' || grantor, to_jsonb(m)), '{}') FROM pg_auth_members m WHERE member = self.oid) AS before
FROM pg_roles self, LATERAL (SELECT ARRAY(SELECT r.oid FROM pg_roles r WHERE r.oid IN (
  SELECT CASE pg_get_userbyid(wanted) WHEN 'pg_database_owner' THEN (SELECT datdba FROM pg_database WHERE datname = current_database()) ELSE wanted END
  FROM (${oids}) given (wanted)) AND NOT ${ACTS_AS} AND ${CAN_JOIN}) AS roles) lent
WHERE rolname = current_user \\gset ${prefix}`,
    setInherit('INHERIT'),
    `SELECT format('GRANT %I TO CURRENT_USER %s', rolname, CASE WHEN ${HAS_OPTIONS} THEN 'WITH INHERIT TRUE, SET TRUE' END)
FROM pg_roles r WHERE oid = ANY (${lent}) AND NOT ${ACTS_AS} \\gexec`,
  ];
  const revoke = [
    `SELECT CASE WHEN before IS NULL THEN format('REVOKE %I FROM CURRENT_USER', pg_get_userbyid(roleid))
    ELSE format('GRANT %I TO CURRENT_USER WITH INHERIT %s, SET %s', pg_get_userbyid(roleid), before -> 'inherit_option', before -> 'set_option') END
  || CASE WHEN ${HAS_OPTIONS} THEN format(' GRANTED BY %I', pg_get_userbyid(grantor)) ELSE '' END
FROM pg_auth_members m, LATERAL (SELECT :'${prefix}before'::jsonb -> (roleid || ' ' || grantor) AS before) earlier
WHERE member = ${SELF} AND roleid = ANY (${lent}) AND before IS DISTINCT FROM to_jsonb(m) \\gexec`,
    setInherit('NOINHERIT'),
  ];
  return { grant, revoke };
}

/**
 * Runs SQL with the privileges of these roles, as far as the administrator may join them, and leaves its memberships as they were.
 * The SQL may drop the roles. It must not commit, and must end with the current role that it began with.
 */
export function withMembership(roles: Roles, sql: Sql): Sql {
  const { grant, revoke } = membershipSteps(roles, sql.length + 1);
  return [...grant, ...sql, ...revoke];
}
