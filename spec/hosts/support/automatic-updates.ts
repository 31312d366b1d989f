import assert from 'node:assert/strict';
import { sh } from '../../../lib/index.ts';
import { askUpdates, updateNotes } from '../../../roles/rabbit-status/updates.ts';
import { exclusionFiles } from '../../roles/domain/exclusions.ts';
import { offerPackages } from './debian-packages.ts';
import { on } from './lab.ts';

const CLUSTER = ['erlang-base', 'erlang-ssl', 'haproxy', 'keepalived', 'rabbitmq-server'];
const NAMES = [...CLUSTER, 'zzlib'].join(' ');

/** Installs version 1 of empty packages with the real names, and offers version 2 to unattended-upgrades. */
const OFFER = `set -e
mkdir /srv/updates && cd /srv/updates
for name in ${NAMES}; do for version in 1 2; do
  mkdir -p -m 755 package/DEBIAN
  printf 'Package: %s\\nVersion: %s\\nArchitecture: all\\nMaintainer: spec\\nDescription: empty\\n' $name $version >package/DEBIAN/control
  dpkg-deb -b package $name-$version.deb
done; done
dpkg -i ./*-1.deb
${offerPackages('updates', '*-2.deb')}
printf 'Origin: updates\\nSHA256:\\n %s %s Packages\\n' $(sha256sum <Packages | cut -c1-64) $(wc -c <Packages) >Release
echo 'Unattended-Upgrade::Origins-Pattern { "origin=updates"; }; Unattended-Upgrade::OnlyOnACPower "false";' >/etc/apt/apt.conf.d/99updates
apt-get -q update`;

const CLEAN = `dpkg -P ${NAMES}
rm -rf /srv/updates /etc/apt/sources.list.d/updates.list /etc/apt/apt.conf.d/99updates`;

/** Adds a test for a host with Debian's unattended-upgrades, and without RabbitMQ or a proxy. */
export function itExcludesTheClusterFromUpdates(host: string): void {
  const notes = async () => {
    const stdout = await on(host, askUpdates.script.reveal());
    return updateNotes(new Map([[host, askUpdates.parse({ code: 0, stdout, stderr: '' })]])).join('\n');
  };

  it("keeps unattended-upgrades away from a cluster's packages, and lists their updates", async () => {
    const files = await exclusionFiles('exclude');
    try {
      await on(host, OFFER);
      assert.match(
        await notes(),
        /can update and restart rabbitmq-server, erlang-base, haproxy, keepalived /,
      );
      for (const [path, content] of files)
        await on(host, sh`mkdir -p "$(dirname ${path})"; printf %s ${content} >${path}`.reveal());
      await on(host, 'unattended-upgrade');
      assert.deepEqual((await on(host, `dpkg-query -W ${NAMES}`)).split('\n'), [
        ...CLUSTER.map((name) => `${name}\t1`),
        'zzlib\t2',
      ]);
      assert.deepEqual(
        (await notes()).split('\n'),
        [
          'rabbitmq-server 2 is available: ts-play upgrade-rolling.ts installs it',
          'erlang-base 2 is available: ts-play upgrade-rolling.ts --erlang installs it',
          'haproxy 2 is available: ts-play reboot-rolling.ts --upgrade installs it',
          'keepalived 2 is available: ts-play reboot-rolling.ts --upgrade installs it',
        ].map((text) => `${host}: ${text}`),
      );
    } finally {
      await on(host, `${CLEAN} ${[...files.keys()].join(' ')}`);
    }
  });
}
