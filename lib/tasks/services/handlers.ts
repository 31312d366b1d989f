import type { Handler } from '../../model/task.ts';
import { type Script, sh } from '../../util/sh.ts';
import { UNIT, validateName } from '../support/names.ts';
import { unlessStopped } from '../support/undo/service.ts';
import { shortName, unitFunctions, unitName } from './unit.ts';

/** A handler that restarts a service, or starts it if it is stopped. Reloads systemd first if the unit file changed. */
export function restart(name: string): Handler {
  const restarted = handler('restart', name, sh`launch restart`);
  return { ...restarted, claims: { [`restart of ${shortName(name)}`]: 'run' } };
}

/**
 * A handler that reloads a running service, or restarts the service if it does not support reloading. Does not start a
 * stopped service.
 */
export function reload(name: string): Handler {
  return handler(
    'reload',
    name,
    sh`case $(state) in
  ActiveState=inactive | ActiveState=failed)
    systemctl --no-ask-password try-reload-or-restart -- "$unit" </dev/null || { show_status; exit 1; } ;;
  *) launch try-reload-or-restart ;;
esac`,
  );
}

/** Makes systemd read all unit files again. A service task does this itself. */
export const daemonReload: Handler = {
  name: 'daemon-reload',
  script: sh`systemctl daemon-reload </dev/null`,
};

function handler(verb: string, name: string, script: Script): Handler {
  validateName('unit', name, UNIT);
  const whole = sh`(
set -eu
${unitFunctions(name)}
reload_if_changed
${script}
)`;
  return {
    name: `${verb} ${shortName(name)}`,
    script: whole,
    afterUndo: unlessStopped(unitName(name), whole),
  };
}
