import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { PROXIES } from '../support/cluster.ts';
import { copyPackages, INSTALL_COPIED } from '../support/debian-packages.ts';
import { describeHosts, inventoryPath, play, remove, succeeds } from '../support/init-cluster.ts';
import { on, type Played } from '../support/lab.ts';
import { assertRejected, assertUnchanged } from '../support/outcomes.ts';

const onAll = (script: string) => Promise.all(PROXIES.map((host) => on(host, script)));
const imitate = (...fields: readonly string[]) =>
  `rm /etc/os-release; printf '%s\\n' ${fields.join(' ')} >/etc/os-release`;

/** The printed lines, by file. */
function filesOf({ events }: Played): Readonly<Record<string, string>> {
  const reasons = events.flatMap((event) => (event.type === 'gate' ? event.reasons : []));
  return Object.fromEntries(
    reasons.flatMap((text) =>
      [...text.matchAll(/^# (\S+)\n([^#]+)/gm)].map(([, file, lines]) => [file, lines]),
    ),
  );
}

describe('site.ts on hosts that imitate another platform @full', function () {
  this.timeout('5m');

  before(async () => {
    await describeHosts('bookworm', PROXIES);
    await copyPackages(PROXIES, ['ufw']);
    await onAll(`${INSTALL_COPIED} && ufw allow 22 && ufw --force enable`);
  });
  after(remove);

  it('names all lines that Rocky Linux 8 needs, before any change', async () => {
    await onAll(`${imitate('ID=rocky', 'VERSION_ID=8.10')}
printf 'Package: rabbitmq-server\\nPin: version *\\nPin-Priority: -1\\n' >/etc/apt/preferences.d/hidden
printf '#!/bin/sh\\necho HA-Proxy version 1.8.27-493ce0b\\n' >/usr/sbin/haproxy; chmod +x /usr/sbin/haproxy`);
    for (const args of [['--check'], []]) {
      const played = await play('site.ts', args);
      assertRejected(played);
      assert.deepEqual(filesOf(played), {
        'group_vars/brokers.yml': "rabbit_source: { upstream: true, series: '4.3' }\nrabbit_firewall: manage",
        'group_vars/proxies.yml': 'haproxy_install: source\nrabbit_firewall: manage',
      });
    }
  });

  it('believes the package manager on Ubuntu 22.04, also without package lists, and passes with the lines', async () => {
    await onAll(`${imitate('ID=ubuntu', 'VERSION_ID=22.04', 'VERSION_CODENAME=jammy')}
rm -f /etc/apt/preferences.d/hidden /usr/sbin/haproxy /var/lib/apt/lists/*_*`);
    const files = Object.entries(filesOf(await play('site.ts', ['--check'])));
    assert.deepEqual(
      files.map(([, lines]) => lines),
      Array(2).fill('rabbit_firewall: manage'),
    );
    for (const [file, lines] of files) await writeFile(join(dirname(inventoryPath()), file), lines);
    assert.doesNotMatch((await succeeds('site.ts', '--check')).stdout, /no upgrade path/);
  });
});

describe('site.ts with the ufw of Debian 11 @full', function () {
  this.timeout('10m');

  before(async () => {
    await describeHosts('bullseye', PROXIES);
    await copyPackages(PROXIES, ['ufw'], 'bullseye');
    await onAll(`${INSTALL_COPIED} && ufw allow 22 && ufw --force enable`);
  });
  after(remove);

  it('names the line for VRRP before any change, and builds the cluster with it', async () => {
    const manage = ['-e', 'rabbit_firewall=manage'];
    const played = await play('site.ts', manage);
    assertRejected(played);
    const line = /put the line \\"(.*?)\\" before COMMIT/.exec(played.stdout)?.[1];
    assert.ok(line, played.stdout);
    await onAll(`sed -i '/^COMMIT/i ${line}' /etc/ufw/before.rules && ufw reload`);
    await succeeds('site.ts', ...manage);
    const addresses = await onAll('ip -o address');
    assert.equal(addresses.filter((text) => text.includes(' 192.0.2.200/')).length, 1);
    assertUnchanged(await succeeds('site.ts', ...manage));
  });
});
