import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { type Secret, secret, type Task } from '../../lib/index.ts';
import { haproxySettings } from '../../roles/domain/settings/haproxy.ts';
import { keepalivedSettings } from '../../roles/domain/settings/keepalived.ts';
import { configTask } from '../../roles/haproxy-build/tasks.ts';
import { serviceTasks } from '../../roles/keepalived-build/tasks.ts';
import { knownHost } from '../known-host.ts';
import { look, Sandbox } from '../support/sandbox.ts';
import { brokers, haproxyWith } from './haproxy-build/hosts.ts';
import { holder, proxies } from './keepalived-build/hosts.ts';

function haproxyTask(value: string | Secret): Task {
  const host = knownHost('a', { vars: { haproxy_extra_config: value } });
  const text = host.setting(haproxySettings, 'haproxy_extra_config') ?? '';
  return configTask(haproxyWith({ haproxy_extra_config: text }), brokers, 0);
}

function keepalivedTask(value: string | Secret): Task {
  const host = knownHost('a', { vars: { keepalived_extra_config: value } });
  const text = host.setting(keepalivedSettings, 'keepalived_extra_config') ?? '';
  const site = { routerId: 'a', interface: 'eth0', instances: [], rank: 0 };
  const tasks = serviceTasks(holder(proxies[0], { keepalived_extra_config: text }), site);
  return tasks.find(({ title }) => title.endsWith('keepalived.conf')) ?? assert.fail();
}

for (const [path, taskOf, setting] of [
  ['/etc/haproxy/haproxy.cfg', haproxyTask, 'stats auth ops:'],
  ['/etc/keepalived/keepalived.conf', keepalivedTask, 'auth_pass '],
] as const)
  describe(`the extra sections of ${path}`, () => {
    let box: Sandbox;
    beforeEach(() => {
      box = new Sandbox();
      box.rebase(dirname(path));
      mkdirSync(box.path(dirname(path)), { recursive: true });
      writeFileSync(box.path(path), `${setting}old-k7x2\n`);
      chmodSync(box.path(path), 0o644);
    });
    afterEach(() => box.dispose());

    it('make the file private and hide both passwords in the diff, as a string or a Secret', async () => {
      for (const value of [`${setting}new-k7x2`, secret(`${setting}new-k7x2`)]) {
        const { changes } = await look(box, taskOf(value));
        assert.equal(changes.find(({ what }) => what === 'mode')?.to, '0600');
        assert.match(changes[0]?.text?.after ?? '', /auth.* \*\*\*\n$/);
        assert.doesNotMatch(JSON.stringify(changes), /k7x2/);
      }
    });

    it('leave the file readable without a password', async () => {
      const { changes } = await look(box, taskOf('# another section'));
      assert.equal(
        changes.find(({ what }) => what === 'mode'),
        undefined,
      );
    });
  });
