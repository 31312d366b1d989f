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
import { requireExisting, requirePrimary, resourceOf, rowsOf, serverFact } from './catalog.ts';
import { isVerifierOf, setPassword, verifierOf } from './password.ts';
import { ownRoleError, removeRole, roleRemoval } from './role-removal.ts';
import {
  ATTRIBUTE_NAMES,
  ATTRIBUTES,
  type Attributes,
  changeMemberships,
  clausesOf,
  DEFAULTS,
  MEMBERSHIPS,
  type Membership,
  membershipIn,
} from './role-sql.ts';
import {
  definePg,
  isPeer,
  locationOf,
  type PostgresServer,
  PROGRAMS,
  psql,
  psqlWithEither,
  SERVER,
  STATE,
  storedUndo,
  TEXT,
  validateServer,
} from './server.ts';
import { identifier, literal, type Sql, validateNames } from './sql.ts';

/** A role of a PostgreSQL server. An attribute that the task omits stays as it is, and a new role gets its default. */
export interface PostgresRoleWant {
  /** The name of the role. */
  readonly name: string;
  /** `'absent'` ends the role's sessions, revokes its privileges and drops it. It fails if the role owns objects. Default: `'present'`. */
  readonly state?: 'present' | 'absent' | undefined;
  /** The password in plain text. The server gets only its SCRAM verifier, which also replaces an MD5 hash. */
  readonly password?: string | Secret | undefined;
  /** Whether the role can log in. Default: `true` if the task has a password. */
  readonly login?: boolean | undefined;
  /** Whether the role is a superuser. */
  readonly superuser?: boolean | undefined;
  /** Whether the role can create databases. */
  readonly createDatabase?: boolean | undefined;
  /** Whether the role can create roles. */
  readonly createRole?: boolean | undefined;
  /** Whether a standby can connect as the role. */
  readonly replication?: boolean | undefined;
  /** Whether the role bypasses row security policies. */
  readonly bypassRls?: boolean | undefined;
  /** Whether the role inherits the privileges of its groups. Since PostgreSQL 16, this affects only new memberships. Default: `true`. */
  readonly inherit?: boolean | undefined;
  /** The most concurrent connections, or -1 for no limit. */
  readonly connectionLimit?: number | undefined;
  /** The date on which the password expires, at midnight UTC, as in `'2030-01-31'`; or `'never'`. */
  readonly expires?: string | undefined;
  /** All roles of which it is a member. Other memberships are revoked. */
  readonly memberOf?: readonly string[] | undefined;
  /** The server and its administrator. Default: the local socket, as `postgres`. */
  readonly server?: PostgresServer | undefined;
}

interface Role {
  readonly attributes: Attributes;
  readonly memberships: readonly Membership[];
  /** How the stored password compares with the wanted one. */
  readonly password: 'same' | 'none' | 'unknown' | 'MD5 hash' | 'another';
  readonly isOwner?: boolean;
}

interface State {
  readonly role: Role | undefined;
  readonly missingGroups: readonly string[];
  readonly isAdministrator: boolean;
  readonly isStandby: boolean;
  readonly canReadPasswords: boolean;
  readonly scramIterations: number;
}

const NEW_ROLE: Role = { attributes: DEFAULTS, memberships: [], password: 'none' };
const FLAG = { type: 'boolean' } as const;

function attributesOf(want: PostgresRoleWant): Attributes {
  const all = { ...want, login: want.login ?? (want.password === undefined ? undefined : true) };
  return Object.fromEntries(
    ATTRIBUTE_NAMES.flatMap((name) => (all[name] === undefined ? [] : [[name, all[name]]])),
  );
}

/** The password, if the task's own login needs it after the change. */
function ownPassword({ name, password, server }: PostgresRoleWant): Secret | undefined {
  const isOwn = password !== undefined && name === (server?.user ?? 'postgres') && !isPeer(server);
  return isOwn ? secret(password) : undefined;
}

/** What separates a role from the wanted one. */
function differences({ attributes, memberships, password }: Role, want: PostgresRoleWant) {
  const [wanted, groups] = [attributesOf(want), memberships.map(({ name }) => name)];
  const { memberOf = groups } = want;
  return {
    wanted,
    names: ATTRIBUTE_NAMES.filter((name) => name in wanted && wanted[name] !== attributes[name]),
    added: [...new Set(memberOf)].filter((name) => !groups.includes(name)).map(membershipIn),
    removed: memberships.filter(({ name }) => !memberOf.includes(name)),
    isPasswordNew: want.password !== undefined && password !== 'same',
  };
}

function changesOf(state: State, want: PostgresRoleWant, pending: readonly Pending[]): readonly Change[] {
  const { role = NEW_ROLE, isAdministrator } = state;
  if (want.state === 'absent') {
    if (isAdministrator) throw new Error(ownRoleError(want.name));
    if (role.isOwner)
      throw new Error(
        `the role ${want.name} owns objects, is named in a policy or has granted memberships: drop them, or run REASSIGN OWNED in their databases`,
      );
    return state.role ? [{ what: 'role', from: 'present', to: 'absent' }] : [];
  }
  for (const name of want.memberOf ?? [])
    requireExisting('role', name, !state.missingGroups.includes(name), want.server, pending);
  const { wanted, names, added, removed, isPasswordNew } = differences(role, want);
  if (isAdministrator && names.some((name) => (name === 'login' || name === 'superuser') && !wanted[name]))
    throw new Error(ownRoleError(want.name));
  const from = (value: unknown) => state.role && String(value);
  return [
    ...(state.role ? [] : [{ what: 'role', from: 'absent', to: 'present' }]),
    ...names.map((name) => ({ what: name, from: from(role.attributes[name]), to: String(wanted[name]) })),
    ...(isPasswordNew ? [{ what: 'password', from: from(role.password), to: 'set' }] : []),
    ...added.map(({ name }) => ({ what: `membership in ${name}`, to: 'granted' })),
    ...[...new Set(removed.map(({ name }) => name))].map((name) => ({
      what: `membership in ${name}`,
      to: 'revoked',
    })),
  ];
}

/** Records only what the change touches. */
function restorables(role: Role, want: PostgresRoleWant, canReadPasswords: boolean): readonly Restorable[] {
  const { name, server } = want;
  const { names, added, removed, isPasswordNew } = differences(role, want);
  const title = `the PostgreSQL role ${name}${locationOf(server)}`;
  const columns = names.map((each) => `${ATTRIBUTES} -> '${each}'`);
  if (added.length + removed.length > 0) columns.push(rowsOf(MEMBERSHIPS));
  const restore: Sql = [
    names.length > 0 && `ALTER ROLE ${identifier(name)} ${clausesOf(role.attributes, names)};`,
    ...changeMemberships(name, removed, added),
  ];
  const attributes = {
    name: `the attributes of ${title}`,
    read: psql(server, [`SELECT ${columns} FROM pg_roles r WHERE rolname = ${literal(name)};`]),
    restore: psql(server, restore),
  };
  const password = {
    name: `the password of ${title}`,
    read: psql(server, [
      `SELECT format('ALTER ROLE %I PASSWORD %L;', rolname, rolpassword) FROM pg_authid WHERE rolname = ${literal(name)};`,
    ]),
    restore: lines(definePg(server), sh`pg`),
  };
  return [
    ...(columns.length > 0 ? [attributes] : []),
    ...(isPasswordNew && canReadPasswords ? [password] : []),
  ];
}

const roleType: FactTaskType<PostgresRoleWant, State> = {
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
      server: SERVER,
    },
  },
  validate(want) {
    const { name, memberOf, password, expires = 'never', server } = want;
    validateServer(server);
    validateNames({ name, memberOf });
    if (name === 'public' || name === 'PUBLIC')
      throw new Error(`${name} stands for all roles: choose another name`);
    if (password !== undefined && !secret(password).matches(/^[^\0]+$/))
      throw new Error('password is empty or has a NUL character: set another, or omit it');
    if (ownPassword(want)?.matches(/[\r\n]/))
      throw new Error("the administrator's password has a line break, which psql can't read: remove it");
    if (expires !== 'never' && new Date(expires).toJSON() !== `${expires}T00:00:00.000Z`)
      throw new Error(`expires is "${expires}": write a date such as '2030-01-31', or 'never'`);
  },
  title: ({ name, state, server }) =>
    `PostgreSQL role ${name}${locationOf(server)}${state === 'absent' ? ' absent' : ''}`,
  programs: () => PROGRAMS,
  resources(want) {
    const { name, server, password, memberOf } = want;
    const present = {
      exists: true,
      ...attributesOf(want),
      password: password && secret(password),
      memberOf: memberOf?.toSorted(),
    };
    return [{ ...resourceOf('role', name, server), state: want.state === 'absent' ? 'absent' : present }];
  },
  fact: ({ name, password, memberOf = [], server }) =>
    serverFact(
      server,
      ({ roles, roleNames, verifiers, administrator, isStandby, canReadPasswords, scramIterations }) => {
        const role = roles.find((each) => each.name === name);
        const verifier = verifiers.find((each) => each.name === name)?.verifier;
        const compare = (): Role['password'] => {
          if (password === undefined || verifier === undefined) return 'unknown';
          if (verifier === null) return 'none';
          if (verifier.startsWith('md5')) return 'MD5 hash';
          return isVerifierOf(secret(password), verifier, scramIterations) ? 'same' : 'another';
        };
        return {
          role: role && { ...role, password: compare() },
          missingGroups: memberOf.filter((each) => !roleNames.includes(each)),
          isAdministrator: administrator.name === name,
          isStandby,
          canReadPasswords,
          scramIterations,
        };
      },
      ownPassword({ name, password, server }),
    ),
  predict(state, want, pending) {
    const { kind, id } = resourceOf('role', want.name, want.server);
    const { exists, password, memberOf, ...attributes } = predicted(pending, kind, id) ?? {};
    if (exists !== true) return exists === false ? { ...state, role: undefined } : state;
    const role = state.role ?? NEW_ROLE;
    const isSame = password instanceof Secret && password.reveal() === secret(want.password ?? '').reveal();
    const after: Role = {
      ...role,
      attributes: { ...role.attributes, ...attributes },
      memberships: Array.isArray(memberOf) ? memberOf.map(membershipIn) : role.memberships,
      ...(password !== undefined && { password: isSame ? 'same' : 'another' }),
    };
    return { ...state, role: after };
  },
  diff: (state, want, pending) => requirePrimary(state.isStandby, changesOf(state, want, pending)),
  warnings: (_, { name, password }) =>
    password !== undefined && secret(password).matches(/^(?:md5[\da-f]{32}$|SCRAM-SHA-256\$\d+:)/)
      ? [
          `the password of ${name} looks like a hash, but clients must send this very text: set the password in plain text`,
        ]
      : [],
  apply(want, _, { role, canReadPasswords, scramIterations }) {
    const { name, password, server } = want;
    if (want.state === 'absent') return removeRole(server, name);
    const { wanted, names, added, removed, isPasswordNew } = differences(role ?? NEW_ROLE, want);
    const scriptWith = (verifier?: Secret) =>
      psqlWithEither(server, ownPassword(want), [
        (!role || names.length > 0) &&
          `${role ? 'ALTER' : 'CREATE'} ROLE ${identifier(name)} ${clausesOf(wanted, names)};`,
        ...(verifier ? setPassword(name, verifier, !canReadPasswords) : []),
        ...changeMemberships(name, added, removed),
      ]);
    if (password === undefined || !isPasswordNew) return scriptWith();
    const verifier = (salt?: Buffer) => secret(literal(verifierOf(secret(password), scramIterations, salt)));
    return { script: scriptWith(verifier()), identity: scriptWith(verifier(Buffer.alloc(16))) };
  },
  undo(want, { role, canReadPasswords }) {
    if (!role || want.state === 'absent') return { isPartial: true };
    const { isPasswordNew } = differences(role, want);
    // The stored scripts would log in with the old password.
    if (isPasswordNew && ownPassword(want)) return { isPartial: true };
    const isPartial = isPasswordNew && !canReadPasswords;
    return storedUndo(want.server, { values: restorables(role, want, canReadPasswords), isPartial });
  },
  removal: (want) => roleRemoval(want, postgresRole),
};

/**
 * Manages a role of a PostgreSQL server, with its attributes, password and memberships.
 * @example postgresRole({ name: 'ann', login: true, memberOf: ['pg_monitor'] })
 */
export const postgresRole = defineTask(roleType);
