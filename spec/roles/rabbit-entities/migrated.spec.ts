import assert from 'node:assert/strict';
import { definedPolicy, parameter } from '../../../roles/domain/rabbitmq/entities/parameter.ts';
import { queue } from '../../../roles/domain/rabbitmq/entities/topology.ts';
import { entities } from '../domain/rabbitmq/entity-state.ts';

const orders = { vhost: '/', name: 'orders', durable: true, auto_delete: false };
const queues = [{ ...orders, type: 'rabbit_quorum_queue', arguments: { 'x-queue-type': 'quorum' } }];
const before = entities({ queues });
const after = entities({
  queues,
  globalParameters: [{ name: 'ts-play-migrated', value: { vhosts: ['/'] } }],
});
const policy = (definition: object, to = 'queues') => ({
  vhost: '/',
  name: 'p',
  pattern: '',
  priority: 0,
  'apply-to': to,
  definition,
});

describe('entities in a migrated virtual host', () => {
  it('accept the quorum queue that a classic one has become, but no other difference', () => {
    for (const type of ['classic', undefined]) {
      const wanted = queue({ ...orders, type, arguments: { 'x-queue-mode': 'lazy', 'x-ha-policy': 'all' } });
      assert.match(wanted.refusal?.(before) ?? '', /exists with other properties/);
      assert.equal(wanted.refusal?.(after), undefined);
    }
    assert.match(queue({ ...orders, arguments: { 'x-expires': 5 } }).refusal?.(after) ?? '', /x-expires/);
  });

  it('leave out policies for classic queues, with a warning', () => {
    const operator = parameter({
      vhost: '/',
      component: 'operator_policy',
      name: 'p',
      value: policy({ 'ha-mode': 'all' }),
    });
    for (const each of [
      definedPolicy(policy({ 'ha-mode': 'all' })),
      definedPolicy(policy({ 'queue-mode': 'lazy' })),
      operator,
    ]) {
      assert.deepEqual([each.differences(before).length, each.kept?.(before)], [1, []]);
      assert.deepEqual(each.differences(after), []);
      assert.match(each.kept?.(after).join() ?? '', /policy p on \/ is not set/);
    }
  });

  it('set policies that suit the queues', () => {
    for (const each of [policy({ 'message-ttl': 1 }), policy({ 'queue-mode': 'lazy' }, 'classic_queues')])
      assert.equal(definedPolicy(each).differences(after).length, 1);
  });
});
