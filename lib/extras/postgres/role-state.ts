// Reads what a task needs to know about one role.
import { type Fact, type Secret, secret } from '../../index.ts';
import { type ServerCatalog, serverFact } from './catalog.ts';
import { isVerifier, isVerifierOf } from './password.ts';
import { loginFact, type Verdict } from './password-login.ts';
import { recordName } from './password-records.ts';
import { digestOf } from './role-conditions.ts';
import { type Rank, reservedPrivileges } from './role-refusals.ts';
import type { Attributes, Membership } from './role-sql.ts';
import { isPeer, type PostgresServer } from './server.ts';

interface Want {
  readonly name: string;
  readonly state?: 'present' | 'absent' | undefined;
  readonly password?: string | Secret | undefined;
  readonly memberOf?: readonly string[] | undefined;
  readonly server?: PostgresServer | undefined;
}

export interface Role {
  readonly attributes: Attributes;
  readonly memberships: readonly Membership[];
  /** How the stored password compares with the wanted one. */
  readonly password: 'same' | 'none' | 'unknown' | 'MD5 hash' | 'another';
  /** Only if a SCRAM verifier was compared with the wanted password. */
  readonly digest?: string | undefined;
  readonly isOwner?: boolean;
}

export interface RoleState {
  readonly role: Role | undefined;
  readonly missingGroups: readonly string[];
  readonly rank: Rank;
  readonly reserved: readonly string[];
  readonly isStandby: boolean;
  readonly version: number;
  /** Only for an administrator who can't read passwords. */
  readonly systemId: string | undefined;
  /** Whether only the host's record says that the password is the same. */
  readonly isJudgedByRecord: boolean;
  readonly hasLargeObjects: boolean;
  readonly scramIterations: number;
}

/** The password, if the task's own login needs it after the change. */
export function ownPassword({ name, password, server }: Want): Secret | undefined {
  if (password === undefined || name !== (server?.user ?? 'postgres') || isPeer(server)) return undefined;
  return isVerifier(secret(password)) ? undefined : secret(password);
}

function comparePassword(catalog: ServerCatalog, { name, password, server }: Want): Role['password'] {
  const { verifiers, largeObjects, records, systemId, scramIterations } = catalog;
  const verifier =
    systemId === undefined
      ? verifiers.find((each) => each.name === name)?.verifier
      : (largeObjects.find((each) => each.name === name)?.verifier ??
        records[recordName(server, systemId, name)]);
  if (password === undefined || verifier === undefined) return 'unknown';
  if (verifier === null) return 'none';
  if (verifier.startsWith('md5')) return 'MD5 hash';
  return isVerifierOf(secret(password), verifier, scramIterations) ? 'same' : 'another';
}

function rankOf({ administrator, firstSuperuser, roles }: ServerCatalog, name: string): Rank {
  const held = new Set([administrator.name, administrator.login]);
  if (held.has(name)) return 'own';
  if (name === firstSuperuser) return 'first superuser';
  // The loop also visits the groups that it adds.
  for (const member of held)
    for (const group of roles.find((each) => each.name === member)?.memberships ?? [])
      if (group.isMember) held.add(group.name);
  return held.has(name) && !administrator.isSuperuser ? 'group' : undefined;
}

function stateOf(catalog: ServerCatalog, want: Want, verdict?: Verdict): RoleState {
  const { roles, roleNames, administrator, largeObjects, version, isStandby, systemId, scramIterations } =
    catalog;
  const [role, own] = [want.name, administrator.name].map((name) => roles.find((each) => each.name === name));
  const password = verdict ?? comparePassword(catalog, want);
  const isCompared = password === 'same' || password === 'another';
  const verifier = isCompared && catalog.verifiers.find(({ name }) => name === want.name)?.verifier;
  return {
    role: role && { ...role, password, digest: verifier ? digestOf(verifier) : undefined },
    missingGroups: (want.memberOf ?? []).filter((each) => !roleNames.includes(each)),
    rank: rankOf(catalog, want.name),
    reserved: reservedPrivileges(own?.attributes ?? {}, version),
    isStandby,
    version,
    systemId,
    isJudgedByRecord: role !== undefined && systemId !== undefined && !verdict && password === 'same',
    hasLargeObjects: largeObjects.length > 0 && !isStandby,
    scramIterations,
  };
}

export function roleFact(want: Want): Fact<RoleState> {
  const { name, state, server } = want;
  const password = want.password === undefined ? undefined : secret(want.password);
  // A password file can't hold a line break.
  const isUsable = password !== undefined && !isVerifier(password) && !password.matches(/[\r\n]/);
  if (!isUsable || state === 'absent' || isPeer(server))
    return serverFact(server, (catalog) => stateOf(catalog, want), ownPassword(want));
  return loginFact(
    server,
    { name, password },
    (catalog, verdict) => stateOf(catalog, want, verdict),
    ownPassword(want),
  );
}
