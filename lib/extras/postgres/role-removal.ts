import { lines, type Script, sh, type Task, type TaskType } from '../../index.ts';
import { DATABASE_ACLS, requireNoGrantor, SCHEMA_ACLS } from './acl.ts';
import { withMembership } from './membership.ts';
import { forgetPassword } from './password.ts';
import { readList, unlist, writeList } from './role-lists.ts';
import { ifFound, inEachDatabase, requireLocked, takeAccess } from './role-lock.ts';
import { OWNED } from './role-sql.ts';
import { identityOf, locationOf, type PostgresServer, printSql, psql, storedRemoval } from './server.ts';
import { identifier, literal, roleOid } from './sql.ts';

export { ownRoleError } from './role-lock.ts';

/** Locks a role. If it owns nothing, the script revokes its privileges in all databases, and drops it. */
export function removeRole(server: PostgresServer | undefined, name: string): Script {
  const [role, oid] = [identifier(name), roleOid(name)];
  const ifOwnsNothing = ifFound(name, `NOT EXISTS (${OWNED}) AND NOT pg_is_in_recovery()`);
  const dropOwned = withMembership([name], [`DROP OWNED BY ${role};`]);
  const shared = [ifOwnsNothing, requireNoGrantor(name, DATABASE_ACLS), '\\endif'];
  const revoke = [ifOwnsNothing, requireNoGrantor(name, SCHEMA_ACLS), ...dropOwned, '\\endif'];
  const kept = `warning: the PostgreSQL role ${JSON.stringify(name)}${locationOf(server)} can no longer log in, but stays because it owns objects or is named in a policy: give the objects to another role with postgresOwner({ database, owner, from: ${JSON.stringify(name)} }), and a later run drops it`;
  const drop = [
    ifOwnsNothing,
    forgetPassword(name),
    `DROP ROLE ${role};`,
    unlist(name),
    '\\endif',
    `SELECT ${literal(kept)} FROM pg_roles r WHERE oid = ${oid} AND EXISTS (${OWNED});`,
  ];
  return lines(
    takeAccess(server, name),
    sh`${printSql(shared)} | pg`,
    inEachDatabase(name, sh`${printSql(revoke)} | pg "$database"`),
    sh`${printSql(drop)} | pg`,
    requireLocked(server, name),
  );
}

interface Want {
  readonly name: string;
  readonly server?: PostgresServer | undefined;
}

type Removal = ReturnType<NonNullable<TaskType<Want, { readonly role: unknown }>['removal']>>;

/** How `pruned` removes a role. @param taskFor makes the task of a role */
export function roleRemoval({ name, server }: Want, taskFor: (want: Want) => Task): Removal {
  return {
    kind: 'PostgreSQL role',
    result: 'locked, and dropped if it owns nothing',
    server: {
      ...identityOf(server, name),
      list: {
        isLocal: /^(?:[/@]|127\.|(?:localhost|::1)$)/.test(server?.host ?? '/'),
        read: readList,
        write: (key, changes) => psql(server, writeList(key, changes)),
        task: (other) => taskFor({ name: other, server }),
      },
    },
    lock: storedRemoval(server, lines(takeAccess(server, name), requireLocked(server, name))),
    script: storedRemoval(server, removeRole(server, name)),
    exists: ({ role }) => role !== undefined,
  };
}
