// Keeps the running values of the settings that wait for a restart, because SQL can't restore them while the server is down.
import { createHash } from 'node:crypto';
import { type Script, sh } from '../../index.ts';
import { locationOf, type PostgresServer, printSql } from './server.ts';
import { DEFINE_AS_OWNER, REPLACE_LINES } from './setting-auto-file.ts';
import { IS_PENDING, READ_FILES } from './setting-definitions.ts';

/**
 * Prints a record of version 1: the data directory, the server's start time, the collector's log directory, the settings' names
 * with `|` between them, and then their lines for `postgresql.auto.conf`. The server does not tell which file has set a path.
 */
const RECORD = printSql([
  READ_FILES,
  String.raw`SELECT concat_ws(E'\n', current_setting('data_directory'), split_part(pg_read_file('postmaster.pid'), E'\n', 3),
    CASE WHEN current_setting('logging_collector')::bool THEN current_setting('log_directory') ELSE '' END, string_agg(name, '|'),
    string_agg(name || ' = ''' || regexp_replace(current_setting(name), E'[\\\\'']', E'\\&\\&', 'g') || '''', E'\n') FILTER (
      WHERE sourcefile LIKE '%/postgresql.auto.conf' OR source = 'override' AND name ~ '_file$'
        AND setting NOT IN (SELECT setting FROM pg_file_settings WHERE setting IS NOT NULL)
        AND setting !~ '/pg_(hba|ident).conf$'))
  FROM pg_settings s WHERE ${IS_PENDING} AND (sourcefile LIKE '%/postgresql.auto.conf'
    OR lower(name) IN (SELECT lower(name) FROM pg_file_settings WHERE sourcefile LIKE '%/postgresql.auto.conf')) HAVING count(*) > 0;`,
]);

/** Prints the files to which the server logs, each after its size. `$1` is the collector's directory. */
const LOGS = sh`for log in "$(readlink "/proc/$(sed -n 1p postmaster.pid)/fd/2")" \${1:+"$1/$(ls -t "$1" | sed -n 1p)"}; do
  if [ -f "$log" ]; then echo "$(wc -c <"$log") $log"; fi
done`;

/** Prints what the server has logged since {@link LOGS}, whose output it gets. */
const NEW_LINES = sh`{ cat; [ -z "$1" ] || find "$1" -type f -newer postgresql.auto.conf | sed 's/^/0 /'; } | awk '!seen[substr($0, length($1) + 1)]++' |
while read -r size log; do tail -c "+$((size + 1))" "$log"; done |
grep -E 'FATAL|PANIC|DETAIL|HINT|could not' | grep -vE 'terminating |the database system is' | tail -n 6`;

/**
 * Defines shell functions for the record of a server on this host:
 * - `record` writes it, or removes it if no setting waits. It needs `pg`.
 * - `pid_line N` prints a line of `postmaster.pid`, and `is_alive` tells whether that process exists.
 * - `watch_logs` notes the ends of the logs, and `logged` prints the errors since then.
 * - `restore` writes the recorded values back.
 */
export function defineRecord(server: PostgresServer | undefined): Script {
  const name = createHash('sha256').update(locationOf(server)).digest('hex').slice(0, 16);
  return sh`kept=\${HOME-}/.local/state; [ "$(id -u)" != 0 ] || kept=/var/lib
kept=$kept/ts-play/postgres-restart.1/${name}
field() { sed -n "$1p" "$kept"; }
forget() { rm -f "$kept" "$kept.logs" "$kept.reason"; }
pid_line() { sed -n "$1p" "$(field 1)/postmaster.pid" 2>/dev/null || :; }
is_alive() { pid=$(pid_line 1); [ -n "$pid" ] && grep -qs '^State:.[^Z]' "/proc/$pid/status"; }
${DEFINE_AS_OWNER}
record() {
  values=$(${RECORD} | pg) || return
  if [ -n "$values" ] && (umask 022; mkdir -p "\${kept%/*/*}"; umask 077; mkdir -p "\${kept%/*}" && printf '%s\n' "$values" >"$kept.new") &&
    mv "$kept.new" "$kept" && [ "$(pid_line 3)" = "$(field 2)" ]; then return; fi
  forget
}
watch_logs() { as_owner "$(field 1)" ${LOGS.quoted()} "$(field 3)" >"$kept.logs" 2>/dev/null </dev/null || :; }
logged() { as_owner "$(field 1)" ${NEW_LINES.quoted()} "$(field 3)" <"$kept.logs" 2>/dev/null || :; }
restore() { field '5,$' | as_owner "$(field 1)" ${REPLACE_LINES.quoted()} "$(field 4)"; }`;
}
