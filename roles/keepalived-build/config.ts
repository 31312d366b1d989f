import { type Secret, secret } from '../../lib/index.ts';
import { keepalivedWord } from '../domain/formats.ts';
import { HEALTH_URI, WITHOUT_BROKER } from '../domain/haproxy/paths.ts';
import type { Instance } from '../domain/keepalived/instances.ts';
import type { KeepalivedVars } from '../domain/keepalived/settings.ts';
import { AUTH, CHECK } from './paths.ts';

/** The part of a host's configuration that depends on facts of the host. */
export interface Site {
  readonly routerId: string;
  readonly interface: string;
  /** The groups of virtual addresses, each address with its prefix. */
  readonly instances: readonly Instance[];
  /** The host's own address and those of the other hosts, for announcements without multicast. */
  readonly unicast?: { readonly own: string; readonly peers: readonly string[] } | undefined;
  /** How many of the proxies have a higher priority. */
  readonly rank: number;
}

/** How much lower the priority of a host is while its HAProxy has no broker. More than the usual differences. */
const WITHOUT_BROKERS = 100;

/** The content of keepalived.conf. It contains no secrets. */
export function keepalivedConfig(vars: KeepalivedVars, site: Site): string {
  return `# Written by ts-play (role keepalived-build): changes made here are lost.
${globalDefs(vars, site.routerId)}

# Without a weight, a failed check is a FAULT: the host releases the addresses, and can take them again when HAProxy works.
vrrp_script haproxy {
    script "${CHECK}${vars.keepalived_preempt ? ' haproxy' : ''}"
    interval ${vars.keepalived_check_interval}
    timeout 1
    fall ${vars.keepalived_check_fall}
    rise ${vars.keepalived_check_rise}
}
${vars.keepalived_preempt ? brokersScript(vars) : ''}
${site.instances.map((instance) => instanceSection(vars, site, instance)).join('\n')}${extra(vars)}`;
}

/** The section that needs no facts of the host. @throws PlayError `input` for a value that can't be written */
export function globalDefs(vars: KeepalivedVars, routerId: string): string {
  return `global_defs {
    router_id ${keepalivedWord(routerId, "keepalived_router_id (by default the host's name)")}
    enable_script_security
    script_user ${keepalivedWord(vars.keepalived_script_user, 'keepalived_script_user')}
}`;
}

/** The sections of others, as they were given. */
function extra({ keepalived_extra_config: text }: KeepalivedVars): string {
  return text === undefined ? '' : `\n# From keepalived_extra_config.\n${text.trimEnd()}\n`;
}

/** A check with a weight works only with preemption: with nopreempt a lower priority doesn't move the addresses. */
function brokersScript(vars: KeepalivedVars): string {
  return `
# A host whose HAProxy has no broker keeps the addresses only if no other host has one.
vrrp_script brokers {
    script "${CHECK} brokers"
    weight -${WITHOUT_BROKERS}
    interval ${vars.keepalived_check_interval}
    timeout 1
    fall ${vars.keepalived_check_fall}
    rise ${vars.keepalived_check_rise}
}
`;
}

function instanceSection(vars: KeepalivedVars, site: Site, instance: Instance): string {
  const device = keepalivedWord(site.interface, 'the name of the interface');
  return `vrrp_instance ${instance.name} {
    state ${vars.keepalived_state}
${vars.keepalived_preempt ? '' : '    nopreempt\n'}    interface ${device}
    virtual_router_id ${instance.virtualRouterId}
    priority ${instance.priority}
    advert_int ${vars.keepalived_advert_int}
${unicastLines(site)}    include ${AUTH}
    track_script {
        haproxy
${vars.keepalived_preempt ? '        brokers\n' : ''}    }
    virtual_ipaddress {
${instance.vips.map((vip) => `        ${keepalivedWord(vip, 'keepalived_vips')} dev ${device}`).join('\n')}
    }
}
`;
}

function unicastLines({ unicast }: Site): string {
  if (unicast === undefined) return '';
  return `    unicast_src_ip ${keepalivedWord(unicast.own, "the host's address")}
    unicast_peer {
${unicast.peers.map((peer) => `        ${keepalivedWord(peer, 'the address of a peer')}`).join('\n')}
    }
`;
}

/** The content of auth.conf, which keepalived.conf includes. */
export function keepalivedAuth(password: Secret): Secret {
  return secret(`authentication {
    auth_type PASS
    auth_pass ${keepalivedWord(password.reveal(), 'keepalived_auth_pass')}
}
`);
}

/** What the check script checks. */
export interface Check {
  /** The health port of HAProxy. */
  readonly port: number;
  /** The seconds without a broker after which the check fails. Different on each proxy, so that they don't fail together. */
  readonly after: number;
  /** For how many seconds the check then fails. */
  readonly release: number;
}

/** A proxy that still has no broker offers the addresses again after this many seconds. */
const AGAIN = 300;

/**
 * The script that checks HAProxy. It waits less than a second for the answer. HAProxy answers 503 when it has had no broker
 * for some time. Then the check fails for a few seconds, so that a proxy with a broker takes the addresses. With nopreempt
 * they stay there. After that it succeeds: if no proxy has a broker, one of them still holds the addresses. It fails again
 * every five minutes, because another proxy may have a broker by then.
 */
export function checkScript({ port, after, release }: Check): string {
  // Not negative: the remainder of a negative number would be less than `release`.
  const shift = AGAIN - (after % AGAIN);
  return `#!/bin/bash
# Written by ts-play (role keepalived-build): changes made here are lost.
# Succeeds while HAProxy answers on its health port, except for some seconds in ${AGAIN} while it has no broker.
# These seconds are different on each proxy, so that one of them always holds the addresses.
# With the argument "haproxy" it only checks HAProxy, with "brokers" it fails as long as HAProxy has no broker.
exec 3<>/dev/tcp/127.0.0.1/${port} || exit 1
cat >&3 <<<$'GET ${HEALTH_URI} HTTP/1.0\\r\\n\\r'
read -r -t 0.8 status <&3
[[ $status == 'HTTP/1.'?' 200 '* ]] && exit 0
while read -r -t 0.1 name value <&3 && [[ $name == *: ]]; do
  [[ \${name,,} == ${WITHOUT_BROKER}: ]] || continue
  case $1 in
    haproxy) exit 0 ;;
    brokers) exit 1 ;;
    *) exit $(((\${value%$'\\r'} + ${shift}) % ${AGAIN} < ${release})) ;;
  esac
done
exit 1
`;
}
