import assert from 'node:assert/strict';
import type { Live } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import {
  askKept,
  type DefaultTypeState,
  defaultQueueType,
} from '../../../roles/ha-policy/default-queue-type.ts';
import { compile } from '../../../roles/ha-policy/definition.ts';
import { operatorPolicy, policy } from '../../../roles/ha-policy/policy.ts';
import { callsIn } from '../domain/rabbitmq/calls.ts';
import { answer, appStopped, down, running } from '../domain/rabbitmq/nodes.ts';
import { packed } from '../domain/rabbitmq/packed.ts';
import { given } from './given.ts';

describe('a policy', () => {
  const exactly = given({ ha_policy_mode: 'exactly', ha_policy_priority: 1 });
  const { policy: wanted } = compile(exactly, 3, '3.10.8');
  const changes = (live: Partial<Live>) => policy(wanted).assess(answer(running('a', live)), []).changes;

  it('is compared without regard to the order of its keys', () => {
    const definition = { 'ha-sync-mode': 'automatic', 'ha-params': 2, 'ha-mode': 'exactly' };
    assert.deepEqual(changes({ policies: [{ ...wanted, definition }] }), []);
  });

  it('reports each value that differs', () => {
    const parts: readonly (readonly [object, string, string, string])[] = [
      [{ pattern: '^' }, 'pattern', '^', wanted.pattern],
      [{ priority: 0 }, 'priority', '0', '1'],
      [{ applyTo: 'all' }, 'applyTo', 'all', 'queues'],
      [
        { definition: { 'ha-mode': 'exactly', 'ha-params': '2', 'ha-sync-mode': 'automatic' } },
        'definition',
        '{"ha-mode":"exactly","ha-params":"2","ha-sync-mode":"automatic"}',
        '{"ha-mode":"exactly","ha-params":2,"ha-sync-mode":"automatic"}',
      ],
    ];
    for (const [changed, what, from, to] of parts) {
      assert.deepEqual(changes({ policies: [{ ...wanted, ...changed }] }), [{ what, from, to }]);
    }
  });

  it('is absent if only another virtual host has a policy with its name', () => {
    const elsewhere = { vhosts: ['/', 'v'], policies: [{ ...wanted, vhost: 'v' }] };
    assert.equal(changes(elsewhere)[0]?.from, 'absent');
  });

  it('is set with all values', () => {
    const script = policy(wanted)
      .assess(answer(running('a')), [])
      .apply().script;
    assert.deepEqual(callsIn(script), [['edits:set_policy', 'policy', wanted]]);
  });

  it('is removed with absent: true', () => {
    const gone = policy({ vhost: '/', name: 'old', absent: true });
    assert.deepEqual(gone.assess(answer(running('a')), []).changes, []);
    const there = gone.assess(answer(running('a', { policies: [{ ...wanted, name: 'old' }] })), []);
    assert.deepEqual(there.changes, [{ what: 'policy', from: 'present', to: 'absent' }]);
    assert.deepEqual(callsIn(there.apply().script), [['edits:clear_policy', 'policy', '/', 'old']]);
  });

  it('needs a running broker and an existing virtual host', () => {
    assert.throws(() => policy(wanted).assess(answer(appStopped('a')), []), /the broker is not running/);
    const silent = answer({ ...down('a'), unit: 'active' });
    assert.throws(() => policy(wanted).assess(silent, []), /rabbit@a runs, but does not answer/);
    assert.throws(() => changes({ policies: null }), /did not list its policies/);
    assert.throws(() => changes({ vhosts: ['v'] }), /there is no virtual host \//);
  });
});

describe('an operator policy', () => {
  const { operator } = compile(given({ ha_policy_operator: { 'max-length': 1000 } }), 3, '4.0.5');
  assert.ok(operator);
  const assess = (live: Partial<Live>) => operatorPolicy(operator).assess(answer(running('a', live)), []);

  it('is compared with operator policies only, and set as one', () => {
    const missing = assess({ policies: [operator] });
    assert.deepEqual(missing.changes, [
      { what: 'operator policy', from: 'absent', to: '{"max-length":1000}' },
    ]);
    assert.deepEqual(callsIn(missing.apply().script), [['edits:set_policy', 'operator policy', operator]]);
    assert.deepEqual(assess({ operatorPolicies: [operator] }).changes, []);
  });

  it('is removed without the policy of that name', () => {
    const gone = operatorPolicy({ vhost: '/', name: 'old', absent: true });
    assert.deepEqual(
      gone.assess(answer(running('a', { policies: [{ ...operator, name: 'old' }] })), []).changes,
      [],
    );
    const there = gone.assess(answer(running('a', { operatorPolicies: [{ ...operator, name: 'old' }] })), []);
    assert.deepEqual(callsIn(there.apply().script), [['edits:clear_policy', 'operator policy', '/', 'old']]);
  });
});

describe('a default queue type', () => {
  const task = defaultQueueType({ vhost: '/', type: 'quorum' });
  const held = { vhost: '/', now: 'classic', total: 0, names: [] };
  const reply = (state: Partial<DefaultTypeState> = {}) =>
    packed({ running: true, exists: true, set: null, held, ...state });
  const changes = (state: Partial<DefaultTypeState>) => task.assess(reply(state), []).changes;

  it('may be set as its name or its Erlang module', () => {
    assert.deepEqual(changes({ set: 'quorum' }), []);
    assert.deepEqual(changes({ set: 'rabbit_quorum_queue' }), []);
  });

  it('is set if it is missing or different', () => {
    assert.deepEqual(changes({}), [{ what: 'default queue type', from: 'not set', to: 'quorum' }]);
    assert.deepEqual(changes({ set: 'classic' }), [
      { what: 'default queue type', from: 'classic', to: 'quorum' },
    ]);
    const { script } = task.assess(reply(), []).apply();
    assert.deepEqual(callsIn(script), [['edits:set_default_queue_type', '/', 'quorum']]);
  });

  it('is not changed while clients could not declare their queues again', () => {
    const two = { ...held, total: 2, names: ['a', 'b'] };
    for (const set of [null, 'classic', 'stream'])
      assert.deepEqual(changes({ set, held: two }), [], `${set}`);
    assert.throws(() => changes({ held: null }), /can't list the queues/);
    assert.deepEqual(changes({ set: 'quorum', held: null }), []);
  });

  it('has a warning with the queues that prevent a change and the fix', () => {
    const fact = askKept({ vhost: '/', type: 'quorum' });
    assert.equal(String(fact.script), String(task.probe.script), 'the same script for both');
    const names = Array.from({ length: 10 }, (_, i) => `q${i}`);
    const many = fact.parse(reply({ held: { ...held, total: 12, names } })) ?? '';
    assert.match(
      many,
      /virtual host \/ stays classic.*12 durable classic queues \("q0", .*"q9" and 2 more\)/,
    );
    assert.match(
      many,
      /error 406.*x-queue-type: quorum.*update_vhost_metadata '\/' --default-queue-type quorum/,
    );
    const one = fact.parse(reply({ held: { ...held, total: 1, names: ['old'] } })) ?? '';
    assert.match(one, /1 durable classic queue \("old"\)/);
    assert.equal(fact.parse(reply()), undefined);
    assert.equal(fact.parse(reply({ held: null })), undefined);
  });

  it('needs a running broker and an existing virtual host', () => {
    assert.throws(() => changes({ running: false }), /the broker is not running/);
    assert.throws(() => task.assess({ code: 0, stdout: '', stderr: '' }, []), /the broker is not running/);
    assert.throws(() => changes({ exists: false }), /no virtual host \//);
  });
});
