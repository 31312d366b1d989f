import assert from 'node:assert/strict';
import { addressedContext } from '../../../roles/domain/cluster-address/resolve.ts';
import { keepalivedNeeds } from '../../../roles/domain/firewall/proxies.ts';
import { splitBrainAdvice } from '../../../roles/domain/keepalived/vip.ts';
import { needsElection, vrrpLines } from '../../../roles/domain/keepalived/vrrp-lines.ts';
import { unicastSource, usesVipInterface } from '../../../roles/domain/shared-settings/sides/keepalived.ts';
import { keepalivedConfig } from '../../../roles/keepalived-build/config.ts';
import {
  reachableVips,
  sameVrrpNetwork,
  warnOfMisplacedVip,
} from '../../../roles/keepalived-build/misplaced-vip.ts';
import { askSites } from '../../../roles/keepalived-build/site.ts';
import { expressKeepalived } from '../../../roles/rabbit-adopt/proxies/keepalived.ts';
import { vrrpOf } from '../../../roles/rabbit-status/keepalived.ts';
import { keepalivedHosts } from '../proxy-scene.ts';
import { assertMatches, first, scene, UNREACHABLE } from '../scene.ts';

const VIP = '203.0.113.200';
/** VRRP in the cluster network. */
const OLD = { keepalived_interface: 'eth1' };
/** SSH on eth0, the cluster on eth1, and the clients on eth2. */
const addressesOf = (n: number) => [`eth0 192.0.2.1${n}/24`, `eth1 10.0.0.${n}/24`, `eth2 203.0.113.${n}/24`];

interface Hosts {
  readonly a?: readonly string[];
  /** Null if it is unreachable. */
  readonly b?: readonly string[] | null;
  /** The keepalived.conf of both hosts. */
  readonly deployed?: string;
}

function cluster(vars: object = {}, { a = addressesOf(1), b = addressesOf(2), deployed = '' }: Hosts = {}) {
  const shared = {
    rabbit_cluster_network: '10.0.0.0/24',
    keepalived_vips: [`${VIP}/24`],
    keepalived_unicast: true,
    ...vars,
  };
  const output = (host: string) =>
    (host === 'a' ? a : b)?.map((each) => `2: ${each.replace(' ', ' inet ')} scope global\n`).join('') ??
    UNREACHABLE;
  return scene(keepalivedHosts(shared, shared), {
    'IPv4 addresses': output,
    network: output,
    'recorded cluster addresses': '10.0.0.2 10.0.0.0/24 b',
    'VRRP settings in keepalived.conf': (host) => (output(host) === UNREACHABLE ? UNREACHABLE : deployed),
  });
}

async function configOf(...given: Parameters<typeof cluster>): Promise<string> {
  const { context } = cluster(...given);
  const host = first(context.hosts);
  return keepalivedConfig(host.vars, (await askSites(context))(host));
}

const networkOf = async (...given: Parameters<typeof cluster>) =>
  vrrpLines(await configOf(...given)).filter(
    (line) => !/^(vrrp_instance|virtual_router_id|advert_int) /.test(line),
  );

async function warningsOf(...given: Parameters<typeof cluster>): Promise<readonly string[]> {
  const { context, warnings } = cluster(...given);
  await warnOfMisplacedVip(context);
  return warnings.filter((text) => text.startsWith('a '));
}

describe('the network of VRRP', () => {
  const ON_ETH2 = ['interface eth2', 'unicast_src_ip 203.0.113.1', '203.0.113.2'];

  it('takes the interface, the source and the peers from the subnet of the virtual IP', async () => {
    assert.deepEqual(await networkOf(), [...ON_ETH2, `${VIP}/24 dev eth2`]);
    assert.deepEqual(await networkOf({ keepalived_vips: [VIP] }), [...ON_ETH2, `${VIP}/24 dev eth2`]);
    assert.deepEqual(await networkOf({ keepalived_vips: [`${VIP}/32`] }), [...ON_ETH2, `${VIP}/32 dev eth2`]);
    assert.deepEqual(await networkOf({ keepalived_unicast: false }), [
      'interface eth2',
      `${VIP}/24 dev eth2`,
    ]);
    assertMatches(await warningsOf());
  });

  it('releases the virtual IP without the link to the brokers', async () => {
    assert.match(await configOf(), /track_interface \{\s+eth1 # cluster address 10.0.0.1\s+\}/);
  });

  it('uses the cluster addresses if the virtual IP is in the cluster network, or in no subnet', async () => {
    for (const keepalived_vips of [['10.0.0.200/24'], ['198.51.100.200/32']])
      for (const hosts of [{}, { b: null }])
        assert.equal(
          await configOf({ keepalived_vips }, hosts),
          await configOf({ keepalived_vips, ...OLD }, hosts),
        );
  });

  it('keeps a secondary address that is the cluster address', async () => {
    const vars = { keepalived_vips: ['10.0.0.200/24'], rabbit_cluster_address: '10.0.0.9' };
    const lines = await networkOf(vars, { a: [...addressesOf(1), 'eth1 10.0.0.9/24'] });
    assert.equal(lines[1], 'unicast_src_ip 10.0.0.9');
  });

  it('prefers the longest prefix', async () => {
    const a = ['eth3 203.0.0.1/16', ...addressesOf(1)];
    assert.deepEqual(await networkOf({}, { a }), [...ON_ETH2, `${VIP}/24 dev eth2`]);
  });

  it('gives each virtual IP the interface with its subnet', async () => {
    const vars = {
      keepalived_vips: [VIP, '10.0.0.200'],
      keepalived_instances: [{ name: 'ssh', virtual_router_id: 52, vips: ['192.0.2.200', '198.51.100.200'] }],
    };
    assert.deepEqual(
      (await networkOf(vars)).filter((line) => line.includes(' dev ')),
      [
        `${VIP}/24 dev eth2`,
        '10.0.0.200/24 dev eth1',
        '192.0.2.200/24 dev eth0',
        '198.51.100.200/32 dev eth2',
      ],
    );
  });

  it('sends from an address of keepalived_interface', async () => {
    const vars = { keepalived_interface: 'eth0', keepalived_vips: ['198.51.100.200/32'] };
    assert.deepEqual((await networkOf(vars)).slice(0, 3), [
      'interface eth0',
      'unicast_src_ip 192.0.2.11',
      '192.0.2.12',
    ]);
  });

  it('is not misled by a current or former virtual IP on the wrong interface', async () => {
    const deployed = await configOf(OLD);
    const a = [`eth1 ${VIP}/24`, ...addressesOf(1)];
    for (const vip of [VIP, '203.0.113.201'])
      assert.deepEqual(await networkOf({ keepalived_vips: [vip] }, { a, deployed }), [
        ...ON_ETH2,
        `${vip}/24 dev eth2`,
      ]);
  });

  it('keeps the address of a peer that is unreachable or has lost the network', async () => {
    const deployed = await configOf();
    for (const b of [null, addressesOf(2).slice(0, 2)])
      assert.equal(await configOf({}, { b, deployed }), deployed);
  });

  it("does not take its own address from another proxy's peers for a missing peer", async () => {
    const deployed = `${await configOf()}\n203.0.113.1\n`;
    assert.deepEqual(await networkOf({}, { b: null, deployed }), [...ON_ETH2, `${VIP}/24 dev eth2`]);
  });

  it('uses the SSH address of an unreachable peer if that is in the subnet', async () => {
    const lines = await networkOf({ ansible_host: '203.0.113.7' }, { b: null });
    assert.equal(lines[2], '203.0.113.7');
  });

  it('fails before any change if the address of a peer is unknown', async () => {
    const { gate } = cluster({}, { b: null, deployed: await configOf(OLD) });
    await assert.rejects(
      async () => sameVrrpNetwork.check(gate),
      /address of b in the subnet of the virtual IP is unknown/,
    );
  });

  it('rejects a proxy that lacks the subnet of the other', async () => {
    const { gate } = cluster({}, { b: addressesOf(2).slice(0, 2) });
    assertMatches(await sameVrrpNetwork.check(gate), /^b has no address in the subnet of the virtual IP/);
    assertMatches(await sameVrrpNetwork.check(cluster().gate));
  });

  it("opens the firewall to the peers' addresses in that subnet", async () => {
    const context = await addressedContext(cluster().context);
    const { openings } = await keepalivedNeeds(first(context.playHosts), context);
    assert.deepEqual(first(openings).senders, [{ host: 'b', names: ['203.0.113.2'] }]);
  });

  it('tells a partial run that the proxies would use different networks', async () => {
    const { context } = cluster({}, { deployed: await configOf(OLD) });
    const host = first(context.hosts);
    const values = await usesVipInterface.read(host, context, host);
    assert.deepEqual(
      [values?.deployed, values?.after(() => true), values?.after(() => false)],
      [false, true, false],
    );
    assert.equal(
      (await unicastSource.read(host, context, host))?.after(() => true),
      '203.0.113.1',
    );
  });

  it('needs an election when it moves VRRP', async () => {
    for (const vars of [{}, { keepalived_unicast: false }]) {
      const [before, after] = [await configOf({ ...vars, ...OLD }), await configOf(vars)];
      assert.ok(needsElection(VIP, vrrpLines(before), vrrpLines(after)));
    }
  });

  it('is recognized by adopt.ts', async () => {
    const { vars } = expressKeepalived('a', new Map([['a', await configOf()]]));
    assert.deepEqual(vars['keepalived_interface'], undefined);
  });
});

describe('a virtual IP in no subnet of the proxies', () => {
  const STRAY = '198.51.100.200';
  const reasonsFor = (vars: object, deployed = '') =>
    reachableVips.check(cluster({ rabbit_cluster_network: undefined, ...vars }, { deployed }).gate);

  it('is refused before any change, also in a further group', async () => {
    for (const vars of [
      { keepalived_vips: [STRAY] },
      { keepalived_vips: [VIP, `${STRAY}/24`] },
      { keepalived_instances: [{ name: 'second', virtual_router_id: 52, vips: [`${STRAY}/24`] }] },
    ])
      assertMatches(
        await reasonsFor(vars),
        /100\.200\S* is in no subnet of a,.* write 198.51.100.200\/32/,
        /of b,/,
      );
  });

  it('is accepted if it is declared as routed, or deployed', async () => {
    assertMatches(await reasonsFor({}));
    assertMatches(await reasonsFor({ keepalived_vips: [`${STRAY}/32`] }));
    assertMatches(await reasonsFor({ keepalived_vips: [STRAY], keepalived_interface: 'eth2' }));
    assertMatches(await reasonsFor({ keepalived_vips: [STRAY] }, `${STRAY}/32 dev eth1`));
  });
});

describe('VRRP on an interface that does not fit', () => {
  const statusOf = async (vars: object, deployed: string) => {
    const { context } = cluster(vars, { deployed });
    return (await vrrpOf(context, context.hosts)).faults.filter((text) => text.startsWith('a '));
  };

  it('is reported by site.ts and status.ts for a given interface', async () => {
    const pattern =
      /on eth1, but that subnet is on eth2.*: remove keepalived_interface, and run ts-play site.ts$/;
    assertMatches(await warningsOf(OLD), pattern);
    assertMatches(await statusOf(OLD, await configOf(OLD)), pattern);
  });

  it('is reported by status.ts for the virtual IP or the source of a deployed configuration', async () => {
    const old = await configOf(OLD);
    assertMatches(await statusOf({}, old), /on eth1, but that subnet is on eth2.*: run ts-play site.ts$/);
    assertMatches(
      await statusOf({}, old.replaceAll('eth1', 'eth2')),
      /on eth2 from 10.0.0.1, which is on eth1.*: run ts-play site.ts$/,
    );
  });

  it('is no fault if the given interface has no address to send from', async () => {
    const vars = { keepalived_interface: 'eth9', keepalived_vips: ['198.51.100.200/32'] };
    assertMatches(await warningsOf(vars));
  });

  it('gets no advice to set keepalived_unicast if that is set', () => {
    assert.doesNotMatch(splitBrainAdvice(cluster().context.hosts), /keepalived_unicast/);
    assert.match(
      splitBrainAdvice(cluster({ keepalived_unicast: false }).context.hosts),
      /keepalived_unicast/,
    );
  });
});
