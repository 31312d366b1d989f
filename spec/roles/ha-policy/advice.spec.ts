import assert from 'node:assert/strict';
import type { Policy } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { advise } from '../../../roles/ha-policy/advice.ts';
import { compile } from '../../../roles/ha-policy/definition.ts';
import { type UnreplicatedQueue, unreplicatedQueues } from '../../../roles/ha-policy/queues.ts';
import { given } from './given.ts';

const mirrors = compile(given(), 3, '3.10.8');
const quorum = compile(given(), 3, '4.0.5');
const queue = (changed: Partial<UnreplicatedQueue> = {}): UnreplicatedQueue => ({
  name: 'orders',
  type: 'rabbit_classic_queue',
  durable: true,
  exclusive: false,
  autoDelete: false,
  members: 0,
  policy: null,
  ...changed,
});
const short: Partial<UnreplicatedQueue> = { type: 'rabbit_quorum_queue', members: 1, policy: 'ha-all' };

describe('the report on queues that a policy does not replicate', () => {
  const cases: readonly (readonly [string, typeof quorum, Partial<UnreplicatedQueue>, RegExp | undefined])[] =
    [
      ['that is classic', quorum, {}, /^orders: a classic queue, which cannot become.*x-queue-type: quorum$/],
      [
        'that is not durable',
        quorum,
        { durable: false },
        /^orders: a classic queue, not durable; declare it durable$/,
      ],
      ['that is auto-delete', quorum, { autoDelete: true }, /auto-delete; declare it without.*x-expires/],
      [
        'that is exclusive',
        quorum,
        { exclusive: true, durable: false },
        /^orders: exclusive, so it is deleted with/,
      ],
      ['that is exclusive', mirrors, { exclusive: true }, /^orders: exclusive/],
      ['with too few members', quorum, short, /: 1 of 3 members; .*grow.*--queue-pattern '\^orders\$'$/],
      ['without a policy', mirrors, {}, undefined],
      ['with a policy of lower priority', mirrors, { policy: 'low' }, undefined],
      [
        'with a policy of higher priority',
        mirrors,
        { policy: 'high' },
        /policy high of priority 7 applies to it instead/,
      ],
      ['with a policy of higher priority', quorum, { ...short, policy: 'high' }, /policy high of priority 7/],
    ];
  const policies = [
    ['low', -1],
    ['high', 7],
  ].map(([name, priority]) => ({ ...quorum.policy, name, priority })) as readonly Policy[];
  for (const [what, wanted, changed, text] of cases) {
    it(`${text ? 'includes' : 'leaves out'} a queue ${what}, for ${wanted.kind}`, () => {
      const report = advise({ total: 1, queues: [queue(changed)] }, wanted, policies);
      if (text === undefined) assert.equal(report, undefined);
      else assert.match(report?.text ?? '', text);
    });
  }

  it('counts all queues, and lists the first ones', () => {
    const queues = Array.from({ length: 30 }, (_, i) => queue({ name: `q${i}` }));
    const report = advise({ total: 500, queues }, quorum, []);
    assert.ok(report);
    assert.equal(report.text.split('\n').length, 21);
    assert.match(report.text, /\nand 480 more$/);
    assert.equal((report.data as { readonly total: number }).total, 500);
    assert.equal(advise({ total: 0, queues: [] }, quorum, []), undefined);
  });

  it('does not insert the pattern into the Erlang code', () => {
    const evil = compile(given({ ha_policy_pattern: '"), halt(). % \\' }), 3, '4.0.5');
    assert.ok(!String(unreplicatedQueues(evil).script).includes('halt()'));
  });
});
