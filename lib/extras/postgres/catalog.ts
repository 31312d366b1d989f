// Reads a server's catalog. The tasks of a server share one script, and so do those of a database, so the engine runs it once.
import {
  type Change,
  type Fact,
  type Pending,
  predicted,
  type Reply,
  type Script,
  type Secret,
  sh,
} from '../../index.ts';
import { type Acl, aclSummary, DATABASE_ACLS, SCHEMA_ACLS } from './acl.ts';
import { CAN_ACT_AS } from './membership.ts';
import { LARGE_OBJECTS } from './password.ts';
import { PRINT_RECORDS } from './password-records.ts';
import { DATABASE_CREATOR, type Rights, UNAVAILABLE_ROLES } from './rights.ts';
import { LISTS_QUERY } from './role-lists.ts';
import { ATTRIBUTES, type Attributes, MEMBERSHIPS, type Membership, OWNED } from './role-sql.ts';
import { SCHEMAS, type SchemaRow } from './schema-catalog.ts';
import { locationOf, NO_CONNECTION, type PostgresServer, printSql, psql, psqlWithEither } from './server.ts';
import type { Sql } from './sql.ts';

/** What every query reports. */
export interface Catalog extends Rights {
  readonly version: number;
  readonly isStandby: boolean;
  readonly acls: readonly Acl[];
  /** What `ALL` means in this version, by the letter that `acldefault` takes. */
  readonly allPrivileges: Readonly<Record<string, readonly string[]>>;
  readonly roleNames: readonly string[];
  readonly databases: readonly DatabaseRow[];
}

export interface DatabaseRow {
  readonly name: string;
  readonly owner: string;
  readonly encoding: string;
  readonly collate: string;
  readonly ctype: string;
  /** The locale of ICU or of the built-in provider, which overrides `collate` and `ctype`. */
  readonly providerLocale: string | null;
  readonly connectionLimit: number;
}

interface RoleRow {
  readonly name: string;
  readonly attributes: Required<Attributes>;
  readonly memberships: readonly Membership[];
  readonly isOwner: boolean;
}

export interface ServerCatalog extends Catalog {
  readonly administrator: {
    readonly name: string;
    readonly isSuperuser: boolean;
    readonly actsAs: readonly string[];
    /** The role that has logged in, which differs from `name` if it has a default role. */
    readonly login: string;
    /** The roles whose privileges it has, or can get from `withMembership`. */
    readonly canActAs: readonly string[];
  };
  readonly roles: readonly RoleRow[];
  readonly encodings: readonly string[];
  readonly canReadPasswords: boolean;
  readonly scramIterations: number;
  readonly verifiers: readonly { readonly name: string; readonly verifier: string | null }[];
  readonly largeObjects: readonly { readonly name: string | null; readonly verifier: string }[];
  /** The verifiers that the host has recorded, by `recordName`. */
  readonly records: Readonly<Record<string, string>>;
  /** Only for an administrator who can't read passwords. */
  readonly systemId?: string;
  readonly firstSuperuser: string;
}

export interface DatabaseCatalog extends Catalog {
  /** If false, the administrator's database has answered instead. */
  readonly isConnected: boolean;
  readonly extensions: readonly {
    readonly name: string;
    readonly version: string;
    readonly schema: string;
  }[];
  readonly availableExtensions: readonly string[];
  readonly schemas: readonly SchemaRow[];
  /** The owner of the database, if the administrator can't create schemas without it. */
  readonly creator: string | null;
  /** The databases on which the administrator lacks CONNECT. */
  readonly closed: readonly string[];
}

/** An expression for the rows of a query, as a JSON list. */
export function rowsOf(query: string): string {
  return `(SELECT coalesce(jsonb_agg(each), '[]') FROM (${query}) each)`;
}

/** A query for {@link DatabaseRow}. */
export const DATABASES = `SELECT datname AS name, pg_get_userbyid(datdba) AS owner, pg_encoding_to_char(encoding) AS encoding,
    datcollate AS "collate", datctype AS ctype, datconnlimit AS "connectionLimit",
    coalesce(to_jsonb(d) ->> 'datlocale', to_jsonb(d) ->> 'daticulocale') AS "providerLocale" FROM pg_database d`;

const COMMON = `SELECT jsonb_build_object(
  'version', current_setting('server_version_num')::int / 10000,
  'isStandby', pg_is_in_recovery(),
  'allPrivileges', (SELECT jsonb_object_agg(kind, ARRAY(
    SELECT DISTINCT privilege_type FROM aclexplode(acldefault(kind::"char", 10)) ORDER BY 1)) FROM unnest('{d,n,r,s,f}'::text[]) kind),
  'currentUser', current_user,
  'unavailableRoles', ${UNAVAILABLE_ROLES},
  'roleNames', ARRAY(SELECT rolname FROM pg_roles),
  'databases', ${rowsOf(DATABASES)});`;

const SERVER_QUERY = [
  COMMON,
  ...LISTS_QUERY,
  `SELECT jsonb_build_object(
  'administrator', jsonb_build_object('name', current_user, 'isSuperuser', current_setting('is_superuser')::bool,
    'login', session_user, 'canActAs', ARRAY(SELECT rolname FROM pg_roles r WHERE ${CAN_ACT_AS}),
    'actsAs', ARRAY(SELECT rolname FROM pg_roles WHERE pg_has_role(oid, 'USAGE'))),
  'roles', ${rowsOf(`SELECT rolname AS name, ${ATTRIBUTES} AS attributes, ${rowsOf(MEMBERSHIPS)} AS memberships,
    EXISTS (${OWNED}) AS "isOwner" FROM pg_roles r`)},
  'encodings', ARRAY(SELECT pg_encoding_to_char(n) FROM generate_series(0, 63) n WHERE pg_encoding_to_char(n) <> ''),
  'firstSuperuser', pg_get_userbyid(10), 'largeObjects', ${rowsOf(LARGE_OBJECTS)},
  'scramIterations', coalesce(current_setting('scram_iterations', true)::int, 4096),
  'acls', ${rowsOf(aclSummary(DATABASE_ACLS))});`,
  `SELECT has_table_privilege('pg_authid', 'SELECT') AS readable \\gset`,
  '\\if :readable',
  `SELECT jsonb_build_object('canReadPasswords', true, 'verifiers', ${rowsOf('SELECT rolname AS name, rolpassword AS verifier FROM pg_authid')});`,
  '\\else',
  // LISTS_QUERY has set the variable. It is empty if the administrator may not read the system identifier.
  `SELECT jsonb_build_object('canReadPasswords', false, 'verifiers', '[]'::jsonb, 'systemId', split_part(:'instance', '/', 1));`,
  '\\endif',
];

export const EXTENSIONS = `SELECT extname AS name, extversion AS version, nspname AS schema
    FROM pg_extension JOIN pg_namespace n ON n.oid = extnamespace`;

const DATABASE_QUERY = [
  COMMON,
  `SELECT jsonb_build_object(
  'isConnected', true,
  'extensions', ${rowsOf(EXTENSIONS)},
  'schemas', ${rowsOf(SCHEMAS)},
  'creator', pg_get_userbyid((${DATABASE_CREATOR})),
  'closed', ARRAY(SELECT datname FROM pg_database WHERE NOT has_database_privilege(oid, 'CONNECT')),
  'availableExtensions', ARRAY(SELECT name FROM pg_available_extensions),
  'acls', ${rowsOf(aclSummary(SCHEMA_ACLS))});`,
];

/** Many tasks get the same reply, which is parsed once. */
let last: { readonly stdout: string; readonly catalog: unknown } | undefined;

/** A fact whose script prints lines of JSON objects. `select` takes the task's part, so that a plan depends on no other. */
export function catalogFact<Parsed, State>(
  server: PostgresServer | undefined,
  script: Script,
  select: (catalog: Parsed, reply: Reply) => State,
): Fact<State> {
  return {
    name: `catalog of PostgreSQL${locationOf(server)}`,
    script,
    isPrivate: true,
    exitCodes: [1, NO_CONNECTION, 3],
    parse(reply) {
      if (reply.code !== 0) {
        const cause = reply.stderr.includes('Is the server running') ? ', because no server answers' : '';
        throw new Error(`can't read the catalog of PostgreSQL${locationOf(server)}${cause}: ${reply.stderr}`);
      }
      const { stdout } = reply;
      if (last?.stdout !== stdout)
        last = { stdout, catalog: Object.assign({}, ...stdout.split('\n').map((line) => JSON.parse(line))) };
      return select(last.catalog as Parsed, reply);
    },
  };
}

/** The script of {@link serverFact}. @param more further queries for the same connection */
export function serverScript(
  server: PostgresServer | undefined,
  newPassword?: Secret,
  more: Sql = [],
): Script {
  return sh`{ ${psqlWithEither(server, newPassword, [...SERVER_QUERY, ...more])}; } || exit
${PRINT_RECORDS}`;
}

/** Reads the roles and databases of a server. @param newPassword the one that the task gives the administrator */
export function serverFact<State>(
  server: PostgresServer | undefined,
  select: (catalog: ServerCatalog) => State,
  newPassword?: Secret,
): Fact<State> {
  return catalogFact(server, serverScript(server, newPassword), select);
}

/**
 * Reads one database. Without a connection, the server's list of databases tells whether it is missing.
 * @param more queries for further properties, which are too slow or too long for the shared script
 */
export function databaseFact<State>(
  server: PostgresServer | undefined,
  database: string,
  select: (catalog: DatabaseCatalog) => State,
  more: Sql = [],
): Fact<State> {
  const script = sh`${psql(server, [...DATABASE_QUERY, ...more], database)}
code=$?
[ "$code" = ${NO_CONNECTION} ] || exit "$code"
${printSql(DATABASE_QUERY)} | pg 2>/dev/null && echo '{"isConnected": false}'`;
  return catalogFact(server, script, (catalog: DatabaseCatalog, { stderr }) => {
    if (!catalog.isConnected && catalog.closed.includes(database)) {
      const [role, name] = [catalog.currentUser, database].map((each) => JSON.stringify(each));
      throw new Error(
        `the administrator can't connect to the database ${database}: add postgresPrivileges({ role: ${role}, database: ${name}, objects: 'database', privileges: ['CONNECT'], server }) before this task`,
      );
    }
    if (!catalog.isConnected && catalog.databases.some(({ name }) => name === database))
      throw new Error(`can't connect to the database ${database}: ${stderr}`);
    return select(catalog);
  });
}

/** The kind and id of a role or database as a resource. */
export function resourceOf(
  what: 'role' | 'database',
  name: string,
  server: PostgresServer | undefined,
): { kind: string; id: string } {
  return { kind: `PostgreSQL ${what}`, id: `${name}${locationOf(server)}` };
}

/** @throws Error unless the role or database exists, or check mode predicts that */
export function requireExisting(
  what: 'role' | 'database',
  name: string,
  exists: boolean,
  server: PostgresServer | undefined,
  pending: readonly Pending[],
): void {
  const { kind, id } = resourceOf(what, name, server);
  if (predicted(pending, kind, id)?.['exists'] ?? exists) return;
  const task = what === 'role' ? 'postgresRole' : 'postgresDatabase';
  throw new Error(
    `PostgreSQL has no ${what} ${id}: add ${task}({ name: ${JSON.stringify(name)} }) before it`,
  );
}

/** @returns the changes @throws Error if the server can't make them */
export function requirePrimary(isStandby: boolean, changes: readonly Change[]): readonly Change[] {
  if (!isStandby || changes.length === 0) return changes;
  throw new Error(
    `the server is a standby, so it can't change ${changes.map(({ what }) => what).join(', ')}: run the task on the primary`,
  );
}

/** @throws Error unless the database exists, or check mode knows what it would contain */
export function requireKnownContents(
  name: string,
  exists: boolean,
  server: PostgresServer | undefined,
  pending: readonly Pending[],
): void {
  requireExisting('database', name, exists, server, pending);
  const { kind, id } = resourceOf('database', name, server);
  const template = predicted(pending, kind, id)?.['template'] ?? 'template1';
  if (!exists && template !== 'template0' && template !== 'template1')
    throw new Error(`the database ${name} gets its contents from ${template}`);
}
