// Compares the memberships of a role with those of its task.
import type { Change } from '../../index.ts';
import type { Membership } from './role-sql.ts';

export interface WantedMemberships {
  readonly memberOf: readonly string[];
  readonly adminOf: readonly string[];
  /** Undefined keeps the option of each membership. */
  readonly inherit: boolean | undefined;
  /** Whether the role keeps every ADMIN OPTION, because it gets one for each role that it creates. */
  readonly createsRoles: boolean;
}

/** A membership with other options is in both lists. */
export interface MembershipChanges {
  readonly added: readonly Membership[];
  readonly removed: readonly Membership[];
}

/**
 * A new grant, with the restrictions of the one that it replaces.
 * @param inherits the role's attribute; undefined before PostgreSQL 16, where a grant has no such option
 */
export function grantOf(
  name: string,
  { adminOf, inherit }: Pick<WantedMemberships, 'adminOf' | 'inherit'>,
  inherits: boolean | undefined,
  former?: Membership,
): Membership {
  const isAdmin = adminOf.includes(name);
  const grant = { name, isAdmin, isMember: true, grantedBy: '' };
  if (inherits === undefined)
    return { ...grant, inherits: null, canSet: null, options: isAdmin ? 'WITH ADMIN OPTION' : '' };
  const own = inherit ?? former?.inherits ?? inherits;
  const canSet = !own || (former?.canSet ?? true);
  const options = `WITH ${isAdmin ? 'ADMIN TRUE, ' : ''}INHERIT ${own}, SET ${canSet}`;
  return { ...grant, inherits: own, canSet, options };
}

/** @param inherits as for {@link grantOf} */
export function compareMemberships(
  grants: readonly Membership[],
  wanted: WantedMemberships,
  inherits: boolean | undefined,
): MembershipChanges {
  const { memberOf, adminOf, inherit, createsRoles } = wanted;
  const fits = (grant: Membership) =>
    grant.isMember &&
    memberOf.includes(grant.name) &&
    (createsRoles || !grant.isAdmin || adminOf.includes(grant.name)) &&
    (inherit === undefined || (grant.inherits ?? inherit) === inherit);
  const removed = grants.filter(
    (grant) => !fits(grant) && (grant.isMember || !grant.isAdmin || !createsRoles),
  );
  const kept = grants.filter((grant) => !removed.includes(grant));
  const has = (name: string, key: 'isMember' | 'isAdmin') =>
    kept.some((grant) => grant.name === name && grant[key]);
  const added = [...new Set(memberOf)]
    .filter((name) => !has(name, 'isMember') || (adminOf.includes(name) && !has(name, 'isAdmin')))
    .map((name) => ({ name, former: grants.find((grant) => grant.name === name && grant.isMember) }));
  // Undo revokes what is added, and so must know the grant that it changes.
  const replaced = added.flatMap(({ former }) => (former && kept.includes(former) ? former : []));
  return {
    added: added.map(({ name, former }) => grantOf(name, wanted, inherits, former)),
    removed: [...removed, ...replaced],
  };
}

function describe(grants: readonly Membership[]): string {
  const options = [
    grants.some(({ isAdmin }) => isAdmin) && 'with ADMIN OPTION',
    grants.every(({ inherits }) => inherits === false) && 'without inheritance',
  ];
  return ['granted', ...options.filter(Boolean)].join(' ');
}

export function membershipChanges(
  { added, removed }: MembershipChanges,
  memberOf: readonly string[],
): readonly Change[] {
  return [...new Set([...added, ...removed].map(({ name }) => name))].map((name) => {
    const [before = [], after = []] = [removed, added].map((all) => all.filter((each) => each.name === name));
    const what = `membership in ${name}`;
    if (!memberOf.includes(name)) return { what, to: 'revoked' };
    const to = after.length > 0 ? describe(after) : 'granted';
    return before.length > 0 ? { what, from: describe(before), to } : { what, to };
  });
}
