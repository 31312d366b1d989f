import assert from 'node:assert/strict';
import type { Task } from '../../../lib/index.ts';
import type { Entity } from '../../../roles/domain/rabbitmq/entities/entity.ts';
import type { Live, Policy } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { withExemptions } from '../../../roles/domain/rabbitmq/policies/exemptions.ts';
import type { Protection, SpecialQueue } from '../../../roles/domain/rabbitmq/policies/protection.ts';
import type { Vars } from '../../../roles/domain/settings/rabbitmq/policy.ts';
import { compile, withExistingLimit } from '../../../roles/ha-policy/definition.ts';
import { noLimitPolicy } from '../../../roles/ha-policy/safeguards.ts';
import { inAllVhosts } from '../../../roles/ha-policy/vhosts.ts';
import { context, known, live } from '../domain/rabbitmq/nodes.ts';
import { packed } from '../domain/rabbitmq/packed.ts';
import { argumentsOf, titlesOf } from '../scene.ts';
import { given } from './given.ts';

const MODERN = { version: '4.0.5' };
const QUORUM = compile(given(), 3, '4.0.5');

const special = (name: string, own: object, effective: object | null = {}): SpecialQueue => ({
  vhost: '/',
  name,
  policy: null,
  arguments: { ...own },
  effective: effective && { ...effective },
});

/** The inventory lists `new` and `old`. `old` and `busy` have queues. */
async function run(
  vars: Partial<Vars>,
  state: Partial<Live> = {},
  inventory = {},
  found: Partial<Protection> = {},
) {
  const listed = { rabbit_entities_vhosts: [{ name: 'new' }, { name: 'old' }], ...inventory };
  const host = { ...known('a', 'a', listed), vars: given(vars) };
  const answer = packed({ parking: [], used: ['old', 'busy'], limited: [], queues: [], ...found });
  const made = context(
    [host, host, host],
    {},
    { query: async (_, { parse }) => new Map([['a', parse(answer)]]) },
  );
  const now = live('a', { vhosts: ['/', 'new', 'old', 'busy', 'idle'], ...state });
  let main: Policy | undefined;
  const tasks: readonly Task[] = await inAllVhosts(
    made.context,
    host,
    { ...now, version: now.version ?? '' },
    (policy) => {
      main = policy;
      return [];
    },
  );
  const on = (what: string) => titlesOf(tasks).flatMap((title) => title.split(`${what} on `).slice(1));
  return { tasks, on, main, warnings: made.warnings };
}

describe('the virtual hosts of a cluster', () => {
  it('all get the policy, whoever made them, unless they are to be deleted', async () => {
    assert.deepEqual((await run({})).on('ha-all-fallback'), ['new', 'old', 'busy', 'idle']);
    const absent = { rabbit_entities_vhosts_absent: ['busy'] };
    assert.deepEqual((await run({}, {}, absent)).on('ha-all-fallback'), ['new', 'old', 'idle']);
  });

  it('get a policy for dead letters where the replication policy does not reach quorum queues', async () => {
    const count = async (version: string, vars = {}) =>
      (await run(vars, { version })).on('ha-all-dead-letters').length;
    assert.deepEqual([await count('3.9.13'), await count('3.10.8'), await count('4.3.6')], [0, 5, 0]);
    assert.equal(await count('3.10.8', { ha_policy_dead_letter_strategy: 'at-most-once' }), 0);
  });

  it('get quorum queues by default on 4.0, unless the inventory needs classic ones or does not know one in use', async () => {
    assert.deepEqual((await run({}, MODERN)).on('type quorum'), ['new', 'old', 'idle']);
    const queues = [{ name: 'q', vhost: 'new', arguments: { 'x-max-priority': 5 } }];
    assert.deepEqual((await run({}, MODERN, { rabbit_entities_queues: queues })).on('type quorum'), [
      'old',
      'idle',
    ]);
  });

  it('get their parking queues before any policy', async () => {
    const { tasks, on, main } = await run({}, MODERN);
    assert.deepEqual(
      titlesOf(tasks.slice(0, 5)),
      on('parking queue').map((name) => `parking queue on ${name}`),
    );
    assert.deepEqual(
      [main?.definition['delivery-limit'], main?.definition['dead-letter-exchange']],
      [20, 'ts-play.dead-letters'],
    );
  });

  it('get neither a parking queue nor a delivery limit if they limit their queues', async () => {
    const { on, main } = await run({}, MODERN, {}, { limited: ['/'] });
    assert.deepEqual([on('parking queue').includes('/'), on('ha-all-no-limit').includes('/')], [false, true]);
    assert.doesNotMatch(Object.keys(main?.definition ?? {}).join(), /delivery-limit|exchange/);
    const kept = await run({}, MODERN, {}, { limited: ['/'], parking: ['/'] });
    assert.equal(kept.main?.definition['delivery-limit'], 20);
  });

  it('get a parking queue before 3.12 only for a quorum queue with a dead-letter exchange', async () => {
    assert.deepEqual((await run({})).on('parking queue'), []);
    assert.equal((await run({}, { version: '3.13.7' })).on('parking queue').length, 5);
    const queues = [special('jobs', { 'dead-letter-exchange': 'x' })];
    assert.deepEqual((await run({}, {}, {}, { queues })).on('parking queue'), ['/']);
  });

  it('exempt a queue that the inventory is about to declare, and lose the policy with the last such queue', async () => {
    const ring = { name: 'ring', arguments: { 'x-max-length': 5, 'x-overflow': 'drop-head' } };
    const { tasks, main } = await run({}, MODERN, { rabbit_entities_queues: [ring] });
    const [task] = tasks.filter(({ title }) => title === 'policy ha-all-drop-head on /');
    assert.match(JSON.stringify(task && argumentsOf<{ entity: Entity }>(task).entity.resources), /ring/);
    assert.doesNotMatch('ring', new RegExp(main?.pattern ?? ''));
    const policies = [{ ...QUORUM.policy, name: 'ha-all-drop-head' }];
    assert.deepEqual((await run({}, { ...MODERN, policies })).on('ha-all-drop-head'), ['/ absent']);
  });
});

describe('the queues whose arguments a policy would override', () => {
  const { policy, added } = QUORUM;
  const rejects = { overflow: 'reject-publish' };
  const QUEUES = [
    special('ring (1)', { 'max-length': 5, overflow: 'drop-head' }, rejects),
    special('drops.now', { 'max-length-bytes': 5 }),
    special('rejects.now', { 'max-length': 5 }, rejects),
    special('new', { 'max-length': 5 }, null),
    special('patient', { 'delivery-limit': 21 }),
    special('impatient', { 'delivery-limit': 20 }),
    special('both', { 'delivery-limit': -1, overflow: 'drop-head' }),
    special('amq.ring', { overflow: 'drop-head' }),
  ];
  const matching = (policies: readonly Policy[], name: string) =>
    policies.filter(({ pattern }) => new RegExp(pattern).test(name));

  it('each get exactly one policy, without the keys that nobody has asked for', () => {
    const policies = withExemptions(policy, added, QUEUES);
    const keysOf = (name: string) =>
      matching(policies, name).map(
        ({ definition: keys }) => `${keys['overflow'] ?? '-'} ${keys['delivery-limit'] ?? '-'}`,
      );
    const usual = ['reject-publish 20'];
    assert.deepEqual([...QUEUES.map(({ name }) => name), 'dropsXnow', 'both2', 'x.both'].map(keysOf), [
      ['- 20'],
      ['- 20'],
      usual,
      usual,
      ['reject-publish -'],
      usual,
      ['- -'],
      [],
      usual,
      usual,
      usual,
    ]);
  });

  it('are not exempted from what the inventory asks for', () => {
    const asked = compile(given({ ha_policy_delivery_limit: 5, ha_policy_definition: rejects }), 3, '4.0.5');
    assert.deepEqual(withExemptions(asked.policy, asked.added, QUEUES), [asked.policy]);
  });

  it('fit into a pattern that the broker compiles', () => {
    const many = Array.from({ length: 5000 }, (_, n) => special(`ring.${n}`, { overflow: 'drop-head' }));
    const policies = withExemptions(policy, added, many);
    assert.ok(policies.every(({ pattern }) => pattern.length < 16_000));
    assert.ok(many.every(({ name }) => matching(policies, name).length === 1));
  });

  it('keep the default limit under a foreign policy only if they have a dead-letter exchange or no limit', () => {
    const route = { 'dead-letter-exchange': 'x' };
    const foreign = [
      { ...policy, pattern: '^app', priority: 0, definition: {} },
      { ...policy, pattern: '^app.routed', priority: 1, definition: route },
    ];
    const queues = [
      special('app.own', route),
      special('app.routed', {}),
      special('app.bounded', { 'max-length': 1 }),
      special('ours', route),
      special('endless', { 'delivery-limit': -1 }),
    ];
    const lifted = (hasParking: boolean) =>
      queues
        .map(({ name }) => name)
        .filter(
          (name) => matching([noLimitPolicy(policy, '/', hasParking, foreign, queues)], name).length > 0,
        );
    assert.deepEqual([lifted(true), lifted(false)], [['app.bounded', 'ours'], ['app.bounded']]);
  });
});

describe('a length limit in ha_policy_definition', () => {
  const limit = { ha_policy_definition: { 'max-length': 20, overflow: 'reject-publish' } };
  const two = { vhosts: ['/', 'new'] };
  const modern = { ...two, version: '4.3.6' };
  const typed = (type: string) => ({ rabbit_entities_vhosts: [{ name: 'new', default_queue_type: type }] });

  it('warns about a classic virtual host until the advised policy is added', async () => {
    const [warning = ''] = (await run(limit, modern, typed('classic'))).warnings;
    assert.match(warning, /virtual hosts new use classic queues/);
    const advised = JSON.parse(warning.slice(warning.indexOf('{')));
    assert.deepEqual(advised.definition, { 'max-length': 20, overflow: 'reject-publish' });
    assert.equal(advised.priority, -101, 'one below the fallback policy');
    const inventory = { ...typed('classic'), rabbit_entities_policies: [advised] };
    assert.deepEqual((await run(limit, modern, inventory)).warnings, []);
  });

  it('needs no warning with quorum queues, with mirrored queues or without a limit', async () => {
    assert.deepEqual((await run(limit, modern, typed('quorum'))).warnings, []);
    assert.deepEqual((await run(limit, two, typed('classic'))).warnings, []);
    assert.deepEqual((await run({}, modern, typed('classic'))).warnings, []);
  });
});

describe('the delivery limit of an earlier release on 3.x', () => {
  it('stays until the inventory decides', () => {
    const quorum = (limit: Partial<Vars>) => given({ ha_policy_replication: 'quorum', ...limit });
    const state = live('a', {
      policies: [compile(quorum({ ha_policy_delivery_limit: 20 }), 3, '3.10.8').policy],
    });
    const limit = (vars: Vars, now: Live) =>
      compile(withExistingLimit(vars, now), 3, '3.10.8').policy.definition['delivery-limit'];
    assert.equal(limit(quorum({}), live('a')), undefined);
    assert.equal(limit(quorum({ ha_policy_delivery_limit: -1 }), state), undefined);
    assert.equal(limit(quorum({}), state), 20);
  });
});
