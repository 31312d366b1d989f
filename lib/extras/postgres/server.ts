// How a script reaches a server.
import {
  lines,
  type Program,
  type Schema,
  type Script,
  type Secret,
  secret,
  sh,
  type Undo,
} from '../../index.ts';
import { BEGIN, type Sql, validateNames } from './sql.ts';

/** A PostgreSQL server, as the task's host reaches it. Environment variables such as `PGHOST` and `PGSERVICE` are ignored. */
export interface PostgresServer {
  /** A host name, an address or the directory of a socket. Default: the local socket. */
  readonly host?: string | undefined;
  /** The port, which also selects one of several local sockets. Default: the port that `psql` uses. */
  readonly port?: number | undefined;
  /** The administrator's role. On a socket, root connects to the role `postgres` as the system user `postgres`. Default: `postgres`. */
  readonly user?: string | undefined;
  /** The administrator's password. Hosts do not store it, so `undo` and `pruned` need `passwordFile` instead. */
  readonly password?: string | Secret | undefined;
  /** A file on the host with the administrator's password, in the format of `.pgpass`. */
  readonly passwordFile?: string | undefined;
  /** Whether the connection needs TLS, and how the certificate is verified. Default: `'prefer'`. */
  readonly sslMode?: 'disable' | 'allow' | 'prefer' | 'require' | 'verify-ca' | 'verify-full' | undefined;
  /** A file on the host with the certificates of the trusted authorities. */
  readonly sslRootCert?: string | undefined;
  /** A file on the host with the administrator's client certificate. */
  readonly sslCert?: string | undefined;
  /** A file on the host with the key of that certificate. */
  readonly sslKey?: string | undefined;
  /** The database to connect to for roles, databases and settings. Default: `postgres`. */
  readonly database?: string | undefined;
}

export const TEXT = { type: 'string' } as const;
export const STATE = { type: 'string', enum: ['present', 'absent'] } as const;
export const SERVER: Schema = {
  type: 'object',
  additionalProperties: false,
  properties: {
    host: { type: 'string', minLength: 1 },
    port: { type: 'integer', minimum: 1, maximum: 65535 },
    user: TEXT,
    password: { type: 'string', format: 'secret' },
    passwordFile: TEXT,
    sslMode: { type: 'string', enum: ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'] },
    sslRootCert: TEXT,
    sslCert: TEXT,
    sslKey: TEXT,
    database: TEXT,
  },
};

export const PROGRAMS: readonly Program[] = [{ name: 'psql', from: 'postgresql-client' }];
/** The exit code of psql if it can't connect. */
export const NO_CONNECTION = 2;

/** After a failed login, as to a database that does not exist yet, PgBouncer makes clients wait for 15 seconds. */
const CONNECT_SECONDS = 20;
/** libpq ranks a service file above the variables that name the server. */
export const UNSET_VARIABLES = sh`eval "$(env | sed -n 's/^\(PG[A-Z_]*\)=.*/unset \1/p')"`;
const PSQL = sh`exec psql --no-psqlrc --no-password --quiet --no-align --tuples-only --set ON_ERROR_STOP=1`;

/** @throws Error for arguments that contradict each other */
export function validateServer({ user, database, password, passwordFile }: PostgresServer = {}): void {
  validateNames({ 'server.user': user, 'server.database': database });
  if (password === undefined) return;
  if (passwordFile !== undefined) throw new Error('server has both password and passwordFile: remove one');
  if (secret(password).matches(/[\0\r\n]/))
    throw new Error("server.password has a line break or a NUL character, which psql can't read: remove it");
}

/** Tells the resources of several servers apart, in titles and ids. */
export function locationOf({ host, port }: PostgresServer = {}): string {
  if (host === undefined) return port === undefined ? '' : ` at port ${port}`;
  return ` at ${host}${port === undefined ? '' : `:${port}`}`;
}

/** Whether the administrator logs in as the system user `postgres`. */
export function isPeer({
  host = '/',
  user = 'postgres',
  password,
  passwordFile,
}: PostgresServer = {}): boolean {
  return user === 'postgres' && (password ?? passwordFile) === undefined && host.startsWith('/');
}

/** Defines the shell functions `pg [DATABASE]`, which runs the SQL on its standard input in a transaction, and `pg_alone`, which adds nothing to it. */
export function definePg(server: PostgresServer = {}): Script {
  const { host, port, user = 'postgres', password, passwordFile, database = 'postgres' } = server;
  const variables = {
    PGHOST: host,
    PGPORT: port,
    PGUSER: user,
    PGPASSFILE: passwordFile,
    PGSSLMODE: server.sslMode,
    PGSSLROOTCERT: server.sslRootCert,
    PGSSLCERT: server.sslCert,
    PGSSLKEY: server.sslKey,
  };
  const run = lines(
    isPeer(server) &&
      sh`if [ "$(id -u)" = 0 ] && id postgres >/dev/null 2>&1; then
  exec "$(command -v runuser || echo su)" -s /bin/sh -c ${PSQL.quoted()} postgres
fi`,
    PSQL,
  );
  // As an argument, a database's name could be an option or a connection string.
  const body = lines(
    UNSET_VARIABLES,
    sh`cd /; PGDATABASE=${database}`,
    sh`export PGDATABASE="\${1-$PGDATABASE}" PGCLIENTENCODING=UTF8 PGCONNECT_TIMEOUT=${CONNECT_SECONDS} PGAPPNAME=ts-play`,
    ...Object.entries(variables).map(([name, value]) => value !== undefined && sh`export ${name}=${value}`),
    password !== undefined && unlinkedPasswordFile(secret(password)),
    run,
  );
  return lines(
    sh`pg_alone() (`,
    body,
    sh`)`,
    sh`pg() { { printf '%s\n' ${BEGIN}; cat; printf '\n;COMMIT;\n'; } | pg_alone "$@"; }`,
  );
}

/** The file has no name when the password is written, so nothing is left after a kill. */
function unlinkedPasswordFile(password: Secret): Script {
  return sh`file=$(mktemp -p /dev/shm 2>/dev/null || mktemp) || exit
exec 7>"$file"; rm "$file"
printf '%s\n' ${password} | sed 's/[\\:]/\\&/g; s/^/*:*:*:*:/' >&7
export PGPASSFILE=/dev/fd/7`;
}

/** Prints SQL, for a pipe to `pg`. */
export function printSql(sql: Sql): Script {
  return sh`printf '%s\n' ${sql.flatMap((line) => line || [])}`;
}

/** A script that runs SQL in a transaction, and stops at the first error. */
export function psql(server: PostgresServer | undefined, sql: Sql, database?: string): Script {
  return lines(definePg(server), sh`${printSql(sql)} | pg ${database === undefined ? [] : [database]}`);
}

/** As {@link psql}, but with another password of the administrator if the server's own one no longer logs in. */
export function psqlWithEither(
  server: PostgresServer | undefined,
  password: Secret | undefined,
  sql: Sql,
): Script {
  if (password === undefined) return psql(server, sql);
  return sh`if { ${psql(server, [])}; } 2>/dev/null; then
${psql(server, sql)}
else
${psql({ ...server, password, passwordFile: undefined }, sql)}
fi`;
}

/** Hosts store the scripts of a rollback, so these must not contain the administrator's password. */
export function storedUndo(server: PostgresServer | undefined, undo: Undo): Undo {
  return server?.password === undefined ? undo : { isPartial: true };
}

/** Lets `pruned` recognize a resource at another address of its server, or on a promoted standby. */
export function identityOf(server: PostgresServer | undefined, localId: string) {
  return { localId, identify: psql(server, ['SELECT system_identifier FROM pg_control_system();']) };
}

/** As {@link storedUndo}, for the script of a removal. @throws Error if it would contain the password */
export function storedRemoval(server: PostgresServer | undefined, script: Script): Script {
  if (server?.password === undefined) return script;
  throw new Error(
    "pruned would store the administrator's password on the host: replace server.password with server.passwordFile, or write unpruned(task)",
  );
}
