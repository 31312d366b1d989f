import { currentOf } from '../build/recipe.ts';
import type { HaproxyVars } from '../settings/haproxy.ts';

export const CONFIG_DIR = '/etc/haproxy';
export const CONFIG = `${CONFIG_DIR}/haproxy.cfg`;
/** Contains the password, so that {@link CONFIG} can be shown. */
export const USERS = `${CONFIG_DIR}/users.cfg`;
/** Contains the certificate and key of the port with TLS. */
export const PEM = `${CONFIG_DIR}/front.pem`;
/** Contains the login of the health check. */
export const CHECK_LOGIN = `${CONFIG_DIR}/check-login.map`;
/** Not /etc/systemd/system: that is for the administrator, and a unit in it can't be masked. */
export const UNIT_DIR = '/usr/local/lib/systemd/system';
export const UNIT = `${UNIT_DIR}/haproxy.service`;
/** The files that close an old worker's connections to a failed broker. */
export const OLD_WORKER_SCRIPT = `${CONFIG_DIR}/follow-old-worker`;
export const OLD_WORKER_DROP_IN = `${UNIT}.d/follow-old-worker.conf`;
export const OLD_WORKER_FILES: readonly string[] = [OLD_WORKER_SCRIPT, OLD_WORKER_DROP_IN];
/** The administrator's unit, which systemd would prefer to ours. */
export const ADMIN_UNIT = '/etc/systemd/system/haproxy.service';
export const PROFILE = '/etc/profile.d/haproxy.sh';
export const PID_FILE = '/run/haproxy/haproxy.pid';
/** A copy of {@link CONFIG} as the running HAProxy loaded it. Exists only after a change of the file. */
export const LOADED = '/run/haproxy/loaded.cfg';
export const SOCKET = '/run/haproxy/admin.sock';
/** An empty folder that nobody can write to. */
export const CHROOT = '/var/lib/haproxy';

/** The folder of the version in use. */
export function homeFolder(root: string): string {
  return currentOf({ root, name: 'haproxy' });
}

/** The program in use. */
export function program(vars: Pick<HaproxyVars, 'haproxy_install' | 'haproxy_root'>): string {
  return vars.haproxy_install === 'package'
    ? '/usr/sbin/haproxy'
    : `${homeFolder(vars.haproxy_root)}/sbin/haproxy`;
}
