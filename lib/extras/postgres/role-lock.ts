// Takes all access from a role, also from its open sessions on a standby, which the primary can't end.
import { lines, type Script, sh } from '../../index.ts';
import { withMembership } from './membership.ts';
import { ACCESS } from './role-lists.ts';
import { definePg, locationOf, type PostgresServer, printSql } from './server.ts';
import { identifier, literal, outsideTransaction, roleOid, type Sql } from './sql.ts';

export function ownRoleError(name: string): string {
  return `the task logs in as ${name}, and would lock itself out: set server.user to another administrator`;
}

/** Starts a conditional block of psql. The condition has the role's row of `pg_roles` as `r`. */
export function ifFound(name: string, condition: string): string {
  return `SELECT EXISTS (SELECT FROM pg_roles r WHERE rolname = ${literal(name)} AND ${condition}) AS found \\gset\n\\if :found`;
}

/** The rows of `pg_shdepend` for a role, in all databases. */
function dependenciesOf(name: string): string {
  return `pg_shdepend WHERE refclassid = 'pg_authid'::regclass AND refobjid = ${roleOid(name)}`;
}

/** Runs a script for each database that mentions a role, with the database's name in `$database`. */
export function inEachDatabase(name: string, script: Script): Script {
  const list = `SELECT translate(encode(convert_to(datname, 'UTF8'), 'base64'), E'\\n', '') FROM pg_database
    WHERE oid IN (SELECT dbid FROM ${dependenciesOf(name)}) OR datname = current_database() AND ${roleOid(name)} IS NOT NULL;`;
  // The dot keeps a final line break of the name.
  return sh`databases=$(${printSql([list])} | pg)
for encoded in $databases; do
  database=$(echo "$encoded" | base64 -d; echo .); database=\${database%.}
  ${script}
done`;
}

/** Runs each statement of a query. One that the administrator may not run, or that would take a grant from another role, is left out. */
function whereAllowed(statements: string): string {
  return `DO ${literal(`DECLARE statement text; BEGIN FOR statement IN ${statements} LOOP
    BEGIN EXECUTE statement; EXCEPTION WHEN insufficient_privilege OR dependent_objects_still_exist THEN END;
  END LOOP; END`)};`;
}

/** Since PostgreSQL 16, a membership that the role has passed on can't be revoked, but it can lose its effect. */
function revokeMemberships(name: string): Sql {
  const revoke = (options: string, condition: string) =>
    whereAllowed(`SELECT format('REVOKE %s %I FROM %I', part, pg_get_userbyid(roleid), pg_get_userbyid(member))
      || CASE WHEN to_jsonb(m) ? 'set_option' THEN format(' GRANTED BY %I', pg_get_userbyid(grantor)) ELSE '' END
    FROM pg_auth_members m, unnest(ARRAY[${options}]) part WHERE member = ${roleOid(name)} AND ${condition}`);
  return [
    revoke("''", 'true'),
    revoke("'INHERIT OPTION FOR', 'SET OPTION FOR'", "to_jsonb(m) ? 'set_option'"),
  ];
}

/** Revokes the role's privileges in the current database and on shared objects, including those on future objects. */
function revokePrivileges(name: string): Sql {
  const granted = `SELECT DISTINCT dbid, classid, objid FROM ${dependenciesOf(name)} AND deptype = 'a'
    AND dbid IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))`;
  const owners = `SELECT refobjid FROM pg_shdepend JOIN (${granted}) granted USING (dbid, classid, objid) WHERE deptype = 'o'
    UNION SELECT datdba FROM pg_database WHERE datname = current_database() AND EXISTS (${granted})`;
  const present = `SELECT format('REVOKE ALL ON %s %s FROM %I', keyword, identity, ${literal(name)})
    FROM (${granted}) granted, pg_identify_object(classid, objid, 0), (VALUES ('pg_class', 'TABLE'), ('pg_proc', 'ROUTINE'),
      ('pg_namespace', 'SCHEMA'), ('pg_database', 'DATABASE'), ('pg_type', 'TYPE'), ('pg_language', 'LANGUAGE'),
      ('pg_largeobject', 'LARGE OBJECT'), ('pg_tablespace', 'TABLESPACE'), ('pg_foreign_server', 'FOREIGN SERVER'),
      ('pg_foreign_data_wrapper', 'FOREIGN DATA WRAPPER'), ('pg_parameter_acl', 'PARAMETER')) kinds (catalog, keyword)
    WHERE classid = to_regclass(catalog)`;
  const future = `SELECT format('ALTER DEFAULT PRIVILEGES FOR ROLE %I %s REVOKE ALL ON %s FROM %I', pg_get_userbyid(defaclrole),
      'IN SCHEMA ' || nullif(defaclnamespace, 0)::regnamespace, keyword, ${literal(name)})
    FROM (${granted}) granted JOIN pg_default_acl d ON classid = d.tableoid AND objid = d.oid
    JOIN (VALUES ('r', 'TABLES'), ('S', 'SEQUENCES'), ('f', 'ROUTINES'), ('T', 'TYPES'), ('n', 'SCHEMAS'), ('L', 'LARGE OBJECTS'))
      kinds (letter, keyword) ON letter = defaclobjtype::text`;
  return [
    ifFound(name, 'NOT pg_is_in_recovery()'),
    ...withMembership({ oids: owners }, [whereAllowed(`${present} UNION ALL ${future}`)]),
    '\\endif',
  ];
}

/** Takes a role's login and ends its sessions. As far as the administrator may, it also takes its attributes, memberships and privileges. */
export function takeAccess(server: PostgresServer | undefined, name: string): Script {
  const sessions = `pg_stat_activity WHERE usesysid = ${roleOid(name)}`;
  const lock = [
    ifFound(name, 'rolcanlogin AND NOT pg_is_in_recovery()'),
    `ALTER ROLE ${identifier(name)} NOLOGIN;`,
    '\\endif',
    ...outsideTransaction(),
    ifFound(name, 'NOT pg_is_in_recovery()'),
    whereAllowed(`SELECT format('ALTER ROLE %I NO%s', rolname, attribute) FROM pg_roles r, unnest(${ACCESS.attributes}) attribute
      WHERE rolname = ${literal(name)} AND attribute IS NOT NULL`),
    ...revokeMemberships(name),
    '\\endif',
    ...outsideTransaction(),
    ...withMembership({ oids: `SELECT usesysid FROM ${sessions} AND NOT pg_is_in_recovery()` }, [
      `SELECT count(pg_terminate_backend(pid)) FROM ${sessions} \\gset`,
    ]),
  ];
  const isOwnRole = `SELECT ${literal(name)} IN (current_user, session_user);`;
  return lines(
    definePg(server),
    sh`if [ "$(${printSql([isOwnRole])} | pg)" = t ]; then echo ${ownRoleError(name)} >&2; exit 1; fi`,
    sh`${printSql(lock)} | pg`,
    // `requireLocked` reports what remains.
    inEachDatabase(name, sh`${printSql(revokePrivileges(name))} | pg "$database" || :`),
  );
}

/** Fails if the role keeps its login, an attribute or a membership. It warns of privileges that remain. */
export function requireLocked(server: PostgresServer | undefined, name: string): Script {
  const role = `the PostgreSQL role ${JSON.stringify(name)}${locationOf(server)}`;
  const kept = `SELECT format('%s keeps %s: %s', ${literal(role)}, ${ACCESS.summary}, CASE WHEN pg_is_in_recovery()
    THEN 'the server is a standby, so run the block on the primary' ELSE 'the administrator may not take that away, so let a superuser do it' END)
  FROM pg_roles r WHERE rolname = ${literal(name)} AND ${ACCESS.summary} <> '';`;
  const warning = `warning: ${role} can no longer log in, but keeps privileges on %s objects, which it has passed on or the administrator can't revoke: revoke them as their grantor`;
  const privileges = `SELECT replace(${literal(warning)}, 'on %s objects', format('on %s objects', count(*)))
    FROM ${dependenciesOf(name)} AND deptype = 'a' AND classid <> 'pg_auth_members'::regclass HAVING count(*) > 0;`;
  return sh`kept=$(${printSql([kept])} | pg)
[ -z "$kept" ] || { printf '%s\n' "$kept" >&2; exit 1; }
${printSql([privileges])} | pg`;
}
