import {
  type Change,
  defineTask,
  type FactTaskType,
  lines,
  type Pending,
  sh,
  type Task,
  type WithUndefined,
  type WrittenTaskOptions,
} from '../../index.ts';
import { databaseFact, EXTENSIONS, requireKnownContents, requirePrimary } from './catalog.ts';
import { hasRows, type SqlChange, withJointChanges } from './joint-changes.ts';
import { withMembership } from './membership.ts';
import { neverPruned } from './never-pruned.ts';
import { canActAsAll } from './rights.ts';
import { requireSchema, schemaIn } from './schema-catalog.ts';
import {
  definePg,
  locationOf,
  type PostgresServer,
  PROGRAMS,
  printSql,
  psql,
  SERVER,
  STATE,
  TEXT,
  validateServer,
} from './server.ts';
import { identifier, literal, type Sql, validateNames } from './sql.ts';

/** An extension in a PostgreSQL database. Its files must be installed on the server. */
export interface PostgresExtensionWant {
  /** The name of the extension. */
  readonly name: string;
  /** The database that has the extension. */
  readonly database: string;
  /** `'absent'` drops the extension with its own tables. It fails if other objects depend on it. Default: `'present'`. */
  readonly state?: 'present' | 'absent' | undefined;
  /** The version to install, or to update to. Without it, an installed extension keeps its version. */
  readonly version?: string | undefined;
  /** The schema of its objects. Without it, a new extension uses its own schema or `public`. */
  readonly schema?: string | undefined;
  /** Also creates the extensions that it requires. */
  readonly cascade?: boolean | undefined;
  /** The server and its administrator. Default: the local socket, as `postgres`. */
  readonly server?: PostgresServer | undefined;
}

interface State {
  readonly extension: { readonly version: string; readonly schema: string } | undefined;
  readonly hasDatabase: boolean;
  readonly hasSchema: boolean;
  readonly isAvailable: boolean;
  readonly isStandby: boolean;
  readonly isSuperuser: boolean;
}

function changesOf(
  state: State,
  want: PostgresExtensionWant,
  pending: readonly Pending[],
): readonly Change[] {
  const { extension } = state;
  if (want.state === 'absent') return extension ? [{ what: 'extension', from: 'present', to: 'absent' }] : [];
  requireKnownContents(want.database, state.hasDatabase, want.server, pending);
  if (want.schema !== undefined) requireSchema(want.schema, state.hasSchema, want, pending);
  if (!extension && !state.isAvailable)
    throw new Error(`the server has no files of the extension ${want.name}: install its package`);
  const differing = (['version', 'schema'] as const).filter(
    (key) => want[key] !== undefined && want[key] !== extension?.[key],
  );
  return [
    ...(extension ? [] : [{ what: 'extension', from: 'absent', to: 'present' }]),
    ...differing.map((what) => ({ what, from: extension?.[what], to: want[what] })),
  ];
}

function statementsOf(
  { name, state, version, schema, cascade }: PostgresExtensionWant,
  extension: State['extension'],
): Sql {
  const object = `EXTENSION ${identifier(name)}`;
  if (state === 'absent') return [`DROP ${object};`];
  if (extension)
    return [
      version !== undefined && `ALTER ${object} UPDATE TO ${literal(version)};`,
      schema !== undefined &&
        schema !== extension.schema &&
        `ALTER ${object} SET SCHEMA ${identifier(schema)};`,
    ];
  return [
    `SET LOCAL search_path = public; CREATE ${object}`,
    schema !== undefined && `SCHEMA ${identifier(schema)}`,
    version !== undefined && `VERSION ${literal(version)}`,
    cascade ? 'CASCADE;' : ';',
    'SET LOCAL search_path = pg_catalog, pg_temp;',
  ];
}

/** TimescaleDB needs a new session. */
function jointChange(want: PostgresExtensionWant, { extension, isSuperuser }: State): SqlChange | undefined {
  const { name, database, version, schema, server } = want;
  if (!isSuperuser || name === 'timescaledb') return undefined;
  const row = `${EXTENSIONS} WHERE extname = ${literal(name)}`;
  return {
    server,
    database,
    found: hasRows(row, extension ? [extension] : []),
    sql: statementsOf(want, extension),
    left: hasRows(row, want.state === 'absent' ? [] : [{ version, schema }]),
  };
}

const idOf = ({ name, database, server }: PostgresExtensionWant) =>
  `${name} in ${database}${locationOf(server)}`;

const extensionType: FactTaskType<PostgresExtensionWant, State> = {
  name: 'postgresExtension',
  argumentSchema: {
    type: 'object',
    required: ['name', 'database'],
    properties: {
      name: TEXT,
      database: TEXT,
      state: STATE,
      version: TEXT,
      schema: TEXT,
      cascade: { type: 'boolean' },
      server: SERVER,
    },
  },
  validate({ name, database, version, schema, cascade, state, server }) {
    validateServer(server);
    validateNames({ name, database, version, schema });
    if (cascade && state === 'absent') throw new Error('cascade never drops dependent objects: remove it');
  },
  title: (want) => `PostgreSQL extension ${idOf(want)}${want.state === 'absent' ? ' absent' : ''}`,
  programs: () => PROGRAMS,
  resources: (want) => [
    {
      kind: 'PostgreSQL extension',
      id: idOf(want),
      state: {
        exists: want.state !== 'absent',
        version: want.version,
        schema: want.schema,
        database: want.database,
      },
    },
  ],
  fact: ({ name, database, schema = '', server }) =>
    databaseFact(
      server,
      database,
      ({ isConnected, extensions, availableExtensions, isStandby, schemas, version, ...rights }) => ({
        // A new database has only plpgsql.
        extension: extensions.find((each) => each.name === name && (isConnected || name === 'plpgsql')),
        hasDatabase: isConnected,
        hasSchema: schemaIn({ isConnected, schemas, version }, schema) !== undefined,
        isAvailable: availableExtensions.includes(name),
        isStandby,
        isSuperuser: canActAsAll(rights),
      }),
    ),
  diff: (state, want, pending) => requirePrimary(state.isStandby, changesOf(state, want, pending)),
  apply(want, _, { extension }) {
    const { name, database, server } = want;
    const sql = statementsOf(want, extension);
    // TimescaleDB refuses an update after any other statement of the session.
    if (name === 'timescaledb' && extension && want.state !== 'absent')
      return lines(definePg(server), sh`${printSql(sql)} | pg_alone ${database}`);
    const owners = `SELECT datdba FROM pg_database WHERE datname = current_database()
      UNION SELECT extowner FROM pg_extension WHERE extname = ${literal(name)}
      UNION SELECT nspowner FROM pg_namespace WHERE nspname = ${literal(want.schema ?? 'public')}`;
    return psql(server, withMembership({ oids: owners }, sql), database);
  },
};

const extensionTask = defineTask(withJointChanges(extensionType, jointChange));

/**
 * Manages an extension in a PostgreSQL database. `pruned` never drops it.
 * @example postgresExtension({ name: 'pg_trgm', database: 'shop' })
 */
export function postgresExtension(
  want: PostgresExtensionWant,
  options?: WithUndefined<WrittenTaskOptions>,
): Task {
  return neverPruned(extensionTask(want, options));
}
