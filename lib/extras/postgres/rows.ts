import type { Fact } from '../../index.ts';
import { locationOf, NO_CONNECTION, type PostgresServer, validateServer } from './server.ts';
import { validateNames } from './sql.ts';
import { type PostgresValue, requireUsed } from './statements.ts';
import { queryOf, reading, reasonOf, userScript } from './user-sql.ts';

/** A query for {@link postgresRows}. */
export interface PostgresQuery {
  /** The database to connect to. */
  readonly database: string;
  /** One query, which runs read-only. */
  readonly sql: string;
  /** The values of `$1`, `$2` and so on. */
  readonly values?: readonly PostgresValue[] | undefined;
  /** The role to act as. Default: the administrator. */
  readonly role?: string | undefined;
  /** The server and its administrator. Default: the local socket, as `postgres`. */
  readonly server?: PostgresServer | undefined;
}

function exactly(_: string, value: unknown, { source = '' }: { source?: string } = {}): unknown {
  if (typeof value !== 'number' || (Number.isSafeInteger(value) && /^-?\d+(?:\.0+)?$/.test(source)))
    return value;
  return String(value) === source.replace(/(\.\d*[1-9])0+$/, '$1') && !Number.isInteger(value)
    ? value
    : source;
}

/** A fact with the rows of a query, as in `to_json`. A number that JavaScript would round becomes text. */
export function postgresRows<Row = Readonly<Record<string, unknown>>>(
  given: PostgresQuery,
): Fact<readonly Row[]> {
  const { database, sql, values = [], role, server } = given;
  validateServer(server);
  validateNames({ database, role });
  const query = queryOf(sql, values, 'sql');
  requireUsed(values, [query]);
  const text = `SELECT coalesce(pg_catalog.json_agg(ts_play_rows.*), '[]') FROM (${query.text}) AS ts_play_rows`;
  return {
    name: `rows of ${database}${locationOf(server)}`,
    script: userScript(given, reading(given, { ...query, text })),
    isPrivate: true,
    fresh: true,
    exitCodes: [1, NO_CONNECTION, 3],
    parse({ code, stdout, stderr }) {
      if (code !== 0) throw new Error(`the query in ${database} has failed: ${reasonOf(stderr)}`);
      return JSON.parse(stdout, exactly);
    },
  };
}
