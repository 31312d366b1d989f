// Turns names and values into SQL.
import type { Secret } from '../../index.ts';

/** Statements and commands of psql, each on its own line. `false` and `undefined` are left out. */
export type Sql = readonly (string | Secret | false | undefined)[];

export const START = 'BEGIN ISOLATION LEVEL READ COMMITTED';

/**
 * Settings that end with the transaction, because a pooler passes the session on to other clients. A fixed search path keeps the
 * objects of a database's users out of the administrator's statements. A default role is dropped unless it is the
 * administrator's own setting.
 */
export const LOCAL_SETTINGS = String.raw`SET LOCAL search_path = pg_catalog, pg_temp; SET LOCAL client_min_messages = warning;
SELECT 'SET LOCAL ROLE NONE' WHERE current_user <> session_user AND NOT EXISTS (
  SELECT FROM pg_db_role_setting, unnest(setconfig) each WHERE pg_get_userbyid(setrole) = session_user AND each = 'role=' || current_user) \gexec`;

const NO_TIMEOUTS = 'SET LOCAL statement_timeout = 0; SET LOCAL idle_in_transaction_session_timeout = 0';

/**
 * Starts a transaction that works despite short timeouts and `default_transaction_read_only`, so that a task can correct them. A
 * standby rejects `READ WRITE`.
 */
export const BEGIN = String.raw`${START}; ${NO_TIMEOUTS};
SELECT 'COMMIT', '${START} READ WRITE; ${NO_TIMEOUTS}'
  WHERE pg_catalog.current_setting('transaction_read_only')::pg_catalog.bool AND NOT pg_catalog.pg_is_in_recovery() \gexec
${LOCAL_SETTINGS}`;

/** Keeps the transaction's further statements out of the server's log and statistics, which needs a superuser. */
export const NO_LOG = `SELECT count(set_config(name, value, true)) FROM (VALUES ('log_statement', 'none'), ('log_min_messages', 'panic'),
  ('log_min_error_statement', 'panic'), ('log_min_duration_statement', '-1'), ('log_min_duration_sample', '-1'),
  ('track_activities', 'off'), ('pg_stat_statements.track', 'none')) AS each (name, value)
  WHERE current_setting('is_superuser')::bool AND current_setting(name, true) IS NOT NULL \\gset`;

/** Commits, runs statements that must stand alone, and starts the next transaction. */
export function outsideTransaction(...statements: Sql): Sql {
  return ['COMMIT;', ...statements, BEGIN];
}

/** The server would cut a longer name without an error. */
const MAX_NAME_BYTES = 63;

export function identifier(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

/** It has the same meaning with every value of `standard_conforming_strings`. */
export function literal(text: string): string {
  return `E'${text.replaceAll(/['\\]/g, '$&$&')}'`;
}

/** Runs a block of PL/pgSQL that may raise an error, which psql then prints without its context. */
export function raising(block: string): Sql {
  return ['\\set VERBOSITY terse', `DO ${literal(block)};`];
}

/** An expression for the OID of a role, which is null if the role does not exist. */
export function roleOid(name: string): string {
  return `(SELECT oid FROM pg_roles WHERE rolname = ${literal(name)})`;
}

/** @param names by argument @throws Error for a name that PostgreSQL can't store */
export function validateNames(names: Readonly<Record<string, string | readonly string[] | undefined>>): void {
  for (const [argument, given = []] of Object.entries(names))
    for (const name of [given].flat())
      if (name === '' || name.includes('\0') || Buffer.byteLength(name) > MAX_NAME_BYTES)
        throw new Error(
          `${argument} ${JSON.stringify(name)} is not a name in PostgreSQL: use 1 to ${MAX_NAME_BYTES} bytes, and no NUL character`,
        );
}
