import assert from 'node:assert/strict';
import { ownClusterAddress } from '../../../roles/domain/cluster-address/gate.ts';
import { recordAddresses } from '../../../roles/domain/cluster-address/record-step.ts';
import { withClusterAddresses } from '../../../roles/domain/cluster-address/resolve.ts';
import { keepalivedNeeds } from '../../../roles/domain/firewall/proxies.ts';
import { protectionTasks } from '../../../roles/domain/firewall/step.ts';
import { peerFaults } from '../../../roles/domain/rabbitmq/network/peer-faults.ts';
import { askPeers } from '../../../roles/domain/rabbitmq/network/peers.ts';
import { routesOf } from '../../../roles/domain/routes/links.ts';
import { keepalivedConfig } from '../../../roles/keepalived-build/config.ts';
import { warnOfMisplacedVip } from '../../../roles/keepalived-build/misplaced-vip.ts';
import { askSites } from '../../../roles/keepalived-build/site.ts';
import { clusterTemplate } from '../../../roles/program/cluster-template.ts';
import { keepalivedHosts } from '../proxy-scene.ts';
import { assertMatches, type Facts, first, reply, scene, titlesOf, UNREACHABLE } from '../scene.ts';

const NETWORK = { rabbit_cluster_network: '10.0.0.0/24' };
const RECORD = 'recorded cluster addresses';
const recorded = (address: string, network = '10.0.0.0/24') => ({
  [RECORD]: `10.0.0.1 ${network} a\n${address} ${network} b`,
});

/**
 * The hosts a and b, with SSH and the default route on eth0. Host a has 10.0.0.1 on eth1.
 * @param ofB the further addresses of b, as in `eth1 10.0.0.2/24`; null if b is unreachable
 */
function cluster(
  vars: object,
  ofB: readonly string[] | null = ['eth1 10.0.0.2/24'],
  facts: Facts = {},
  varsOfB = {},
) {
  const shared = { keepalived_vips: ['10.0.0.200/24'], keepalived_unicast: true, ...vars };
  const output = (host: string) =>
    (host === 'a' ? ['eth0 192.0.2.11/24', 'eth1 10.0.0.1/24'] : ['eth0 192.0.2.12/24', ...(ofB ?? [])])
      .map((each) => `2: ${each.replace(' ', ' inet ')} scope global\n`)
      .join('');
  return scene(keepalivedHosts(shared, { ...shared, ...varsOfB }), {
    'IPv4 addresses': (host) => (host === 'b' && ofB === null ? UNREACHABLE : output(host)),
    network: (host) => `${output(host)}route\ndefault via 192.0.2.1 dev eth0`,
    'state of the broker': (host) => `node=rabbit@${host}`,
    ...facts,
  });
}

type Cluster = ReturnType<typeof cluster>;

const addressOfB = async ({ context }: Cluster) =>
  (await withClusterAddresses(context, context.hosts))[1]?.address;

/** The same hosts without `ansible_host`. */
function byName({ context }: Cluster): Cluster['context'] {
  const hosts = context.hosts.map((host) => ({ ...host, address: host.name }));
  return { ...context, hosts, playHosts: hosts, group: () => hosts };
}

describe('the cluster address of a host', () => {
  const TWO = ['eth1 10.0.0.3/24', 'eth2 10.0.0.2/24'];

  for (const [when, ...given] of [
    ['it holds the virtual IP', NETWORK, ['eth1 10.0.0.200/24', 'eth1 10.0.0.2/24']],
    ['it has a secondary address', NETWORK, ['eth1 10.0.0.2/24', 'eth1 10.0.0.9/24', 'lo 10.0.0.8/32']],
    ['its own prefix is 32', NETWORK, ['eth1 10.0.0.2/32']],
    ['the network has no prefix', { rabbit_cluster_network: '10.0.0.200' }, ['eth1 10.0.0.2/16']],
    ['it has gained a second interface', NETWORK, TWO, recorded('10.0.0.2')],
    ['the record is outdated', NETWORK, undefined, recorded('10.0.0.7')],
    ['it is unreachable', NETWORK, null, recorded('10.0.0.2')],
    ['its variable chooses', NETWORK, TWO, {}, { rabbit_cluster_address: '10.0.0.2' }],
  ] as [string, ...Parameters<typeof cluster>][])
    it(`is found if ${when}`, async () => {
      assert.equal(await addressOfB(cluster(...given)), '10.0.0.2');
      assert.deepEqual(await ownClusterAddress.check(cluster(...given).gate), []);
    });

  it('is its SSH address if that is one of several in the network', async () => {
    assert.equal(
      await addressOfB(cluster({ rabbit_cluster_network: '192.0.2.0/24' }, ['eth1 192.0.2.7/24'])),
      '192.0.2.12',
    );
  });

  it('is never guessed', async () => {
    const disputed = { [RECORD]: (host: string) => `10.0.0.${host === 'a' ? 2 : 3} 10.0.0.0/24 b` };
    for (const unknown of [
      cluster(NETWORK, null),
      cluster(NETWORK, null, recorded('10.9.0.2', '10.9.0.0/24')),
      cluster(NETWORK, TWO, recorded('10.0.0.7')),
      cluster(NETWORK, [], disputed),
    ])
      await assert.rejects(addressOfB(unknown), /the cluster address of b is unknown/);
  });

  it('stays for the other hosts if it has lost its network, and the run is rejected', async () => {
    const lost = cluster(NETWORK, [], recorded('10.0.0.2'));
    assert.equal(await addressOfB(lost), '10.0.0.2');
    assertMatches(await ownClusterAddress.check(lost.gate), /^b has no address in .* 192.0.2.12\/24 on eth0/);
  });

  it('is rejected if it is ambiguous, foreign or the virtual IP', async () => {
    assertMatches(await ownClusterAddress.check(cluster(NETWORK, TWO).gate), /^b has several addresses/);
    for (const rabbit_cluster_address of ['10.0.0.1', '10.0.0.200']) {
      const { gate } = cluster(
        { rabbit_cluster_address: '192.0.2.11' },
        ['eth1 10.0.0.200/24'],
        {},
        { rabbit_cluster_address },
      );
      assertMatches(await ownClusterAddress.check(gate), /^b has .* rabbit_cluster_address cannot be/);
    }
  });

  it('is used for VRRP, the interface, the backends and the firewall while the host is down', async () => {
    const { context } = cluster({ ...NETWORK, rabbit_firewall: 'manage' }, null, {
      ...recorded('10.0.0.2'),
      'whether a firewall or SELinux is on': 'firewall',
      'how HAProxy connects to the brokers': '    server b 192.0.2.12:5672',
    });
    const a = first(context.hosts);
    const site = (await askSites(context))(a);
    assert.deepEqual([site.interface, site.unicast], ['eth1', { own: '10.0.0.1', peers: ['10.0.0.2'] }]);
    assert.equal(first(await routesOf(context, [a])).wanted.address, '10.0.0.2');
    assertMatches(titlesOf((await protectionTasks(context, keepalivedNeeds))(a)), /vrrp open to 10.0.0.2$/);
  });

  it('is recorded beside the addresses of other hosts, and a change is shown', async () => {
    const task = first(await cluster(NETWORK).tasksOf(recordAddresses as never));
    const { changes, apply } = task.assess(
      reply(`${recorded('10.0.0.7')[RECORD]}\n10.0.0.3 10.0.0.0/24 c`),
      [],
    );
    assert.deepEqual(changes, [{ what: 'b', from: '10.0.0.7', to: '10.0.0.2' }]);
    assert.deepEqual(
      apply()
        .script.reveal()
        .match(/10\.0\.0\.[1-9]/g),
      ['10.0.0.3', '10.0.0.1', '10.0.0.2'],
    );
  });

  it('is rejected if its interface is down', async () => {
    const links = (host: string) =>
      `2: ${host === 'a' ? 'eth0' : 'eth1@if6'}: <BROADCAST> state DOWN mode\n3: eth1: <UP> state UP mode`;
    const { gate } = cluster(NETWORK, undefined, { 'interfaces that are down': links });
    assertMatches(await ownClusterAddress.check(gate), /^b .* on eth1, which is down/);
  });

  it('causes a warning if it takes the virtual IP out of its subnet', async () => {
    const { context, warnings } = cluster(NETWORK, undefined, {}, { keepalived_interface: 'eth0' });
    await warnOfMisplacedVip(context);
    assertMatches(warnings, /^b puts the virtual IP .* on eth0, .* is on eth1/);
  });

  it('is rejected if another host has it, even if its host is down and outside --limit', async () => {
    for (const [vars, facts, ofB] of [
      [NETWORK, {}, { rabbit_cluster_address: '10.0.0.1' }],
      [NETWORK, recorded('10.0.0.1'), {}],
      [{}, {}, { rabbit_cluster_address: '10.0.0.1' }],
    ] as [object, Facts, object][]) {
      const { gate } = cluster(vars, null, facts, ofB);
      const next = gate.playHosts.slice(0, 1);
      for (const run of [
        {},
        { next },
        { next, playHosts: next, roles: ['haproxy-build'] },
        { followsOwnTasks: () => true },
      ])
        assertMatches(
          await ownClusterAddress.check({ ...gate, ...run }),
          /^a and b have the same cluster address/,
        );
    }
  });

  it('may be shared by two names of one machine, unless they are in the same play', async () => {
    const { gate } = cluster(NETWORK, ['eth1 10.0.0.1/24']);
    const both = gate.playHosts.map((host) => ({ ...host, address: '192.0.2.11' }));
    const check = (next: typeof both) =>
      ownClusterAddress.check({ ...gate, next, playHosts: next, group: () => both });
    assertMatches(await check(both.slice(0, 1)));
    assertMatches(await check(both), /the same cluster address/);
  });

  it('causes a warning if the virtual IP is outside its network, unless that is intended', async () => {
    const warned = async (vip: string, vars = {}) => {
      const { context, warnings } = cluster({ ...NETWORK, keepalived_vips: [vip], ...vars });
      await warnOfMisplacedVip(context);
      return warnings;
    };
    for (const vip of ['10.9.0.200/24', '10.9.0.200'])
      assertMatches(await warned(vip), /in no subnet of a,/, /in no subnet of b,/);
    for (const vip of ['10.9.0.200/32', '10.0.0.200/28', '10.0.0.200']) assertMatches(await warned(vip));
    assertMatches(await warned('10.9.0.200/24', { keepalived_interface: 'eth1' }));
    // Each side of a blue-green pair may have its own part of the subnet.
    assertMatches(await warned('10.0.0.200/24', { rabbit_cluster_network: '10.0.0.0/28' }));
  });

  it('is not called a host name if it belongs to another broker', () => {
    const peer = { host: 'b', hostname: '10.0.0.1', ports: [] };
    const view = { ...askPeers([peer]).parse(reply('name 10.0.0.1 10.0.0.1')), addresses: ['10.0.0.1'] };
    assertMatches(peerFaults(new Map([['a', view]]), [peer]), /belongs to a; correct its cluster address$/);
  });

  it('is named if a broker cannot connect to it', () => {
    const peer = { host: 'b', hostname: '10.0.0.2', ports: [4369] };
    const view = askPeers([peer]).parse(reply('name 10.0.0.2 10.0.0.2\nclosed 10.0.0.2 4369 no answer'));
    assertMatches(peerFaults(new Map([['a', view]]), [peer]), /10.0.0.2 is its cluster address/);
  });

  it('needs a virtual IP other than the network or broadcast address in init', () => {
    const vips = ['10.0.0.0/24', '10.0.0.255/24', '10.0.0.255/23', '10.0.0.255/31', '10.0.0.255'];
    const rejected = vips.filter((vip) => clusterTemplate.mistakeIn('vip', { vip }));
    assert.deepEqual(rejected, vips.slice(0, 2));
  });
});

describe('an inventory without cluster addresses', () => {
  it('gives a single proxy a unicast peer, without which Keepalived rejects the file', async () => {
    const { context } = cluster({});
    const a = first(context.hosts);
    const site = (await askSites({ ...context, playHosts: [a] }))(a);
    assert.match(keepalivedConfig(a.vars, site), /unicast_peer \{\s+127\.0\.0\.1\s+\}/);
  });

  it('can use unicast with SSH by name', async () => {
    const context = byName(cluster({}));
    const site = (await askSites(context))(first(context.hosts));
    assert.deepEqual([site.interface, site.unicast], ['eth1', { own: '10.0.0.1', peers: ['10.0.0.2'] }]);
  });
});
