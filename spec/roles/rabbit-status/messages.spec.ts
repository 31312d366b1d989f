import assert from 'node:assert/strict';
import type { Details } from '../../../roles/rabbit-status/details.ts';
import { messageProblems } from '../../../roles/rabbit-status/messages.ts';
import { known } from '../domain/rabbitmq/nodes.ts';

const JOBS = { vhost: '/', name: 'jobs' };
const OURS = {
  overflow: 'reject-publish',
  'delivery-limit': 20,
  'dead-letter-exchange': 'ts-play.dead-letters',
};

function problems(
  details: Partial<Details>,
  vars: object = {},
  accepted: readonly 'messages'[] = [],
): string {
  const seen = { details: { drained: [], expiring: [], ...details }, deadLetters: undefined, accepted };
  return messageProblems({ ...seen, broker: known('a', 'a', vars) })
    .map(({ text, next }) => `${text} | ${next}`)
    .join('\n');
}

const ofQueue = (policy: string, own: object, effective: object, vars?: object) =>
  problems({ special: [{ ...JOBS, policy, arguments: { ...own }, effective: { ...effective } }] }, vars);

describe('the problems of status.ts with messages', () => {
  it('name parked and waiting messages, which cannot be accepted', () => {
    const details = { parked: [{ vhost: 'shop', messages: 3 }], waiting: [JOBS], dropping: [JOBS] };
    assert.match(
      problems(details),
      /3 on shop \| .*resend\.ts.*\n.*accumulating.*: jobs .*\n.*drop a message/,
    );
    assert.equal(problems(details, {}, ['messages']).split('\n').length, 2);
    assert.equal(problems({ parked: [{ vhost: '/', messages: null }] }), '');
  });

  it('name the queues whose dead letters are not confirmed', () => {
    const sources = [{ ...JOBS, exchange: '', key: null, hasTtl: false }];
    const [found] = messageProblems({
      details: undefined,
      accepted: [],
      deadLetters: { sources, exchanges: [], led: [] },
    });
    assert.match(`${found?.text} ${found?.next}`, /does not confirm .*: jobs; .*at-least-once/);
  });

  it('name a queue that can expire with messages, but none that the watchdog renews', () => {
    const isNamed = (over: object) =>
      problems({
        expiring: [{ ...JOBS, consumers: 0, messages: 1, isDelay: false, isRenewed: false, ...over }],
      }) !== '';
    assert.deepEqual([{}, { isDelay: true, isRenewed: false, messages: 0 }].map(isNamed), [true, true]);
    const session = { name: 'mqtt-subscription-deviceqos1' };
    for (const over of [
      { isRenewed: true },
      { isDelay: true, isRenewed: true },
      { messages: 0 },
      { consumers: 1 },
      { consumers: null },
      session,
    ])
      assert.ok(!isNamed(over), JSON.stringify(over));
  });

  it('name the arguments that a key of ts-play overrides, but not those that somebody else overrides', () => {
    const ring = { 'max-length': 5, overflow: 'drop-head' };
    assert.match(ofQueue('ha-all', ring, OURS), /overrides x-overflow .*\| run ts-play site\.ts/);
    assert.match(ofQueue('ha-all-fallback', { 'delivery-limit': 99 }, OURS), /overrides/);
    assert.match(ofQueue('ha-all', { 'max-length': 5 }, OURS), /no x-overflow/);
    assert.equal(ofQueue('ha-all', { 'max-length': 5, overflow: 'reject-publish' }, OURS), '');
    assert.equal(ofQueue('app', ring, OURS), '');
    assert.equal(ofQueue('ha-all', ring, OURS, { ha_policy_definition: { overflow: 'reject-publish' } }), '');
    assert.equal(
      ofQueue('ha-all-own-limit', { 'delivery-limit': 99 }, { ...OURS, 'delivery-limit': 1e9 }),
      '',
    );
  });

  it('name a queue whose dead-letter exchange gets no poison message, unless the application has asked for that', () => {
    const route = { 'dead-letter-exchange': 'dead' };
    const none = { 'delivery-limit': 1e9 };
    const special = [{ ...JOBS, policy: 'app', arguments: route, effective: none }];
    const delay = { ...JOBS, consumers: 0, messages: 0, isDelay: true, isRenewed: true };
    assert.equal(problems({ special, expiring: [delay] }), '');
    assert.match(ofQueue('app', route, none), /never reaches .*\| run ts-play site\.ts/);
    assert.match(
      ofQueue('ha-all', route, none, { ha_policy_delivery_limit: -1 }),
      /\| delete ha_policy_delivery_limit/,
    );
    assert.deepEqual(
      [ofQueue('app', route, { 'delivery-limit': -1 }), ofQueue('app', route, {}), ofQueue('app', {}, none)],
      ['', '', ''],
    );
  });
});
