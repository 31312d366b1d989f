import assert from 'node:assert/strict';
import { afterProxies } from '../../../roles/domain/rolling/brokers/both-sides.ts';
import { mismatchedRoutes } from '../../../roles/haproxy-build/change.ts';
import { haproxyHosts } from '../proxy-scene.ts';
import { first, scene } from '../scene.ts';

describe('the routes to brokers with the other PROXY setting', () => {
  it('exclude the only route of a proxy, even if another proxy has a ready broker', async () => {
    const { context } = scene(haproxyHosts({}, {}), { 'listeners of the broker': { proxyProtocol: false } });
    context.handOff(afterProxies, new Map([['b', { what: 'settings', files: [] }]]));
    const host = (name: string) => first(context.hosts.filter((each) => each.name === name));
    const link = { address: '192.0.2.11', port: 5672, proxyProtocol: true };
    const route = (proxy: string, broker: string) => ({
      proxy: host(proxy),
      broker: host(broker),
      server: broker,
      link,
      wanted: link,
      isOut: false,
      isDrained: false,
    });
    const mismatched = await mismatchedRoutes(context, [route('a', 'a'), route('a', 'b'), route('b', 'b')]);
    assert.deepEqual(
      mismatched.map(({ proxy, broker }) => [proxy.name, broker.name]),
      [['a', 'b']],
    );
  });
});
