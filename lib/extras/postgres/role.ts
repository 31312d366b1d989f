import {
  type Change,
  defineTask,
  type FactTaskType,
  lines,
  type Pending,
  predicted,
  type Restorable,
  Secret,
  secret,
  sh,
} from '../../index.ts';
import { requireExisting, requirePrimary, resourceOf, rowsOf } from './catalog.ts';
import { type SqlChange, withJointChanges } from './joint-changes.ts';
import { isVerifier, isVerifierOf, validatePassword, verifierOf } from './password.ts';
import { forgetRecord, migrateLargeObjects, withRecord } from './password-records.ts';
import { digestOf, hasDigest, isRole } from './role-conditions.ts';
import { compareMemberships, grantOf, membershipChanges } from './role-memberships.ts';
import { requirePermitted } from './role-refusals.ts';
import { ownRoleError, removeRole, roleRemoval } from './role-removal.ts';
import {
  ATTRIBUTE_NAMES,
  ATTRIBUTES,
  type Attributes,
  changeMemberships,
  clausesOf,
  DEFAULTS,
  MEMBERSHIPS,
  PRIVILEGES,
  setPassword,
} from './role-sql.ts';
import { ownPassword, type Role, type RoleState, roleFact } from './role-state.ts';
import {
  definePg,
  isPeer,
  locationOf,
  type PostgresServer,
  PROGRAMS,
  printSql,
  psql,
  psqlWithEither,
  SERVER,
  STATE,
  storedUndo,
  TEXT,
  validateServer,
} from './server.ts';
import { identifier, literal, NO_LOG, roleOid, type Sql, validateNames } from './sql.ts';
import { readOf } from './undo-reads.ts';

/** A role of a PostgreSQL server. It loses the privileges and memberships that the task omits, and keeps an omitted password or restriction. */
export interface PostgresRoleWant {
  /** The name of the role. */
  readonly name: string;
  /** `'absent'` ends the role's sessions, revokes its privileges and drops it. It fails if the role owns objects. Default: `'present'`. */
  readonly state?: 'present' | 'absent' | undefined;
  /** The password in plain text, or its SCRAM verifier. The server stores a verifier, which also replaces an MD5 hash. */
  readonly password?: string | Secret | undefined;
  /** Whether the role can log in. A task without a password must declare it for a role that can. Default: `true` if the task has a password. */
  readonly login?: boolean | undefined;
  /** Whether the role is a superuser, which includes the next four privileges. */
  readonly superuser?: boolean | undefined;
  /** Whether the role can create databases. */
  readonly createDatabase?: boolean | undefined;
  /** Whether the role can create roles. */
  readonly createRole?: boolean | undefined;
  /** Whether a standby can connect as the role. */
  readonly replication?: boolean | undefined;
  /** Whether the role bypasses row security policies. */
  readonly bypassRls?: boolean | undefined;
  /** Whether the role inherits the privileges of its groups. Default: unchanged, and `true` for a new role. */
  readonly inherit?: boolean | undefined;
  /** The most concurrent connections, or -1 for no limit. */
  readonly connectionLimit?: number | undefined;
  /** The date on which the password expires, at midnight UTC, as in `'2030-01-31'`; or `'never'`. */
  readonly expires?: string | undefined;
  /** All roles of which it is a member. Other memberships are revoked. Default: `[]`. */
  readonly memberOf?: readonly string[] | undefined;
  /** The roles of `memberOf` that it can grant to others. Other admin options are revoked, unless the role can create roles. Default: `[]`. */
  readonly adminOf?: readonly string[] | undefined;
  /** The server and its administrator. Default: the local socket, as `postgres`. */
  readonly server?: PostgresServer | undefined;
}

const NEW_ROLE: Role = { attributes: DEFAULTS, memberships: [], password: 'none' };
const LARGE_OBJECTS = 'verifiers in large objects';
const FLAG = { type: 'boolean' } as const;

function attributesOf(want: PostgresRoleWant): Attributes {
  const implied: Attributes = {
    ...(want.password !== undefined && { login: true }),
    ...(!want.superuser && Object.fromEntries(PRIVILEGES.map((name) => [name, false]))),
  };
  const entries = ATTRIBUTE_NAMES.map((name) => [name, want[name] ?? implied[name]]);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

/** The first task of a server that runs removes all of its large objects. */
function largeObjectsOf({ server }: PostgresRoleWant): { kind: string; id: string } {
  return {
    kind: `PostgreSQL ${LARGE_OBJECTS}`,
    id: `${server?.database ?? 'postgres'}${locationOf(server)}`,
  };
}

/** @throws Error if the next login of the administrator might fail */
function requireOwnLogin({ name, password, server }: PostgresRoleWant, scramIterations: number): void {
  if (password === undefined || !isVerifier(secret(password)) || isPeer(server)) return;
  const current = server?.password;
  if (current !== undefined && isVerifierOf(secret(current), secret(password).reveal(), scramIterations))
    return;
  throw new Error(
    `the task logs in as ${name}, and can't log in with a verifier afterwards: set the password in plain text`,
  );
}

/** What separates a role from the wanted one. */
function differences({ role = NEW_ROLE, rank, version }: RoleState, want: PostgresRoleWant) {
  const { attributes, memberships, password } = role;
  const wanted = attributesOf(want);
  const { memberOf = [], adminOf = [], inherit } = want;
  const createsRoles = rank !== undefined || wanted.createRole === true || wanted.superuser === true;
  const inherits = version < 16 ? undefined : attributes.inherit;
  return {
    wanted,
    names: ATTRIBUTE_NAMES.filter((name) => name in wanted && wanted[name] !== attributes[name]),
    ...compareMemberships(memberships, { memberOf, adminOf, inherit, createsRoles }, inherits),
    isPasswordNew: want.password !== undefined && password !== 'same',
  };
}

function changesOf(state: RoleState, want: PostgresRoleWant, pending: readonly Pending[]): readonly Change[] {
  const { role = NEW_ROLE, rank, reserved } = state;
  if (want.state === 'absent') {
    if (rank === 'own') throw new Error(ownRoleError(want.name));
    if (role.isOwner)
      throw new Error(
        `the role ${want.name} owns objects, is named in a policy or has granted memberships: drop them, or run REASSIGN OWNED in their databases`,
      );
    return state.role ? [{ what: 'role', from: 'present', to: 'absent' }] : [];
  }
  for (const name of want.memberOf ?? [])
    requireExisting('role', name, !state.missingGroups.includes(name), want.server, pending);
  const { wanted, names, added, removed, isPasswordNew } = differences(state, want);
  requirePermitted({
    name: want.name,
    rank,
    declared: want,
    changed: Object.fromEntries(names.map((name) => [name, wanted[name]])),
    omittedGroups: want.memberOf ? [] : removed,
    reserved,
    isSuperuser: wanted.superuser === true,
  });
  if (role.attributes.login && wanted.login === undefined)
    throw new Error(
      `the role ${want.name} can log in, but the task has neither password nor login: declare login: true or login: false`,
    );
  if (rank === 'own' && isPasswordNew) requireOwnLogin(want, state.scramIterations);
  const from = (value: unknown) => state.role && String(value);
  return [
    ...(state.role ? [] : [{ what: 'role', from: 'absent', to: 'present' }]),
    ...names.map((name) => ({ what: name, from: from(role.attributes[name]), to: String(wanted[name]) })),
    ...(isPasswordNew ? [{ what: 'password', from: from(role.password), to: 'set' }] : []),
    ...membershipChanges({ added, removed }, want.memberOf ?? []),
  ];
}

/** Records only what the change touches. */
function restorables(
  state: RoleState,
  want: PostgresRoleWant,
  canReadPasswords: boolean,
): readonly Restorable[] {
  const { role = NEW_ROLE } = state;
  const { name, server } = want;
  const { names, added, removed, isPasswordNew } = differences(state, want);
  const title = `the PostgreSQL role ${name}${locationOf(server)}`;
  const columns = names.map((each) => `${ATTRIBUTES} -> '${each}'`);
  if (added.length + removed.length > 0) columns.push(rowsOf(MEMBERSHIPS));
  const restore: Sql = [
    names.length > 0 && `ALTER ROLE ${identifier(name)} ${clausesOf(role.attributes, names)};`,
    ...changeMemberships(name, removed, added),
  ];
  const attributes = {
    name: `the attributes of ${title}`,
    ...readOf({ server }, [`SELECT ${columns} FROM pg_roles r WHERE rolname = ${literal(name)};`]),
    restore: psql(server, restore),
  };
  const password = {
    name: `the password of ${title}`,
    ...readOf({ server }, [
      `SELECT format('ALTER ROLE %I PASSWORD %L;', rolname, rolpassword) FROM pg_authid WHERE rolname = ${literal(name)};`,
    ]),
    restore: lines(definePg(server), sh`{ ${printSql([NO_LOG])}; cat; } | pg`),
  };
  return [
    ...(columns.length > 0 ? [attributes] : []),
    ...(isPasswordNew && canReadPasswords ? [password] : []),
  ];
}

/** A change and its test need the same salt. */
const newVerifiers = new WeakMap<RoleState, Secret>();

/** Undefined if the password stays. */
function newVerifier(state: RoleState, { password }: PostgresRoleWant): Secret | undefined {
  if (password === undefined || state.role?.password === 'same') return undefined;
  const given = secret(password);
  return isVerifier(given)
    ? given
    : newVerifiers.getOrInsertComputed(state, () => secret(verifierOf(given, state.scramIterations)));
}

function statementsOf(want: PostgresRoleWant, state: RoleState, verifier: Secret | undefined): Sql {
  const { wanted, names, added, removed } = differences(state, want);
  return [
    (!state.role || names.length > 0) &&
      `${state.role ? 'ALTER' : 'CREATE'} ROLE ${identifier(want.name)} ${clausesOf(wanted, names)};`,
    ...(verifier ? setPassword(want.name, verifier) : []),
    ...changeMemberships(want.name, added, removed),
  ];
}

/** A change of an administrator is sent alone, because it may affect the next login. */
function jointChange(want: PostgresRoleWant, state: RoleState): SqlChange | undefined {
  const { role, rank, reserved, hasLargeObjects } = state;
  if (want.state === 'absent' || rank || reserved.length > 0 || hasLargeObjects) return undefined;
  const { name, server } = want;
  const { attributes, memberships, password, digest = '' } = role ?? NEW_ROLE;
  const { wanted, added, removed } = differences(state, want);
  const verifier = newVerifier(state, want);
  const stored = {
    unknown: undefined,
    none: 'rolpassword IS NULL',
    'MD5 hash': "rolpassword LIKE 'md5%'",
    same: hasDigest(digest),
    another: hasDigest(digest),
  }[password];
  const grants = [...memberships.filter((each) => !removed.includes(each)), ...added].map(
    ({ options: _options, grantedBy: _grantedBy, ...grant }) => grant,
  );
  const kept = want.password === undefined ? undefined : stored;
  return {
    server,
    found: role ? isRole(name, attributes, memberships, kept) : `${roleOid(name)} IS NULL`,
    sql: statementsOf(want, state, verifier),
    left: isRole(
      name,
      { ...attributes, ...wanted },
      grants,
      verifier ? hasDigest(digestOf(verifier.reveal())) : kept,
    ),
  };
}

const roleType: FactTaskType<PostgresRoleWant, RoleState> = {
  name: 'postgresRole',
  argumentSchema: {
    type: 'object',
    required: ['name'],
    properties: {
      ...Object.fromEntries(ATTRIBUTE_NAMES.map((name) => [name, FLAG])),
      name: TEXT,
      state: STATE,
      password: { type: 'string', format: 'secret' },
      connectionLimit: { type: 'integer', minimum: -1, maximum: 2 ** 31 - 1 },
      expires: TEXT,
      memberOf: { type: 'array', items: TEXT },
      adminOf: { type: 'array', items: TEXT },
      server: SERVER,
    },
  },
  validate(want) {
    const { name, memberOf, password, expires = 'never', server } = want;
    validateServer(server);
    validateNames({ name, memberOf });
    const foreign = want.adminOf?.find((group) => !memberOf?.includes(group));
    if (foreign !== undefined) throw new Error(`adminOf has ${foreign}, but memberOf does not: add it there`);
    if (name === 'public' || name === 'PUBLIC')
      throw new Error(`${name} stands for all roles: choose another name`);
    if (password !== undefined) validatePassword(secret(password));
    if (ownPassword(want)?.matches(/[\r\n]/))
      throw new Error("the administrator's password has a line break, which psql can't read: remove it");
    if (expires !== 'never' && new Date(expires).toJSON() !== `${expires}T00:00:00.000Z`)
      throw new Error(`expires is "${expires}": write a date such as '2030-01-31', or 'never'`);
  },
  title: ({ name, state, server }) =>
    `PostgreSQL role ${name}${locationOf(server)}${state === 'absent' ? ' absent' : ''}`,
  programs: () => PROGRAMS,
  resources(want) {
    const { name, server, password, memberOf = [], adminOf = [] } = want;
    const present = {
      exists: true,
      ...attributesOf(want),
      password: password && secret(password),
      memberOf: [...new Set(memberOf)].toSorted(),
      adminOf: [...new Set(adminOf)].toSorted(),
    };
    return [{ ...resourceOf('role', name, server), state: want.state === 'absent' ? 'absent' : present }];
  },
  leaves: ({ hasLargeObjects }, want) =>
    hasLargeObjects ? [{ ...largeObjectsOf(want), state: 'absent' }] : [],
  fact: roleFact,
  predict(found, want, pending) {
    const objects = largeObjectsOf(want);
    const state = predicted(pending, objects.kind, objects.id) ? { ...found, hasLargeObjects: false } : found;
    const { kind, id } = resourceOf('role', want.name, want.server);
    const { exists, password, memberOf, adminOf, ...attributes } = predicted(pending, kind, id) ?? {};
    if (exists !== true) return exists === false ? { ...state, role: undefined } : state;
    const role = state.role ?? NEW_ROLE;
    const isSame = password instanceof Secret && password.reveal() === secret(want.password ?? '').reveal();
    const after: Role = {
      ...role,
      attributes: { ...role.attributes, ...attributes },
      memberships:
        Array.isArray(memberOf) && Array.isArray(adminOf)
          ? memberOf.map((group) => grantOf(group, { adminOf, inherit: undefined }, undefined))
          : role.memberships,
      ...(password !== undefined && { password: isSame ? 'same' : 'another' }),
    };
    return { ...state, role: after };
  },
  diff: (state, want, pending) => [
    ...(state.hasLargeObjects ? [{ what: LARGE_OBJECTS, from: 'present', to: 'absent' }] : []),
    ...requirePrimary(state.isStandby, changesOf(state, want, pending)),
  ],
  notifies: (changes) => changes.some(({ what }) => what !== LARGE_OBJECTS),
  warnings: ({ isJudgedByRecord }, { server }) =>
    isJudgedByRecord
      ? [
          `a login can't test some passwords of PostgreSQL${locationOf(server)}, so they are compared with the ones that this host has last set: to find a change by others, connect without a pooler, and with the passwords in plain text, or as a superuser`,
        ]
      : [],
  apply(want, _, state) {
    const { hasLargeObjects, systemId } = state;
    const { name, password, server } = want;
    const migration = hasLargeObjects && migrateLargeObjects(server, systemId);
    if (want.state === 'absent')
      return lines(migration, removeRole(server, name), forgetRecord(server, name));
    const scriptWith = (verifier: Secret | undefined) => {
      const script = psqlWithEither(server, ownPassword(want), statementsOf(want, state, verifier));
      return lines(
        migration,
        systemId === undefined || !verifier
          ? script
          : withRecord(server, { systemId, role: name, verifier }, script),
      );
    };
    const verifier = newVerifier(state, want);
    return {
      script: scriptWith(verifier),
      identity: verifier && scriptWith(secret(verifierOf(secret(password ?? ''), 1, Buffer.alloc(16)))),
    };
  },
  undo(want, state) {
    const { role, systemId } = state;
    const canReadPasswords = systemId === undefined;
    if (!role || want.state === 'absent') return { isPartial: true };
    const { isPasswordNew } = differences(state, want);
    // The stored scripts would log in with the old password.
    if (isPasswordNew && ownPassword(want)) return { isPartial: true };
    const isPartial = isPasswordNew && !canReadPasswords;
    return storedUndo(want.server, { values: restorables(state, want, canReadPasswords), isPartial });
  },
  removal: (want) => roleRemoval(want, postgresRole),
};

/**
 * Manages a role of a PostgreSQL server, with its attributes, password and memberships.
 * @example postgresRole({ name: 'ann', login: true, memberOf: ['pg_monitor'] })
 */
export const postgresRole = defineTask(withJointChanges(roleType, jointChange));
