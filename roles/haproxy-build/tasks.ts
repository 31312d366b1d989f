import {
  directory,
  file,
  group,
  type Handler,
  type HostView,
  type Script,
  service,
  sh,
  sysctl,
  type Task,
  user,
} from '../../lib/index.ts';
import { ownUnitLoaded } from '../domain/build/own-unit.ts';
import { type Origin, reloadOlder, restartOlder } from '../domain/build/refresh.ts';
import {
  ADMIN_UNIT,
  CHECK_LOGIN,
  CHROOT,
  CONFIG,
  CONFIG_DIR,
  homeFolder,
  PEM,
  PID_FILE,
  PROFILE,
  program,
  UNIT,
  UNIT_DIR,
  USERS,
} from '../domain/haproxy/paths.ts';
import { keepUnmanaged } from '../domain/own-files.ts';
import { passwordProtection } from '../domain/passwords.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';
import { certificateOf } from './certificate.ts';
import { checkLogin, hasCheckLogin } from './check.ts';
import { haproxyConfig, haproxyUsers } from './config.ts';
import { gentleReload, inTurn, notedRestart, verifiedReload } from './reload.ts';
import { haproxyUnit } from './unit.ts';
import { keepLoaded, keepLoadedPrivate } from './update.ts';

const PUBLIC = { owner: 'root', group: 'root', mode: '0644' };
const PRIVATE = { owner: 'root', group: 'root', mode: '0600' };
const tags = ['config'];

/**
 * The handlers of a host. They do nothing if HAProxy was started after the change. `reload` and `renew` change the running
 * HAProxy, and reload it only if that is not possible.
 */
export function handlers(vars: HaproxyVars) {
  const origin = (...paths: readonly string[]): Origin => ({ service: 'haproxy', pidFile: PID_FILE, paths });
  const files = [
    CONFIG,
    USERS,
    ...(certificateOf(vars) ? [PEM] : []),
    ...(hasCheckLogin(vars) ? [CHECK_LOGIN] : []),
    ...(vars.haproxy_install === 'package' ? [] : [homeFolder(vars.haproxy_root)]),
  ];
  const port = vars.haproxy_health_port;
  const restart = notedRestart(restartOlder(origin(UNIT)));
  const reload = gentleReload(verifiedReload(reloadOlder(origin(...files))), files);
  const update = inTurn(orRestart(reload, restart), port);
  return {
    reload: update,
    renew: { ...update, name: 'load the certificate into haproxy' },
    restart: inTurn(restart, port),
  };
}

/**
 * Restarts instead of reloading when the unit has changed. A reload would update the PID file, and the restart handler
 * would then find nothing to do.
 */
function orRestart(reload: Handler, restart: Handler): Handler {
  return {
    ...reload,
    script: sh`if [ ${UNIT} -nt ${PID_FILE} ]; then
${restart.script}
else
${reload.script}
fi`,
  };
}

/** The user, the group and the folders of HAProxy. */
export function accountTasks(vars: HaproxyVars): readonly Task[] {
  const { haproxy_user: name, haproxy_group: groupName } = vars;
  return [
    group({ name: groupName, system: true }, { tags }),
    user(
      {
        name,
        group: groupName,
        system: true,
        createHome: false,
        home: CHROOT,
        shell: '/usr/sbin/nologin',
        comment: 'HAProxy',
      },
      { tags },
    ),
    directory({ path: CHROOT, owner: 'root', group: 'root', mode: '0555' }),
    directory({ path: CONFIG_DIR, owner: 'root', group: 'root', mode: '0755' }, { tags }),
  ];
}

/** The unit. It replaces the one of the package. */
export function unitTasks(vars: HaproxyVars): readonly Task[] {
  const { restart } = handlers(vars);
  return [
    directory({ path: UNIT_DIR }, { tags }),
    file(
      { path: UNIT, content: haproxyUnit(program(vars)), ...PUBLIC, ...keepUnmanaged },
      { notify: restart, tags },
    ),
    ...(vars.haproxy_adopt.includes(ADMIN_UNIT)
      ? [file({ path: ADMIN_UNIT, state: 'absent', backup: true }, { notify: restart, tags })]
      : []),
    ownUnitLoaded({ name: 'haproxy', path: UNIT }, { notify: restart, tags }),
  ];
}

/** The configuration and the service. */
export function serviceTasks(
  vars: HaproxyVars,
  backends: readonly HostView[],
  position: number,
): readonly Task[] {
  const { reload } = handlers(vars);
  const haproxy = program(vars);
  return [
    profileTask(vars),
    ...networkTasks(vars),
    file(
      {
        path: USERS,
        content: haproxyUsers(vars.haproxy_stats_user, vars.haproxy_stats_password),
        ...PRIVATE,
        ...keepUnmanaged,
        validate: (candidate) => checkUsers(haproxy, candidate),
      },
      { notify: reload, tags },
    ),
    ...secretTasks(vars, backends),
    configTask(vars, backends, position, reload),
    ...leftoverTasks(vars),
    service({ name: 'haproxy', state: 'started', enabled: true }, { tags: ['service'] }),
  ];
}

/** Lets HAProxy listen on addresses that the host does not currently have. */
export function networkTasks({ haproxy_front_addresses: addresses }: HaproxyVars): readonly Task[] {
  const families = new Set(addresses.map((address) => (address.includes(':') ? 'ipv6' : 'ipv4')));
  return [...families].map((family) =>
    sysctl({ name: `net.${family}.ip_nonlocal_bind`, value: 1 }, { tags: ['config'] }),
  );
}

export function configTask(
  vars: HaproxyVars,
  backends: readonly HostView[],
  position: number,
  notify?: Handler,
): Task {
  const protection = passwordProtection(vars.haproxy_extra_config);
  return file(
    {
      path: CONFIG,
      content: haproxyConfig(vars, backends, position),
      ...PUBLIC,
      ...keepUnmanaged,
      ...protection,
      validate: (candidate) => sh`${protection ? keepLoadedPrivate : keepLoaded}
${program(vars)} -c -f ${candidate} -f ${USERS}`,
    },
    { ...(notify && { notify }), tags },
  );
}

/** Separate files for secrets. They are written before the configuration that refers to them. */
function secretTasks(vars: HaproxyVars, backends: readonly HostView[]): readonly Task[] {
  const { reload: notify, renew } = handlers(vars);
  const pem = certificateOf(vars);
  const login = checkLogin(vars, backends);
  const validate = (candidate: Script) => checkPem(program(vars), candidate);
  return [
    ...(pem
      ? [file({ path: PEM, content: pem, ...PRIVATE, ...keepUnmanaged, validate }, { notify: renew, tags })]
      : []),
    ...(login
      ? [file({ path: CHECK_LOGIN, content: login, ...PRIVATE, ...keepUnmanaged }, { notify, tags })]
      : []),
  ];
}

/** Removes secret files that the configuration no longer uses. Those of others are copied first. */
function leftoverTasks(vars: HaproxyVars): readonly Task[] {
  return [...(certificateOf(vars) ? [] : [PEM]), ...(hasCheckLogin(vars) ? [] : [CHECK_LOGIN])].map((path) =>
    file({ path, state: 'absent', ...keepUnmanaged }, { tags }),
  );
}

function profileTask(vars: HaproxyVars): Task {
  return vars.haproxy_install === 'package'
    ? file({ path: PROFILE, state: 'absent', ...keepUnmanaged }, { tags })
    : file(
        { path: PROFILE, content: haproxyProfile(vars.haproxy_root), ...PUBLIC, ...keepUnmanaged },
        { tags },
      );
}

/** /etc/profile.d/haproxy.sh. Only for interactive shells: systemd does not read it. */
export function haproxyProfile(root: string): string {
  return `# Written by ts-play (role haproxy-build): changes made here are lost.
export HAPROXY_HOME=${homeFolder(root)}
export PATH="$PATH:$HAPROXY_HOME/sbin"
`;
}

/** A list of users alone is not a valid configuration, so it is checked together with a minimal one. */
function checkUsers(haproxy: string, candidate: Script): Script {
  return sh`printf ${MINIMAL_CONFIG} '' | ${haproxy} -c -f ${candidate} -f /dev/stdin`;
}

function checkPem(haproxy: string, candidate: Script): Script {
  return sh`pem=${candidate}
printf ${MINIMAL_CONFIG} " ssl crt $pem" | ${haproxy} -c -f /dev/stdin`;
}

/** A minimal configuration as a printf format; its argument is appended to the `bind` line. */
const MINIMAL_CONFIG =
  'listen check\n mode http\n bind 127.0.0.1:9%s\n timeout connect 1s\n timeout client 1s\n timeout server 1s\n';
