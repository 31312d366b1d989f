// Not part of CI: node spec/run.mjs proxy-sources. It builds the default versions, or the archives in SOURCES=FOLDER.

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { CURRENT } from '../../../roles/domain/settings/build.ts';
import { installVars } from '../../../roles/domain/settings/haproxy/install.ts';
import { HAPROXY } from '../../../roles/haproxy-build/upstream.ts';
import { KEEPALIVED } from '../../../roles/keepalived-build/recipe.ts';
import { until } from '../../support/polling.ts';
import { makeAwkward, useBashAsSh } from '../support/awkward.ts';
import { vipHolders } from '../support/cluster.ts';
import { command, lab, on, play, SITE } from '../support/lab.ts';
import { assertUnchanged, succeeded } from '../support/outcomes.ts';
import { folder } from '../tasks/world.ts';
import { currentSource, downloadCurrent } from './current-sources.ts';
import { inventoryWithout } from './inventory.ts';

const HOST = 'hadoop001';
const { SOURCES } = process.env;

interface Archive {
  readonly version: string;
  readonly vars: Readonly<Record<string, string>>;
}

function archivesOf(name: keyof typeof CURRENT): readonly Archive[] {
  if (SOURCES === undefined) {
    const version = CURRENT[name];
    return [{ version, vars: { [`${name}_version`]: version, [`${name}_source`]: currentSource(name) } }];
  }
  const found = readdirSync(SOURCES).flatMap((file) => {
    const version = new RegExp(`^${name}[-_]([\\d.]+\\d)(\\.orig)?\\.tar\\.gz$`).exec(file)?.[1];
    if (version === undefined) return [];
    const path = resolve(SOURCES, file);
    const { sums } = name === 'haproxy' ? HAPROXY : KEEPALIVED;
    const sha256 = sums[version] ?? createHash('sha256').update(readFileSync(path)).digest('hex');
    return {
      version,
      vars: { [`${name}_version`]: version, [`${name}_source`]: path, [`${name}_sha256`]: sha256 },
    };
  });
  assert.ok(found.length > 0, `${SOURCES} has no ${name}-VERSION.tar.gz`);
  return found;
}

describe('proxies from the sources of other versions, on an awkward host @full', function () {
  this.timeout('20m');
  const pem = join(folder, 'front.pem');
  before(async () => {
    if (SOURCES === undefined) await downloadCurrent();
    await lab('down');
    await lab('up', '--hosts', '1');
    await makeAwkward(HOST);
    await useBashAsSh(HOST);
    const created = await command([
      'openssl',
      'req',
      '-x509',
      '-nodes',
      '-subj',
      '/CN=front',
      '-keyout',
      pem,
      '-out',
      pem,
    ]);
    assert.equal(created.code, 0, created.stderr);
  });
  after(() => lab('down'));

  const varsFor = (haproxy: Archive | undefined) => ({
    // Without optimisation they compile in a third of the time.
    haproxy_flags: [
      ...installVars.haproxy_flags.default,
      `${haproxy?.version.startsWith('2') ? 'CPU' : 'OPT'}_CFLAGS=-O0`,
    ],
    keepalived_configure_flags: ['CFLAGS=-O0 -g0'],
    haproxy_tls_port: 5671,
    haproxy_tls_pem_file: pem,
    haproxy_metrics_port: 8405,
    haproxy_health_grace: 2,
    haproxy_check_timeout: '2s',
    rabbit_plugins: [],
    ansible_user: 'ops',
  });

  const [proxies, routers] = [archivesOf('haproxy'), archivesOf('keepalived')];
  for (let i = 0; i < Math.max(proxies.length, routers.length); i += 1) {
    const [haproxy, keepalived] = [proxies[i] ?? proxies.at(-1), routers[i] ?? routers.at(-1)];
    it(`HAProxy ${haproxy?.version} and Keepalived ${keepalived?.version} serve clients and notice a frozen broker`, async () => {
      const vars = {
        ...haproxy?.vars,
        ...keepalived?.vars,
        ...varsFor(haproxy),
      };
      const inventory = inventoryWithout('23');
      // Without the sums of the lab's versions.
      writeFileSync(inventory, readFileSync(inventory, 'utf8').replaceAll(/^.*_sha256:.*\n/gm, ''));
      const site = async () => succeeded(await play(SITE, ['-e', JSON.stringify(vars)], { inventory }));
      const played = await site();
      assertUnchanged(await site());
      assert.doesNotMatch(played.stdout, /no AMQP greeting/);
      assert.deepEqual(await vipHolders([HOST]), [HOST]);
      const running = await on(
        HOST,
        'for each in haproxy keepalived; do /proc/$(pgrep -nx $each)/exe -v 2>&1; done',
      );
      assert.match(
        running,
        new RegExp(`version ${haproxy?.version}.*Keepalived v${keepalived?.version}`, 's'),
      );
      assert.match(await on(HOST, 'curl -s 127.0.0.1:8405/metrics'), /haproxy_server_/);
      const checks = () =>
        on(HOST, 'for each in haproxy brokers; do /etc/keepalived/check_haproxy $each; printf $?; done');
      for (const [signal, codes] of [
        ['STOP', '01'],
        ['CONT', '00'],
      ]) {
        await on(HOST, `systemctl kill -s ${signal} rabbitmq-server`);
        await until(checks, (now) => now === codes, 60);
      }
    });
  }

  it('keep their builds when the inventory no longer names them', async () => {
    const haproxy = proxies.at(-1);
    const inventory = inventoryWithout('23');
    const site = async (vars: object) =>
      succeeded(await play(SITE, ['-e', JSON.stringify({ ...varsFor(haproxy), ...vars })], { inventory }));
    const drop = (lines: RegExp) =>
      writeFileSync(inventory, readFileSync(inventory, 'utf8').replaceAll(lines, ''));
    // The inventory's Keepalived is older than the default.
    drop(/^.*haproxy_sha256:.*\n/gm);
    await site({ ...haproxy?.vars });
    drop(/^.*(haproxy|keepalived)_(install|version|source|sha256):.*\n/gm);
    assertUnchanged(await site({ ...(SOURCES !== undefined && haproxy?.vars) }));
    assert.match(await on(HOST, '/proc/$(pgrep -nx keepalived)/exe -v 2>&1'), /Keepalived v2\.2\.7/);
    assert.match(await on(HOST, 'rabbitmqctl -q list_permissions'), /^ts-play-haproxy\s/m);
  });
});
