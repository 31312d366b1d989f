import assert from 'node:assert/strict';
import { until } from '../../support/polling.ts';
import { BROKERS, untilBackendsUp, VIP, vipHolder } from '../support/cluster.ts';
import { describeHosts, play, remove, setInventory, succeeds } from '../support/init-cluster.ts';
import { lab, on } from '../support/lab.ts';
import { underLoad } from '../support/load/load.ts';
import { assertUnchanged, endedWith } from '../support/outcomes.ts';
import { addClusterNetwork } from '../support/two-networks.ts';
import { starts, warningsOf } from './support.ts';

// A client whose ARP entry is not updated waits for 25 s or more.
describe('a cluster whose clients and virtual IP are in another network than the brokers @full', function () {
  this.timeout('15m');
  this.bail(true);

  const MISPLACED = /virtual IP 192.0.2.200 on eth1, but that subnet is on eth0.*run ts-play site.ts/;
  let network: string;
  const device = async () => (await on(await vipHolder(), `ip -o address show to ${VIP}`)).split(/\s+/)[1];
  const untilHealthy = () =>
    until(
      () => play('status.ts'),
      ({ code }) => code === 0,
      120,
    );

  before(async () => {
    await describeHosts('trixie', BROKERS);
    network = `rabbit_cluster_network: ${await addClusterNetwork(BROKERS)}\n`;
  });
  after(remove);

  it('has the virtual IP on the wrong interface with keepalived_interface, which both playbooks report', async () => {
    await setInventory(`${network}keepalived_interface: eth1`);
    assert.match(warningsOf(await succeeds('site.ts')).join(), MISPLACED);
    assert.equal(await device(), 'eth1');
    await untilBackendsUp();
    assert.match((await succeeds('status.ts')).stdout, MISPLACED);
  });

  it('rejects the right interface for only one proxy', async () => {
    await setInventory(network);
    const partial = await play('site.ts', ['--role', 'keepalived-build', '--limit', await vipHolder()]);
    assert.match(endedWith(2, partial).stdout, /would disagree .* about the interface of VRRP/);
    assert.equal(await device(), 'eth1');
  });

  it('moves it without that variable, and restarts no broker', async () => {
    await underLoad(() => succeeds('site.ts'), { maxWait: 10 });
    assert.deepEqual([await device(), await starts()], ['eth0', [1, 1, 1]]);
    assert.doesNotMatch((await succeeds('status.ts')).stdout, MISPLACED);
    const again = await succeeds('site.ts');
    assertUnchanged(again);
    assert.doesNotMatch(warningsOf(again).join(), /virtual IP/);
  });

  it('serves the clients while the active proxy is drained', async () => {
    const holder = await vipHolder();
    await underLoad(() => succeeds('drain.ts', '--node', holder), { maxWait: 5 });
    assert.notEqual(await vipHolder(), holder);
    await succeeds('undrain.ts', '--node', holder);
  });

  it('serves the clients after the active proxy has lost its link to the brokers', async () => {
    const holder = await vipHolder();
    await underLoad(async (confirms) => {
      await on(holder, 'ip link set eth1 down');
      await until(vipHolder, (host) => host !== holder, 8);
      await confirms();
      await on(holder, 'ip link set eth1 up');
      await untilHealthy();
    });
  });

  it('serves the clients after the active proxy has lost power, and keeps that peer', async () => {
    const holder = await vipHolder();
    const others = BROKERS.filter((host) => host !== holder);
    const config = () => on(others[0] ?? '', 'cat /etc/keepalived/keepalived.conf');
    const before = await config();
    await underLoad(async (confirms) => {
      await lab('kill', holder);
      await confirms();
    });
    await succeeds('site.ts', '--role', 'keepalived-build', '--limit', others.join());
    assert.equal(await config(), before);
  });
});
