import assert from 'node:assert/strict';
import type { Task } from '../../lib/index.ts';
import { configSettings, type Vars } from '../../roles/domain/settings/rabbitmq/config.ts';
import * as haproxyTasks from '../../roles/haproxy-build/tasks.ts';
import * as keepalivedTasks from '../../roles/keepalived-build/tasks.ts';
import { configTasks } from '../../roles/rabbit-config/tasks.ts';
import { brokers, defaultsOf, haproxyWith } from './haproxy-build/hosts.ts';
import { holder, keepalivedWith, proxies } from './keepalived-build/hosts.ts';

const FOREIGN = 'global\n    auth_pass s3cret\n';

/** What the diff of each file shows if a host has the file of somebody else. */
function shownTexts(tasks: readonly Task[]): ReadonlyMap<string, { before: string; after: string }> {
  const stdout = `30:81a4:0:0:root:root\n${'0'.repeat(64)}\n${Buffer.from(FOREIGN).toString('base64')}`;
  return new Map(
    tasks
      .filter(({ title }) => /^file \S+$/.test(title))
      .flatMap((task) => {
        const text = task.assess({ code: 0, stdout, stderr: '' }, []).changes[0]?.text;
        return text ? [[task.title.slice('file '.length), text] as const] : [];
      }),
  );
}

describe('a file of others that a role replaces', () => {
  const rabbit = {
    ...(defaultsOf(configSettings.vars.properties) as unknown as Vars),
    rabbit_config_settings: { heartbeat: '30', password_hashing_module: 'rabbit_password_hashing_sha512' },
  };
  const site = { routerId: 'hadoop001', interface: 'eth0', instances: [], rank: 0 };
  const cases: Readonly<Record<string, readonly Task[]>> = {
    '/etc/haproxy/haproxy.cfg': haproxyTasks.serviceTasks(haproxyWith(), brokers, 0),
    '/usr/local/lib/systemd/system/haproxy.service': haproxyTasks.unitTasks(haproxyWith()),
    '/etc/keepalived/keepalived.conf': keepalivedTasks.serviceTasks(holder(proxies[0]), site),
    '/usr/local/lib/systemd/system/keepalived.service': keepalivedTasks.unitTasks(keepalivedWith()),
    '/etc/rabbitmq/rabbitmq.conf': configTasks(rabbit, [], { hasInterNode: true, hasSecrets: false }, {}),
  };
  for (const [path, tasks] of Object.entries(cases)) {
    it(`shows no passwords of ${path}, and our own text as it is`, () => {
      const texts = shownTexts(tasks);
      assert.equal(texts.get(path)?.before, 'global\n    auth_pass ***\n', [...texts.keys()].join());
      for (const [each, { after }] of texts) assert.doesNotMatch(after, /\*\*\*/, each);
    });
  }
});
