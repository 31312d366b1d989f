import type { Fact } from '../../../model/fact.ts';
import { hasOverlap, isClosed, isNetwork, protocolOf, rangeOf, type Traffic, trafficText } from './rules.ts';
import { chainsFor, type Firewall, firewallsFact } from './state.ts';
import { type FirewallWant, trafficOf } from './want.ts';

/**
 * A fact that lists which of the given ports firewalld or ufw blocks, such as `25672/tcp from 10.0.0.2`.
 * Traffic that a rule may allow is left out, so a port without `from` is listed only if it is closed to everybody.
 */
export function closedPorts(
  wanted: readonly Pick<FirewallWant, 'port' | 'protocol' | 'from'>[],
): Fact<readonly string[]> {
  return {
    ...firewallsFact,
    parse(reply) {
      const running = firewallsFact.parse(reply).filter(({ isRunning }) => isRunning);
      const closed = wanted
        .flatMap((want) => trafficOf(want))
        .filter((traffic) => running.some((each) => isBlocked(each, traffic)));
      return [...new Set(closed.map((traffic) => trafficText(traffic)))];
    },
  };
}

function isBlocked(firewall: Firewall, traffic: Traffic): boolean {
  const possible = firewall.chains.filter(
    ({ sources, interfaces, isOutgoing }) =>
      !isOutgoing &&
      (traffic.from === undefined ? sources.length + interfaces.length > 0 : !sources.every(isNetwork)),
  );
  return (
    !acceptedIn(firewall.raw).some((accepted) => hasOverlap(accepted, traffic)) &&
    [...chainsFor(firewall, traffic.from), ...possible]
      .filter(({ isPermanent }) => firewall.backend === 'ufw' || !isPermanent)
      .every((chain) => isClosed(chain, traffic))
  );
}

/** The most that rules in the syntax of iptables can accept. */
function acceptedIn(raw: string): readonly Traffic[] {
  return raw
    .split('\n')
    .filter((line) => line.includes('ACCEPT') && !/-i lo |state (?!\S*NEW)/.test(line))
    .map((line) => {
      const port = /--dport ([\d:]+)/.exec(line)?.[1];
      const protocol =
        /(?:-p|--protocol) (\w+)/.exec(line)?.[1] ?? (line.includes('224.0.0.') ? 'vrrp' : undefined);
      return { protocol: protocolOf(protocol), ports: port ? rangeOf(port) : undefined };
    });
}
