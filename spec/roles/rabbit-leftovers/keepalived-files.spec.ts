import assert from 'node:assert/strict';
import type { StepContext } from '../../../lib/index.ts';
import { OLD_WORKER_FILES } from '../../../roles/domain/haproxy/paths.ts';
import { RESET } from '../../../roles/domain/keepalived/connections.ts';
import { leftoversSettings, type Vars } from '../../../roles/domain/settings/leftovers.ts';
import { unlistedOn } from '../../../roles/rabbit-leftovers/listed-on-host.ts';
import { type Facts, first, hostsWith, scene } from '../scene.ts';

const dropIn = (name: string) => `/etc/systemd/network/${name}.network.d/ts-play-keepalived.conf`;
const FILES = [RESET, ...OLD_WORKER_FILES, dropIn('eth0'), dropIn('eth1')];
const VRRP = 'VRRP settings in keepalived.conf';

async function removed(vars: object, facts: Facts = {}, rest: Partial<StepContext<Vars>> = {}) {
  const hosts = hostsWith<Vars>(leftoversSettings, [vars]);
  const deployed = { [VRRP]: 'interface eth0' };
  const { context } = scene(hosts, { ...deployed, ...facts }, rest);
  const items = FILES.map((name) => ({ what: 'file', name }) as const);
  const unlisted = await unlistedOn(first(hosts), items, context);
  return items.filter((item) => unlisted.includes(item)).map(({ name }) => name);
}

describe('the files of the proxies', () => {
  it('stay on a host whose Keepalived the inventory does not manage', async () => {
    assert.deepEqual(await removed({ keepalived_install: 'keep' }), []);
    assert.deepEqual(await removed({}, {}, { group: () => [] }), []);
  });

  it('lose the drop-in of an interface that Keepalived no longer uses', async () => {
    const links = { 'interfaces of systemd-networkd': 'link eth0 eth0.network\nlink eth1 eth1.network' };
    assert.deepEqual(await removed({}, links), [dropIn('eth1')]);
    assert.deepEqual(await removed({}, { ...links, [VRRP]: 'interface bond0' }), FILES.slice(-2));
    assert.deepEqual(await removed({}, { ...links, [VRRP]: 'interface eth0\n10.0.0.200/24 dev eth1' }), []);
    assert.deepEqual(await removed({}), []);
  });
});
