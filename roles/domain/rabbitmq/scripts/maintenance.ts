import { type Script, sh } from '../../../../lib/index.ts';
import { evaluate, tool } from './commands.ts';
import { findBroker, isUp } from './process.ts';

/** Returns `true` or `false`; `none` for versions without maintenance mode, or in which it is broken. */
const EXPRESSION =
  'case {rabbit_misc:version(), code:ensure_loaded(rabbit_maintenance)} of {"3.11.17", _} -> none; {_, {module, _}} -> rabbit_maintenance:is_being_drained_consistent_read(node()); _ -> none end.';

/**
 * Prints whether the broker is in maintenance mode: `on` or `off`; `none` if it has no such mode or does not answer.
 * Uses erl_call. If that fails and the unit is active, uses `rabbitmqctl eval`.
 */
export const maintenanceMode: Script = sh`answer=$( ${evaluate(EXPRESSION)} || :)
case $answer in
  *true* | *false* | *none*) ;;
  *) ${findBroker}
  if ${isUp}; then
    answer=$( ${tool('rabbitmqctl', '-q', 'eval', EXPRESSION)} 2>/dev/null || :)
  fi ;;
esac
case $answer in *true*) echo on ;; *false*) echo off ;; *) echo none ;; esac`;

/** Puts the broker into maintenance mode: it closes its clients' connections and transfers its queue leaders. */
export const enterMaintenance: Script = tool('rabbitmq-upgrade', '-q', 'drain');

/** Ends maintenance mode if the broker is in it. */
export const leaveMaintenance: Script = sh`if [ "$( ${maintenanceMode} )" = on ]; then
  ${tool('rabbitmq-upgrade', '-q', 'revive')}
fi`;

/** Whether this version has a working maintenance mode: from 3.8.8 on, except 3.11.17. */
export function hasMaintenance(version: string | null | undefined): boolean {
  if (!version || version === '3.11.17') return false;
  const [major = 0, minor = 0, patch = 0] = version.split(/[.+-]/).map(Number);
  return major > 3 || (major === 3 && (minor > 8 || (minor === 8 && patch >= 8)));
}
