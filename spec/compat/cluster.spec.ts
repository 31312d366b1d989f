import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isDrained, lasting } from '../../roles/domain/markers/drained.ts';
import { markOf } from '../../roles/domain/markers/out-of-service.ts';
import { serverOn } from '../../roles/domain/rolling/brokers/components.ts';
import { drainForgotten } from '../../roles/domain/rolling/brokers/drain-components.ts';
import { readBackup } from '../../roles/operations/rabbit-restore/backup.ts';
import { readRestorable } from '../../roles/operations/support/backup-reader.ts';
import { releasesSince } from './releases.ts';
import { FIXTURES, Site, succeeded } from './site.ts';

for (const release of releasesSince('dc1be971')) {
  describe(`a backup of the release ${release}`, () => {
    it('is found in its directory, and has all definitions', () => {
      const { document } = readBackup(join(FIXTURES, release, 'backups'), undefined);
      const { entities, exclusiveQueues, missingExchanges } = readRestorable(document);
      assert.deepEqual(entities.map(({ title }) => title).sort(), [
        'binding of queue orders to events by order.# on shop',
        'exchange events on shop',
        'global parameter cluster_name',
        'permissions of admin on /',
        'permissions of admin on shop',
        'policy ha-all on /',
        'queue orders on shop',
        'user admin',
        'virtual host /',
        'virtual host shop',
      ]);
      assert.deepEqual([exclusiveQueues, missingExchanges], [[], []]);
    });
  });

  describe(`a host that the release ${release} has drained`, () => {
    const site = new Site();

    beforeEach(() => {
      site.resetSystem();
      const archive = join(FIXTURES, release, 'drained.tar.gz');
      const paths = '--transform=s,^var/lib/ts-play,var,;s,^etc,system/etc,';
      execFileSync('tar', ['--no-same-owner', paths, '-xzf', archive], { cwd: site.folder });
    });
    after(() => site.dispose());

    it('is still drained', () => assert.equal(succeeded(site.shell(`${isDrained} && echo yes`)), 'yes\n'));

    it('has only markers and drop-ins that the current code manages', () => {
      const { script } = drainForgotten('hadoop002')
        .assess({ code: 0, stdout: 'removes\nasked', stderr: '' }, [])
        .apply();
      succeeded(site.shell(`systemctl() { :; }\n${script}`));
      const server = lasting(serverOn({ name: 'hadoop002', address: '192.0.2.12', port: 5672 }, 'hadoop002'));
      assert.deepEqual(readdirSync(site.path('var/rabbitmq/out')), [basename(markOf(server))]);
      assert.deepEqual(readdirSync(site.path('system/etc/systemd/system')), []);
    });
  });
}
