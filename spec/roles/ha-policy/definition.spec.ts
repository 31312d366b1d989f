import assert from 'node:assert/strict';
import { majority } from '../../../roles/domain/rabbitmq/policies/intent.ts';
import { compile } from '../../../roles/ha-policy/definition.ts';
import { given } from './given.ts';

const MIRRORED = ['3.8.35', '3.9.29', '3.10.8', '3.11.28', '3.12.14', '3.13.7'] as const;
const QUORUM = ['4.0.5', '4.1.8', '4.2.0', '4.3.1', '5.0.0'] as const;
const CONFIRMED = { 'dead-letter-strategy': 'at-least-once', overflow: 'reject-publish' };
const ADDED = {
  ...CONFIRMED,
  'target-group-size': 3,
  'delivery-limit': 20,
  'dead-letter-exchange': 'ts-play.dead-letters',
};

describe('ha_policy_survive', () => {
  const intent = given({ ha_policy_survive: 1 });

  for (const version of MIRRORED) {
    it(`means F+1 mirrors on ${version}, with the leader key of classic queues`, () => {
      assert.deepEqual(compile(intent, 3, version), {
        kind: 'mirrors',
        added: {},
        policy: {
          vhost: '/',
          name: 'ha-all',
          pattern: '^(?!amq\\.).*',
          priority: 0,
          applyTo: 'queues',
          definition: {
            'ha-mode': 'exactly',
            'ha-params': 2,
            'ha-sync-mode': 'automatic',
            'queue-master-locator': 'min-masters',
          },
        },
        operator: undefined,
        defaultQueueType: undefined,
        members: undefined,
      });
    });
  }

  for (const version of QUORUM) {
    it(`means quorum queues with 2F+1 members on ${version}`, () => {
      assert.deepEqual(compile(intent, 3, version), {
        kind: 'quorum',
        added: ADDED,
        policy: {
          vhost: '/',
          name: 'ha-all',
          pattern: '^(?!amq\\.).*',
          priority: -1,
          applyTo: 'quorum_queues',
          definition: { 'queue-leader-locator': 'balanced', ...ADDED },
        },
        operator: undefined,
        defaultQueueType: 'quorum',
        members: 3,
      });
    });
  }

  const earlyQuorum: readonly (readonly [string, object, string, 'quorum' | undefined])[] = [
    ['3.8.35', {}, 'queues', undefined],
    ['3.9.29', {}, 'queues', undefined],
    ['3.10.8', { ...CONFIRMED, 'queue-leader-locator': 'balanced' }, 'queues', undefined],
    ['3.11.28', { ...CONFIRMED, 'queue-leader-locator': 'balanced' }, 'queues', undefined],
    ['3.12.14', { ...CONFIRMED, 'queue-leader-locator': 'balanced' }, 'quorum_queues', 'quorum'],
    [
      '3.13.7',
      { ...CONFIRMED, 'queue-leader-locator': 'balanced', 'target-group-size': 3 },
      'quorum_queues',
      'quorum',
    ],
  ];
  for (const [version, definition, applyTo, type] of earlyQuorum) {
    it(`means quorum queues on ${version} with ha_policy_replication: quorum, with the keys that it supports`, () => {
      const compiled = compile({ ...intent, ha_policy_replication: 'quorum' }, 3, version);
      assert.equal(compiled.kind, 'quorum');
      assert.deepEqual(compiled.policy.definition, definition);
      assert.equal(compiled.policy.applyTo, applyTo);
      assert.equal(compiled.defaultQueueType, type);
    });
  }
});

describe('ha_policy_mode and ha_policy_count', () => {
  for (const version of MIRRORED) {
    it(`mean only mirrors on ${version}`, () => {
      assert.deepEqual(compile(given(), 3, version).policy.definition, {
        'ha-mode': 'all',
        'ha-sync-mode': 'automatic',
      });
    });
  }

  for (const [nodes, copies, members] of [
    [1, 1, 1],
    [2, 2, 1],
    [3, 2, 3],
    [4, 3, 3],
    [5, 3, 5],
    [6, 4, 5],
    [7, 4, 7],
    [9, 5, 7],
  ] as const) {
    it(`mean ${copies} copies or ${members} members on ${nodes} nodes in mode exactly`, () => {
      assert.equal(majority(nodes), copies);
      const exactly = given({ ha_policy_mode: 'exactly' });
      assert.equal(compile(exactly, nodes, '3.10.8').policy.definition['ha-params'], copies);
      assert.equal(compile(exactly, nodes, '4.0.5').policy.definition['target-group-size'], members);
      assert.equal(compile(given(), nodes, '4.0.5').members, members);
    });
  }

  it('are converted to members that survive the same losses', () => {
    const count = (copies: number, nodes: number) =>
      compile(given({ ha_policy_mode: 'exactly', ha_policy_count: copies }), nodes, '4.0.5').members;
    assert.deepEqual([count(1, 3), count(2, 3), count(3, 3), count(3, 5), count(2, 5)], [1, 3, 3, 5, 3]);
  });
});

describe('the conversion of variables to a policy', () => {
  const definition = (version: string, changed: Parameters<typeof given>[0]) =>
    compile(given(changed), 3, version).policy.definition;

  it('takes pattern, additional keys and apply-to from the variables', () => {
    const changed = {
      ha_policy_pattern: '^ha\\.',
      ha_policy_apply_to: 'all',
      ha_policy_definition: { 'dead-letter-exchange': 'dlx' },
    } as const;
    for (const version of ['3.10.8', '4.0.5']) {
      const { policy } = compile(given(changed), 3, version);
      assert.equal(policy.pattern, '^ha\\.');
      assert.equal(policy.applyTo, 'all');
      assert.equal(policy.definition['dead-letter-exchange'], 'dlx');
    }
  });

  it('sets the placement of leaders with the key of each queue type', () => {
    const local = { ha_policy_leaders: 'client-local' } as const;
    assert.equal(definition('3.10.8', local)['queue-master-locator'], 'client-local');
    assert.equal(definition('4.0.5', local)['queue-leader-locator'], 'client-local');
    assert.equal(
      definition('3.10.8', { ha_policy_leaders: 'balanced' })['queue-master-locator'],
      'min-masters',
    );
  });

  it('translates queue-master-locator for quorum queues', () => {
    for (const [master, leader] of [
      ['min-masters', 'balanced'],
      ['random', 'balanced'],
      ['client-local', 'client-local'],
    ] as const) {
      const raw = { ha_policy_definition: { 'queue-master-locator': master } };
      assert.equal(definition('3.10.8', raw)['queue-master-locator'], master);
      assert.deepEqual(definition('4.0.5', raw), {
        'queue-leader-locator': leader,
        ...ADDED,
      });
    }
  });

  it('limits deliveries only for quorum queues: with the key the policy would not apply to classic queues', () => {
    const limit = { ha_policy_delivery_limit: 5 };
    assert.equal(definition('3.13.7', limit)['delivery-limit'], undefined);
    assert.equal(definition('4.0.5', limit)['delivery-limit'], 5);
  });

  it('replaces the limit -1 only on the versions on which it keeps queues from expiring', () => {
    const limits = (vars: Parameters<typeof given>[0]) =>
      ['4.0.3', '4.0.4', '4.1.4', '4.1.5'].map((version) => definition(version, vars)['delivery-limit']);
    assert.deepEqual(limits({ ha_policy_delivery_limit: -1 }), [-1, 1e9, 1e9, -1]);
    assert.deepEqual(limits({}), [20, 20, 20, 20]);
  });

  it('keeps the default queue type with ha_policy_default_queue_type: keep', () => {
    const kept = given({ ha_policy_default_queue_type: 'keep' });
    assert.equal(compile(kept, 3, '4.0.5').defaultQueueType, undefined);
  });

  it('sets an operator policy for the same queues if there are limits', () => {
    const limited = given({ ha_policy_operator: { 'max-length': 1000 }, ha_policy_priority: 3 });
    for (const version of ['3.8.35', '4.2.0']) {
      assert.deepEqual(compile(limited, 3, version).operator, {
        vhost: '/',
        name: 'ha-all',
        pattern: '^(?!amq\\.).*',
        priority: 3,
        applyTo: 'queues',
        definition: { 'max-length': 1000 },
      });
    }
  });
});

describe('ha_policy_dead_letter_strategy', () => {
  const keys = (version: string, more = {}) => {
    const vars = given({ ha_policy_dead_letter_strategy: 'at-least-once', ha_policy_definition: more });
    const { definition } = compile(vars, 3, version).policy;
    return [definition['dead-letter-strategy'], definition['overflow']];
  };

  it('adds its keys to a policy for quorum queues, and never to one for mirrors', () => {
    assert.deepEqual(keys('4.3.6'), ['at-least-once', 'reject-publish']);
    assert.deepEqual(keys('3.10.8'), [undefined, undefined]);
  });

  it('leaves a policy that drops the oldest messages', () => {
    assert.deepEqual(keys('4.3.6', { 'max-length': 5 }), [undefined, undefined]);
    assert.deepEqual(keys('4.3.6', { overflow: 'drop-head' }), [undefined, 'drop-head']);
    assert.equal(keys('4.3.6', { 'max-length': 5, overflow: 'reject-publish' })[0], 'at-least-once');
  });
});
