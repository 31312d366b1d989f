// Ties the user's handlers to the settings that wait for a restart.
import { action, type Handler, lines, type Script, sh, type TaskHandler } from '../../index.ts';
import { definePg, NO_CONNECTION, type PostgresServer, printSql } from './server.ts';

/** Reading the files updates `pending_restart` in this session, even without a reload. */
export const READ_FILES = 'SELECT count(*) FROM pg_file_settings \\gset';
const WAITING = printSql([
  READ_FILES,
  "SELECT string_agg(name, ', ') FROM pg_settings WHERE pending_restart;",
]);
const REJECTED = printSql([
  "SELECT string_agg(name, ', ') FROM pg_file_settings WHERE error IS NOT NULL AND sourcefile LIKE '%/postgresql.auto.conf';",
]);
const START_SECONDS = 45;
export const NO_ANSWER = sh`{ echo 'PostgreSQL does not answer: start it with systemctl start or pg_ctl start, and see its log if that fails' >&2; exit 1; }`;

/** Waits until the server answers, and fails if a setting is not in effect. */
function requireInEffect(server: PostgresServer | undefined): Script {
  return sh`${definePg(server)}
seconds=0
until waiting=$(${WAITING} | pg 2>/dev/null); do
  [ $? = ${NO_CONNECTION} ] && [ $((seconds += 1)) -lt ${START_SECONDS} ] || { waiting=$(${WAITING} | pg) || ${NO_ANSWER}; break; }
  sleep 1
done
[ -z "$waiting" ] || { echo "PostgreSQL still needs a restart for $waiting" >&2; exit 1; }
rejected=$(${REJECTED} | pg) && [ -z "$rejected" ] || { echo "PostgreSQL rejects the value of $rejected: see its log, and correct the value" >&2; exit 1; }`;
}

/**
 * The handler fails, and so stays pending, unless the settings are in effect after it. A script is skipped if they already are,
 * as after another restart, or when `pruned` has removed a setting that needs only a reload.
 */
export function untilInEffect(
  handler: Handler | TaskHandler,
  server: PostgresServer | undefined,
): Handler | TaskHandler {
  // Hosts store the script of a handler, so it must not contain the password. The next run notifies the handler again instead.
  if (server?.password !== undefined) return handler;
  if ('tasks' in handler) {
    const title = 'the PostgreSQL settings are in effect';
    return {
      ...handler,
      tasks: [handler.tasks, action({ title, run: requireInEffect(server), changedWhen: false })],
    };
  }
  const unlessInEffect = (script: Script) =>
    lines(
      definePg(server),
      sh`if waiting=$(${WAITING} | pg 2>/dev/null) && [ -z "$waiting" ]; then exit 0; fi`,
      sh`(`,
      script,
      sh`)`,
    );
  return {
    ...handler,
    script: lines(unlessInEffect(handler.script), requireInEffect(server)),
    afterUndo: lines(unlessInEffect(handler.afterUndo ?? handler.script), requireInEffect(server)),
  };
}
