import assert from 'node:assert/strict';
import { baselineOf, warnAboutCycles } from '../../../../../roles/domain/rolling/brokers/baseline.ts';
import type { ProxyState } from '../../../../../roles/domain/rolling/brokers/proxies.ts';
import { Sides } from './sides.ts';

const VIP = '192.0.2.200';
const standby: ProxyState = { haproxy: true, uncontrolled: false, keepalived: true, addresses: [] };
const holder = { ...standby, addresses: [VIP] };

async function warningsFor(proxies: Record<string, ProxyState>, vips = [VIP]): Promise<readonly string[]> {
  const { context, hosts } = new Sides(['a'], () => ({})).run(() => ({ keepalived_vips: vips }));
  const warnings: string[] = [];
  const baseline = await baselineOf({ ...context, warn: (text) => warnings.push(text) }, 'proxies', []);
  await warnAboutCycles({ ...baseline, proxies: new Map(Object.entries(proxies)) }, hosts);
  return warnings.filter((text) => text.includes('virtual IP'));
}

describe('the warning about a virtual IP that cannot move', () => {
  it('appears if no other proxy runs both HAProxy and Keepalived', async () => {
    for (const others of [
      {},
      { p: { ...standby, haproxy: false } },
      { p: { ...standby, keepalived: false } },
    ])
      assert.deepEqual(await warningsFor({ a: holder, ...others }), [
        'no other proxy can take the virtual IP: it stays on a',
      ]);
  });

  it('is omitted if another proxy can take over', async () => {
    assert.deepEqual(await warningsFor({ a: holder, p: standby }), []);
  });

  it('is omitted for a host without a virtual IP', async () => {
    for (const proxies of [{ a: standby }, { p: holder }]) assert.deepEqual(await warningsFor(proxies), []);
    assert.deepEqual(await warningsFor({ a: holder }, ['192.0.2.201']), []);
  });
});
