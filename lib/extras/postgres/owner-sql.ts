// Finds the objects of a database that have an owner, and transfers them.
import { isInExtension } from './acl.ts';
import type { Ownership } from './ownership.ts';
import { literal, roleOid, type Sql } from './sql.ts';

/** How long a transfer may keep the application waiting for locks. */
const LOCK_MILLISECONDS = 3000;
/** The objects of the system have lower OIDs. */
const FIRST_OID = 16384;

/** The objects that have no ACL: their catalog, the prefix of its columns, and their keyword. */
const PLAIN = [
  ['pg_collation', 'coll', 'COLLATION'],
  ['pg_conversion', 'con', 'CONVERSION'],
  ['pg_operator', 'opr', 'OPERATOR'],
  ['pg_opclass', 'opc', 'OPERATOR CLASS'],
  ['pg_opfamily', 'opf', 'OPERATOR FAMILY'],
  ['pg_statistic_ext', 'stx', 'STATISTICS'],
  ['pg_ts_config', 'cfg', 'TEXT SEARCH CONFIGURATION'],
  ['pg_ts_dict', 'dict', 'TEXT SEARCH DICTIONARY'],
] as const;

/** Their owner may have to be a superuser, so only a task with `from` takes them. */
const SPECIAL = `SELECT tableoid, oid, 0::oid, pubowner, 'PUBLICATION', NULL::aclitem[], '' FROM pg_publication
  UNION ALL SELECT tableoid, oid, 0, srvowner, 'SERVER', srvacl, 'FOREIGN SERVER' FROM pg_foreign_server
  UNION ALL SELECT tableoid, oid, 0, fdwowner, 'FOREIGN DATA WRAPPER', fdwacl, 'FOREIGN DATA WRAPPER' FROM pg_foreign_data_wrapper
  UNION ALL SELECT tableoid, oid, 0, lanowner, 'LANGUAGE', lanacl, 'LANGUAGE' FROM pg_language
  UNION ALL SELECT tableoid, oid, 0, evtowner, 'EVENT TRIGGER', NULL, '' FROM pg_event_trigger`;

/**
 * Each row has the keywords for ALTER and GRANT. A sequence of a column has none for ALTER, because it follows its table. So do
 * indexes, row types and array types, and since PostgreSQL 17 a multirange follows its range. The large objects of ts-play
 * hold password verifiers.
 */
const ORDINARY = `SELECT tableoid, oid, oid, nspowner, 'SCHEMA', nspacl, 'SCHEMA' FROM pg_namespace
    WHERE pg_get_userbyid(nspowner) <> 'pg_database_owner'
  UNION ALL SELECT tableoid, oid, relnamespace, relowner, CASE WHEN relkind <> 'S' OR NOT EXISTS (SELECT FROM pg_depend
      WHERE classid = c.tableoid AND objid = c.oid AND refclassid = classid AND deptype IN ('a', 'i') AND refobjsubid > 0) THEN 'TABLE' END,
    relacl, CASE relkind WHEN 'S' THEN 'SEQUENCE' ELSE 'TABLE' END FROM pg_class c WHERE relkind IN ('r', 'p', 'v', 'm', 'f', 'S')
  UNION ALL SELECT tableoid, oid, pronamespace, proowner, 'ROUTINE', proacl, 'ROUTINE' FROM pg_proc
  UNION ALL SELECT tableoid, oid, typnamespace, typowner, 'TYPE', typacl, 'TYPE' FROM pg_type t
    WHERE NOT EXISTS (SELECT FROM pg_type element WHERE element.oid = t.typelem AND element.typarray = t.oid)
      AND (typrelid = 0 OR typrelid IN (SELECT oid FROM pg_class WHERE relkind = 'c'))
      AND (typtype <> 'm' OR current_setting('server_version_num')::int < 170000)
  UNION ALL SELECT 'pg_largeobject'::regclass, oid, 0, lomowner, 'LARGE OBJECT', lomacl, 'LARGE OBJECT' FROM pg_largeobject_metadata
    WHERE oid NOT IN (SELECT objoid FROM pg_description WHERE classoid = 'pg_largeobject'::regclass AND description ^@ 'ts-play ')
  ${PLAIN.map(([table, prefix, keyword]) => `UNION ALL SELECT tableoid, oid, ${prefix}namespace, ${prefix}owner, '${keyword}', NULL, '' FROM ${table}`).join('\n  ')}`;

/** A query for the objects that each of these tasks must transfer. The column `task` has its index. */
export function foreignObjects(...tasks: readonly Ownership[]): string {
  const rows = tasks.map(({ owner, schema, from }, index) => {
    const names = [owner, schema, from].map((name) => `${name === undefined ? 'NULL' : literal(name)}::name`);
    return `(${index}, ${names})`;
  });
  const special = tasks.some(({ from }) => from !== undefined)
    ? `UNION ALL SELECT *, true FROM (${SPECIAL}) special`
    : '';
  // OFFSET makes the server look the names up once for each task. For a single task it does so anyway, and filters earlier.
  const wanted = `SELECT task, schema IS NULL AS in_all, former IS NULL AS from_all,
    (SELECT oid FROM pg_roles WHERE rolname = name) AS new_owner, (SELECT oid FROM pg_roles WHERE rolname = former) AS former_owner,
    (SELECT oid FROM pg_namespace WHERE nspname = schema) AS place FROM (VALUES ${rows}) tasks (task, name, schema, former)
    ${tasks.length > 1 ? 'OFFSET 0' : ''}`;
  return `SELECT task, new_owner, o.*, (SELECT nspname FROM pg_namespace WHERE oid = namespace),
    (pg_identify_object(class, id, 0)).type, (pg_identify_object(class, id, 0)).identity
  FROM (SELECT *, false FROM (${ORDINARY}) ordinary ${special}) o (class, id, namespace, owner, keyword, acl, grant_keyword, is_special)
  JOIN (${wanted}) wanted ON owner IS DISTINCT FROM new_owner AND (in_all OR namespace = place)
    AND (from_all AND NOT is_special OR owner = former_owner)
  WHERE (id >= ${FIRST_OID} OR grant_keyword = 'LARGE OBJECT' OR grant_keyword = 'SCHEMA' AND owner >= ${FIRST_OID})
    AND namespace NOT IN (SELECT oid FROM pg_namespace WHERE nspname ~ '^pg_|^information_schema$')
    AND NOT ${isInExtension('class', 'id')}`;
}

/** The objects of one owner and schema. */
export interface OwnedGroup {
  readonly owner: string;
  readonly schema: string | null;
  /** Each name begins with the object's type. */
  readonly names: readonly string[];
  readonly largeObjects: number;
  readonly hasSchemaItself: boolean;
  /** Without a superuser, PostgreSQL gives objects only to a role that could create them. */
  readonly canReceive: boolean;
}

/** A query with a row for each task. Its column `owned` is a list of {@link OwnedGroup}, which is empty if nothing is left to do. */
export function ownedGroups(...tasks: readonly Ownership[]): string {
  const groups = `SELECT task, pg_get_userbyid(owner) AS owner, nspname AS schema,
    coalesce(array_agg(type || ' ' || identity ORDER BY identity) FILTER (WHERE grant_keyword <> 'LARGE OBJECT'), '{}') AS names,
    count(*) FILTER (WHERE keyword = 'LARGE OBJECT') AS "largeObjects", coalesce(bool_or(keyword = 'SCHEMA'), false) AS "hasSchemaItself",
    namespace = 0 OR current_setting('is_superuser')::bool
      OR coalesce(has_schema_privilege(new_owner, namespace, 'CREATE'), false) AS "canReceive"
  FROM (${foreignObjects(...tasks)}) objects GROUP BY task, new_owner, objects.owner, namespace, nspname`;
  return `SELECT coalesce(jsonb_agg(to_jsonb(each) - 'task' ORDER BY owner, schema) FILTER (WHERE owner IS NOT NULL), '[]') AS owned
  FROM generate_series(0, ${tasks.length - 1}) task LEFT JOIN (${groups}) each USING (task) GROUP BY task ORDER BY task`;
}

/** Runs each statement if its object still exists. All waits for locks share one time limit, because the earlier locks stay. */
const RUN = `DECLARE step text[]; is_found bool; started timestamptz = clock_timestamp(); BEGIN
  FOREACH step SLICE 1 IN ARRAY %L::text[] LOOP
    EXECUTE format('SELECT EXISTS (SELECT FROM %%s WHERE oid = %%s)', step[1], step[2]) INTO is_found;
    CONTINUE WHEN NOT is_found;
    PERFORM set_config('lock_timeout',
      greatest(50, ${LOCK_MILLISECONDS} - 1000 * extract(epoch FROM clock_timestamp() - started))::int::text, true);
    EXECUTE step[4];
  END LOOP;
EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
  RAISE 'no owner has changed, because another session uses the %%: try again when its transaction has ended', step[3];
END`;

/** A query for one statement that runs all steps. @param steps has a `position` and a `statement` for each row of {@link foreignObjects} */
function script(ownership: Ownership, steps: string): string {
  const catalog =
    "CASE keyword WHEN 'LARGE OBJECT' THEN 'pg_largeobject_metadata' ELSE class::regclass::text END";
  return `SELECT format('DO %L;', format(${literal(RUN)},
    array_agg(ARRAY[${catalog}, id::text, type || ' ' || identity, statement] ORDER BY position, class, id, statement)))
  FROM (${foreignObjects(ownership)}) objects, LATERAL (${steps}) steps (position, statement) HAVING count(*) > 0`;
}

/** Schemas come first, so that their new owner may receive their objects. */
function alter(owner: string): string {
  return `SELECT CASE keyword WHEN 'SCHEMA' THEN 0 ELSE 1 END, format('ALTER %s %s OWNER TO %I', keyword, identity, ${owner})
    WHERE keyword IS NOT NULL`;
}

export function transfer(ownership: Ownership): Sql {
  return ['\\set VERBOSITY terse', script(ownership, alter(literal(ownership.owner))), '\\gexec'];
}

/** Prints the statement that restores the present owners, and the new owner's present grants, which would pass to them. */
export function printOwners(ownership: Ownership): Sql {
  const grants = `SELECT 2, format('GRANT %s %s ON %s %s TO %I%s', privilege_type, columns, grant_keyword, identity,
      pg_get_userbyid(grantee), CASE WHEN is_grantable THEN ' WITH GRANT OPTION' END)
    FROM (SELECT acl, '' UNION ALL SELECT attacl, format('(%I)', attname) FROM pg_attribute
      WHERE class = 'pg_class'::regclass AND attrelid = id AND NOT attisdropped) acls (items, columns), aclexplode(nullif(items, '{}'))
    WHERE grantee = ${roleOid(ownership.owner)}`;
  return [script(ownership, `${alter('pg_get_userbyid(owner)')} UNION ALL ${grants}`), ';'];
}
