import assert from 'node:assert/strict';
import type { Live } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { keepsAll, missingLosses } from '../../../roles/domain/rabbitmq/policies/intent.ts';
import { covers } from '../../../roles/domain/rabbitmq/policies/pattern.ts';
import { policySettings, type Vars } from '../../../roles/domain/settings/rabbitmq/policy.ts';
import { advise } from '../../../roles/ha-policy/advice.ts';
import { classicLimitWarning, limitsOnlyQuorumQueues } from '../../../roles/ha-policy/classic-limits.ts';
import { compile, forQuorumQueues, withExistingLimit } from '../../../roles/ha-policy/definition.ts';
import { lintPolicies } from '../../../roles/ha-policy/lint.ts';
import { unreplicatedQueues } from '../../../roles/ha-policy/queues.ts';
import { refuse } from '../../../roles/ha-policy/refuse.ts';
import {
  startsToSynchronise,
  synchronisation,
  synchronisationWarning,
} from '../../../roles/ha-policy/steps.ts';
import { validate } from '../../../roles/ha-policy/validate.ts';
import { callsIn } from '../domain/rabbitmq/calls.ts';
import { known, live } from '../domain/rabbitmq/nodes.ts';
import { assertMatches, first, hostsWith, lintInput, summarize } from '../scene.ts';
import { given } from './given.ts';

describe('the findings of ha-policy', () => {
  const lint = (rules: RegExp, ...plays: object[][]) =>
    summarize(
      lintPolicies(lintInput(...plays.map((hosts) => hostsWith<Vars>(policySettings, hosts)))[0]),
      rules,
    );
  const pair = (one: object, other: object) => lint(/policy/, [one], [{ ha_policy_name: 'other', ...other }]);

  it('include a variable that only one host sets, whichever host that is', () => {
    for (const hosts of [
      [{ ha_policy_survive: 1 }, {}],
      [{}, { ha_policy_survive: 1 }],
    ])
      assert.deepEqual(lint(/policy/, hosts), ['error policy-differs-by-host ha_policy_survive a,b']);
  });

  it('include one name for two policies, even if they apply to different objects', () => {
    assert.deepEqual(pair({}, { ha_policy_name: 'ha-all', ha_policy_apply_to: 'exchanges' }), [
      'error policy-twice ha_policy_name a',
    ]);
  });

  for (const [one, other, isOverlap] of [
    ['all', 'exchanges', true],
    ['exchanges', 'exchanges', true],
    ['queues', 'quorum_queues', true],
    ['classic_queues', 'quorum_queues', false],
    ['queues', 'exchanges', false],
  ] as const)
    it(`${isOverlap ? 'include' : 'omit'} an overlap of ${one} and ${other}`, () => {
      const [x, y] = [{ ha_policy_apply_to: one }, { ha_policy_apply_to: other }];
      for (const found of [pair(x, y), pair(y, x)])
        assert.deepEqual(found, isOverlap ? ['error policy-overlap ha_policy_priority a'] : []);
    });

  it('omit unmanaged policies, and the mirrors of a single broker', () => {
    assert.deepEqual([pair({}, { ha_policy_mode: 'keep' }), lint(/./, [{}], [])], [[], []]);
    assertMatches(lint(/./, [{}, {}]), /mirrored-queues ha_policy_mode a,b/);
    assertMatches(pair({}, { ha_policy_priority: 1 }), /policy-hidden ha_policy_priority a/);
  });

  it('compare patterns in each notation', () => {
    for (const wide of ['', '$', '^.*$', '^(?!amq\\.)', '^ab.*', '^ab.*$'])
      assert.ok(covers(wide, '^abc+'), wide);
    for (const wide of ['^$', '^ab$', '^ab.*x', 'x^ab']) assert.ok(!covers(wide, '^abc'), wide);
    for (const narrow of ['amq', '.*', '^(a)', '[a]', '']) assert.ok(!covers('^(?!amq\\.)', narrow), narrow);
    assert.deepEqual(
      ['^abc*', '^ab{0}', 'ab', '[^ab]'].map((narrow) => covers('^ab', narrow)),
      [true, false, false, false],
    );
  });
});

describe('the limits of the variables of ha-policy', () => {
  it('accept the values next to each error', () => {
    const valid: Partial<Vars>[] = [
      { ha_policy_mode: 'keep' },
      { ha_policy_operator_absent: ['ha-all'] },
      { ha_policy_operator: { expires: 1 } },
      { ha_policy_apply_to: 'exchanges' },
      { ha_policy_definition: { 'max-length': 0, overflow: 'drop-head', 'ha-params': ['rabbit@a'] } },
      {
        ha_policy_replication: 'quorum',
        ha_policy_definition: {
          'queue-master-locator': 'random',
          'max-length': 1,
          overflow: 'reject-publish',
          'dead-letter-strategy': 'at-least-once',
        },
      },
    ];
    for (const vars of valid) assert.doesNotThrow(() => validate(given(vars), 1), JSON.stringify(vars));
  });

  it('reject the smallest clusters and the other forms of each error', () => {
    const invalid: [Partial<Vars>, number, RegExp][] = [
      [{ ha_policy_survive: 1 }, 1, /one must remain/],
      [{ ha_policy_survive: 1, ha_policy_replication: 'quorum' }, 2, /need 3 nodes/],
      [{ ha_policy_apply_to: 'classic_queues', ha_policy_replication: 'quorum' }, 3, /is classic_queues/],
      [{ ha_policy_definition: { 'target-group-size': 3 } }, 3, /use ha_policy_survive/],
      [
        { ha_policy_mode: 'keep', ha_policy_definition: { expires: 1 } },
        3,
        /ha_policy_definition has no effect/,
      ],
    ];
    for (const [vars, nodes, error] of invalid) assert.throws(() => validate(given(vars), nodes), error);
    assert.throws(() => refuse(given({ ha_policy_apply_to: 'exchanges' }), 3, '4.0.5'), {
      why: /quorum queues/,
    });
  });

  it('keep a delivery limit of 1, and write no limit as each version needs it', () => {
    const limit = (ha_policy_delivery_limit: number, version: string) =>
      compile(given({ ha_policy_replication: 'quorum', ha_policy_delivery_limit }), 3, version).policy
        .definition['delivery-limit'];
    assert.deepEqual(
      [limit(1, '3.13.7'), limit(0, '3.13.7'), limit(-1, '3.13.7'), limit(-1, '4.3.6')],
      [1, 0, undefined, -1],
    );
  });

  it('keep an old delivery limit only for the same quorum policy on RabbitMQ 3', () => {
    const vars = given({ ha_policy_replication: 'quorum' });
    const old = compile(vars, 3, '4.0.5').policy;
    const limit = (own: Vars, state?: Partial<Live>) =>
      withExistingLimit(own, state && live('a', { policies: [old], ...state })).ha_policy_delivery_limit;
    assert.equal(limit(vars, {}), 20);
    assert.equal(limit(given(), {}), undefined);
    for (const state of [
      undefined,
      { version: '4.0.5' },
      { policies: null },
      {
        policies: [
          { ...old, vhost: 'v' },
          { ...old, name: 'x' },
        ],
      },
    ])
      assert.equal(limit(vars, state), undefined);
  });

  it('count the members and the lost redundancy of quorum queues', () => {
    assert.deepEqual(
      [0, 2].map((ha_policy_survive) => compile(given({ ha_policy_survive }), 7, '4.0.5').members),
      [1, 5],
    );
    assert.deepEqual(
      [1, 2, 3].map((ha_policy_count) =>
        missingLosses(given({ ha_policy_mode: 'exactly', ha_policy_count }), 3),
      ),
      [0, 0, 1],
    );
  });

  it('leave the policies alone if one host says so', () =>
    assert.ok(keepsAll([{ vars: given() }, { vars: given({ ha_policy_mode: 'keep' }) }])));

  it('keep settings that only resemble the ones of classic queues after a migration', () => {
    const vars = given({
      ha_policy_apply_to: 'all',
      ha_policy_definition: { 'alpha-key': 1, 'queue-mode-x': 1 },
    });
    assert.deepEqual(forQuorumQueues(vars), { ...vars, ha_policy_replication: 'quorum' });
  });
});

describe('the advice of ha-policy', () => {
  const mirrors = compile(given(), 3, '3.10.8');
  const quorum = compile(given({ ha_policy_definition: { 'max-length-bytes': 9 } }), 3, '4.0.5');

  it('blames another policy of the same virtual host from the same priority on', () => {
    const queue = {
      name: 'q',
      type: 'rabbit_quorum_queue',
      durable: true,
      exclusive: false,
      autoDelete: false,
      members: 3,
      policy: 'x',
    };
    const text = (policy: object, more = {}) =>
      advise({ total: 1, queues: [{ ...queue, ...more }] }, quorum, [{ ...quorum.policy, ...policy }])
        ?.text ?? '';
    assert.match(text({ name: 'x' }), /^q: the policy x of priority -1.*patterns$/);
    assert.deepEqual(
      [
        text({ name: 'x', vhost: 'v' }),
        text({}, { policy: 'ha-all' }),
        text({}, { type: 'rabbit_stream_queue', members: 0 }),
      ],
      ['', '', ''],
    );
  });

  it('accepts any length limit that reaches the classic queues of the virtual host', () => {
    const warning = (state: Partial<Live>, wanted = quorum) =>
      classicLimitWarning(
        ['/'],
        wanted,
        known('a', 'a', { rabbit_entities_vhosts: [{ name: 'v', default_queue_type: 'quorum' }] }),
        live('a', state),
      );
    const limit = (applyTo: string, more = {}) => ({ ...quorum.policy, applyTo, ...more });
    const useless = [quorum.policy, limit('all', { vhost: 'v' }), limit('all', { definition: {} })];
    assert.ok(limitsOnlyQuorumQueues(quorum));
    assert.match(warning({ policies: useless }) ?? '', /"max-length-bytes":9/);
    for (const state of [
      { policies: [...useless, limit('all')] },
      { policies: null, operatorPolicies: [limit('queues')] },
      { defaultQueueTypes: { '/': 'stream' } },
    ])
      assert.equal(warning(state), undefined);
    assert.equal(warning({}, { ...quorum, operator: limit('queues') }), undefined);
  });

  it('asks the broker for the configured number of copies', () => {
    const facts = [mirrors, compile(given({ ha_policy_survive: 1 }), 3, '3.10.8')].map(({ policy }) =>
      synchronisation(policy),
    );
    assert.deepEqual(
      facts.map(({ script }) => first(callsIn(script)).at(-1)),
      [null, 2],
    );
    assert.deepEqual(
      [mirrors, quorum].map((each) => first(callsIn(unreplicatedQueues(each).script))[2]),
      [null, 3],
    );
  });

  it('finds its policy among others, and warns about a single message', () => {
    const { policy } = mirrors;
    assert.equal(
      startsToSynchronise(policy, [{ ...policy, vhost: 'v' }, { ...policy, name: 'x' }, policy]),
      false,
    );
    assert.match(
      synchronisationWarning(policy, { queues: 1, messages: 1, bytes: 1 }) ?? '',
      /copy 1 queue with/,
    );
  });
});
