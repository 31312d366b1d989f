import { withHosts } from '../../domain/per-host.ts';
import { FAST } from '../../domain/settings/failover.ts';
import { haproxyVars } from '../../domain/settings/haproxy.ts';
import { keepalivedVars } from '../../domain/settings/keepalived.ts';
import { type Group, groupOf, type Line } from '../render.ts';
import type { Seen } from '../seen.ts';
import { brokerAt, clusterAddress } from './addresses.ts';
import { type Front, isProxy } from './facts.ts';
import { haproxyLines } from './haproxy.ts';
import { expressKeepalived } from './keepalived.ts';
import { expressHaproxy } from './unmanaged-haproxy.ts';
import { installedAs, linesOf } from './values.ts';

/** The inventory's part about HAProxy and Keepalived. */
export interface Proxies {
  readonly group: Group;
  /** What no variable expresses, with the hosts that have it. */
  readonly rest: readonly string[];
}

/**
 * The group `proxies`: all hosts with HAProxy or Keepalived. What others built is kept. Its variables say how it is configured,
 * for the day on which ts-play manages it.
 * @param login the variables for the connection to a host that is in no other group
 * @param failover the brokers' lines for `rabbit_failover` and the watchdog
 */
export function proxiesOf(
  seen: Seen,
  login: (host: string) => readonly Line[],
  failover: readonly Line[],
): Proxies {
  const isFast = failover.some(({ name, value }) => name === 'rabbit_failover' && value === 'fast');
  const defaults = isFast ? FAST.haproxy : {};
  const found = [...seen.fronts].filter(([, fronts]) => isProxy(fronts));
  const rest: (readonly [host: string, text: string])[] = [];
  const note = (host: string, config: string, lines: readonly string[]) =>
    rest.push(...lines.map((line) => [host, `${config}: ${line}`] as const));
  const addresses = new Map(
    found.flatMap(([host, { keepalived }]) => (keepalived ? [[host, keepalived.text]] : [])),
  );
  const haproxyOf = (host: string): readonly Line[] => {
    const { haproxy, statsUser } = seen.fronts.get(host) ?? {};
    if (haproxy === undefined) return [absent('haproxy')];
    const { config, isOwn, program, text } = haproxy;
    if (isOwn)
      return [...installedAs('haproxy', program), ...haproxyLines(text, config, statsUser, defaults)];
    const { vars, rest: lines } = expressHaproxy(
      text,
      (address) => brokerAt(address, host, seen) !== undefined,
    );
    note(host, config, lines);
    // Only haproxy_front_addresses lets the standby listen on an address that it does not have.
    const { haproxy_front_bind: bind, ...others } = vars;
    const isVirtual = addresses.get(host)?.split(/[\s/]/).includes(String(bind)) && bind !== '*';
    const found = isVirtual ? { ...others, haproxy_front_addresses: [bind] } : vars;
    return [kept('haproxy', haproxy), ...linesOf(found, haproxyVars, config, defaults)];
  };
  const keepalivedOf = (host: string): readonly Line[] => {
    const keepalived = seen.fronts.get(host)?.keepalived;
    if (keepalived === undefined) return [absent('keepalived')];
    const { config, isOwn, program } = keepalived;
    const { vars, rest: lines } = expressKeepalived(host, addresses);
    const found = linesOf(vars, keepalivedVars, config, defaults);
    if (isOwn)
      return [
        ...installedAs('keepalived', program),
        ...found,
        ...clusterAddress(host, keepalived, seen),
        PASSWORD,
      ];
    note(host, config, lines);
    return [kept('keepalived', keepalived), ...found];
  };
  const hosts = found.map(([name, { haproxy, keepalived }]) => ({
    name,
    from: [haproxy && 'HAProxy', keepalived && 'Keepalived'].filter(Boolean).join(' and '),
    vars: [...login(name), ...haproxyOf(name), ...keepalivedOf(name)],
  }));
  return { group: groupOf('proxies', hosts, failover), rest: withHosts(rest) };
}

const PASSWORD: Line = {
  name: 'keepalived_auth_pass',
  value: null,
  from: 'FILL IN auth_pass of auth.conf in the same folder',
};

function kept(product: 'haproxy' | 'keepalived', { config }: Front): Line {
  return {
    name: `${product}_install`,
    value: 'keep',
    from: `others wrote ${config}; the next variables describe it`,
  };
}

function absent(product: 'haproxy' | 'keepalived'): Line {
  return { name: `${product}_install`, value: 'keep', from: 'it does not run on this host' };
}
