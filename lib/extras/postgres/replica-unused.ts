// Tells whether a cluster has anything of a user. Each role, database and object takes an OID from 16384 on.
import { type Script, sh } from '../../index.ts';
import { type PostgresInstance, requireOwnServer } from './instance.ts';
import { printSql } from './server.ts';

const HAS_TAKEN_NO_OID = sh`(
[ "$(control_value "Latest checkpoint's NextOID")" -lt 16384 ] || exit 1
records=$(as_owner "$bin/pg_waldump" --path "$data/pg_wal" --rmgr XLOG --start "$(control_value "Latest checkpoint's REDO location")" 2>/dev/null) || true
case $records in *NEXTOID*) exit 1 ;; *CHECKPOINT*) ;; *) exit 1 ;; esac
)`;

/** Prints a row for each catalog that has an object of a user. A large object may have any OID. */
const FIND_OBJECTS = `SELECT format('SELECT 1 FROM %I WHERE oid >= %s LIMIT 1', relname, CASE relname WHEN 'pg_largeobject_metadata' THEN 0 ELSE 16384 END)
FROM pg_class c JOIN pg_attribute ON attrelid = c.oid AND attname = 'oid'
WHERE relkind = 'r' AND relnamespace = 'pg_catalog'::regnamespace \\gexec`;

/** Succeeds if the files show no database or table of a user. It needs no server. */
export const HAS_NO_TABLE = sh`{ files=$(as_owner ls -R "$data/base" "$data/pg_tblspc") &&
  printf '%s\n' "$files" | awk '/^[0-9]+$/ && $1 >= 16384 { exit 1 }'; }`;

/** Autovacuum takes OIDs for its statistics, and then only the catalogs of a running server can tell. It needs `pg`. */
export function isUnused(instance: PostgresInstance): Script {
  return sh`(
[ "$(last_timeline)" = 1 ] || exit 1
! ${HAS_TAKEN_NO_OID} || exit 0
${HAS_NO_TABLE} && is_running || exit 1
${requireOwnServer(instance)}
databases=$(${printSql(['SELECT datname FROM pg_database WHERE datallowconn;'])} | pg) || exit 1
for database in $databases; do
  objects=$(${printSql([FIND_OBJECTS])} | pg "$database") && [ -z "$objects" ] || exit 1
done
) 2>/dev/null`;
}
