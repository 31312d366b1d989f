import {
  type Change,
  defineTask,
  type FactTaskType,
  lines,
  type Pending,
  predicted,
  type Script,
  sh,
  type Task,
  type WithUndefined,
  type WrittenTaskOptions,
} from '../../index.ts';
import {
  type Access,
  accessIn,
  keepingAccess,
  keptAccess,
  predictAccess,
  withOwner,
} from './administrator-access.ts';
import {
  DATABASES,
  type DatabaseRow,
  requireExisting,
  requirePrimary,
  resourceOf,
  serverFact,
} from './catalog.ts';
import { asOwner, ownersOf } from './database-owner.ts';
import { hasRows, type SqlChange, withJointChanges } from './joint-changes.ts';
import { membershipSteps, withMembership } from './membership.ts';
import { neverPruned } from './never-pruned.ts';
import { printGrants } from './privileges-sql.ts';
import {
  definePg,
  locationOf,
  type PostgresServer,
  PROGRAMS,
  printSql,
  psql,
  SERVER,
  STATE,
  storedUndo,
  TEXT,
  validateServer,
} from './server.ts';
import { identifier, literal, outsideTransaction, type Sql, validateNames } from './sql.ts';
import { readOf } from './undo-reads.ts';

/** A database of a PostgreSQL server. A property that the task omits stays as it is. */
export interface PostgresDatabaseWant {
  /** The name of the database. */
  readonly name: string;
  /** `'absent'` drops the database with all its data. It fails while clients are connected. Default: `'present'`. */
  readonly state?: 'present' | 'absent' | undefined;
  /** The role that owns the database. */
  readonly owner?: string | undefined;
  /** The character set, such as `'UTF8'`. The task fails if an existing database has another. */
  readonly encoding?: string | undefined;
  /** `LC_COLLATE` and `LC_CTYPE`, such as `'C.UTF-8'`. A new database then does not use ICU. The task fails if an existing database has another locale. */
  readonly locale?: string | undefined;
  /** The database that a new one is copied from. Default: `template0` with `encoding` or `locale`, otherwise `template1`. */
  readonly template?: string | undefined;
  /** The most concurrent connections, or -1 for no limit. */
  readonly connectionLimit?: number | undefined;
  /** The server and its administrator. Default: the local socket, as `postgres`. */
  readonly server?: PostgresServer | undefined;
}

type Database = Partial<DatabaseRow>;

interface State {
  readonly database: Database | undefined;
  readonly hasOwner: boolean;
  readonly hasTemplate: boolean;
  /** The present or wanted owner whose privileges the administrator can't get. */
  readonly foreignOwner: string | undefined;
  readonly access: Access | undefined;
  readonly isSuperuser: boolean;
  readonly version: number;
  readonly encodings: readonly string[];
  readonly isStandby: boolean;
}

/** The connection limit that marks a database whose removal was interrupted. */
const INVALID = -2;

/** `en_US.UTF-8` is the same as `en_US.utf8`, and `POSIX` as `C`. */
function normalized(name: string): string {
  return name
    .toLowerCase()
    .replaceAll(/[-_]/g, '')
    .replace(/^posix$/, 'c');
}

function requireSameText(database: Database, { name, encoding, locale }: PostgresDatabaseWant): void {
  const { providerLocale } = database;
  // ICU's en-US is the equivalent of en_US.UTF-8.
  const isEquivalent = normalized(providerLocale ?? '') === normalized(locale?.replace(/\..*/, '') ?? '');
  const properties = [
    ['locale', isEquivalent ? undefined : (providerLocale ?? undefined), locale],
    ['encoding', database.encoding, encoding],
    ['locale', database.collate, locale],
    ['locale', database.ctype, locale],
  ];
  for (const [what, now, wanted] of properties)
    if (now !== undefined && wanted !== undefined && normalized(now) !== normalized(wanted))
      throw new Error(
        `the database ${name} has the ${what} ${now}, which can't change to ${wanted}: correct ${what}, or restore a dump into a new database`,
      );
}

function keptAccessOf({ access }: State, { owner }: PostgresDatabaseWant): readonly Change[] {
  return access && owner !== undefined ? keptAccess(access, withOwner(access, owner)) : [];
}

function changesOf(state: State, want: PostgresDatabaseWant, pending: readonly Pending[]): readonly Change[] {
  const { database, encodings } = state;
  const { name, owner, encoding, template, server } = want;
  if (want.state === 'absent') return database ? [{ what: 'database', from: 'present', to: 'absent' }] : [];
  if (encoding !== undefined && !encodings.map(normalized).includes(normalized(encoding)))
    throw new Error(`PostgreSQL has no encoding ${encoding}: write one of ${encodings.join(', ')}`);
  if (database?.connectionLimit === INVALID)
    throw new Error(`the removal of the database ${name} was interrupted: finish it with state: 'absent'`);
  if (database) requireSameText(database, want);
  else if (template !== undefined) requireExisting('database', template, state.hasTemplate, server, pending);
  if (owner !== undefined) requireExisting('role', owner, state.hasOwner, server, pending);
  const differing = (['owner', 'connectionLimit'] as const).filter(
    (key) => want[key] !== undefined && want[key] !== database?.[key],
  );
  const initial = (['encoding', 'locale', 'template'] as const).filter(
    (key) => !database && want[key] !== undefined,
  );
  return [
    ...(database ? [] : [{ what: 'database', from: 'absent', to: 'present' }]),
    ...differing.map((what) => ({ what, from: database?.[what]?.toString(), to: String(want[what]) })),
    ...initial.map((what) => ({ what, to: want[what] })),
    ...keptAccessOf(state, want),
  ];
}

/** @returns the changes @throws Error if the administrator can't make them */
function requireOwnership(
  { foreignOwner }: State,
  name: string,
  changes: readonly Change[],
): readonly Change[] {
  if (foreignOwner === undefined || changes.length === 0) return changes;
  throw new Error(
    `the administrator can't act as ${foreignOwner}, the owner of the database ${name}: set server.user to a superuser, or grant that role to the administrator WITH ADMIN OPTION`,
  );
}

function alter(
  name: string,
  from: Database,
  { owner, connectionLimit }: Pick<PostgresDatabaseWant, 'owner' | 'connectionLimit'>,
): Sql {
  const start = `ALTER DATABASE ${identifier(name)}`;
  return [
    connectionLimit !== undefined &&
      connectionLimit !== from.connectionLimit &&
      `${start} CONNECTION LIMIT ${connectionLimit};`,
    owner !== undefined && owner !== from.owner && `${start} OWNER TO ${identifier(owner)};`,
  ];
}

function sourceOf({ encoding, locale, template }: PostgresDatabaseWant): string {
  return template ?? ((encoding ?? locale) === undefined ? 'template1' : 'template0');
}

function creationOf(want: PostgresDatabaseWant, { isSuperuser, version }: State): Sql {
  const { name, owner, encoding, locale, connectionLimit = -1 } = want;
  const source = sourceOf(want);
  return [
    `CREATE DATABASE ${identifier(name)} TEMPLATE ${identifier(source)} CONNECTION LIMIT ${connectionLimit}`,
    owner !== undefined && isSuperuser && `OWNER ${identifier(owner)}`,
    encoding !== undefined && `ENCODING ${literal(encoding)}`,
    locale !== undefined && `LOCALE ${literal(locale)}`,
    // Any other template decides on the provider.
    locale !== undefined && version >= 15 && source === 'template0' && 'LOCALE_PROVIDER libc',
    ';',
  ];
}

/** An administrator who is no superuser creates the database for itself, and then gives it away, as a rerun would. */
function create(want: PostgresDatabaseWant, state: State): Script {
  const { name, owner, server } = want;
  const statement = creationOf(want, state);
  if (state.isSuperuser) return psql(server, outsideTransaction(...statement));
  return lines(
    asOwner(server, sourceOf(want), statement, 'NOT datistemplate'),
    owner !== undefined && psql(server, withMembership([owner], alter(name, {}, { owner }))),
  );
}

/** The copy of another template may need the whole time limit. */
function jointChange(want: PostgresDatabaseWant, state: State): SqlChange | undefined {
  const { name, owner, encoding, locale, connectionLimit, server } = want;
  const { database } = state;
  if (want.state === 'absent' || !state.isSuperuser) return undefined;
  if (!database && !/^template[01]$/.test(sourceOf(want))) return undefined;
  const row = `SELECT * FROM (${DATABASES}) databases WHERE name = ${literal(name)}`;
  const is = (column: string, text: string | undefined) =>
    text === undefined ? '' : ` AND translate(lower(${column}), '-_', '') = ${literal(normalized(text))}`;
  const text = `${is('encoding', encoding)}${is('"collate"', locale)}${is('ctype', locale)}`;
  const provider = locale === undefined ? {} : { providerLocale: null };
  const wanted = {
    owner: owner ?? database?.owner,
    connectionLimit: connectionLimit ?? database?.connectionLimit,
  };
  return {
    server,
    found: hasRows(row, database ? [database] : []),
    sql: database ? alter(name, database, want) : outsideTransaction(...creationOf(want, state)),
    left: database
      ? hasRows(row, [{ ...database, ...wanted }])
      : hasRows(row + text, [{ ...provider, ...wanted }]),
    commits: !database,
  };
}

const databaseType: FactTaskType<PostgresDatabaseWant, State> = {
  name: 'postgresDatabase',
  argumentSchema: {
    type: 'object',
    required: ['name'],
    properties: {
      name: TEXT,
      state: STATE,
      owner: TEXT,
      encoding: TEXT,
      locale: TEXT,
      template: TEXT,
      connectionLimit: { type: 'integer', minimum: -1, maximum: 2 ** 31 - 1 },
      server: SERVER,
    },
  },
  validate({ name, owner, encoding, locale, template, server }) {
    validateServer(server);
    validateNames({ name, owner, encoding, locale, template });
  },
  title: ({ name, state, server }) =>
    `PostgreSQL database ${name}${locationOf(server)}${state === 'absent' ? ' absent' : ''}`,
  programs: () => PROGRAMS,
  resources: ({ name, state, owner, connectionLimit, template, server }) => [
    {
      ...resourceOf('database', name, server),
      state: state === 'absent' ? state : { exists: true, owner, connectionLimit, template },
    },
  ],
  leaves: ({ database }, want) =>
    database || want.state === 'absent'
      ? []
      : [{ ...resourceOf('database', want.name, want.server), state: { source: sourceOf(want) } }],
  fact: ({ name, state, owner, template, server }) =>
    serverFact(server, (catalog) => {
      const { databases, roleNames, administrator, encodings, isStandby, version } = catalog;
      const database = databases.find((each) => each.name === name);
      const owners = roleNames.filter(
        (each) => each === database?.owner || (each === owner && state !== 'absent'),
      );
      return {
        database,
        hasOwner: roleNames.includes(owner ?? ''),
        hasTemplate: databases.some((each) => each.name === template),
        foreignOwner: owners.find(
          (each) =>
            !administrator.canActAs.includes(each) &&
            !(each === database?.owner && administrator.actsAs.includes(each)),
        ),
        access: accessIn(catalog, name),
        isSuperuser: administrator.isSuperuser,
        version,
        encodings,
        isStandby,
      };
    }),
  predict(state, { name, server }, pending) {
    const { kind, id } = resourceOf('database', name, server);
    const { exists, ...properties } = predicted(pending, kind, id) ?? {};
    const access = state.access && predictAccess(state.access, name, server, pending);
    if (exists === undefined) return { ...state, access };
    return {
      ...state,
      access,
      database: exists ? { connectionLimit: -1, ...state.database, ...properties } : undefined,
    };
  },
  diff: (state, want, pending) =>
    requireOwnership(state, want.name, requirePrimary(state.isStandby, changesOf(state, want, pending))),
  apply(want, _, state) {
    const { name, owner, server } = want;
    if (want.state === 'absent') return asOwner(server, name, [`DROP DATABASE ${identifier(name)};`]);
    if (!state.database) return create(want, state);
    const sql = withMembership(ownersOf(name, owner), alter(name, state.database, want));
    return psql(server, keepingAccess(name, sql));
  },
  undo(want, state) {
    const { database, access } = state;
    const { name, owner, server } = want;
    if (!database || want.state === 'absent') return { isPartial: true };
    const isNewOwner = owner !== undefined && owner !== database.owner;
    const { grant, revoke } = membershipSteps(ownersOf(name, database.owner));
    const value = {
      name: `the owner and connection limit of the PostgreSQL database ${name}${locationOf(server)}`,
      ...readOf({ server }, [
        `SELECT '--', datdba, datconnlimit FROM pg_database WHERE datname = ${literal(name)};`,
        // The new owner's earlier grants would pass to the former owner.
        ...(isNewOwner ? printGrants({ kind: 'database', place: name, role: owner }) : []),
      ]),
      restore: lines(
        definePg(server),
        sh`{ ${printSql([...grant, ...alter(name, {}, database)])}; cat; ${printSql(revoke)}; } | pg`,
      ),
    };
    const isPartial = keptAccessOf(state, want).length > 0 && database.owner !== access?.login;
    return storedUndo(server, { values: [value], isPartial });
  },
};

const databaseTask = defineTask(withJointChanges(databaseType, jointChange));

/**
 * Manages a database of a PostgreSQL server. `pruned` never drops it.
 * @example postgresDatabase({ name: 'shop', owner: 'shop', encoding: 'UTF8' })
 */
export function postgresDatabase(
  want: PostgresDatabaseWant,
  options?: WithUndefined<WrittenTaskOptions>,
): Task {
  return neverPruned(databaseTask(want, options));
}
