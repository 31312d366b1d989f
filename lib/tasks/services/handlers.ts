import { builtAt } from '../../model/built-at.ts';
import type { Handler } from '../../model/task.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { scriptSummaries } from '../../util/shell/summary.ts';
import { unlessStopped } from '../support/undo/service.ts';
import { unitFunctions, unitId, unitName } from './unit.ts';
import { checkingParts } from './unit-parts.ts';
import { inScope, type ScopedUnit, scopedUnit, type UnitScope, validateUnit } from './user-manager.ts';

/** A handler that restarts a service, or starts it if it is stopped. Reloads systemd first if the unit file changed. */
export function restart(name: string, scope?: UnitScope | number): Handler {
  const unit = scopedUnit(name, scope);
  const restarted = handler('restart', unit, sh`launch restart`);
  return { ...restarted, resources: [{ kind: 'restart', id: `of ${unitId(unit)}`, state: 'run' }] };
}

/**
 * A handler that reloads a running service, or restarts the service if it does not support reloading. Does not start a
 * stopped service.
 */
export function reload(name: string, scope?: UnitScope | number): Handler {
  return handler(
    'reload',
    scopedUnit(name, scope),
    sh`case $(state) in
  ActiveState=inactive | ActiveState=failed)
    systemctl --no-ask-password try-reload-or-restart -- "$unit" </dev/null || { show_status; exit 1; } ;;
  *) launch try-reload-or-restart ;;
esac`,
  );
}

/** Makes systemd read all unit files again. A task that changes a unit file does not need it, but a script does. */
export const daemonReload: Handler = {
  name: 'daemon-reload',
  script: sh`systemctl daemon-reload </dev/null`,
};

function handler(verb: string, unit: ScopedUnit, script: Script): Handler {
  validateUnit(unit);
  if (unit.user !== undefined && unit.scope !== 'user')
    throw new Error(`the handler of ${unit.name} has a user: add scope: 'user'`);
  const whole = sh`(
set -eu
${unitFunctions(unit)}
reload_if_changed
${checkingParts(script)}
)`;
  const scoped = inScope(unit, whole);
  scriptSummaries.set(
    scoped,
    `systemctl ${verb} ${unitId(unit)} # shortened: the script also verifies the unit`,
  );
  const afterUndo = unlessStopped(unitName(unit.name), whole);
  return {
    name: `${verb} ${unitId(unit)}`,
    script: scoped,
    ...builtAt(),
    // systemd does not notice a restored unit file, which is older. A rollback itself reloads only the system's manager.
    afterUndo: unit.scope === 'user' ? inScope(unit, lines(daemonReload.script, afterUndo)) : afterUndo,
  };
}
