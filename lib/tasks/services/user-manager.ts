// systemd user units. Their scripts are the scripts of system units, with a `systemctl` function for the user's manager.
import { lines, type Script, sh } from '../../util/sh.ts';
import { ACCOUNT, UNIT, validateName } from '../support/names.ts';
import { requireProgram } from '../support/programs.ts';

/** The service manager to which a systemd unit belongs. */
export interface UnitScope {
  /**
   * `'user'` selects a user unit, like `systemctl --user`. The user must be logged in or have lingering enabled. The handler for
   * such a unit is `restart(name, { scope: 'user', user })`. Default `'system'`.
   */
  readonly scope?: 'system' | 'user' | undefined;
  /** With `scope: 'user'`: the user who owns the unit. Default: the user who runs the task. */
  readonly user?: string | undefined;
}

/** A systemd unit and its service manager. */
export interface ScopedUnit extends UnitScope {
  /** The unit name. The suffix `.service` is optional. */
  readonly name: string;
}

/** @param scope a number is the index that `names.map(restart)` passes */
export function scopedUnit(name: string, scope: UnitScope | number | undefined): ScopedUnit {
  return typeof scope === 'object' ? { ...scope, name } : { name };
}

/** Throws for an invalid name or scope. */
export function validateUnit({ name, scope = 'system', user }: ScopedUnit): void {
  validateName('unit', name, UNIT);
  if (scope !== 'system' && scope !== 'user')
    throw new Error(`scope must be 'system' or 'user', not '${scope}'`);
  if (scope === 'user' && user !== undefined) validateName('user', user, ACCOUNT);
}

/** The suffix that distinguishes a user unit in titles and resources. Empty for a system unit. */
export function scopeSuffix({ scope, user }: ScopedUnit): string {
  return scope === 'user' ? ` of ${user === undefined ? 'the user' : `user ${user}`}` : '';
}

/**
 * The script for the unit's manager. For a user unit, it runs in the user's home directory. It waits for the manager, because
 * `loginctl enable-linger` returns before the manager has started.
 */
export function inScope({ scope, user }: ScopedUnit, script: Script): Script {
  if (scope !== 'user') return script;
  const stopped =
    "the systemd user manager of %s is not running: add command({ run: sh`loginctl enable-linger %s`, creates: '/var/lib/systemd/linger/%s' }) before it\\n";
  const setup = sh`unit_user=${user ?? sh`$(id -un)`}
XDG_RUNTIME_DIR=/run/user/$(id -u "$unit_user") || exit
export XDG_RUNTIME_DIR; unset DBUS_SESSION_BUS_ADDRESS
if [ "$unit_user" = "$(id -un)" ]; then systemctl() { env systemctl --user "$@"; }
elif [ "$(id -u)" = 0 ]; then ${requireProgram('runuser', 'util-linux')}
  systemctl() { runuser -u "$unit_user" -- env XDG_RUNTIME_DIR="$XDG_RUNTIME_DIR" systemctl --user "$@"; }
else echo "only root can manage the units of $unit_user: set become: true in the play" >&2; exit 1; fi
tries=0
until [ -e "$XDG_RUNTIME_DIR/systemd/private" ]; do
  if [ ! -e "/var/lib/systemd/linger/$unit_user" ]; then printf ${stopped} "$unit_user" "$unit_user" "$unit_user" >&2; exit 1; fi
  if [ "$tries" -ge 20 ]; then echo "user@$(id -u "$unit_user").service has not started: check its status, and that libpam-systemd is installed" >&2; exit 1; fi
  tries=$((tries + 1)); sleep 1
done
cd "$(getent passwd "$unit_user" | cut -d: -f6)" 2>/dev/null || :`;
  return lines(sh`(`, setup, script, sh`)`);
}
