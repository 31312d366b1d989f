import { lines, type Script, sh, type TaskType } from '../../index.ts';
import { DATABASE_ACLS, requireNoGrantor, SCHEMA_ACLS } from './acl.ts';
import { forgetPassword } from './password.ts';
import { OWNED } from './role-sql.ts';
import { definePg, identityOf, locationOf, type PostgresServer, printSql, storedRemoval } from './server.ts';
import { identifier, literal, outsideTransaction, roleOid } from './sql.ts';

export function ownRoleError(name: string): string {
  return `the task logs in as ${name}, and would lock itself out: set server.user to another administrator`;
}

function ifFound(name: string, condition: string): string {
  return `SELECT EXISTS (SELECT FROM pg_roles r WHERE rolname = ${literal(name)} AND ${condition}) AS found \\gset\n\\if :found`;
}

/** Takes a role's login and ends its sessions. */
function lockRole(server: PostgresServer | undefined, name: string): Script {
  const [role, oid] = [identifier(name), roleOid(name)];
  const lock = [
    ifFound(name, 'true'),
    `ALTER ROLE ${role} NOLOGIN;`,
    ...outsideTransaction(),
    // An administrator who is no superuser needs the role's privileges for the rest.
    `SELECT ${literal(`GRANT ${role} TO CURRENT_USER`)} WHERE NOT pg_has_role(${oid}, 'USAGE') \\gexec`,
    `SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE usesysid = ${oid} \\gset`,
    '\\endif',
  ];
  const isOwnRole = `SELECT ${literal(name)} IN (current_user, session_user);`;
  return lines(
    definePg(server),
    sh`if [ "$(${printSql([isOwnRole])} | pg)" = t ]; then echo ${ownRoleError(name)} >&2; exit 1; fi`,
    sh`${printSql(lock)} | pg`,
  );
}

/** Locks a role. If it owns nothing, the script revokes its privileges in all databases, and drops it. */
export function removeRole(server: PostgresServer | undefined, name: string): Script {
  const [role, oid] = [identifier(name), roleOid(name)];
  const ifOwnsNothing = ifFound(name, `NOT EXISTS (${OWNED})`);
  const list = [
    ifOwnsNothing,
    requireNoGrantor(name, DATABASE_ACLS),
    `SELECT translate(encode(convert_to(datname, 'UTF8'), 'base64'), E'\\n', '') FROM pg_database
      WHERE oid IN (SELECT dbid FROM pg_shdepend WHERE refclassid = 'pg_authid'::regclass AND refobjid = ${oid});`,
    '\\endif',
  ];
  const revoke = [ifOwnsNothing, requireNoGrantor(name, SCHEMA_ACLS), `DROP OWNED BY ${role};`, '\\endif'];
  const kept = `warning: the PostgreSQL role ${JSON.stringify(name)}${locationOf(server)} can no longer log in, but stays because it owns objects or is named in a policy: reassign them, and drop it with state: 'absent'`;
  const drop = [
    ifOwnsNothing,
    `DROP OWNED BY ${role};`,
    forgetPassword(name),
    `DROP ROLE ${role};`,
    '\\endif',
    `SELECT ${literal(kept)} WHERE ${oid} IS NOT NULL;`,
  ];
  return lines(
    lockRole(server, name),
    // The dot keeps a final line break of the name.
    sh`databases=$(${printSql(list)} | pg)
for encoded in $databases; do
  database=$(echo "$encoded" | base64 -d; echo .)
  ${printSql(revoke)} | pg "\${database%.}"
done
${printSql(drop)} | pg`,
  );
}

interface Want {
  readonly name: string;
  readonly server?: PostgresServer | undefined;
}

type Removal = ReturnType<NonNullable<TaskType<Want, { readonly role: unknown }>['removal']>>;

/** How `pruned` removes a role. */
export function roleRemoval({ name, server }: Want): Removal {
  return {
    kind: 'PostgreSQL role',
    result: 'no login, and dropped if it owns nothing',
    server: identityOf(server, name),
    lock: storedRemoval(server, lockRole(server, name)),
    script: storedRemoval(server, removeRole(server, name)),
    exists: ({ role }) => role !== undefined,
  };
}
