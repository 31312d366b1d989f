import assert from 'node:assert/strict';
import { ownClusterAddress } from '../../../roles/domain/cluster-address/gate.ts';
import { recordAddresses, recordOnProxies } from '../../../roles/domain/cluster-address/record-step.ts';
import { withClusterAddresses } from '../../../roles/domain/cluster-address/resolve.ts';
import { joinSettings } from '../../../roles/domain/settings/rabbitmq/join.ts';
import { assertMatches, type Facts, first, hostsWith, reply, scene, UNREACHABLE } from '../scene.ts';

const PUBLIC = ['192.0.2.11', '192.0.2.12', '192.0.2.13'];
const PRIVATE = ['10.0.0.11', '10.0.0.12', '10.0.0.13'];
const ONE = 'eth0 192.0.2.N/24';
const TWO = `${ONE}, eth1 10.0.0.N/24`;
const vip = (address: string) => ({ keepalived_vips: [address] });

const RECORD = 'recorded cluster addresses';
const RECORDED = PRIVATE.map((address, at) => `${address} 10.0.0.0/24 ${'abc'[at]}`).join('\n');
const resolving = (addresses: readonly string[]) =>
  addresses.map((each, at) => `${'abc'[at]} ${each}`).join('\n');
const broker = (members: string) => (host: string) =>
  `node=rabbit@${host}\nunit=inactive\nmembers=${members}`;
/** A stopped cluster whose names have these addresses. */
const members = (addresses: readonly string[]) => ({
  'state of the broker': broker('[rabbit@a,rabbit@b,rabbit@c]'),
  'addresses of the other hosts': resolving(addresses),
});

/**
 * The hosts a, b and c, with SSH at 192.0.2.11 to .13.
 * @param interfaces of all hosts or of each; N is the last number of the SSH address, and null is an unreachable host
 */
function cluster(interfaces: string | readonly (string | null)[], vars = {}, facts: Facts = {}) {
  return scene(hostsWith<object>(joinSettings, Array(3).fill({ rabbit_hosts_entries: true, ...vars })), {
    'IPv4 addresses'(host) {
      const at = 'abc'.indexOf(host);
      const own = typeof interfaces === 'string' ? interfaces : interfaces[at];
      if (!own) return UNREACHABLE;
      const rows = ['lo 127.0.0.1/8', ...own.replaceAll('N', String(11 + at)).split(', ')];
      return rows.map((each) => `2: ${each.replace(' ', ' inet ')} scope global\n`).join('');
    },
    'state of the broker': broker(''),
    ...facts,
  });
}

type Given = Parameters<typeof cluster>;

describe('a derived cluster address', () => {
  for (const [what, wanted, ...given] of [
    ['the only address, without proxies', PUBLIC, ONE],
    ['the only address behind NAT', PRIVATE, 'eth0 10.0.0.N/24'],
    ['the only address, with a routed virtual IP', PUBLIC, `${ONE}, eth0 10.9.0.1/32`, vip('10.9.0.1/32')],
    [
      'not that of a container bridge',
      PUBLIC,
      `${ONE}, docker0 172.17.0.1/16, br-0123456789ab 172.18.0.1/16`,
    ],
    ['not a secondary address', PUBLIC, `${ONE}, eth0 192.0.2.1N/24`],
    ['in the subnet of the virtual IP in a new cluster', PRIVATE, TWO, vip('10.0.0.200/24')],
    ['there for a virtual IP without a prefix', PRIVATE, TWO, vip('10.0.0.200')],
    ['there for a virtual IP with the prefix 32', PRIVATE, TWO, vip('10.0.0.200/32')],
    ['in the only network of another broker', PRIVATE, [TWO, TWO, 'eth0 10.0.0.N/24']],
    ['the one at which the members reach it', PUBLIC, TWO, vip('10.0.0.200/24'), members(PUBLIC)],
    ['that one if SSH and the virtual IP use another', PRIVATE, TWO, vip('192.0.2.200/24'), members(PRIVATE)],
    ['that one if it is secondary', PRIVATE, 'eth0 10.0.0.1N/24, eth0 10.0.0.N/24', {}, members(PRIVATE)],
    [
      "in the members' network for a new broker",
      PRIVATE,
      TWO,
      vip('192.0.2.200/24'),
      {
        ...members([...PRIVATE.slice(0, 2), '192.0.2.13']),
        'state of the broker': broker('[rabbit@a,rabbit@b]'),
      },
    ],
    [
      'the one in DNS if ts-play writes no entries',
      PRIVATE,
      TWO,
      { ...vip('192.0.2.200/24'), rabbit_hosts_entries: false },
      { 'addresses of the other hosts': resolving(PRIVATE) },
    ],
    ['the recorded one', PRIVATE, TWO, vip('192.0.2.200/24'), { [RECORD]: RECORDED }],
    ['the recorded one while its host is down', PRIVATE, [TWO, null, TWO], {}, { [RECORD]: RECORDED }],
    [
      'the new SSH address of a host that has moved, like the others',
      PUBLIC,
      ONE,
      {},
      { [RECORD]: '192.0.2.11 192.0.2.0/24 a\n10.9.0.2 10.9.0.0/24 b\n192.0.2.13 192.0.2.0/24 c' },
    ],
    ['the SSH address of a host that is down, like the others', PUBLIC, [ONE, null, ONE]],
    [
      'that of a new machine in another subnet',
      ['10.0.0.11', '10.0.1.12', '10.0.0.13'],
      [TWO, 'eth0 10.0.1.N/24', TWO],
      {},
      { [RECORD]: (host: string) => (host === 'b' ? '' : RECORDED) },
    ],
  ] as [string, string[], ...Given][])
    it(`is ${what}, whichever hosts a step asks about`, async () => {
      const { context, gate } = cluster(...given);
      const addressesOf = async (hosts: typeof context.hosts) =>
        (await withClusterAddresses(context, hosts)).map(({ address }) => address);
      assert.deepEqual(await addressesOf(context.hosts), wanted);
      assert.deepEqual((await Promise.all(context.hosts.map((host) => addressesOf([host])))).flat(), wanted);
      assert.deepEqual(await ownClusterAddress.check(gate), []);
    });

  for (const [when, ...given] of [
    ['there is no virtual IP', TWO],
    ['no host has the subnet of the virtual IP', TWO, vip('10.9.0.200/24')],
    ['a broker lacks the subnet of the virtual IP', [TWO, TWO, ONE], vip('10.0.0.200/24')],
    [
      'the members reach each other in different networks',
      TWO,
      vip('10.0.0.200/24'),
      {
        ...members([]),
        'addresses of the other hosts': (host: string) => resolving(host === 'c' ? PUBLIC : PRIVATE),
      },
    ],
  ] as [string, ...Given][])
    it(`needs a declaration if ${when}`, async () => {
      const { context, gate } = cluster(...given);
      assertMatches(
        await ownClusterAddress.check(gate),
        /a has 192.0.2.11\/24 and 10.0.0.11\/24.* add "rabbit_cluster_network: 192.0.2.0\/24" or "rabbit_cluster_network: 10.0.0.0\/24"/,
      );
      const host = first(await withClusterAddresses(context, context.hosts));
      assert.throws(() => host.address, /the cluster address of a is unknown/);
    });

  it('does not fall back to another network if its own is gone', async () => {
    const { gate } = cluster([TWO, ONE, TWO], {}, { [RECORD]: RECORDED });
    assertMatches(await ownClusterAddress.check(gate), /^b has lost its cluster address 10.0.0.12/);
  });

  it('is not the SSH address of a host that is down if the others use another network', async () => {
    const { context } = cluster([TWO, null, TWO], vip('10.0.0.200/24'));
    const [, host] = await withClusterAddresses(context, context.hosts);
    assert.throws(() => host?.address, /the cluster address of b is unknown/);
  });

  it('is recorded on a separate proxy, which keeps it while no broker answers', async () => {
    const separate = (...given: Given) => {
      const { context } = cluster(...given);
      const [brokers, proxies] = [context.hosts.slice(0, 2), context.hosts.slice(2)];
      const group = (name: string) => (name === 'proxies' ? proxies : brokers);
      return { ...context, hosts: proxies, playHosts: proxies, group };
    };
    const built = separate(TWO, vip('10.0.0.200/24'));
    const task = first((await recordOnProxies(built))(first(built.hosts)));
    assert.deepEqual(
      task
        .assess(reply(''), [])
        .changes.map(({ to }) => to)
        .sort(),
      PRIVATE,
    );
    const down = separate(
      [null, null, TWO],
      {},
      { [RECORD]: (host) => (host === 'c' ? RECORDED : UNREACHABLE) },
    );
    const backends = await withClusterAddresses(down, down.group('brokers'));
    assert.deepEqual(
      backends.map(({ address }) => address),
      PRIVATE.slice(0, 2),
    );
  });

  it('is recorded with its subnet, unless its host has never answered', async () => {
    const task = first(await cluster([ONE, null, ONE]).tasksOf(recordAddresses as never));
    const script = task.assess(reply(''), []).apply().script.reveal();
    assert.deepEqual(script.match(/192\S+ \S+ \w/g), [
      '192.0.2.11 192.0.2.0/24 a',
      '192.0.2.13 192.0.2.0/24 c',
    ]);
  });
});
