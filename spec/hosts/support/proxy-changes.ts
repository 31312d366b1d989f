import assert from 'node:assert/strict';
import { PROXIES, scriptsEnded, vipHolder, vipHolders } from './cluster.ts';
import { type Options, on, type Played, site, troubles } from './lab.ts';
import { underLoad } from './load/load.ts';
import { assertAsPredicted } from './outcomes.ts';

const SECOND_VIP = '192.0.2.201';
/** In use, but not by a listener that the inventory describes. */
const SSH_PORT = 22;
const FILES = '/etc/haproxy/* /etc/keepalived/*';

const onProxies = (script: string) => Promise.all(PROXIES.map((host) => on(host, script)));
const state = () =>
  onProxies(
    `sha256sum ${FILES}; systemctl is-active haproxy keepalived; ls /var/lib/ts-play | grep previous || :`,
  );

function change(vars: object, args: readonly string[] = [], options?: Options): Promise<Played> {
  return site(
    ['--role', 'haproxy-build', '--role', 'keepalived-build', '-e', JSON.stringify(vars), ...args],
    options,
  );
}

async function succeeds(vars: object): Promise<Played> {
  const played = await change(vars);
  assert.equal(played.code, 0, troubles(played));
  return played;
}

async function rollsBack(vars: object, reason: RegExp): Promise<void> {
  const before = await state();
  const played = await change(vars);
  assert.equal(played.code, 2, troubles(played));
  assert.match(troubles(played), reason);
  assert.deepEqual(await state(), before);
  await vipHolder();
}

/** Adds a test of a rollback on the standby, for a lab on which site.ts has built the cluster. */
export function itProtectsTheActiveProxy(): void {
  it('rolls back a standby that fails its test, and never touches the active proxy', async () => {
    const active = await vipHolder();
    const times = () => on(active, `stat -c %z ${FILES} /run/haproxy/haproxy.pid`);
    const before = await times();
    await rollsBack({ haproxy_stats_port: SSH_PORT }, /keeps its previous configuration of haproxy/);
    assert.equal(await times(), before);
  });
}

/** Adds tests of rolling changes of the proxies, for the same lab. */
export function describeProxyChanges(): void {
  describe('a change of the proxies', () => {
    after(() => succeeds({}));

    it('moves the health port and changes the VRRP password as predicted, and no client notices', async () => {
      const vars = { haproxy_health_port: 8111, keepalived_auth_pass: 'second' };
      const predicted = await change(vars, ['--check']);
      const report = await underLoad(async () => {
        assertAsPredicted(await succeeds(vars), predicted);
      });
      assert.equal(report.reconnects, 0);
    });

    it('is completed by the next run after Ctrl-C', async () => {
      const interrupted = await change({}, [], {
        onLine(line, kill) {
          if (line.includes('"status":"changed"') && line.includes('auth.conf')) kill('SIGINT');
        },
      });
      assert.match(interrupted.stdout, /the change of keepalived on \w+ is unfinished/);
      await scriptsEnded(PROXIES);
      await succeeds({});
      for (const text of await state()) assert.match(text, /\nactive\nactive$/);
      assert.equal((await vipHolders()).length, 1);
    });

    it('is rolled back on both proxies if they no longer hear each other', async () => {
      await onProxies(
        'ip link add isolated type veth peer name nowhere; ip addr add 198.51.100.1/24 dev isolated; ip link set isolated up; ip link set nowhere up',
      );
      try {
        await rollsBack(
          { keepalived_interface: 'isolated' },
          /is on hadoop001 and hadoop002 at the same time/,
        );
      } finally {
        await onProxies('ip link del isolated');
      }
    });

    describe('with two virtual routers on one proxy', () => {
      const ids = (first: number, second: number) => ({
        keepalived_virtual_router_id: first,
        keepalived_instances: [{ name: 'second', virtual_router_id: second, vips: [`${SECOND_VIP}/24`] }],
      });
      const holders = async () => [
        (await vipHolders()).length,
        (await onProxies(`ip -o -4 addr show to ${SECOND_VIP}`)).filter(Boolean).length,
      ];
      const moveToFirst = () =>
        on('hadoop002', 'systemctl stop keepalived; sleep 3; systemctl start keepalived; sleep 3');

      it('swaps their ids', async () => {
        await succeeds(ids(51, 52));
        await moveToFirst();
        await succeeds(ids(52, 51));
        assert.deepEqual(await holders(), [1, 1]);
      });

      it('repairs a virtual IP that a reload has lost', async () => {
        await moveToFirst();
        await onProxies(
          "sed -i 's/_id 51/_id 52/; t; s/_id 52/_id 51/' /etc/keepalived/keepalived.conf; systemctl reload keepalived; sleep 5",
        );
        assert.ok((await holders()).includes(0), 'Keepalived no longer loses an address in this way');
        await succeeds(ids(51, 52));
        assert.deepEqual(await holders(), [1, 1]);
      });
    });
  });
}
