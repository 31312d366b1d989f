import { posix } from 'node:path';
import {
  directory,
  file,
  type Handler,
  type RoleHost,
  service,
  sh,
  type Task,
  user,
} from '../../lib/index.ts';
import { ownUnitLoaded } from '../domain/build/own-unit.ts';
import { type Origin, reloadOlder, restartOlder } from '../domain/build/refresh.ts';
import { checkScriptTask } from '../domain/keepalived/check-script.ts';
import { RESET } from '../domain/keepalived/connections.ts';
import { keepUnmanaged } from '../domain/own-files.ts';
import { createdOnHost } from '../domain/ownership/on-host.ts';
import { passwordProtection } from '../domain/passwords.ts';
import { connectionFunctions } from '../domain/rolling/release.ts';
import type { KeepalivedVars } from '../domain/settings/keepalived.ts';
import { keepalivedAuth, keepalivedConfig, type Site } from './config.ts';
import {
  ADMIN_UNIT,
  AUTH,
  CONFIG,
  CONFIG_DIR,
  homeFolder,
  PID_FILE,
  program,
  UNIT,
  UNIT_DIR,
} from './paths.ts';
import { configTest, keepalivedUnit } from './unit.ts';

/** The handlers of a host. Both do nothing if Keepalived was started after the change. */
export function handlers(vars: KeepalivedVars) {
  const home = vars.keepalived_install === 'package' ? [] : [homeFolder(vars.keepalived_root)];
  const origin = (...paths: readonly string[]): Origin => ({
    service: 'keepalived',
    pidFile: PID_FILE,
    paths,
  });
  return {
    reload: reloadOlder(origin(CONFIG, AUTH)),
    // After a reload Keepalived would still run the old program.
    restart: inTurn(restartOlder(origin(UNIT, ...home)), vars),
  };
}

/** Restarts one host at a time. Before the next one, the host must be able to take the addresses again. */
function inTurn(restart: Handler, vars: KeepalivedVars): Handler {
  const seconds = vars.keepalived_check_interval * vars.keepalived_check_rise + 1;
  return {
    ...restart,
    oneAtATime: 'keepalived',
    script: sh`main() { systemctl show -p MainPID --value keepalived.service </dev/null; }
before=$(main)
(
${restart.script}
)
case $before in '' | 0 | "$(main)") ;; *) sleep ${seconds} ;; esac`,
  };
}

/** The user that runs the check script, and the configuration folder. */
export function accountTasks({ keepalived_script_user: name }: KeepalivedVars): readonly Task[] {
  return [
    user(
      {
        name,
        system: true,
        createHome: false,
        home: '/nonexistent',
        shell: '/usr/sbin/nologin',
        comment: 'Keepalived scripts',
      },
      { tags },
    ),
    directory({ path: CONFIG_DIR, ...ownedByRoot('0755') }, { tags }),
  ];
}

const tags = ['config'];
const ownedByRoot = (mode: string) => ({ owner: 'root', group: 'root', mode });

/** The unit. It replaces the one of the package. */
export function unitTasks(vars: KeepalivedVars): readonly Task[] {
  const { restart } = handlers(vars);
  return [
    directory({ path: UNIT_DIR }, { tags }),
    file(
      { path: UNIT, content: keepalivedUnit(program(vars)), ...ownedByRoot('0644'), ...keepUnmanaged },
      { notify: restart, tags },
    ),
    ...(vars.keepalived_adopt.includes(ADMIN_UNIT)
      ? [file({ path: ADMIN_UNIT, state: 'absent', backup: true }, { notify: restart, tags })]
      : []),
    ownUnitLoaded({ name: 'keepalived', path: UNIT }, { notify: restart, tags }),
  ];
}

/** The configuration and the service. */
export function serviceTasks(host: RoleHost<KeepalivedVars>, site: Site): readonly Task[] {
  const { vars } = host;
  const { reload } = handlers(vars);
  return [
    checkScriptTask(host, site.rank),
    ...resetTasks(host),
    file(
      {
        path: AUTH,
        content: keepalivedAuth(vars.keepalived_auth_pass),
        ...ownedByRoot('0600'),
        ...keepUnmanaged,
      },
      { notify: reload, tags },
    ),
    file(
      {
        path: CONFIG,
        content: keepalivedConfig(vars, site),
        ...ownedByRoot('0644'),
        ...keepUnmanaged,
        ...passwordProtection(vars.keepalived_extra_config),
        validate: (candidate) => configTest(program(vars), candidate),
      },
      { notify: reload, tags },
    ),
    service({ name: 'keepalived', state: 'started', enabled: true }, { tags: ['service'] }),
  ];
}

/** Without an address, the filter would select all connections of the host. */
const SCRIPT = sh`[ "$#" -gt 0 ] || exit 2
filter=''
for vip; do filter="\${filter:+$filter or }src $vip"; done
${connectionFunctions(sh`"$filter"`)}
end_connections`;

/** Writes the script that resets the connections to a released virtual IP. */
export function resetTasks(host: RoleHost<KeepalivedVars>): readonly Task[] {
  const content = `#!/bin/sh
# Written by ts-play (role keepalived-build): changes made here are lost.
# Ends the TCP connections to the virtual IPs that are its arguments.
${SCRIPT.reveal()}
`;
  const [access, options] = [{ owner: 'root', group: 'root', mode: '0755' }, { tags: ['config'] }];
  return [
    directory({ path: posix.dirname(RESET), ...access }, options),
    ...createdOnHost(host, [file({ path: RESET, content, ...access }, options)], /^/),
  ];
}
