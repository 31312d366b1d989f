import { type HostView, type Secret, secret } from '../../lib/index.ts';
import { haproxyWord } from '../domain/formats.ts';
import { BACKEND } from '../domain/haproxy/names.ts';
import { CHROOT, SOCKET } from '../domain/haproxy/paths.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';
import { backendLines, frontLines } from './cluster.ts';
import { hardStopAfter } from './hard-stop.ts';
import { monitorSections } from './monitor.ts';
import { serviceSections } from './services.ts';

/** Connections reserved for the stats page and health checks, so that a full proxy still answers them. */
const RESERVED_CONNECTIONS = 100;

/**
 * The content of haproxy.cfg. Only the extra sections may contain secrets.
 * @param position how many proxies of the play come before this one
 */
export function haproxyConfig(vars: HaproxyVars, backends: readonly HostView[], position = 0): string {
  const group = haproxyWord(vars.haproxy_group, 'haproxy_group');
  const services = serviceSections(vars, backends);
  return `# Written by ts-play (role haproxy-build): changes made here are lost.
global
    log stdout format short local0 info
    maxconn ${vars.haproxy_maxconn + services.length * vars.haproxy_service_maxconn + RESERVED_CONNECTIONS}
    user ${haproxyWord(vars.haproxy_user, 'haproxy_user')}
    group ${group}
    chroot ${CHROOT}
    stats socket ${SOCKET} user root group ${group} mode 660 level admin expose-fd listeners
    stats timeout 30s
    # After a reload, the old worker runs until its connections end, but no longer than this.
${hardStop(vars, position)}

defaults
    log global
    mode tcp
    option tcplog
    option dontlognull
    option redispatch
    retries 3
    timeout connect ${vars.haproxy_timeout_connect}
    timeout client ${vars.haproxy_timeout_client}
    timeout server ${vars.haproxy_timeout_server}
    timeout check ${vars.haproxy_check_timeout}
    # Start even if the name of a broker does not resolve yet.
    default-server init-addr last,libc,none

listen ${BACKEND}
${[...frontLines(vars), ...backendLines(vars, backends)].map((line) => `    ${line}\n`).join('')}
${[...services, ...monitorSections(vars)].join('\n')}${extra(vars)}`;
}

/** On further proxies, a comment has the value of the variable, so that it can be read from the file. */
function hardStop(vars: HaproxyVars, position: number): string {
  const time = hardStopAfter(vars, position);
  const { haproxy_hard_stop_after: first } = vars;
  const comment = time === first ? '' : `    # haproxy_hard_stop_after: ${first}\n`;
  return `${comment}    hard-stop-after ${time}`;
}

/** The sections of others, as they were given. */
function extra({ haproxy_extra_config: text }: HaproxyVars): string {
  return text === undefined ? '' : `\n# From haproxy_extra_config.\n${text.trimEnd()}\n`;
}

/** The content of users.cfg: the login for the stats page. */
export function haproxyUsers(user: string, password: Secret): Secret {
  return secret`# Written by ts-play (role haproxy-build): changes made here are lost.
userlist stats
    user ${haproxyWord(user, 'haproxy_stats_user')} insecure-password ${haproxyWord(password, 'haproxy_stats_password')}
`;
}
