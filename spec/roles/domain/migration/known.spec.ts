import assert from 'node:assert/strict';
import type { HostView } from '../../../../lib/index.ts';
import type { ObservedQueue, Table } from '../../../../roles/domain/migration/report/cluster-state.ts';
import { keptDefaultTypes } from '../../../../roles/domain/migration/report/default-type.ts';
import type { Target } from '../../../../roles/domain/migration/report/model.ts';
import type { Binding, Exchange } from '../../../../roles/domain/rabbitmq/entities/entities.ts';
import { client, evaluated, filled, policy } from './judged.ts';
import { queue } from './surveyed.ts';

const IN_PLACE = { way: 'in-place', version: '4.0.5' } as const;
const DELAY = { 'x-message-ttl': 1000, 'x-expires': 11_000, 'x-dead-letter-exchange': '' };
const exchange = (name: string, type = 'direct', table: Table = {}): Exchange => ({
  ...{ vhost: '/', name, type, durable: true, auto_delete: false, internal: false, arguments: table },
});
const binding = (source: string, table: Table = {}): Binding => ({
  ...{ vhost: '/', source, destination: 'q', destination_type: 'queue', routing_key: '', arguments: table },
});
/** A queue under one policy. */
const ruled = (given: Partial<ObservedQueue>, definition: Table) => ({
  policies: [policy('p', definition)],
  queues: [queue('q', { ...given, matches: ['.*'], effective: definition })],
});

describe('what a migration understands', () => {
  const queues: readonly (readonly [string, Partial<ObservedQueue>, string, Partial<Target>?])[] = [
    ['an unknown argument', { arguments: { 'x-message-deduplication': true } }, 'blocks unknown'],
    ['an argument with the name of a method', { arguments: { toString: 1 } }, 'blocks unknown'],
    ['an accepted one', { arguments: { odd: 1 } }, 'moves with a difference unknown', { accept: ['q'] }],
    ['one that stays in place', { arguments: { odd: 1 }, durable: false }, 'stays classic classic', IN_PLACE],
    ['an unknown type', { type: 'rabbit_jms_queue' }, 'blocks unknown'],
    ['an expiry without a consumer', { arguments: { 'x-expires': 1e6 } }, 'blocks renewal'],
    [
      'an expiry with one',
      { arguments: { 'x-expires': 1e6 }, consumers: 1 },
      'moves with a difference renewal',
    ],
    [
      'an expiry that stays classic',
      { arguments: { 'x-expires': 1e6 } },
      'stays classic classic',
      { classic: ['q'] },
    ],
    ['a TTL of 0', { arguments: { 'x-message-ttl': 0 } }, 'blocks zero'],
    [
      'a limit that rejects',
      { arguments: { 'x-max-length': 5, 'x-max-length-bytes': 50, 'x-overflow': 'reject-publish' } },
      'moves with a difference reject-publish',
    ],
    [
      'a single active consumer',
      { arguments: { 'x-single-active-consumer': true } },
      'moves with a difference single-active',
    ],
    [
      'a backlog that may have been dead-lettered',
      { ...filled(1, 1), arguments: { 'x-dead-letter-exchange': 'x' } },
      'moves with a difference exchange x-death',
    ],
    [
      'a limit of bytes on 4.3',
      { arguments: { 'x-max-length-bytes': 1000 } },
      'moves with a difference header-bytes',
      { version: '4.3.0' },
    ],
    [
      'a backlog below that limit',
      { ...filled(10, 500), arguments: { 'x-max-length-bytes': 1000 } },
      'blocks exchange header-bytes',
      { version: '4.3.0' },
    ],
    ['a name that is too long', { name: 'q'.repeat(252) }, 'blocks name classic'],
    ['the longest name', { name: 'q'.repeat(251) }, 'moves as it is'],
  ];
  for (const [what, given, verdict, target] of queues)
    it(`judges a queue with ${what}`, () =>
      assert.equal(evaluated({ queues: [queue('q', given)] }, target).of(given.name ?? 'q'), verdict));

  it('names the users who could not reply to the exchange of a moved message, and blocks for Celery', () => {
    const queues = [queue('q', { ...filled(1, 1), barredReaders: ['worker'] })];
    assert.equal(evaluated({ queues }).of('q'), 'moves with a difference exchange reply');
    assert.match(
      evaluated({ queues, exchanges: [exchange('celery')] }).blockers.join(),
      /^q: worker may not publish/,
    );
  });

  it('keeps x-queue-version of a queue that stays classic, whose clients send it again', () => {
    const planned = (value: number, version: string) => {
      const queues = [queue('q', { durable: false, arguments: { 'x-queue-version': value } })];
      const result = evaluated({ queues }, { version, permitted: { transient_nonexcl_queues: true } });
      return [result.queues[0]?.dropped, result.of('q')];
    };
    assert.deepEqual(planned(1, '4.0.5'), [[], 'stays classic classic']);
    assert.deepEqual(planned(2, '4.3.0'), [[], 'stays classic classic']);
    assert.deepEqual(planned(1, '4.3.0'), [['x-queue-version'], 'blocks classic queue-version']);
  });

  it('blocks an expiry that comes from a policy', () => {
    assert.equal(evaluated(ruled({}, { expires: 1e6 })).of('q'), 'blocks renewal');
  });

  it('knows whether the argument or the policy wins', () => {
    const rejects = { arguments: { 'x-overflow': 'reject-publish' } };
    assert.match(
      evaluated(ruled(rejects, { overflow: 'drop-head' })).blockers.join(),
      /overflow from "reject-publish" to "drop-head" \(x-overflow and the policy disagree/,
    );
    assert.equal(evaluated(ruled(rejects, { overflow: 'reject-publish' })).of('q'), 'moves as it is');
    const high = { ...filled(3, 3), arguments: { 'x-max-length': 100 } };
    assert.equal(evaluated(ruled(high, { 'max-length': 2 })).of('q'), 'blocks limit exchange');
    const expiring = ruled({ arguments: { 'x-expires': 1e6 }, consumers: 1 }, { expires: 2e6 });
    const on = (version: string) => evaluated({ ...expiring, version }, { ...IN_PLACE, version }).of('q');
    assert.deepEqual(
      [on('3.13.7'), on('4.0.5')],
      ['blocks policy renewal', 'moves with a difference renewal'],
    );
  });

  it('blocks an unknown key once, at its policy', () => {
    const clusterState = ruled({}, { 'shards-per-node': 2 });
    assert.deepEqual(
      [evaluated(clusterState).of('policy:p'), evaluated(clusterState).of('q')],
      ['blocks unknown', 'moves as it is'],
    );
    assert.equal(evaluated({ operatorPolicies: clusterState.policies }).of('policy:p'), 'blocks unknown');
    assert.equal(evaluated(clusterState, IN_PLACE).of('policy:p'), 'blocks unknown');
    assert.deepEqual(evaluated(clusterState, { ...IN_PLACE, classic: ['q'] }).blockers, []);
  });

  it('blocks queues whose quorum queues would have one name', () => {
    const pair = [queue('eu_orders', { vhost: 'shop' }), queue('orders', { vhost: 'shop_eu' })];
    const converted = (target: Partial<Target>, given = pair) => {
      const result = evaluated({ queues: given }, target);
      return [result.blockers.length, ...result.queues.map(({ converts }) => converts)];
    };
    assert.deepEqual(converted({}), [2, false, false]);
    assert.deepEqual(converted({ classic: ['shop/eu_orders'] }), [0, false, true]);
    assert.deepEqual(converted({ accept: ['shop/eu_orders', 'shop_eu/orders'] }), [0, false, false]);
    assert.deepEqual(converted({ ...IN_PLACE, vhosts: ['shop'] }), [0, true]);
    const later = pair.map((each) => (each.vhost === 'shop' ? { ...each, type: 'quorum' } : each));
    assert.deepEqual(converted({ ...IN_PLACE, vhosts: ['shop_eu'] }, later), [1, false]);
  });

  it('names an exchange that hashes a header, and its queues, when it comes from before 3.13', () => {
    const exchanges = [exchange('hash', 'x-consistent-hash', { 'hash-header': 'shard' })];
    const clusterState = { queues: [queue('q'), queue('other')], exchanges, bindings: [binding('hash')] };
    const named = (version: string, target: Partial<Target> = {}) =>
      evaluated({ ...clusterState, version }, target)
        .verdicts.flatMap(({ id, remarks }) => (id === 'exchange:hash' ? remarks : []))
        .map(({ rule, queues }) => `${rule} ${queues}`);
    assert.deepEqual(named('3.12.14'), ['hash-header q']);
    assert.deepEqual(named('3.13.0'), []);
    assert.deepEqual(named('3.12.14', { way: 'in-place', version: '3.12.14' }), []);
  });

  it('names the queues that put a requeued message elsewhere', () => {
    const named = (version: string, to: string, given: Partial<ObservedQueue>, limit?: number) => {
      const definition = { 'delivery-limit': limit };
      const policies = limit === undefined ? [] : [policy('own', definition, { applyTo: 'quorum_queues' })];
      return evaluated({ version, queues: [queue('q', given)] }, { version: to, policies })
        .verdicts.flatMap(({ id, remarks }) => (id === 'cluster:requeue' ? remarks : []))
        .map(({ reason, queues }) => `${queues} ${/get a limit|no limit|always/.exec(reason)}`)
        .join();
    };
    const quorum = { type: 'quorum' };
    const limited = { ...quorum, arguments: { 'x-delivery-limit': 3 } };
    assert.equal(named('3.10.8', '4.0.5', quorum), 'q get a limit');
    assert.equal(named('3.10.8', '4.0.5', quorum, -1), '');
    assert.equal(named('3.10.8', '4.0.5', limited, -1), '');
    assert.equal(
      named('3.10.8', '4.0.5', { ...quorum, effective: { 'delivery-limit': 3 } }, -1),
      'q no limit',
    );
    assert.equal(named('4.0.5', '4.1.3', quorum), '');
    assert.equal(named('3.10.8', '4.0.5', {}), '');
    assert.equal(named('3.10.8', '4.0.5', {}, -1), 'q no limit');
    assert.equal(named('3.10.8', '4.0.5', { autoDelete: true }, -1), '');
    assert.equal(named('3.13.7', '3.13.7', {}), 'q no limit');
    assert.equal(named('3.13.7', '3.13.7', {}, 5), '');
    assert.equal(named('3.10.8', '4.0.5', {}, 1_000_000_000), '');
    assert.equal(named('3.10.8', '4.0.5', quorum, 1_000_000_000), 'q get a limit');
    assert.equal(named('3.10.8', '4.3.6', {}, -1), '');
    assert.equal(named('3.10.8', '4.3.6', quorum, -1), 'q always');
    assert.equal(named('3.10.8', '4.3.6', limited, -1), '');
  });

  it('does not warn of a delivery limit that no message reaches', () => {
    const warns = (limit: number) =>
      evaluated(
        { queues: [queue('q')] },
        {
          version: '4.0.5',
          policies: [policy('own', { 'delivery-limit': limit }, { applyTo: 'quorum_queues' })],
        },
      ).verdicts.some(({ id }) => id === 'cluster:delivery-limit');
    assert.deepEqual([20, 1_000_000_000].map(warns), [true, false]);
  });

  it('judges exchanges and bindings; in place only those of converted queues', () => {
    const exchanges = [
      ...[
        exchange('hash', 'x-consistent-hash'),
        exchange('random', 'x-random'),
        exchange('late', 'x-delayed-message'),
      ],
      ...[
        exchange('odd', 'topic', { odd: 1 }),
        exchange('plain'),
        exchange('headers', 'headers'),
        exchange('filter'),
      ],
    ];
    const bindings = [
      ...[
        binding('hash'),
        { ...binding('hash'), destination: 'own' },
        binding('late'),
        binding('plain', { note: 1 }),
      ],
      ...[binding('headers', { 'x-match': 'any-with-x', 'x-own': 1 }), binding('filter', { 'x-filter': 1 })],
    ];
    const named = (target: Partial<Target>) =>
      evaluated({ queues: [queue('q'), queue('own', { exclusive: true })], exchanges, bindings }, target)
        .verdicts.filter(({ name }) => exchanges.some((each) => each.name === name))
        .map(({ id, outcome }) => `${id} ${outcome}`);
    const both = ['exchange:hash moves with a difference', 'cluster:late blocks', 'exchange:filter blocks'];
    assert.deepEqual(named(IN_PLACE), both);
    assert.deepEqual(named({}).sort(), [...both, 'exchange:odd blocks', 'exchange:random blocks'].sort());
  });

  for (const [protocol, blueGreen, inPlace] of [
    ['STOMP', 'blocks protocol', 'moves with a difference protocol'],
    ['MQTT', 'blocks protocol', 'moves with a difference protocol'],
    ['Web MQTT', 'blocks protocol', 'blocks protocol'],
    ['stream', 'blocks protocol', 'blocks protocol'],
    ['AMQP 1.0', 'blocks protocol', 'blocks protocol'],
    ['Direct', 'blocks protocol', 'moves with a difference protocol'],
    ['XMPP', 'blocks unknown', 'blocks unknown'],
  ] as const)
    it(`judges a client of ${protocol}, also at the address of a proxy`, () => {
      const clusterState = { queues: [queue('q')], clients: [client({ protocol })] };
      assert.equal(evaluated(clusterState, { proxies: ['192.0.2.1'] }).of('client:app'), blueGreen);
      assert.equal(evaluated(clusterState, IN_PLACE).of('client:app'), inPlace);
    });

  it('lets the proxies switch the protocols that they have ports for', () => {
    const services = ['mqtt', 'stomp', 'stream'];
    const verdict = (protocol: string, proxy = '192.0.2.1') =>
      evaluated({ clients: [client({ protocol })] }, { proxies: [proxy], services }).of('client:app');
    assert.deepEqual(
      [verdict('MQTT'), verdict('STOMP'), verdict('STOMP', '192.0.2.9'), verdict('stream')],
      ['moves as it is', 'moves as it is', 'blocks past-proxies', 'blocks protocol'],
    );
    const { verdicts } = evaluated({ listeners: services }, { services });
    assert.deepEqual(
      verdicts.filter(({ outcome }) => outcome === 'blocks').map(({ id }) => id),
      ['cluster:retained'],
    );
  });

  it('blocks oslo.messaging where its login would be refused', () => {
    const label = 'nova-api:71:0b0f6c1e-6f0a-4c55-9d0e-3f1b2a4c5d6e';
    const clusterState = { queues: [queue('q')], clients: [client({ label })] };
    assert.equal(evaluated(clusterState, IN_PLACE).of(`client:${label}`), 'blocks refused-login');
    assert.equal(evaluated(clusterState).of(`client:${label}`), 'moves as it is');
  });

  it('names a dynamic shovel once, and listeners that no proxy switches', () => {
    const { verdicts, text } = evaluated({
      links: [{ vhost: '/', component: 'shovel', name: 's' }],
      clients: [client({ protocol: 'Direct', label: 'Shovel s' })],
      listeners: ['amqp', 'clustering', 'http', 'http/web-stomp', 'mqtt'],
    });
    assert.deepEqual(
      verdicts.filter(({ outcome }) => outcome === 'blocks').map(({ id }) => id),
      ['cluster:listeners', 'cluster:s'],
    );
    assert.match(text, /listen for http\/web-stomp, mqtt, which/);
  });

  it('judges the arguments of consumers', () => {
    const verdict = (name: string, target: Partial<Target>) => {
      const consumers = [{ queue: 'q', exclusive: false, globalQos: false, arguments: { [name]: 1 } }];
      return evaluated({ queues: [queue('q')], clients: [client({ consumers })] }, target).of('client:app');
    };
    assert.equal(
      verdict('x-cancel-on-ha-failover', { ...IN_PLACE, version: '3.13.7' }),
      'blocks cancel-on-failover',
    );
    assert.equal(verdict('x-cancel-on-ha-failover', {}), 'moves as it is');
    assert.equal(verdict('x-priority', {}), 'moves with a difference consumer-priority');
    assert.equal(verdict('x-priority', { classic: ['q'] }), 'moves as it is');
    assert.equal(verdict('x-stream-offset', {}), 'moves with a difference stream-offset');
    assert.equal(verdict('x-credit', {}), 'blocks unknown');
  });

  it('names global QoS that the new cluster ignores, also on a classic queue', () => {
    const clients = [client({ consumers: [{ queue: 'q', exclusive: false, globalQos: true }] })];
    const { text } = evaluated({ queues: [queue('q')], clients }, { version: '4.3.0', classic: ['q'] });
    assert.match(text, /stalls, as Celery does/);
    assert.doesNotMatch(evaluated({ queues: [queue('q')], clients }).text, /permit\.global_qos/);
  });

  it('lists the queues whose messages may be reordered or counted anew', () => {
    const queues = [
      queue('plain'),
      queue('retry', { durable: false, arguments: { 'x-dead-letter-exchange': '' } }),
    ];
    const listed = (id: string, version: string) =>
      evaluated({ queues, version }).verdicts.find((each) => each.id === id)?.remarks[0]?.queues;
    assert.deepEqual(listed('cluster:priority', '3.10.8'), ['plain']);
    assert.deepEqual(listed('cluster:x-death', '3.10.8'), ['retry']);
    assert.equal(listed('cluster:x-death', '4.0.5'), undefined);
  });
});

describe('the default queue type after a migration', () => {
  const typeOf = ({ defaultTypes }: ReturnType<typeof evaluated>) => defaultTypes[0]?.type;

  it('is quorum, with a warning about delay queues', () => {
    const result = evaluated({ queues: [queue('q')] });
    assert.deepEqual(
      [typeOf(result), result.of('vhost:/')],
      ['quorum', 'moves with a difference default-type'],
    );
  });

  it('stays what it was if the inventory keeps it', () => {
    const kept = (defaultType: string | null) =>
      typeOf(evaluated({ vhosts: [{ name: '/', largest: 0, defaultType }] }, { keptDefaultTypes: ['/'] }));
    assert.deepEqual([null, 'undefined', 'quorum', 'stream'].map(kept), [
      'classic',
      'classic',
      'quorum',
      'stream',
    ]);
  });

  it('is read from the inventory', () => {
    const vhosts = ['a', 'b'].map((name) => ({ name, largest: 0 }));
    const kept = (type: string) => {
      const declared = [{ name: 'a' }, { name: 'b', default_queue_type: 'classic' }];
      const setting = (_of: unknown, name: string) => (name === 'rabbit_entities_vhosts' ? declared : type);
      return keptDefaultTypes({ setting } as unknown as HostView, { vhosts });
    };
    assert.deepEqual([kept('keep'), kept('quorum')], [['a', 'b'], ['b']]);
  });

  it('blocks a delay queue, which stays classic, until new ones stay classic too', () => {
    const clusterState = { queues: [queue('delay', { arguments: DELAY }), queue('due')] };
    assert.equal(evaluated(clusterState).of('delay'), 'blocks classic default-type');
    for (const remedy of [{ keptDefaultTypes: ['/'] }, { classic: ['vhost:/'] }, { classic: ['due'] }]) {
      const result = evaluated(clusterState, remedy);
      assert.deepEqual(
        [result.blockers, typeOf(result), result.of('delay')],
        [[], 'classic', 'stays classic classic'],
      );
    }
  });

  it('blocks for Symfony and Celery while their queues and workers are away', () => {
    const clusterState = (name: string) => ({ exchanges: [exchange(name)], queues: [queue('q')] });
    assert.equal(evaluated(clusterState('delays')).of('vhost:/'), 'blocks default-type');
    assert.deepEqual(evaluated(clusterState('delays'), { keptDefaultTypes: ['/'] }).blockers, []);
    assert.match(
      evaluated(clusterState('celery.pidbox')).blockers.join(),
      /that concerns q; .* --classic vhost:\//,
    );
    assert.deepEqual(evaluated(clusterState('celery.pidbox'), { classic: ['vhost:/'] }).blockers, []);
    assert.match(evaluated({ exchanges: [exchange('celeryev')] }).blockers.join(), /concerns its new queues/);
    assert.deepEqual(evaluated({}, { classic: ['vhost:typo'] }).unusedClassic, ['vhost:typo']);
  });
});
