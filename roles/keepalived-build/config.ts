import { type Secret, secret } from '../../lib/index.ts';
import { keepalivedWord } from '../domain/formats.ts';
import type { Address } from '../domain/keepalived/addresses.ts';
import { CHECK } from '../domain/keepalived/check-script.ts';
import { RESET } from '../domain/keepalived/connections.ts';
import { withoutPrefix } from '../domain/keepalived/deployed.ts';
import type { Instance } from '../domain/keepalived/instances.ts';
import { NO_PEER, trackedLine } from '../domain/keepalived/vrrp-lines.ts';
import type { KeepalivedVars } from '../domain/settings/keepalived.ts';
import { AUTH } from './paths.ts';

/** The part of a host's configuration that depends on facts of the host. */
export interface Site {
  readonly routerId: string;
  readonly interface: string;
  /** The interface of each virtual IP. Default: the one of VRRP. */
  readonly devices?: ReadonlyMap<string, string> | undefined;
  /** The cluster address, if VRRP uses another interface. Without that link, the host has no brokers and releases the virtual IPs. */
  readonly tracked?: Address | undefined;
  /** The groups of virtual addresses, each address with its prefix. */
  readonly instances: readonly Instance[];
  /** The host's own address and those of the other hosts, for announcements without multicast. */
  readonly unicast?: { readonly own: string; readonly peers: readonly string[] } | undefined;
  /** How many of the proxies have a higher priority. */
  readonly rank: number;
}

/** How much lower the priority of a host is while its HAProxy has no broker. More than the usual differences. */
const WITHOUT_BROKERS = 100;

/** The content of keepalived.conf. Only the extra sections may contain secrets. */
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
    # A second master tells the first that it gives way, so that the first announces the addresses again by ARP.
    vrrp_higher_prio_send_advert true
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
  const word = (name = site.interface) => keepalivedWord(name, 'the name of the interface');
  const { tracked, devices } = site;
  const trackLines = tracked
    ? `    track_interface {\n        ${trackedLine(word(tracked.interface), tracked.address)}\n    }\n`
    : '';
  return `vrrp_instance ${instance.name} {
    state ${vars.keepalived_state}
${vars.keepalived_preempt ? '' : '    nopreempt\n'}    interface ${word()}
    virtual_router_id ${instance.virtualRouterId}
    priority ${instance.priority}
    advert_int ${vars.keepalived_advert_int}
${unicastLines(site)}    include ${AUTH}
${trackLines}    track_script {
        haproxy
${vars.keepalived_preempt ? '        brokers\n' : ''}    }
    virtual_ipaddress {
${instance.vips.map((vip) => `        ${keepalivedWord(vip, 'keepalived_vips')} dev ${word(devices?.get(vip))}`).join('\n')}
    }
${resetLines(instance)}}
`;
}

function resetLines({ vips }: Instance): string {
  const command = [RESET, ...vips.map(withoutPrefix)].join(' ');
  return ['backup', 'fault', 'stop'].map((state) => `    notify_${state} "${command}" root\n`).join('');
}

function unicastLines({ unicast }: Site): string {
  if (unicast === undefined) return '';
  // Without a peer, Keepalived falls back to multicast, and that switch releases the virtual IPs.
  const peers = unicast.peers.length > 0 ? unicast.peers : [NO_PEER];
  return `    unicast_src_ip ${keepalivedWord(unicast.own, "the host's address")}
    unicast_peer {
${peers.map((peer) => `        ${keepalivedWord(peer, 'the address of a peer')}`).join('\n')}
    }
`;
}

/** The content of auth.conf, which keepalived.conf includes. */
export function keepalivedAuth(password: Secret): Secret {
  return secret`authentication {
    auth_type PASS
    auth_pass ${keepalivedWord(password.reveal(), 'keepalived_auth_pass')}
}
`;
}
