import { type Script, sh } from '../../lib/index.ts';
import { PROGRAMS } from '../domain/ownership/automatic-updates.ts';
import type { Fault } from './fault.ts';

const SERVICES = Object.values(PROGRAMS).flatMap(({ services }) => services);
const PATH_FILTER = '/proc/sys/net/ipv4/conf/all/rp_filter';

/** A proxy may have no broker. */
const signal = (name: string): Script =>
  sh`for service in ${SERVICES}; do systemctl kill --signal=${name} "$service" 2>/dev/null || :; done`;

/**
 * Pauses a host as a snapshot pauses a virtual machine: the cluster's programs stand still, and no packet leaves or arrives, although
 * the link stays up. Without a route to any sender, the reverse path filter drops all arriving IPv4 and ARP packets. Other programs
 * keep running, because systemd must end the fault, and a stopped watchdog daemon would reboot the host.
 */
export function hostPaused(on: string): Fault {
  return {
    on,
    what: 'it is paused',
    start: sh`${signal('STOP')}
cat ${PATH_FILTER} >filter && echo 1 >${PATH_FILTER} && ip rule add pref 1 blackhole || rm began
ip -6 rule add pref 1 blackhole || :`,
    undo: sh`for family in -4 -6; do ip "$family" rule del pref 1 blackhole || :; done
[ ! -s filter ] || cat filter >${PATH_FILTER}
${signal('CONT')}`,
  };
}
