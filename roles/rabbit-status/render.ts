import { connectionLines } from '../domain/client-test/connection-info.ts';
import { PROTOCOLS } from '../domain/client-test/evaluate.ts';
import { few } from '../domain/few.ts';
import { isOfParking } from '../domain/rabbitmq/dead-letters/names.ts';
import type { Policy } from '../domain/rabbitmq/node/snapshot.ts';
import type { BrokerState } from '../domain/rabbitmq/states/state.ts';
import type { Status } from './status.ts';

/** For the states that the word for the broker's process does not imply. */
const REMARKS: Readonly<Partial<Record<BrokerState, string>>> = {
  alarmed: ', alarmed',
  standalone: ', standalone',
  minority: ', no majority',
  disconnected: ', disconnected',
  stale: ', stale',
  isolated: ', isolated',
  unjoined: ', unjoined',
  offline: ', drained',
  full: ', disk full',
};

/** The status as text for one screen. While a host is out of service, it omits what does not help with that. */
export function renderStatus(status: Status): string {
  const { nodes, queues, proxies, policies, vips, causes = [], remarks } = status;
  const rows = nodes.map(({ host, node, type, state, condition, rabbitmq, erlang, certificateEnds }) => [
    host,
    node ?? '-',
    type ?? '-',
    state + (REMARKS[condition] ?? ''),
    rabbitmq ?? '-',
    erlang === null ? '-' : `OTP ${erlang}`,
    certificateEnds === null ? '' : `certificate until ${certificateEnds}`,
  ]);
  const isOutage = nodes.some(({ state }) => state !== 'running') || proxies.some(({ servers }) => !servers);
  const unlessOutage = (lines: readonly string[]) => (isOutage ? [] : lines);
  const nothing = status.wrong.length === 0 ? 'nothing' : 'nothing more';
  return [
    `cluster ${status.cluster ?? '(no broker answers)'}${status.store === null ? '' : `, metadata in ${status.store}`}`,
    ...aligned(rows),
    ...(status.drained ?? []).map((host) => `drained  ${host}`),
    `queues   ${queues.total}, ${queues.degraded.length} with missing replicas, ${queues.single.length} on one node only`,
    ...unlessOutage(policies.filter(({ name }) => !isOfParking(name)).map(policyLine)),
    ...proxies.map(({ host, servers }) => `proxy    ${host}: ${serversLine(servers)}`),
    ...unlessOutage(
      proxies.flatMap(({ host, page }) => (page === null ? [] : [`stats    ${host}: ${page}`])),
    ),
    ...vips.map(({ address, holders }) => `address  ${address} on ${holders.join(' and ') || 'no host'}`),
    ...unlessOutage(status.connect ? connectionLines(status.connect) : []),
    ...unlessOutage(portLines(status.ports)),
    ...unlessOutage(
      status.losses.map(
        ({ host, costs }) => `loss of  ${host}: costs ${costs.map(({ what }) => what).join(', ') || nothing}`,
      ),
    ),
    '',
    ...(causes.length === 0 ? ['no problems found'] : []),
    ...causes.flatMap(({ what, consequences, next = '' }, index) => [
      `PROBLEM  ${what}`,
      ...consequences.map((text) => `         - ${text}`),
      // Consecutive problems with the same step share one line.
      ...(what.includes(next) || causes[index + 1]?.next === next ? [] : [`next     ${next}`]),
    ]),
    ...(isOutage && remarks.length > 1
      ? [
          `note     ${remarks.length} notes are hidden until all hosts are in service; --output json lists them`,
        ]
      : remarks.map((text) => `note     ${text.replaceAll('\n', '\n         ')}`)),
  ].join('\n');
}

/** Where a login has worked, and each certificate with the ports that serve it. */
function portLines(ports: Status['ports']): readonly string[] {
  const logins = ports.filter(({ isLoggedIn }) => isLoggedIn);
  const protocols = [...new Set(logins.map(({ protocol }) => PROTOCOLS[protocol]))].join(', ');
  const places = new Map<string, string[]>();
  for (const { place, certificates } of ports)
    for (const { subject, ends } of certificates) {
      const title = `${subject} until ${ends}`;
      places.getOrInsert(title, []).push(place);
    }
  return [
    ...(logins.length > 0 ? [`login    at ${logins.length} of ${ports.length} ports: ${protocols}`] : []),
    ...[...places].map(([title, all]) => `tls      ${title}: ${few(all)}`),
  ];
}

function policyLine({ name, vhost, pattern, applyTo, definition }: Policy): string {
  return `policy   ${name} of ${vhost}: ${applyTo} matching ${pattern}: ${JSON.stringify(definition)}`;
}

function serversLine(servers: Readonly<Record<string, string>> | null): string {
  if (servers === null) return 'HAProxy does not answer';
  return Object.entries(servers)
    .map(([name, state]) => `${name} ${state}`)
    .join(', ');
}

function aligned(rows: readonly (readonly string[])[]): string[] {
  const width = (column: number) => Math.max(0, ...rows.map((row) => row[column]?.length ?? 0));
  return rows.map((row) => `  ${row.map((cell, i) => cell.padEnd(width(i))).join('  ')}`.trimEnd());
}
