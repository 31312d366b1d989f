import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createServer, type Server } from 'node:net';
import { promisify } from 'node:util';
import {
  nameKindFaults,
  peerFaults,
  peersOf,
} from '../../../../../roles/domain/rabbitmq/network/peer-faults.ts';
import { askPeers, type PeerView } from '../../../../../roles/domain/rabbitmq/network/peers.ts';
import { known, running } from '../nodes.ts';

const peers = ['a', 'b', 'c'].map((host) => ({ host, hostname: host, ports: [4369, 25672] }));
const ADDRESSES: Readonly<Record<string, string>> = { a: '192.0.2.1', b: '192.0.2.2', c: '192.0.2.3' };

/** A host that reaches all others, except for these. */
const view = (host: string, resolved: object = {}, closed: PeerView['closed'] = []): PeerView => ({
  addresses: [ADDRESSES[host] ?? ''],
  resolved: new Map(
    Object.entries({ a: [ADDRESSES['a']], b: [ADDRESSES['b']], c: [ADDRESSES['c']], ...resolved }),
  ) as PeerView['resolved'],
  closed,
});
const faults = (...views: readonly (readonly [string, PeerView])[]) =>
  peerFaults(new Map([['a', view('a')], ['b', view('b')], ['c', view('c')], ...views]), peers);

describe('connections between nodes', () => {
  it('are fine if each host finds the others, also by an address that is translated on the way', () => {
    assert.deepEqual(faults(), []);
    // Debian lists a host's own name with 127.0.1.1.
    assert.deepEqual(faults(['a', view('a', { a: ['127.0.1.1'], b: ['203.0.113.7'] })]), []);
  });

  it('need names that resolve to the right host', () => {
    assert.deepEqual(faults(['a', view('a', { c: [] })], ['b', view('b', { c: [] })]), [
      "a, b can't resolve c, the host name of the broker on c: add it to DNS, or set rabbit_hosts_entries: true",
    ]);
    assert.match(
      faults(['a', view('a', { b: ['127.0.1.1'] })])[0] ?? '',
      /^a .* b resolves to 127.0.1.1, which is a;/,
    );
    assert.match(
      faults(['a', view('a', { b: ['192.0.2.3'] })])[0] ?? '',
      /resolves to 192.0.2.3, which is c;/,
    );
  });

  it('need node names of the same kind', () => {
    const joining = new Map([['b', 'rabbit@b']]);
    assert.deepEqual(nameKindFaults(['rabbit@a'], joining), []);
    assert.deepEqual(nameKindFaults([], joining), []);
    assert.match(nameKindFaults(['rabbit@a.lan'], joining)[0] ?? '', /^b: .* set rabbit_long_names: true/);
    const long = new Map([['b', 'rabbit@b.lan']]);
    assert.deepEqual(nameKindFaults(['rabbit@a.lan'], long), []);
    assert.match(nameKindFaults(['rabbit@a'], long)[0] ?? '', /set rabbit_long_names: false/);
  });

  it('need open ports', () => {
    const closed = [25672, 4369].map((port) => ({ hostname: 'b', port, why: 'No route to host' }));
    assert.deepEqual(faults(['c', view('c', {}, closed)]), [
      "c can't connect to ports 4369 and 25672 of b (No route to host): open the ports of the brokers between their hosts, also in firewalls",
    ]);
  });

  it('use the addresses of names that are still to be written into /etc/hosts', () => {
    const hosts = [known('a', '192.0.2.1', { rabbit_hosts_entries: true })];
    const nodes = new Map([['a', running('mq1', { ports: [4369, 25672] })]]);
    const peer = { host: 'a', ports: [4369, 25672] };
    assert.deepEqual(peersOf(hosts, nodes, true), [{ ...peer, hostname: '192.0.2.1' }]);
    assert.deepEqual(peersOf(hosts, nodes, false), [{ ...peer, hostname: 'mq1' }]);
  });

  it('are tried by the host itself', async () => {
    const [open, closed] = [await listening(), await listening()];
    const ports = [open, closed].map(portOf);
    closed.close();
    const { script, parse } = askPeers([{ host: 'x', hostname: 'localhost', ports }]);
    const { stdout } = await promisify(execFile)('sh', ['-c', script.reveal()], {
      env: { ...process.env, LC_ALL: 'C' },
    });
    open.close();
    const seen = parse({ code: 0, stdout, stderr: '' });
    assert.ok(seen.resolved.get('localhost')?.some((address) => ['127.0.0.1', '::1'].includes(address)));
    assert.deepEqual(seen.closed, [{ hostname: 'localhost', port: ports[1], why: 'Connection refused' }]);
  });
});

const listening = () =>
  new Promise<Server>((resolve) => {
    const server = createServer().listen(0, '127.0.0.1', () => resolve(server));
  });

function portOf(server: Server): number {
  const address = server.address();
  assert.ok(typeof address === 'object' && address !== null);
  return address.port;
}
