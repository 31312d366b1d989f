import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Policy } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { askInstallation } from '../../../roles/rabbit-adopt/installation.ts';
import { operatedPolicies, shadowedPolicies } from '../../../roles/rabbit-adopt/shadowed/policies.ts';
import { shadowedSettings } from '../../../roles/rabbit-adopt/shadowed/settings.ts';
import { inEveryShell } from '../../support/sandbox.ts';

const policy = (name: string, pattern: string, priority = 0, rest: Partial<Policy> = {}): Policy => ({
  ...{ vhost: '/', name, pattern, priority, applyTo: 'queues', definition: { 'max-length': 9 } },
  ...rest,
});

describe('shadowed policies', () => {
  it('are those that another policy replaces, fully or in part', () => {
    const all = policy('all', '^(?!amq\\.).*');
    assert.deepEqual(shadowedPolicies([all, policy('orders', '^orders', 1)], []), [
      'the policy all on /, for names that match ^orders: orders has a higher priority',
    ]);
    assert.deepEqual(shadowedPolicies([policy('orders', '^orders'), policy('all', '.*', 1)], []), [
      'the policy orders on /: all has a higher priority',
    ]);
    assert.deepEqual(shadowedPolicies([policy('one', '^a'), policy('two', '^a')], []), [
      'on /, the policies one and two match the same queues with the same priority: only one applies',
    ]);
    const apart = [all, policy('x', '^', 1, { applyTo: 'exchanges' }), policy('v', '^', 1, { vhost: 'v' })];
    assert.deepEqual(shadowedPolicies(apart, []), []);
  });

  it('are found with existing queues if the patterns differ', () => {
    const both = [policy('start', '^a'), policy('end', 'z$', 1), policy('odd', 'a++', 2)];
    assert.deepEqual(shadowedPolicies(both, [{ vhost: '/', name: 'ab' }]), []);
    assert.equal(shadowedPolicies(both, [{ vhost: '/', name: 'az' }]).length, 1);
  });

  it('include keys that an operator policy also sets', () => {
    const operators = [policy('limit', '^'), policy('other', '^', 0, { definition: { expires: 5 } })];
    assert.deepEqual(operatedPolicies([policy('mine', '^a')], operators, []), [
      'max-length of the policy mine on /: the operator policy limit also sets this',
    ]);
  });
});

inEveryShell('shadowed settings', (box) => {
  beforeEach(() => box().rebase('/etc/rabbitmq'));
  const found = async (files: Readonly<Record<string, string>>) => {
    for (const [name, text] of Object.entries(files)) {
      const path = box().path(`etc/rabbitmq/${name}`);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
    }
    const reply = await box().run(askInstallation.script);
    assert.equal(reply.code, 0, reply.stderr);
    const stdout = reply.stdout.replaceAll(`${box().root}/etc/rabbitmq/`, '');
    return shadowedSettings(askInstallation.parse({ ...reply, stdout }));
  };

  it('are those that a later file or line sets again', async () => {
    const files = {
      'rabbitmq-env.conf': 'NODE_PORT=5673\nLOGS=/var/log/mq.log\n',
      'rabbitmq.conf':
        'heartbeat = 1\nheartbeat = 2\nlisteners.tcp.1 = 5672\nlog.file.level = info\nvm = 1\n',
      'conf.d/10-more.conf': 'heartbeat = 3\n',
      'advanced.config': '[{rabbit, [{tcp_listeners, [5672]}, {\'password\', "do-not-show"}]}].\n',
    };
    assert.deepEqual(await found(files), [
      'heartbeat in rabbitmq.conf: a later line sets it again',
      'heartbeat in rabbitmq.conf: conf.d/10-more.conf sets it again',
      'listeners.tcp.1 in rabbitmq.conf: advanced.config sets tcp_listeners',
      'NODE_PORT in rabbitmq-env.conf: rabbitmq.conf sets listeners.tcp.1',
      'log.file.level in rabbitmq.conf: rabbitmq-env.conf sets LOGS',
    ]);
  });

  it('are all in files that the broker does not read', async () => {
    assert.deepEqual(await found({ 'rabbitmq.config': '[].\n', 'rabbitmq.conf': 'heartbeat = 1\n' }), [
      'all of rabbitmq.conf: the broker reads rabbitmq.config instead',
    ]);
  });
});
