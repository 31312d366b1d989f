// An administrator who is no superuser may reach a database only through PUBLIC or as its owner. A change that ends this grants it
// CONNECT, because the tasks in the database, and the removal of a role, need that.
import type { Change, Pending } from '../../index.ts';
import { resourceOf, type ServerCatalog } from './catalog.ts';
import { ownersOf } from './database-owner.ts';
import { withMembership } from './membership.ts';
import { rulesIn } from './privileges-resources.ts';
import type { PostgresServer } from './server.ts';
import { identifier, literal, type Sql } from './sql.ts';

/** How the administrator connects to one database. */
export interface Access {
  readonly login: string;
  /** The roles whose privileges it has, with `public`. */
  readonly roles: readonly string[];
  /** Those of them that have CONNECT. */
  readonly holders: readonly string[];
  readonly owner: string;
  /** Whether check mode expects that an earlier task has granted it CONNECT. */
  readonly isKept?: boolean;
}

/** @returns undefined for a superuser */
export function accessIn({ administrator, acls }: ServerCatalog, database: string): Access | undefined {
  const { name, login, actsAs, isSuperuser } = administrator;
  if (isSuperuser) return undefined;
  const roles = [...new Set(['public', login, ...actsAs])];
  const acl = acls.find(({ place }) => place === database);
  const holders = acl?.grants.flatMap(([role, privilege]) => (privilege === 'CONNECT' ? role : []));
  return {
    login,
    roles,
    holders: (holders ?? ['public', name]).filter((role) => roles.includes(role)),
    owner: acl?.owner ?? name,
  };
}

/** The privileges of an owner pass to the next one. */
export function withOwner(access: Access, owner: string): Access {
  const holders = access.holders.map((role) => (role === access.owner ? owner : role));
  return { ...access, owner, holders: holders.filter((role) => access.roles.includes(role)) };
}

export function withPrivileges(access: Access, role: string, privileges: readonly string[]): Access {
  if (!access.roles.includes(role)) return access;
  const holders = access.holders.filter((each) => each !== role || each === access.owner);
  const isGranted = privileges.includes('CONNECT') || privileges.includes('ALL');
  return { ...access, holders: isGranted ? [...holders, role] : holders };
}

export function isShutOut(before: Access, after: Access): boolean {
  return before.holders.length > 0 && after.holders.length === 0;
}

/** What {@link keepingAccess} adds to a change. */
export function keptAccess(before: Access, after: Access): readonly Change[] {
  return isShutOut(before, after)
    ? [{ what: `CONNECT of the administrator ${before.login}`, to: 'granted' }]
    : [];
}

export function predictAccess(
  found: Access,
  database: string,
  server: PostgresServer | undefined,
  pending: readonly Pending[],
): Access {
  const { kind, id } = resourceOf('database', database, server);
  const kept = (before: Access, after: Access) =>
    isShutOut(before, after) ? { ...after, holders: [after.login], isKept: true } : after;
  let access = found;
  for (const resource of pending.flatMap(({ resources = [] }) => resources)) {
    const { owner } = resource.kind === kind && resource.id === id ? Object(resource.state) : {};
    if (typeof owner === 'string') access = kept(access, withOwner(access, owner));
    for (const role of found.roles) {
      const [rule] = rulesIn([resource], { role, database, objects: 'database', privileges: [], server });
      const after = rule ? withPrivileges(access, role, rule.privileges) : access;
      access = rule && role === found.login ? { ...after, isKept: false } : kept(access, after);
    }
  }
  return access;
}

/** Runs SQL, and grants the administrator CONNECT in the same transaction if the SQL has taken that. */
export function keepingAccess(database: string, sql: Sql): Sql {
  const canConnect = `has_database_privilege(session_user, ${literal(database)}::text, 'CONNECT')`;
  return [
    `SELECT ${canConnect} AS could_connect \\gset`,
    ...sql,
    `SELECT :'could_connect'::bool AND NOT ${canConnect} AS is_shut_out \\gset`,
    '\\if :is_shut_out',
    ...withMembership(ownersOf(database), [
      `GRANT CONNECT ON DATABASE ${identifier(database)} TO SESSION_USER;`,
    ]),
    '\\endif',
  ];
}
