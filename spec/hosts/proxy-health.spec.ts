import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until, waitAtMost } from '../support/polling.ts';
import { backends, freshLab, PROXIES, vipHolders } from './support/cluster.ts';
import { INVENTORY, lab, on, play, SITE, troubles } from './support/lab.ts';
import { assertServesClient } from './support/load/load.ts';

const [PROXY] = PROXIES;
const BROKER = 'hadoop003';
/** A second address of this broker. */
const ADDRESS = '192.0.2.113';
const FAST = ['haproxy_check_inter=1000', 'haproxy_check_timeout=3s', 'haproxy_health_grace=3'];

/** Adds or deletes a rule with which a proxy reaches no broker, not even its own. All other traffic continues. */
const rule = (verb: 'add' | 'del', proxy: string) => on(proxy, `ip rule ${verb} pref 1 dport 5672 prohibit`);

describe('the health of proxies and their brokers on real hosts', function () {
  this.timeout('10m');

  const folder = mkdtempSync(join(tmpdir(), 'ts-play-health-'));
  before(async () => {
    await freshLab();
    await on(BROKER, `ip addr add ${ADDRESS}/24 dev eth0`);
    for (const proxy of PROXIES) await on(proxy, 'ip rule add pref 2 lookup local; ip rule del pref 0');
    const inventory = join(folder, 'lab.yml');
    const hosts = readFileSync(INVENTORY, 'utf8');
    writeFileSync(
      inventory,
      hosts.replace(/( +)ansible_host: 192.0.2.13\n/, `$&$1haproxy_backend_address: ${ADDRESS}\n`),
    );
    const built = await play(
      SITE,
      FAST.flatMap((text) => ['-e', text]),
      { inventory },
    );
    assert.equal(built.code, 0, troubles(built));
  });
  after(async () => {
    rmSync(folder, { recursive: true, force: true });
    await lab('down');
  });

  async function becomes(wanted: string): Promise<void> {
    const state = async () => (await backends(PROXY))[BROKER];
    await until(state, (now) => now === wanted, 30);
  }

  it('reaches a broker at its haproxy_backend_address', async () => {
    await becomes('UP');
    await on(BROKER, `ip addr del ${ADDRESS}/24 dev eth0`);
    await becomes('DOWN');
    await on(BROKER, `ip addr add ${ADDRESS}/24 dev eth0`);
    await becomes('UP');
  });

  it('moves the virtual IP away from a proxy that reaches no broker', async () => {
    const [holder = ''] = await vipHolders();
    const others = PROXIES.filter((host) => host !== holder);
    await rule('add', holder);
    try {
      await until(vipHolders, (hosts) => hosts.join() === others.join(), 90);
      await assertServesClient();
    } finally {
      await rule('del', holder);
    }
  });

  it('keeps the virtual IP on a proxy when none reaches a broker', async () => {
    await Promise.all(PROXIES.map((proxy) => rule('add', proxy)));
    try {
      for (const end = Date.now() + 60_000; Date.now() < end; ) {
        await waitAtMost(vipHolders, (hosts) => hosts.length === 0, 5);
        // It may be moving.
        await until(vipHolders, (hosts) => hosts.length > 0, 5);
      }
      for (const proxy of PROXIES)
        assert.deepEqual(Object.values(await backends(proxy)), ['DOWN', 'DOWN', 'DOWN']);
    } finally {
      await Promise.all(PROXIES.map((proxy) => rule('del', proxy)));
    }
  });

  it('takes a frozen broker out, although its port still accepts connections', async () => {
    await becomes('UP');
    await on(BROKER, 'systemctl kill -s STOP rabbitmq-server');
    await becomes('DOWN');
    await on(PROXY, `timeout 5 bash -c ': </dev/tcp/${ADDRESS}/5672'`);
    await on(BROKER, 'systemctl kill -s CONT rabbitmq-server');
    await becomes('UP');
  });
});
