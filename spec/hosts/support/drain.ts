import assert from 'node:assert/strict';
import { until } from '../../support/polling.ts';
import { backends, PROXIES, vipHolders } from './cluster.ts';
import { on, type Played, troubles } from './lab.ts';
import { underLoad } from './load/load.ts';
import { assertRejected, assertUnchanged } from './outcomes.ts';
import { assertAllInService, gateReasons, run } from './rolling.ts';

/** It is a broker and a proxy, and the host through which site.ts changes the cluster. */
export const DRAINED = 'hadoop001';
const OUT_OF_SERVICE = /^(DRAIN|DOWN)/;

async function succeeds(name: string, ...args: readonly string[]): Promise<Played> {
  const played = await run(name, args);
  assert.equal(played.code, 0, troubles(played));
  return played;
}

export async function assertDrained(): Promise<void> {
  assert.equal(
    await on(DRAINED, 'systemctl is-active keepalived rabbitmq-server; ss -Hltn sport = :5672'),
    'inactive\nactive',
  );
  assert.deepEqual(await vipHolders(), ['hadoop002']);
  for (const proxy of PROXIES) {
    const state = async () => (await backends(proxy))[DRAINED] ?? '';
    // After a reboot, the host's own HAProxy has no clients, and needs some health checks to notice the closed port.
    if (proxy === DRAINED) await until(state, (now) => OUT_OF_SERVICE.test(now), 60);
    else assert.match(await state(), OUT_OF_SERVICE, proxy);
  }
}

/** Adds tests of drain.ts and undrain.ts, for a lab on which site.ts has built the cluster. @param isThorough also changes the drained host */
export function describeDrain(isThorough = false): void {
  describe('a drained host', () => {
    it('leaves service while a client loses no message', async () => {
      await underLoad(() => succeeds('drain', '--node', DRAINED));
      await assertDrained();
    });

    it('is left alone by site.ts', async () => {
      assertUnchanged(await succeeds('site'));
    });

    it('is shown by status.ts', async () => {
      assert.match((await run('status')).stdout, /hadoop001 is drained.*undrain\.ts --node hadoop001/);
    });

    if (isThorough) itStaysDrained();

    it('returns to service', async () => {
      await succeeds('undrain', '--node', DRAINED);
      await assertAllInService();
      assert.equal(await on(DRAINED, 'find /etc/systemd/system -name ts-play-drained.conf'), '');
    });
  });
}

function itStaysDrained(): void {
  it('prevents the drain of a second broker', async () => {
    const rejected = await run('drain', ['--node', 'hadoop003']);
    assert.match(gateReasons(rejected), /no majority.*undrain\.ts/);
    assertRejected(rejected);
  });

  it('stays drained after a reboot', async () => {
    await succeeds('reboot-rolling', '--always', '--limit', DRAINED);
    await assertDrained();
  });

  it('stays drained while the proxies get new settings', async () => {
    await succeeds('site', '-e', 'keepalived_auth_pass=other', '-e', 'haproxy_timeout_connect=6s');
    await assertDrained();
  });
}
