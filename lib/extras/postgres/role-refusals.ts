// The changes of a role that a task must declare, or can't make at all.
import { ownRoleError } from './role-removal.ts';
import { type Attributes, type Membership, PRIVILEGES } from './role-sql.ts';

/** How a role is related to the administrator. The server's first superuser counts as an administrator too. */
export type Rank = 'own' | 'first superuser' | 'group' | undefined;

export interface RoleChange {
  readonly name: string;
  readonly rank: Rank;
  /** The attributes that the task writes. */
  readonly declared: Attributes;
  readonly changed: Attributes;
  /** The memberships that go because the task omits `memberOf`. */
  readonly omittedGroups: readonly Membership[];
  /** The privileges that PostgreSQL does not let the administrator change. */
  readonly reserved: readonly string[];
  readonly isSuperuser: boolean;
}

export function reservedPrivileges(administrator: Attributes, version: number): readonly string[] {
  if (administrator.superuser) return [];
  if (version < 16) return ['superuser', 'replication', 'bypassRls'];
  return PRIVILEGES.filter((name) => !administrator[name]);
}

function locksOut({ changed, isSuperuser }: RoleChange): boolean {
  const { login, superuser, createRole, connectionLimit, expires = 'never' } = changed;
  const hasExpired = expires !== 'never' && new Date(expires) <= new Date();
  const isLimited = !isSuperuser && (createRole === false || connectionLimit === 0);
  return login === false || superuser === false || hasExpired || isLimited;
}

/** @throws Error that says what to declare */
export function requirePermitted(change: RoleChange): void {
  const { name, rank, declared, changed, omittedGroups, reserved } = change;
  const omitted = PRIVILEGES.filter((each) => each in changed && declared[each] === undefined);
  const groups = [...new Set(omittedGroups.map((each) => each.name))];
  // A superuser has the other privileges anyway.
  const flags = (omitted.includes('superuser') ? ['superuser'] : omitted).map((each) => `${each}: true`);
  const needed = [
    ...(rank === 'own' || rank === 'first superuser' ? flags : []),
    ...(rank !== undefined && groups.length > 0 ? [`memberOf: ${JSON.stringify(groups)}`] : []),
  ];
  if (needed.length > 0)
    throw new Error(
      `the role ${name} is ${rank === 'group' ? 'a group of the' : 'an'} administrator, and would lose what the task omits: declare ${needed.join(', ')}`,
    );
  if (rank === 'own' && locksOut(change)) throw new Error(ownRoleError(name));
  // Managed servers let their administrators change more, so the server judges a declared value.
  const kept = omitted.filter((each) => reserved.includes(each));
  if (kept.length > 0)
    throw new Error(
      `the role ${name} has ${kept.join(', ')}, which the task omits and its administrator can't revoke: declare ${kept.map((each) => `${each}: true`).join(', ')}, or set server.user to a superuser`,
    );
  if ('superuser' in changed && reserved.includes('superuser'))
    throw new Error(`only a superuser can change superuser of the role ${name}: set server.user to one`);
}
