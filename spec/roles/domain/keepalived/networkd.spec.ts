import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { askLinks } from '../../../../roles/domain/keepalived/networkd.ts';
import { inEveryShell } from '../../../support/sandbox.ts';

inEveryShell('the interfaces of systemd-networkd', (box) => {
  async function linksWith(files: Readonly<Record<string, string>>) {
    box().rebase('/run/systemd/', '/etc/systemd/', '/sys/class/');
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(box().path(path)), { recursive: true });
      writeFileSync(box().path(path), `${text}\n`);
    }
    return askLinks.parse(await box().run(askLinks.script));
  }
  const hostWith = (network: string) => ({
    'sys/class/net/lo/ifindex': '1',
    'sys/class/net/eth0/ifindex': '2',
    'sys/class/net/eth1/ifindex': '3',
    'run/systemd/netif/links/1': 'ADMIN_STATE=unmanaged',
    'run/systemd/netif/links/2': `NETWORK_FILE=${box().path('run/systemd/network/10-a b.network')}\nNETWORK_FILE_DROPINS=""`,
    'run/systemd/network/10-a b.network': `[Network]\n${network}`,
  });

  it('are none on a host without it', async () => {
    assert.equal((await linksWith({ 'sys/class/net/eth0/ifindex': '2' })).size, 0);
  });

  it('are those with a .network file, whose drop-in is always in /etc', async () => {
    assert.deepEqual(
      [...(await linksWith(hostWith('# KeepConfiguration=yes')))],
      [
        [
          'eth0',
          { dropIn: '/etc/systemd/network/10-a b.network.d/ts-play-keepalived.conf', keepsAddresses: false },
        ],
      ],
    );
  });

  it('keep addresses if the last KeepConfiguration says so', async () => {
    const keeps = async (files: Readonly<Record<string, string>>) =>
      (await linksWith({ ...hostWith('KeepConfiguration=static'), ...files })).get('eth0')?.keepsAddresses;
    const dropIn = 'etc/systemd/network/10-a b.network.d/own.conf';
    assert.equal(await keeps({}), true);
    assert.equal(await keeps({ [dropIn]: 'KeepConfiguration=dhcp-on-stop' }), false);
    assert.equal(await keeps({ [dropIn]: 'KeepConfiguration = yes' }), true);
  });
});
