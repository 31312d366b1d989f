// Lets the server judge its future TLS settings. ALTER SYSTEM accepts any text, a reload only logs a fault, and the next start fails.
import { type Fact, sh } from '../../index.ts';
import { NO_CONNECTION, type PostgresServer, psql } from './server.ts';
import { nextSettings, type Values } from './setting-files.ts';
import { literal, type Sql } from './sql.ts';

/** Backups omit this file, and a start deletes it. Its suffix is the process id of the session. */
const RESULT = 'base/pgsql_tmp/pgsql_tmp_ts_play.';

/**
 * Starts the program `$1` in an empty data directory, with the configuration on standard input. It writes `postmaster.opts`
 * after it has loaded TLS, and then ends, because it has no `pg_hba.conf`. The result is empty, or the reason of an earlier end.
 */
const TRIAL = sh`set -e; export TS_PLAY_DATA="$PWD"
trial=$(mktemp -d); trap 'rm -rf "$trial"' EXIT
mkdir -p base/pgsql_tmp "$trial/global" "$trial/pg_notify"
cat >"$trial/postgresql.conf"; cp PG_VERSION "$trial"; cp global/pg_control "$trial/global"
said=$("$1" -D "$trial" -h '' -k "$trial" -B 1MB -c log_line_prefix= -c log_min_messages=fatal 2>&1 </dev/null) || :
if [ ! -e "$trial/postmaster.opts" ]; then printf %s "\${said:-no message}"; fi >${RESULT}$PPID`;

export function isTls(name: string): boolean {
  return /^ssl(?:_\w+)?$/.test(name);
}

/** A query for the lines of the TLS configuration, which has no rows if TLS is off. */
function configuration(values: Values): string {
  return String.raw`WITH next AS (${nextSettings(values)})
  SELECT name || ' = ''' || regexp_replace(CASE WHEN value = '' THEN ''
      WHEN name ~ '_(file|dir)$' AND value !~ '^/' THEN current_setting('data_directory') || '/' || value
      WHEN name ~ '_command$' THEN 'cd "$TS_PLAY_DATA"; ' || value ELSE value END, E'[\\\\'']', E'\\\\\\&', 'g') || ''''
    FROM next WHERE name ~ '^ssl' AND name <> 'ssl_library' AND value IS NOT NULL
      AND (SELECT lower(value) ~ '^(on|t|y|1)' FROM next WHERE name = 'ssl')`;
}

/**
 * Fails unless the server could start with one of these sets of values. The server runs the trial itself, so it has the
 * server's OpenSSL, user and files, also in a container.
 * @param next the advice in the error
 */
export function requireStartable(alternatives: readonly Values[], next: string): Sql {
  const trial = String.raw`DECLARE query text; isOn bool; said text; BEGIN
  FOREACH query IN ARRAY ARRAY[${alternatives.map((values) => literal(configuration(values)))}] LOOP
    EXECUTE format('SELECT EXISTS (%s)', query) INTO isOn;
    IF NOT isOn THEN RETURN; END IF;
    EXECUTE format('COPY (%s) TO PROGRAM %L (FORMAT csv, DELIMITER %L, QUOTE %L)', query,
      (SELECT 'set -- ''' || replace(setting, '''', E'''\\''''') || '/postgres''; ' FROM pg_config WHERE name = 'BINDIR')
        || ${literal(TRIAL.reveal())}, chr(1), chr(2));
    said = pg_read_file('${RESULT}' || pg_backend_pid());
    COPY (SELECT WHERE false) TO PROGRAM 'rm ${RESULT}$PPID';
    IF said = '' THEN RETURN; END IF;
  END LOOP;
  RAISE 'PostgreSQL would not start with these TLS settings (%): %', said, ${literal(next)}; END`;
  return ['\\set VERBOSITY terse', `DO ${literal(trial)};`];
}

/** Makes check mode fail if the SQL does. */
export function trialFact(server: PostgresServer | undefined, trial: Sql): Fact<readonly never[]> {
  return {
    name: 'trial of the TLS settings',
    script: psql(server, trial),
    exitCodes: [1, NO_CONNECTION, 3],
    parse({ code, stderr }) {
      if (code !== 0) throw new Error(stderr.trim());
      return [];
    },
  };
}
