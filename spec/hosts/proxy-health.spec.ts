import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { until, waitAtMost } from '../support/polling.ts';
import {
  BROKERS,
  backends,
  freshLab,
  PROXIES,
  untilBackendsUp,
  VIP,
  vipHolder,
  vipHolders,
} from './support/cluster.ts';
import { closedDuring } from './support/idle-clients.ts';
import { INVENTORY, lab, on, play, SITE, troubles } from './support/lab.ts';
import { assertServesClient } from './support/load/load.ts';
import { assertAsPredicted } from './support/outcomes.ts';

const [PROXY] = PROXIES;
const BROKER = 'hadoop003';
/** A second address of this broker. */
const ADDRESS = '192.0.2.113';
const FAST = ['haproxy_check_inter=1000', 'haproxy_check_timeout=3s', 'haproxy_health_grace=3'];
const NETWORK = '/etc/systemd/network/eth0.network';

/** Adds or deletes a rule with which a proxy reaches no broker, not even its own. All other traffic continues. */
const rule = (verb: 'add' | 'del', proxy: string) => on(proxy, `ip rule ${verb} pref 1 dport 5672 prohibit`);

describe('the health of proxies and their brokers on real hosts @full', function () {
  this.timeout('10m');

  const folder = mkdtempSync(join(tmpdir(), 'ts-play-health-'));
  const inventory = join(folder, 'lab.yml');

  async function converge(vars: object): Promise<void> {
    const args = [...FAST, JSON.stringify(vars)].flatMap((text) => ['-e', text]);
    const played = await play(SITE, args, { inventory });
    assert.equal(played.code, 0, troubles(played));
  }

  before(async () => {
    await freshLab();
    await on(BROKER, `ip addr add ${ADDRESS}/24 dev eth0`);
    for (const proxy of PROXIES) await on(proxy, 'ip rule add pref 2 lookup local; ip rule del pref 0');
    const hosts = readFileSync(INVENTORY, 'utf8');
    const own = [
      `haproxy_backend_address: ${ADDRESS}`,
      `rabbit_config_settings: { management.tcp.ip: ${ADDRESS} }`,
    ];
    writeFileSync(
      inventory,
      hosts.replace(/( +)ansible_host: 192.0.2.13\n/, `$&${own.map((line) => `$1${line}\n`).join('')}`),
    );
    await converge({});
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
      for (const end = Date.now() + 60_000; Date.now() < end;) {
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

  it('keeps the virtual IP when systemd-networkd restarts, because of its drop-in', async () => {
    /** @returns whether the kernel reported the removal of the virtual IP */
    async function isRemovedByRestart(): Promise<boolean> {
      // In a container, systemd 252 removes the address only when it reloads a changed file. That reload also renews the
      // host's own address, for which Keepalived would release the virtual IP itself, so Keepalived is paused.
      const script = `systemctl kill -s STOP keepalived; timeout 8 ip monitor address & sleep 0.5
systemctl restart systemd-networkd; sleep 1; touch ${NETWORK}; systemctl reload systemd-networkd; wait
systemctl kill -s CONT keepalived; systemctl restart keepalived`;
      const events = await on(await vipHolder(), script);
      await until(vipHolders, (hosts) => hosts.length === 1, 30);
      return new RegExp(`^Deleted .* ${VIP}/`, 'm').test(events);
    }
    for (const proxy of PROXIES)
      await on(
        proxy,
        // systemd-networkd would remove the rule for local addresses, which this spec has replaced.
        // If the file gives the existing address a broadcast address, systemd 252 adds it again without end.
        `ip rule add pref 0 lookup local protocol kernel
own=$(ip -o -4 addr show dev eth0 primary | awk '{ print $4 }')
printf '[Match]\\nName=eth0\\n[Address]\\nAddress=%s\\nBroadcast=no\\n' "$own" >${NETWORK}
systemctl unmask systemd-networkd; systemctl start systemd-networkd`,
      );
    await converge({});
    assert.equal(await isRemovedByRestart(), false);
    for (const proxy of PROXIES) await on(proxy, `rm ${NETWORK}.d/ts-play-keepalived.conf`);
    assert.equal(await isRemovedByRestart(), true);
  });

  it('resets the connections to a virtual IP that it releases, although `ss -K` fails', async () => {
    await converge({});
    const holder = await vipHolder();
    const clients = () => on(holder, `ss -Htn state established src ${VIP} | wc -l`);
    await on(
      holder,
      `printf '#!/bin/sh\\n[ "$1" != -Kt ] && exec /usr/bin/ss "$@"\\n' >/usr/local/sbin/ss; chmod +x /usr/local/sbin/ss`,
    );
    // Without the reset, the broker would end this connection after 10 s, and the client would not notice.
    const client = on(BROKER, `timeout 9 bash -c 'cat </dev/tcp/${VIP}/5673' >/dev/null 2>&1; echo $?`);
    await until(clients, (count) => count !== '0', 5);
    await on(holder, 'systemctl stop keepalived');
    assert.notEqual(await client, '124');
    await on(holder, 'rm /usr/local/sbin/ss; systemctl start keepalived');
  });

  describe('with the member check', () => {
    const vars = { haproxy_check: 'member' };
    const site = () => converge(vars);
    const onProxies = (script: string) => Promise.all(PROXIES.map((proxy) => on(proxy, script)));
    const plugin = (verb: string) => async () => {
      for (const host of BROKERS) await on(host, `rabbitmq-plugins -q ${verb} rabbitmq_management`);
      await sleep(6000);
    };

    it('keeps the connections when it is enabled, as predicted', async () => {
      await converge({ haproxy_check: 'amqp' });
      await untilBackendsUp();
      const args = [...FAST, JSON.stringify(vars)].flatMap((text) => ['-e', text]);
      const closed = await closedDuring(async () => {
        const check = await play(SITE, ['--check', ...args], { inventory });
        assertAsPredicted(await play(SITE, args, { inventory }), check);
      });
      assert.equal(closed, 0);
    });

    it('closes the connections to a frozen broker that stay in the old process', async () => {
      const closed = await closedDuring(async () => {
        await onProxies('systemctl reload haproxy');
        await sleep(3000);
        await on(BROKER, 'systemctl kill -s STOP rabbitmq-server');
        await becomes('DOWN');
        await sleep(4000);
      }).finally(() => on(BROKER, 'systemctl kill -s CONT rabbitmq-server'));
      assert.equal(closed, 2);
      await until(
        () => onProxies('pgrep -cx haproxy; pgrep -cf "[f]ollow-old-worker" || :'),
        (counts) => counts.every((each) => each === '2\n0'),
        15,
      );
      await untilBackendsUp();
    });

    it('gives no new clients to a broker that closes each handshake, and keeps its connections', async () => {
      const expectHeader = (value: boolean) =>
        on(BROKER, `rabbitmqctl eval 'application:set_env(rabbit, proxy_protocol, ${value}).'`);
      const closed = await closedDuring(async () => {
        await expectHeader(true);
        await becomes('NOLB');
        await sleep(5000);
      }).finally(() => expectHeader(false));
      assert.equal(closed, 0);
      await untilBackendsUp();
    });

    it('keeps the connections while the management plugin is off', async () => {
      assert.equal(await closedDuring(plugin('disable')), 0);
      assert.equal(await closedDuring(plugin('enable')), 0);
    });

    it('keeps the connections while the user of the check is deleted, and restores it', async () => {
      const closed = await closedDuring(async () => {
        await on(BROKER, 'rabbitmqctl -q delete_user ts-play-haproxy');
        await sleep(15_000);
        await site();
      });
      assert.equal(closed, 0);
    });

    it('gives a reset broker no clients until it has joined again', async () => {
      await on(BROKER, 'rabbitmqctl -q stop_app && rabbitmqctl -q reset && rabbitmqctl -q start_app');
      await sleep(8000);
      assert.equal((await backends(PROXY))[BROKER], 'DOWN');
      assert.equal(await closedDuring(async () => {}), 0);
      await site();
      await untilBackendsUp();
    });
  });
});
