// The schemas of a database, now and as check mode predicts them.
import { type Pending, predicted } from '../../index.ts';
import { locationOf, type PostgresServer } from './server.ts';

export interface SchemaRow {
  readonly name: string;
  readonly owner: string;
  /** The description of an object in the schema, if it has any. */
  readonly content: string | null;
}

interface Place {
  readonly database: string;
  readonly server?: PostgresServer | undefined;
}

/** A query for {@link SchemaRow}. */
export const SCHEMAS = `SELECT nspname AS name, pg_get_userbyid(nspowner) AS owner,
  (SELECT pg_describe_object(classid, objid, 0) FROM (SELECT classid, objid FROM pg_depend
    WHERE refclassid = n.tableoid AND refobjid = n.oid AND deptype = 'n' ORDER BY objid LIMIT 1) first) AS content
  FROM pg_namespace n`;

export const SCHEMA_KIND = 'PostgreSQL schema';

export function schemaId(name: string, { database, server }: Place): string {
  return `${name} in ${database}${locationOf(server)}`;
}

/** The schema in the catalog. A new database has only `public` and those of the system. */
export function schemaIn(
  catalog: {
    readonly isConnected: boolean;
    readonly schemas: readonly SchemaRow[];
    readonly version: number;
  },
  name: string,
): SchemaRow | undefined {
  if (catalog.isConnected) return catalog.schemas.find((each) => each.name === name);
  const found = name === 'public' || name === 'pg_catalog' || name === 'information_schema';
  const owner = name === 'public' && catalog.version >= 15 ? 'pg_database_owner' : 'postgres';
  return found ? { name, owner, content: null } : undefined;
}

/** Whether the schema exists after the earlier tasks of check mode. */
export function willExist(name: string, exists: boolean, place: Place, pending: readonly Pending[]): boolean {
  return Boolean(predicted(pending, SCHEMA_KIND, schemaId(name, place))?.['exists'] ?? exists);
}

/** @throws Error unless the schema exists, or check mode predicts that */
export function requireSchema(
  name: string,
  exists: boolean,
  place: Place,
  pending: readonly Pending[],
): void {
  if (willExist(name, exists, place, pending)) return;
  const [schema, database] = [name, place.database].map((each) => JSON.stringify(each));
  throw new Error(
    `the database ${place.database} has no schema ${name}: add postgresSchema({ name: ${schema}, database: ${database} }) before it`,
  );
}
