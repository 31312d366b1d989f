import { unitWord } from '../domain/formats.ts';
import { CONFIG, PID_FILE, USERS } from '../domain/haproxy/paths.ts';

const checkCommand = (program: string) => `${unitWord(program, 'haproxy_root')} -c -f ${CONFIG} -f ${USERS}`;

/** @param before commands to run if the configuration is valid */
export function reloadLines(program: string, before: readonly string[] = []): string {
  return [checkCommand(program), ...before, '/bin/kill -USR2 $MAINPID']
    .map((each) => `ExecReload=${each}`)
    .join('\n');
}

/** haproxy.service, which replaces the distribution's. It names no version, so that a new version needs only a reload. */
export function haproxyUnit(program: string): string {
  const haproxy = unitWord(program, 'haproxy_root');
  return `# Written by ts-play (role haproxy-build): changes made here are lost.
[Unit]
Description=HAProxy
Documentation=https://docs.haproxy.org/
After=network-online.target
Wants=network-online.target
# A package that is installed starts it at once, before it is configured.
ConditionPathExists=${CONFIG}
ConditionPathExists=${USERS}
# Tried again for as long as it takes: its health check keeps clients away meanwhile.
StartLimitIntervalSec=0

[Service]
Type=notify
ExecStartPre=${checkCommand(program)}
ExecStart=${haproxy} -Ws -f ${CONFIG} -f ${USERS} -p ${PID_FILE}
${reloadLines(program)}
KillMode=mixed
SuccessExitStatus=143
Restart=always
RestartSec=2
RuntimeDirectory=haproxy
RuntimeDirectoryMode=0755

[Install]
WantedBy=multi-user.target
`;
}
