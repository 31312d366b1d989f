import assert from 'node:assert/strict';
import type { ObservedQueue } from '../../../../roles/domain/migration/report/cluster-state.ts';
import type { Target } from '../../../../roles/domain/migration/report/model.ts';
import type { Policy } from '../../../../roles/domain/rabbitmq/node/snapshot.ts';
import { client, evaluated, filled, MIB, policy } from './judged.ts';
import { queue } from './surveyed.ts';

describe('the report of a migration', () => {
  const cases: readonly (readonly [string, Partial<ObservedQueue>, string, Partial<Target>?])[] = [
    ['an empty durable queue', {}, 'moves as it is'],
    ['a backlog', filled(5, 50), 'moves with a difference exchange'],
    [
      'a backlog with a TTL',
      { ...filled(5, 50), arguments: { 'x-message-ttl': 9 } },
      'moves with a difference exchange ttl',
    ],
    ['a lazy queue', { arguments: { 'x-queue-mode': 'lazy' } }, 'moves with a difference arguments'],
    ['priorities on 4.1', { arguments: { 'x-max-priority': 9 } }, 'moves with a difference priorities'],
    [
      'priorities on 3.13',
      { arguments: { 'x-max-priority': 9 } },
      'blocks priorities',
      { version: '3.13.7' },
    ],
    ['reject-publish-dlx', { arguments: { 'x-overflow': 'reject-publish-dlx' } }, 'blocks overflow classic'],
    ['an auto-delete queue', { autoDelete: true }, 'stays classic classic'],
    [
      'a transient queue on 4.3',
      { durable: false },
      'blocks classic transient_nonexcl_queues',
      { version: '4.3.0' },
    ],
    [
      'a distant limit and the shortest pause',
      { ...filled(1, 1), arguments: { 'x-max-length': 100 } },
      'moves with a difference exchange limit',
      { shortestPause: true },
    ],
    ['a queue that the broker has named', { name: 'amq.gen-1' }, 'stays classic classic'],
    ['its backlog', { name: 'amq.gen-1', ...filled(1, 1) }, 'blocks classic unmovable'],
    ['the queue of an MQTT client', { name: 'mqtt-subscription-a' }, 'stays classic classic'],
    [
      'a master locator that stays on 4.3',
      { autoDelete: true, arguments: { 'x-queue-master-locator': 'random' } },
      'blocks classic queue_master_locator',
      { version: '4.3.0' },
    ],
    [
      'a large quorum queue, whose sizes are unknown',
      { type: 'quorum', vhost: '/', ...filled(100_000, 100 * MIB) },
      'moves with a difference message-size exchange',
    ],
    ['a queue that is down', { running: false }, 'blocks down'],
    ['a stream with messages', { type: 'stream', messages: 1 }, 'blocks unmovable'],
    ['a message that is too large', filled(1, 17 * MIB), 'blocks message-size exchange'],
    ['many small messages', filled(100_000, 100 * MIB), 'moves with a difference exchange'],
    ['an expiry within the pause', { arguments: { 'x-expires': 1000 } }, 'blocks renewal expires'],
    [
      'more messages than the limit',
      { ...filled(3, 3), arguments: { 'x-max-length': 2 } },
      'blocks limit exchange',
    ],
    [
      'a limit and the shortest pause',
      { ...filled(1, 1), arguments: { 'x-max-length': 2 } },
      'blocks exchange limit',
      { shortestPause: true },
    ],
  ];
  for (const [what, given, verdict, target] of cases)
    it(`judges ${what}`, () =>
      assert.equal(evaluated({ queues: [queue('q', given)] }, target).of(given.name ?? 'q'), verdict));

  it('blocks messages of unknown sizes from 4.4.1, whose shovels drop those that are too large', () => {
    const queues = [queue('q', { type: 'quorum', ...filled(100_000, 100 * MIB) })];
    const from = (version: string) => evaluated({ version, queues }, { version: '4.4.1' }).of('q');
    assert.equal(from('4.4.0'), 'moves with a difference message-size exchange');
    assert.equal(from('4.4.1'), 'blocks message-size exchange');
  });

  it('blocks the overflow mode of at-least-once dead-lettering only for a queue with a limit', () => {
    const definition = { 'dead-letter-strategy': 'at-least-once', overflow: 'reject-publish' };
    const policies = [{ vhost: '/', name: 'p', pattern: 'q', applyTo: 'queues', priority: 0, definition }];
    const of = (given = {}) =>
      evaluated({ queues: [queue('q', { arguments: given })] }, { policies }).of('q');
    assert.equal(of(), 'moves as it is');
    assert.match(String(of({ 'x-max-length': 5 })), /^blocks policy/);
  });

  it('says what a queue loses', () => {
    const text = (given: Partial<ObservedQueue>, version: string) =>
      evaluated({ queues: [queue('q', given)] }, { version }).text;
    assert.match(text({ arguments: { 'x-max-priority': 9 } }, '4.3.0'), /32 strict priorities/);
    assert.match(text({ autoDelete: true, effective: { 'ha-mode': 'all' } }, '4.1.3'), /loses its mirrors/);
  });

  it('suspects only the queues that can hold the large message of a virtual host', () => {
    const queues = [queue('a', filled(1000, 21 * MIB)), queue('b', filled(1000, 17 * MIB))];
    const { of } = evaluated({ queues, vhosts: [{ name: '/', largest: 20 * MIB }] });
    assert.deepEqual(
      [of('a'), of('b')],
      ['blocks message-size exchange', 'moves with a difference exchange'],
    );
  });

  it('judges consumers only by the queues that change their type', () => {
    const clients = [
      client({ label: 'billing', consumers: [{ queue: 'q', exclusive: true, globalQos: true }] }),
    ];
    const clusterState = { queues: [queue('q')], clients };
    assert.equal(evaluated(clusterState).of('client:billing'), 'blocks global-qos exclusive-consumer');
    const kept = evaluated(clusterState, { classic: ['q'] });
    assert.equal(kept.of('client:billing'), 'moves as it is');
    assert.deepEqual(kept.defaultTypes, [{ vhost: '/', type: 'classic' }]);
  });

  it('blocks small frames from 4.1 on, and clients past the proxies', () => {
    const clients = [client({ frameMax: 4096 })];
    assert.equal(
      evaluated({ clients }, { version: '4.0.5' }).of('client:app'),
      'moves with a difference frame-max',
    );
    assert.equal(
      evaluated({ clients }, { proxies: ['192.0.2.11'] }).of('client:app'),
      'blocks frame-max past-proxies',
    );
  });

  it('blocks a backlog that does not fit on the disk', () => {
    const disks = [{ node: 'rabbit@a', free: 60 * MIB, limit: 50 * MIB }];
    const { blockers } = evaluated({ queues: [queue('q', filled(10, 8 * MIB))] }, { disks });
    assert.match(blockers.join(), /needs up to 16 MiB .* rabbit@a has 10 MiB.*--accept cluster:disk/);
  });

  it('accepts a blocker by its name, but not by one that two virtual hosts have', () => {
    const queues = ['a', 'b'].map((vhost) => queue('q', { vhost, running: false }));
    assert.deepEqual(evaluated({ queues }, { accept: ['q'] }).unusedAccept, ['q']);
    const { blockers, text } = evaluated({ queues }, { accept: ['a/q'], classic: ['typo'] });
    assert.deepEqual(
      blockers.map((each) => each.slice(0, 14)),
      ['--classic typo', 'b/q: it is dow'],
    );
    assert.match(text, /a\/q\n {4}accepted: it is down/);
  });

  it('prints no control character of a name', () => {
    assert.match(evaluated({ queues: [queue('a\x1b[2J')] }).text, /a\\x1b\[2J/);
  });

  it('estimates a longer pause for a backlog, unless it moves later', () => {
    const seconds = (messages: number, shortestPause = false) =>
      evaluated({ queues: [queue('q', filled(messages, messages))] }, { shortestPause }).pauses[0]?.seconds ??
      0;
    assert.ok(seconds(100_000) > seconds(0));
    assert.equal(seconds(100_000, true), seconds(0));
  });

  for (const [way, count, measured] of [
    ['blue-green', 200, 28],
    ['in-place', 67, 19],
  ] as const)
    it(`estimates a little more than the measured ${measured} s of ${way}`, () => {
      const queues = Array.from({ length: count }, (_, at) => queue(`q${at}`, filled(500, 100_000)));
      const seconds = evaluated({ queues }, { way }).pauses[0]?.seconds ?? 0;
      assert.ok(seconds >= measured && seconds < measured * 1.3, String(seconds));
    });
});

describe('policies for quorum queues', () => {
  const mirrors = { 'ha-mode': 'all', 'ha-sync-mode': 'automatic' };
  const limits = { 'message-ttl': 5, 'max-length': 6, 'dead-letter-exchange': 'dead' };
  const definition = { ...mirrors, ...limits, 'queue-mode': 'lazy' };
  const clusterState = {
    policies: [policy('p', definition)],
    queues: [queue('q', { matches: ['.*'], effective: definition })],
  };

  it('keep their name, TTL, limits and dead-lettering on a new cluster', () => {
    const { policies, of } = evaluated(clusterState);
    assert.deepEqual(policies.final, [policy('p', limits)]);
    assert.equal(of('q'), 'moves as it is');
  });

  it('get a twin in place', () => {
    const { policies, of } = evaluated(
      { ...clusterState, version: '3.13.7' },
      { way: 'in-place', version: '3.13.7' },
    );
    const twin = policy('p-quorum', limits, { applyTo: 'quorum_queues' });
    const rest = policy('p', { ...limits, 'queue-mode': 'lazy' }, { applyTo: 'classic_queues' });
    assert.deepEqual(policies, { twins: [twin], final: [rest, twin] });
    assert.equal(of('q'), 'moves as it is');
  });

  it('still hide a policy of lower priority if they only mirrored', () => {
    const policies = [policy('ha', mirrors, { priority: 1 }), policy('short', { 'message-ttl': 1 })];
    const result = evaluated({ policies, queues: [queue('q', { matches: ['.*'], effective: mirrors })] });
    assert.deepEqual(
      result.policies.final.map(({ name }) => name),
      ['ha', 'short'],
    );
    assert.equal(result.of('q'), 'moves as it is');
  });

  it('block where a quorum queue would get a TTL that it did not have', () => {
    const { blockers } = evaluated({
      ...clusterState,
      queues: [queue('q', { type: 'quorum', matches: ['.*'] })],
    });
    assert.match(blockers.join(), /the policy p would apply, which changes message-ttl from none to 5/);
  });

  it('block where the policy of the inventory lacks what the old one had', () => {
    const own = policy('p', { 'delivery-limit': 20 }, { applyTo: 'quorum_queues' });
    assert.match(evaluated(clusterState, { policies: [own] }).blockers.join(), /message-ttl from 5 to none/);
  });

  it('leave the old policy to the queues that stay classic', () => {
    const own = policy('p', limits, { applyTo: 'quorum_queues' });
    assert.deepEqual(evaluated(clusterState, { policies: [own] }).policies.final, [
      policy('p-classic', limits, { applyTo: 'classic_queues' }),
    ]);
    assert.deepEqual(
      evaluated({ version: '3.13.7', policies: [own] }, { policies: [own] }).policies.final,
      [],
    );
  });

  it("add no rival to the inventory's policy in a further run", () => {
    const own = policy('p', limits, { applyTo: 'quorum_queues' });
    const left = policy('p-classic', limits, { applyTo: 'classic_queues' });
    const given = { version: '3.13.7', policies: [own, left] };
    const { policies } = evaluated(given, { way: 'in-place', version: '3.13.7', policies: [own] });
    assert.deepEqual(policies, { twins: [], final: [left] });
  });

  describe('beside a quorum policy that the inventory does not describe', () => {
    const existing = policy('q', limits, { applyTo: 'quorum_queues' });
    const classic = policy('p', limits, { applyTo: 'classic_queues' });
    const twinsBeside = (other: typeof existing, policies: (typeof existing)[] = []) =>
      evaluated(
        { version: '4.1.3', policies: [other, classic] },
        { way: 'in-place', version: '4.1.3', policies },
      ).policies.twins.map(({ name }) => name);

    it('get no twin that would have the same pattern and priority', () => {
      assert.deepEqual(twinsBeside(existing), []);
    });

    for (const change of [{ vhost: 'shop' }, { pattern: '^x' }, { priority: 7 }, { applyTo: 'streams' }])
      it(`get a twin if that policy has ${JSON.stringify(change)}`, () => {
        assert.deepEqual(twinsBeside({ ...existing, ...change }), ['p-quorum']);
      });

    it('get a twin if the migration replaces that policy', () => {
      assert.deepEqual(twinsBeside(existing, [{ ...existing, pattern: '^x' }]), ['p-quorum']);
    });
  });

  it('get no second twin in a further run', () => {
    const twin = policy('p-quorum', limits, { applyTo: 'quorum_queues' });
    const given = { version: '3.13.7', policies: [policy('p', definition, { applyTo: 'all' }), twin] };
    assert.deepEqual(evaluated(given, { way: 'in-place', version: '3.13.7' }).policies, {
      twins: [],
      final: [policy('p', { ...limits, 'queue-mode': 'lazy' }, { applyTo: 'all' }), twin],
    });
  });

  it('translate the locator and the overflow', () => {
    const old = { 'queue-master-locator': 'client-local', overflow: 'reject-publish-dlx' };
    const { twins } = evaluated({ policies: [policy('p', old)] }).policies;
    assert.deepEqual(
      twins.map((each) => each.definition),
      [{ 'queue-leader-locator': 'client-local', overflow: 'reject-publish' }],
    );
  });

  it('match a new pattern of the inventory themselves', () => {
    const verdict = (pattern: string) => {
      const policies = [policy('own', { 'message-ttl': 1 }, { pattern })];
      return evaluated({ queues: [queue('q')] }, { policies }).of('q');
    };
    assert.equal(verdict('^Q$'), 'moves as it is');
    assert.equal(verdict('(?i)^Q$'), 'blocks policy');
    assert.equal(verdict('^(?>x)'), 'blocks policy', 'only the broker could tell');
  });

  it('name a tie of priorities, and a policy that is gone', () => {
    const tied = [policy('a', { 'message-ttl': 1 }), policy('b', { 'message-ttl': 2 })];
    const queues = [queue('q', { matches: ['.*'], effective: { 'message-ttl': 1 } })];
    assert.match(
      evaluated({ policies: tied, queues }).blockers.join(),
      /policy b would apply, or another one/,
    );
    assert.match(evaluated({ queues }).blockers.join(), /no policy would apply.*from 1 to none/);
  });

  it('apply to a stream only with keys that streams know', () => {
    const verdict = (keys: Policy['definition']) =>
      evaluated({
        policies: [policy('p', keys)],
        queues: [queue('s', { type: 'stream', matches: ['.*'] })],
      }).of('s');
    assert.equal(verdict({ 'ha-mode': 'all', 'max-age': '1h', 'message-ttl': 1 }), 'moves as it is');
    assert.equal(verdict({ 'ha-mode': 'all', 'max-age': '1h' }), 'blocks policy');
  });

  it('keep the limits of operator policies', () => {
    const operatorPolicies = [policy('cap', { 'max-length': 2, 'ha-mode': 'all' })];
    const queues = [queue('q', { matches: ['.*'], effective: { ...definition, 'max-length': 2 } })];
    const result = evaluated({ ...clusterState, version: '3.13.7', operatorPolicies, queues });
    assert.deepEqual(result.operatorPolicies.final, [policy('cap', { 'max-length': 2 })]);
    assert.equal(result.of('q'), 'moves as it is');
  });
});
