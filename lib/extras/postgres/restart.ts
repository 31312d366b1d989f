// Ties the user's handlers to the settings that wait for a restart, and takes the settings back if the server does not return.
import {
  action,
  block,
  type Handler,
  lines,
  reverted,
  type Script,
  sh,
  type TaskHandler,
} from '../../index.ts';
import { defineRecord } from './restart-record.ts';
import { definePg, NO_CONNECTION, type PostgresServer, printSql } from './server.ts';
import { IS_PENDING, READ_FILES } from './setting-definitions.ts';
import { BROKEN_RULE } from './setting-trial.ts';
import { RELOAD } from './setting-write.ts';
import { outsideTransaction } from './sql.ts';

const WAITING = printSql([
  READ_FILES,
  `SELECT string_agg(name, ', ') FROM pg_settings s WHERE ${IS_PENDING};`,
]);
const REJECTED =
  "FROM pg_file_settings WHERE error IS NOT NULL AND name LIKE '%.%' AND sourcefile LIKE '%/postgresql.auto.conf'";
/** A library checks its settings only when it is loaded, and then runs with the default instead of an invalid value. */
const RESET_REJECTED = printSql([
  `SELECT string_agg(format('%s (%s)', name, setting), ', ') ${REJECTED};`,
  ...outsideTransaction(`SELECT 'ALTER SYSTEM RESET ' || pg_catalog.quote_ident(name) ${REJECTED} \\gexec`),
  RELOAD,
]);
const START_SECONDS = 45;
const RECOVERY_SECONDS = 240;
/** A handler may return shortly before the server's process exists. */
const LAUNCH_SECONDS = 5;
export const NO_ANSWER = sh`{ echo 'PostgreSQL does not answer: start it with systemctl start or pg_ctl start, and see its log if that fails' >&2; exit 1; }`;

/**
 * Defines these shell functions:
 * - `prepare` runs before a restart, and fails if `pg_hba.conf` would prevent the start.
 * - `returns SECONDS` waits for the server, whose process may be missing for that time.
 *   The exit code of a restart does not tell, as Debian's unit ignores a failed start.
 * - `take_back` restores the record, or fails if there is none or the server is still recovering.
 * - `report` fails with the server's reason, after the second start.
 * - `verify` fails unless the settings are in effect.
 * @param canLogIn without a login, `postmaster.pid` tells whether the server runs
 */
function defineSteps(server: PostgresServer | undefined, canLogIn: boolean): Script {
  const withLogin = sh`${definePg(server)}
require_rules() {
  fault=$(${printSql([BROKEN_RULE])} | pg 2>/dev/null) || true
  [ -z "$fault" ] || { echo "$fault" >&2; exit 1; }
}
answers() { pg </dev/null >/dev/null 2>&1 || [ $? != ${NO_CONNECTION} ]; }
verify() {
  waiting=$(${WAITING} | pg) || ${NO_ANSWER}
  [ -z "$waiting" ] || { echo "PostgreSQL still needs a restart for $waiting" >&2; exit 1; }
  forget; rejected=$(${RESET_REJECTED} | pg)
  [ -z "$rejected" ] || { echo "PostgreSQL rejects the value of $rejected, which is reset: see its log, and correct the value" >&2; exit 1; }
}`;
  const withoutLogin = sh`record() { false; }
require_rules() { :; }
answers() { [ ! -e "$kept" ] || { is_alive && case $(pid_line 8) in ready* | standby*) ;; *) false ;; esac; }; }
verify() { [ ! -e "$kept" ] || [ "$(pid_line 3)" = "$(field 2)" ] || forget; }`;
  return sh`${defineRecord(server)}
${canLogIn ? withLogin : withoutLogin}
is_recovering() { [ -e "$kept" ] && is_alive && case $(pid_line 8) in starting* | '') ;; *) false ;; esac; }
prepare() {
  require_rules
  rm -f "$kept.reason"
  record 2>/dev/null || if [ -e "$kept" ] && is_alive && [ "$(pid_line 3)" != "$(field 2)" ]; then forget; fi
  [ ! -e "$kept" ] || watch_logs
}
returns() {
  seconds=0 gone=0
  until answers; do
    if [ ! -e "$kept" ] || is_alive; then gone=0; else gone=$((gone + 1)); fi
    limit=${START_SECONDS}; if is_recovering; then limit=${RECOVERY_SECONDS}; fi
    [ $((seconds += 1)) -lt "$limit" ] && [ "$gone" -le "$1" ] || return 1
    sleep 1
  done
}
take_back() {
  if [ ! -e "$kept" ] || is_recovering; then ${NO_ANSWER}; fi
  logged >"$kept.reason"; restore
}
report() {
  names=$(field 4 | sed 's/|/, /g')
  returns ${LAUNCH_SECONDS} || { cat "$kept.reason" >&2; echo "PostgreSQL has the previous $names again, but still does not start: see its log" >&2; exit 1; }
  cat "$kept.reason" >&2; forget; ${reverted}
  echo "PostgreSQL did not return from its restart, so it runs with the previous $names again: correct the value" >&2; exit 1
}`;
}

/** Sets `$status`. In a condition, the shell would ignore `set -e`. */
function attempt(script: Script): Script {
  return lines(sh`set +e; (set -e`, script, sh`); status=$?; set -e`);
}

function guardedTasks(handler: TaskHandler, server: PostgresServer | undefined): TaskHandler {
  const step = (title: string, run: Script, changedWhen?: false) =>
    action({ title, run: lines(defineSteps(server, true), run), changedWhen });
  const takeBack = sh`if returns 0; then echo 'PostgreSQL answers, so its settings stay' >&2; exit 1; fi; take_back`;
  return {
    ...handler,
    tasks: [
      step('record the running PostgreSQL settings', sh`prepare`, false),
      block({
        tasks: [
          handler.tasks,
          step('PostgreSQL answers', sh`returns ${LAUNCH_SECONDS} || ${NO_ANSWER}`, false),
        ],
        rescue: [
          step('restore the previous PostgreSQL settings', takeBack),
          handler.tasks,
          step('report the failed restart of PostgreSQL', sh`report`),
        ],
      }),
      step('the PostgreSQL settings are in effect', sh`verify`, false),
    ],
  };
}

/**
 * The handler fails unless the settings are in effect after it. If the server does not return, it gets its previous values, and the
 * handler runs again. A script is skipped if no setting waits, as after another restart, or when `pruned` has removed a setting that
 * needs only a reload.
 */
export function untilInEffect(
  handler: Handler | TaskHandler,
  server: PostgresServer | undefined,
): Handler | TaskHandler {
  if ('tasks' in handler) return guardedTasks(handler, server);
  // Hosts store the script of a handler, so it must not contain the password.
  const canLogIn = server?.password === undefined;
  const guarded = (script: Script, ifNoneWaits?: Script) =>
    lines(
      defineSteps(server, canLogIn),
      canLogIn &&
        lines(
          sh`if waiting=$(${WAITING} | pg 2>/dev/null) && [ -z "$waiting" ]; then forget`,
          ifNoneWaits,
          sh`exit 0; fi`,
        ),
      sh`start() {`,
      attempt(script),
      sh`}
prepare; start
if [ "$status" = 0 ]; then if returns ${LAUNCH_SECONDS}; then verify; exit; fi
elif [ ! -e "$kept" ] || returns 0; then exit "$status"; fi
take_back; start
# systemd limits the starts of a unit within ten seconds.
if [ "$status" != 0 ] && ! is_alive; then sleep 11; start; fi
report`,
    );
  return {
    ...handler,
    script: guarded(handler.script),
    // Another task's restart may come first, and so be the one that applies the settings.
    replaces: { script: handler.script, by: guarded(handler.script, handler.script) },
    afterUndo: guarded(handler.afterUndo ?? handler.script),
  };
}
