// Runs only on request: SOURCES=FOLDER node spec/run.mjs proxy-sources
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { installVars } from '../../../roles/domain/haproxy/settings/install.ts';
import { vipHolders } from '../../e2e/support/cluster.ts';
import { command, lab, on, play, SITE, until } from '../../e2e/support/lab.ts';
import { folder } from '../tasks/world.ts';
import { inventoryWithout, succeeded } from './inventory.ts';

const HOST = 'hadoop001';
const SOURCES = process.env.SOURCES ?? '/var/cache/ts-play/sources';

function archivesOf(name: string) {
  const found = readdirSync(SOURCES).flatMap((file) => {
    const version = new RegExp(`^${name}[-_]([\\d.]+\\d)(\\.orig)?\\.tar\\.gz$`).exec(file)?.[1];
    if (version === undefined) return [];
    const path = resolve(SOURCES, file);
    const sha256 = createHash('sha256').update(readFileSync(path)).digest('hex');
    return {
      version,
      vars: { [`${name}_version`]: version, [`${name}_source`]: path, [`${name}_sha256`]: sha256 },
    };
  });
  assert.ok(found.length > 0, `${SOURCES} has no ${name}-VERSION.tar.gz`);
  return found;
}

describe('proxies from the sources of other versions', function () {
  this.timeout('20m');
  const pem = join(folder, 'front.pem');
  before(async () => {
    await lab('down');
    await lab('up', '--hosts', '1');
    await command(['openssl', 'req', '-x509', '-nodes', '-subj', '/CN=front', '-keyout', pem, '-out', pem]);
  });
  after(() => lab('down'));

  const [proxies, routers] = [archivesOf('haproxy'), archivesOf('keepalived')];
  for (let i = 0; i < Math.max(proxies.length, routers.length); i += 1) {
    const [haproxy, keepalived] = [proxies[i] ?? proxies.at(-1), routers[i] ?? routers.at(-1)];
    it(`HAProxy ${haproxy?.version} and Keepalived ${keepalived?.version} serve clients and notice a frozen broker`, async () => {
      const vars = {
        ...haproxy?.vars,
        ...keepalived?.vars,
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
      };
      const played = succeeded(
        await play(SITE, ['-e', JSON.stringify(vars)], { inventory: inventoryWithout('23') }),
      );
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
        assert.equal(await until(checks, (now) => now === codes, 60), codes);
      }
    });
  }
});
