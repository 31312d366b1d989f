import { defineFact, type HostView, sh, type Task, until } from '../../lib/index.ts';
import { askGreetings, endpointsAt, listensOn } from '../domain/haproxy/facts/greeting.ts';
import { frontsOf } from '../domain/haproxy/fronts.ts';
import { BACKEND } from '../domain/haproxy/names.ts';
import { parseStat } from '../domain/haproxy/parse.ts';
import { socketCommand } from '../domain/haproxy/socket.ts';
import { virtualAddresses } from '../domain/keepalived/instances.ts';
import { ALWAYS } from '../domain/rolling/sequence.ts';
import { haproxySettings } from '../domain/settings/haproxy.ts';

/** True if a broker has passed HAProxy's check and gets clients, otherwise the reason. After a reload, unchecked servers count as up. */
export const askCheckedBroker = defineFact<true | string>({
  name: "results of HAProxy's checks",
  fresh: true,
  script: socketCommand(sh`show stat ${BACKEND} 4 -1`),
  parse({ stdout }) {
    const servers = parseStat(stdout);
    return (
      servers.some(({ status, check_status }) => status?.startsWith('UP') && check_status?.endsWith('OK')) ||
      servers
        .map(({ svname, status, check_status }) => `${svname} is ${status} (${check_status})`)
        .join(', ') ||
      'HAProxy reports no servers'
    );
  },
});

/** A standby has no virtual IP to connect to, so its sockets have to show that it would accept the clients. */
export function listensForVips(host: HostView): readonly Task[] {
  const vips = virtualAddresses([host]);
  if (vips.length === 0) return [];
  const addresses = ['*', '0.0.0.0', '[::]', ...vips];
  const task = until(
    {
      that: `the HAProxy of ${host.name} listens on a virtual IP`,
      probe: sh`ss -ltn`,
      holds({ stdout, stderr }) {
        const sockets = stdout.split(/\s+/);
        const closed = frontsOf(host).filter(
          ({ port }) => !addresses.some((address) => sockets.includes(`${address}:${port}`)),
        );
        return (
          closed.length === 0 ||
          stderr ||
          `clients of ${vips.join(', ')} can't connect to port ${closed.map(({ port }) => port).join(', ')}`
        );
      },
      within: 2,
      next: 'correct haproxy_front_bind or haproxy_front_addresses, and run this again',
    },
    ALWAYS,
  );
  return [task];
}

/** Waits until a client of this proxy reaches a broker. */
export function reachesBroker(host: HostView, heldVips: readonly string[]): readonly Task[] {
  const address = ['127.0.0.1', host.address, ...heldVips].find((each) => listensOn(host, each));
  const greetings = askGreetings(address === undefined ? [] : endpointsAt(host, address));
  const within = 15 + host.setting(haproxySettings, 'haproxy_check_inter') / 1000;
  const next = `see journalctl -u haproxy on ${host.name}, correct the haproxy_* variables, and run this again`;
  const checked = until(
    {
      that: `a broker passes the check of ${host.name}`,
      probe: askCheckedBroker.script,
      holds: askCheckedBroker.parse,
      within,
      next,
    },
    ALWAYS,
  );
  const greeted = until(
    {
      that: `a client reaches a broker through ${host.name}`,
      probe: greetings.script,
      holds: (reply) =>
        [...greetings.parse(reply)].map(([endpoint, why]) => `${endpoint}: ${why}`).join('; ') || true,
      within,
      next,
    },
    ALWAYS,
  );
  return address === undefined ? [checked] : [checked, greeted];
}
