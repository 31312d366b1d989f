// Lets an administrator who is no superuser act on a database that it has given away.
import { lines, type Script, sh } from '../../index.ts';
import { CAN_ACT_AS, type Roles, withMembership } from './membership.ts';
import { definePg, type PostgresServer, printSql } from './server.ts';
import { identifier, literal, outsideTransaction, roleOid, type Sql } from './sql.ts';

/** The present owner of a database, and its next one. */
export function ownersOf(database: string, next?: string): Roles {
  const present = `SELECT datdba FROM pg_database WHERE datname = ${literal(database)}`;
  return { oids: next === undefined ? present : `${present} UNION ${roleOid(next)}` };
}

/**
 * Runs a statement that needs the owner of a database, and can't be in a transaction. A membership would have to be committed, so
 * the administrator takes the database instead. If that remains, the owner gets it back, and the administrator its own grants.
 * @param condition on the database's row of `pg_database`: whether the statement needs the owner
 */
export function asOwner(
  server: PostgresServer | undefined,
  database: string,
  statement: Sql,
  condition = 'true',
): Script {
  const alter = `ALTER DATABASE ${identifier(database)} OWNER TO`;
  const row = `pg_database WHERE datname = ${literal(database)}`;
  const sql = [
    `SELECT count(*) > 0 AS is_taken, coalesce(min(rolname), '') AS owner FROM pg_roles r
      WHERE oid = (SELECT datdba FROM ${row} AND ${condition}) AND NOT pg_has_role(oid, 'USAGE') AND ${CAN_ACT_AS} \\gset`,
    '\\if :is_taken',
    `SELECT coalesce(string_agg(format('GRANT %s ON DATABASE %I TO CURRENT_USER %s;', privilege_type, datname,
        CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END), ''), '') AS grants
      FROM (SELECT datname, (aclexplode(nullif(datacl, '{}'))).* FROM ${row}) each WHERE pg_get_userbyid(grantee) = current_user \\gset`,
    ...withMembership(ownersOf(database), [`${alter} CURRENT_USER;`]),
    '\\endif',
    ...outsideTransaction('\\set ON_ERROR_STOP off', ...statement, '\\echo :ERROR', '\\set ON_ERROR_STOP on'),
    `SELECT :'is_taken'::bool AND EXISTS (SELECT FROM ${row}) AS is_owed \\gset`,
    '\\if :is_owed',
    ...withMembership({ oids: "SELECT oid FROM pg_roles WHERE rolname = :'owner'" }, [
      `${alter} :"owner";`,
      "SELECT :'grants' \\gexec",
    ]),
    '\\endif',
  ];
  return lines(definePg(server), sh`has_failed=$(${printSql(sql)} | pg)`, sh`[ "$has_failed" = false ]`);
}
