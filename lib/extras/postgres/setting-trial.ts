// Lets the server judge its future settings. ALTER SYSTEM checks a value alone, a reload only logs a fault, and the next start fails.
import { type Consequences, type Script, sh } from '../../index.ts';
import { NO_CONNECTION, type PostgresServer, psql } from './server.ts';
import { nextSettings, type Values } from './setting-files.ts';
import { literal, raising, type Sql } from './sql.ts';

/** Backups omit this file, and a start deletes it. Its suffix is the process id of the session. */
const RESULT = 'base/pgsql_tmp/pgsql_tmp_ts_play.';

/**
 * Starts the server's program in an empty data directory, with the configuration on standard input. It writes `postmaster.opts`
 * after it has loaded its libraries and TLS, and then ends, because it has no `pg_hba.conf`. The output is empty, or the reason of an
 * earlier end, or a library's objection to a value. It must not take the server's memory, so a lack of that is no objection.
 */
const TRIAL = sh`export TS_PLAY_DATA="$PWD"
trial=$(mktemp -d); trap 'rm -rf "$trial"' EXIT
mkdir "$trial/global" "$trial/pg_notify" "$trial/pg_dynshmem" "$trial/pg_stat_tmp"
cat >"$trial/postgresql.conf"; cp PG_VERSION "$trial"; cp global/pg_control "$trial/global"
# dash, bash and BusyBox have this limit.
# shellcheck disable=SC3045
said=$(ulimit -v 2000000; "$bin/postgres" -D "$trial" -h '' -k "$trial" -B 1MB -c huge_pages=off -c logging_collector=off \
  -c log_destination=stderr -c log_line_prefix= -c lc_messages=C -c log_min_messages=warning 2>&1 </dev/null) || :
said=$(printf '%s\n' "$said" | sed "s|$trial/||g; /^LOG: *\(starting\|skipping\|database system\|ending\)/d")
case $said in *'shared memory'* | *'out of memory'*) ;; *) [ -e "$trial/postmaster.opts" ] || { echo "\${said:-no message}"; exit; } ;; esac
printf '%s\n' "$said" | sed -n '/^WARNING.*parameter.* "[a-z_0-9]*\.[a-z_0-9.]*"/p'
grep -qi "^logging_collector = '\(on\|[ty1]\)" "$trial/postgresql.conf" || exit 0
logs=$("$bin/postgres" -D "$trial" -C log_directory 2>/dev/null)
[ -w "$logs" ] || { [ ! -e "$logs" ] && [ -w "$(dirname "$logs")" ]; } || echo "it can't write to the log_directory $logs"`;

/** Gets lines of `NAME VALUE`, and prints those that are below the primary's value in the control file. */
const BELOW_PRIMARY = sh`control=$(LC_ALL=C "$bin/pg_controldata" . | sed 's/_xacts /_transactions /; s/_xact /_transaction /')
while read -r name value; do
  needed=$(printf '%s\n' "$control" | sed -n "s/^$name setting: *//p")
  if [ "$value" -lt "$needed" ] 2>/dev/null; then printf '%s is %s on the primary, and would be %s here; ' "$name" "$needed" "$value"; fi
done`;

/**
 * PL/pgSQL that pipes the rows of `query` into a script, and sets `said` to its output. The server runs the script itself, so
 * that has the server's programs in `$bin`, and its user and files, also in a container.
 */
function askServer(script: Script): string {
  const program = `set -e; mkdir -p base/pgsql_tmp; exec >${RESULT}$PPID\n${script.reveal()}`;
  return String.raw`EXECUTE format('COPY (%s) TO PROGRAM %L (FORMAT csv, DELIMITER %L, QUOTE %L)', query,
      (SELECT 'bin=''' || replace(setting, '''', E'''\\''''') || '''; ' FROM pg_config WHERE name = 'BINDIR') || ${literal(program)}, chr(1), chr(2));
    said = rtrim(pg_read_file('${RESULT}' || pg_backend_pid()), E'\n');
    COPY (SELECT WHERE false) TO PROGRAM 'rm ${RESULT}$PPID';`;
}

/** A query for the lines of the trial's configuration. It also loads the libraries without which no session could start. */
function configuration(values: Values): string {
  return String.raw`WITH next AS (${nextSettings(values)}), tried AS (
    SELECT name, CASE WHEN value = '' THEN ''
      WHEN name ~ '^ssl.*_(file|dir)$' AND value !~ '^/' THEN current_setting('data_directory') || '/' || value
      WHEN name = 'ssl_passphrase_command' THEN 'cd "$TS_PLAY_DATA"; ' || value ELSE value END AS value
    FROM next WHERE name !~ '^(data_directory|(config|hba|ident|external_pid)_file|shared_preload_libraries)$'
      AND (name LIKE '%.%' OR name IN (SELECT name FROM pg_settings WHERE context IN ('postmaster', 'sighup')))
    UNION ALL SELECT 'shared_preload_libraries', coalesce(string_agg(value, ',' ORDER BY name DESC), '')
    FROM next WHERE name IN ('shared_preload_libraries', 'session_preload_libraries') AND value <> '')
  SELECT name || ' = ''' || regexp_replace(value, E'[\\\\'']', E'\\\\\\&', 'g') || '''' FROM tried ORDER BY name`;
}

/**
 * Fails unless the server could start with one of these sets of values. A fault that the trial also has without them does not count.
 * @param before the values that check mode predicts before them
 * @param next the advice in the error
 */
export function requireStartable(alternatives: readonly Values[], next: string, before: Values = {}): Sql {
  const queries = [...alternatives, {}].map((values) => literal(configuration({ ...before, ...values })));
  const trial = `DECLARE query text; said text; faults text[]; BEGIN
  FOREACH query IN ARRAY ARRAY[${queries}] LOOP
    BEGIN ${askServer(TRIAL)} EXCEPTION WHEN OTHERS THEN said = SQLSTATE; END;
    IF coalesce(cardinality(faults), 0) < ${alternatives.length} THEN
      IF said = '' THEN RETURN; END IF;
    ELSIF said = faults[1] THEN RETURN; END IF;
    faults = faults || said;
  END LOOP;
  RAISE 'PostgreSQL would not start with these settings (%): %', faults[${alternatives.length}], ${literal(next)}; END`;
  return raising(trial);
}

/**
 * Fails on a standby that could not replay its primary's changes with these values, if `name` needs a restart. It waits for a
 * standby that is reconnecting, because the primary may just have restarted with lower values.
 */
export function requireReplayable(name: string, values: Values): Sql {
  const query = `WITH next AS (${nextSettings(values)}) SELECT name || ' ' || coalesce(value, boot_val) FROM pg_settings LEFT JOIN next USING (name)
    WHERE name ~ '^max_(connections|worker_processes|wal_senders|prepared_transactions|locks_per_transaction)$'`;
  const check = `DECLARE query text = ${literal(query)}; said text; isCurrent bool = false; BEGIN
  IF NOT pg_is_in_recovery() OR NOT EXISTS (SELECT FROM pg_settings WHERE name = ${literal(name)} AND context = 'postmaster') THEN RETURN; END IF;
  FOR attempt IN 1..20 LOOP
    ${askServer(BELOW_PRIMARY)}
    IF said = '' THEN RETURN; END IF;
    EXIT WHEN isCurrent;
    isCurrent = pg_is_wal_replay_paused() OR EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming' AND latest_end_lsn <= pg_last_wal_replay_lsn());
    PERFORM pg_sleep(1);
  END LOOP;
  RAISE 'the standby would stop, because %lower a value on the primary first, and raise it on the standby first', said; END`;
  return raising(check);
}

/** A running server keeps its old rules, but can't start with these. A line that only can't match has a type. */
export const BROKEN_RULE = `SELECT format('line %s of pg_hba.conf (%s) would keep PostgreSQL from starting: correct it before the restart', line_number, error)
  FROM pg_hba_file_rules WHERE type IS NULL LIMIT 1`;

export const REQUIRE_RULES: Sql = raising(
  `DECLARE fault text = (${BROKEN_RULE}); BEGIN IF fault IS NOT NULL THEN RAISE '%', fault; END IF; END`,
);

/** Makes check mode fail if the SQL does. */
export function trialFact(server: PostgresServer | undefined, trial: Sql): Consequences<readonly never[]> {
  return {
    none: 'always',
    name: 'trial of the settings',
    script: psql(server, trial),
    exitCodes: [1, NO_CONNECTION, 3],
    parse({ code, stderr }) {
      if (code !== 0) throw new Error(stderr.trim());
      return [];
    },
  };
}
