import assert from 'node:assert/strict';
import { networkdNotes } from '../../../roles/rabbit-status/keepalived.ts';
import { keepalivedScene } from '../proxy-scene.ts';
import { assertMatches } from '../scene.ts';

function notesWith(links: (host: string) => string, vars: object = {}) {
  const { context } = keepalivedScene(vars, {
    'interfaces of systemd-networkd': links,
    'deployed configuration of Keepalived': 'vrrp_instance proxies {\n interface eth0\n}',
  });
  return networkdNotes(context, context.hosts);
}

describe('the note about systemd-networkd', () => {
  it('names the proxies on which it removes the virtual IP, and the variable', async () => {
    const notes = await notesWith(
      (host) => `link eth0 a.network${host === 'a' ? '\nKeepConfiguration=yes' : ''}`,
    );
    assertMatches(notes, /^b: a restart of systemd-networkd.* run ts-play site.ts/);
  });

  it('is absent for another interface, and for an unmanaged Keepalived', async () => {
    assert.deepEqual(await notesWith(() => 'link eth1 a.network'), []);
    assert.deepEqual(await notesWith(() => 'link eth0 a.network', { keepalived_install: 'keep' }), []);
  });
});
