import assert from 'node:assert/strict';
import { file, type StepContext } from '../../../lib/index.ts';
import { RESET } from '../../../roles/domain/keepalived/connections.ts';
import { leftoversSettings, type Vars } from '../../../roles/domain/settings/leftovers.ts';
import { unlistedOn } from '../../../roles/rabbit-leftovers/listed-on-host.ts';
import { type Facts, first, hostsWith, scene, UNREACHABLE } from '../scene.ts';

const dropIn = (name: string) => `/etc/systemd/network/${name}.network.d/ts-play-keepalived.conf`;
const FILES = [RESET, dropIn('eth0'), dropIn('eth1')];
const USE = 'whether Keepalived runs the reset script';
const WANTED = { keepalived_reset_connections: true, keepalived_networkd_keep_addresses: true };

async function removed(vars: object, facts: Facts = {}, rest: Partial<StepContext<Vars>> = {}) {
  const hosts = hostsWith<Vars>(leftoversSettings, [vars]);
  const deployed = { 'deployed configuration of Keepalived': 'vrrp_instance proxies {\n interface eth0\n}' };
  const { context } = scene(hosts, { ...deployed, ...facts }, rest);
  const items = FILES.map((name) => ({ what: 'file', name }) as const);
  const unlisted = await unlistedOn(first(hosts), items, context);
  return items.filter((item) => unlisted.includes(item)).map(({ name }) => name);
}

describe('the files of keepalived-build', () => {
  it('are removed with their variables', async () => {
    assert.deepEqual([await removed({}), await removed(WANTED)], [FILES, []]);
  });

  it('stay on a host whose Keepalived the inventory does not manage', async () => {
    assert.deepEqual(await removed({ keepalived_install: 'keep' }), []);
    assert.deepEqual(await removed({}, {}, { group: () => [] }), []);
  });

  it('keep the reset script while the configuration may name it', async () => {
    const uses = { [USE]: '/etc/keepalived/keepalived.conf' };
    assert.deepEqual(await removed({}, uses), FILES.slice(1));
    assert.deepEqual(await removed({}, { [USE]: UNREACHABLE }), FILES.slice(1));
    const { type, resources } = file({ path: '/etc/keepalived/keepalived.conf', content: '' });
    assert.deepEqual(await removed({}, uses, { pending: () => [{ task: 'file', type, resources }] }), FILES);
  });

  it('lose the drop-in of an interface that Keepalived no longer uses', async () => {
    const links = { 'interfaces of systemd-networkd': 'link eth0 eth0.network\nlink eth1 eth1.network' };
    assert.deepEqual(await removed(WANTED, links), [dropIn('eth1')]);
  });
});
