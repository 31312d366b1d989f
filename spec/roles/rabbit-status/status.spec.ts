import assert from 'node:assert/strict';
import type { PlayError, Reply, Report, RoleHost, VarsOf } from '../../../lib/index.ts';
import type { Finding } from '../../../roles/domain/client-test/evaluate.ts';
import type { Evidence } from '../../../roles/domain/rabbitmq/boot/evidence.ts';
import type { Checklist } from '../../../roles/domain/rabbitmq/health/checklist.ts';
import type { Health, QueueHealth } from '../../../roles/domain/rabbitmq/health/health.ts';
import type { Snapshot } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { statesOf } from '../../../roles/domain/rabbitmq/states/state.ts';
import { alarmsOf } from '../../../roles/rabbit-status/alarms.ts';
import { connectionFaults } from '../../../roles/rabbit-status/connections.ts';
import { rabbitStatus } from '../../../roles/rabbit-status/index.ts';
import { lossesOf } from '../../../roles/rabbit-status/losses.ts';
import { drainedHosts, withUnreachable } from '../../../roles/rabbit-status/out-of-service.ts';
import { renderStatus } from '../../../roles/rabbit-status/render.ts';
import type { Seen } from '../../../roles/rabbit-status/seen.ts';
import { statusOf } from '../../../roles/rabbit-status/status.ts';
import { missingServers } from '../../../roles/rabbit-status/unfinished.ts';
import type { vars } from '../../../roles/rabbit-status/vars.ts';
import { answer, appStopped, context, down, known, live, running, user } from '../domain/rabbitmq/nodes.ts';
import { packed } from '../domain/rabbitmq/packed.ts';
import { a, queue as aQueue, health as aView, b, c } from '../domain/rabbitmq/views.ts';
import { scene } from '../scene.ts';

const reply = (stdout: string): Reply => ({ code: 0, stdout, stderr: '' });

/** A quorum queue on both nodes. */
const queue = (over: Partial<QueueHealth> = {}) => aQueue({ members: [a, b], online: [a, b], ...over });

/** A cluster of two nodes, as this node sees it. */
const health = (node: string, over: Partial<Health> = {}) =>
  aView({
    node: `rabbit@${node}`,
    clusterName: 'lab',
    members: [a, b],
    up: [a, b],
    queues: [queue()],
    ...over,
  });

const hostFacts = {
  unit: 'active',
  cookieAccess: '400 rabbitmq rabbitmq',
  cookieHash: 'aaa',
  certificateEnds: undefined,
  clock: undefined,
  fileSystem: 'ext2/ext3',
};

/** The states that follow from the brokers' health and units, unless a test gives `snapshots`. */
function seen({
  snapshots = {},
  ...over
}: Partial<Seen> & { snapshots?: Readonly<Record<string, Snapshot>> } = {}): Seen {
  const all = { ...HEALTHY, ...over };
  const drained = drainedHosts(all.outOfService);
  const nodes = all.brokers.flatMap((host): (readonly [string, Snapshot])[] => {
    const [view, unit] = [all.health.get(host), all.hosts.get(host)?.unit];
    const stopped = down(host, all.disks?.get(host)?.members);
    if (view === undefined) return unit === undefined ? [] : [[host, { ...stopped, unit }]];
    const { members, up, partitions } = view;
    const isDraining = [...all.health.values()].some(({ draining }) => draining.includes(view.node));
    const node = running(host, { members, up, partitions, isDraining });
    return [[host, drained.includes(host) ? { ...node, isDrained: true } : node]];
  });
  return { states: statesOf(all.brokers, new Map([...nodes, ...Object.entries(snapshots)])), ...all };
}

const HEALTHY: Omit<Seen, 'states'> = {
  brokers: ['a', 'b'],
  proxies: ['a'],
  health: new Map([
    ['a', health('a')],
    ['b', health('b')],
  ]),
  hosts: new Map([
    ['a', hostFacts],
    ['b', hostFacts],
  ]),
  took: 20,
  connections: [],
  checklists: new Map(),
  fronts: new Map([['a', { servers: { a: 'UP', b: 'UP 1/3' }, addresses: ['192.0.2.200'] }]]),
  policies: [
    {
      vhost: '/',
      name: 'ha',
      pattern: '.*',
      applyTo: 'queues',
      priority: 0,
      definition: { 'ha-mode': 'all' },
    },
  ],
  pages: new Map([['a', 'http://192.0.2.11:8100/stats, user admin']]),
  live: [],
  vips: ['192.0.2.200'],
  wantsLimits: false,
  addresses: new Map(),
  unready: new Map(),
  admissions: new Map(),
  paths: { faults: [], ready: new Map() },
  // Two brokers and one proxy don't survive every loss.
  accepted: ['cluster', 'queues', 'address'],
};

const wrong = (over: Parameters<typeof seen>[0]) => statusOf(seen(over)).wrong;

describe('the status of a cluster', () => {
  it('advises the variable for MQTT if the only copy of a queue is a session', () => {
    const advice = (name: string) => {
      const queues = [queue({ name, type: 'classic', members: [a], online: [a] })];
      const views = new Map(['a', 'b'].map((host) => [host, health(host, { version: '4.3.6', queues })]));
      return JSON.stringify(statusOf(seen({ health: views, accepted: ['cluster', 'address'] })).causes);
    };
    assert.match(advice('mqtt-subscription-deviceqos1'), /rabbit_config_mqtt_queue_type: quorum/);
    assert.doesNotMatch(advice('jobs'), /mqtt/);
  });

  it('is one screen of text', () => {
    const status = statusOf(seen());
    assert.deepEqual(status.wrong, []);
    assert.deepEqual(status.remarks, []);
    assert.equal(
      renderStatus(status),
      `cluster lab, metadata in mnesia
  a  rabbit@a  disc  running  3.10.8  OTP 25
  b  rabbit@b  disc  running  3.10.8  OTP 25
queues   1, 0 with missing replicas, 0 on one node only
policy   ha of /: queues matching .*: {"ha-mode":"all"}
proxy    a: a UP, b UP 1/3
stats    a: http://192.0.2.11:8100/stats, user admin
address  192.0.2.200 on a
loss of  a: costs the quorum of 1 queue (q), the address 192.0.2.200 (no standby is ready)
loss of  b: costs the quorum of 1 queue (q)

no problems found`,
    );
  });

  it('reports a drained host once, without the expected consequences', () => {
    const problems = wrong({
      outOfService: new Map([['b', ['drained']]]),
      health: new Map(['a', 'b'].map((host) => [host, health(host, { draining: [b] })])),
      fronts: new Map([['a', { servers: { a: 'UP', b: 'DOWN' }, addresses: ['192.0.2.200'] }]]),
    });
    assert.deepEqual(problems, ['b is drained: ts-play undrain.ts --node b returns it to service']);
  });

  it('reports a drained host that accepts clients', () => {
    assert.match(wrong({ outOfService: new Map([['b', ['drained']]]) }).join(), /^b is only partly drained/);
  });

  it('names an unfinished restart before its consequences', () => {
    const [first] = wrong({
      outOfService: new Map([['b', ['restart']]]),
      health: new Map([['a', health('a', { up: [a] })]]),
    });
    assert.match(first ?? '', /^b is out of service for an unfinished restart/);
  });

  it('advises no restart if a function of the roles fails on a running broker', () => {
    const queryErrors = new Map(Object.entries({ a: 'undef', b: 'undef' }));
    const [cause] = statusOf(seen({ health: new Map(), queryErrors })).causes ?? [];
    assert.match(cause?.what ?? '', /^the broker of a runs, but a function in an \.erl file .*: undef/);
    assert.doesNotMatch(cause?.next ?? '', /restart/);
  });

  it('has the state of each broker', () => {
    const alone = health('a', { up: ['rabbit@a'] });
    assert.deepEqual(wrong({ health: new Map([['a', alone]]), hosts: new Map([['a', hostFacts]]) }), [
      'rabbit@b is down',
      'b does not answer',
    ]);
    assert.equal(statusOf(seen({ health: new Map([['a', alone]]) })).nodes[1]?.state, 'silent');
    const stopped = statusOf(
      seen({ health: new Map([['a', alone]]), hosts: new Map([['b', { ...hostFacts, unit: 'inactive' }]]) }),
    );
    assert.equal(stopped.nodes[1]?.state, 'stopped');
    assert.deepEqual(
      wrong({
        health: new Map([['a', health('a', { members: ['rabbit@a'] })]]),
        snapshots: { a: running('a', { queues: 1 }), b: down('b', [a, b]) },
      }),
      ["the cluster has forgotten the node of b, which can't start until it joins again"],
    );
    const away = statusOf(seen({ health: new Map([['a', health('a', { draining: ['rabbit@a'] })]]) }));
    assert.equal(away.nodes[0]?.state, 'in maintenance');
  });

  it('has a problem for what the loss of a host would cost, unless it is accepted', () => {
    const costs = (view: Partial<Health>, over: Partial<Seen> = {}) =>
      wrong({
        health: new Map(['a', 'b'].map((host) => [host, health(host, { queues: [], ...view })])),
        accepted: ['address'],
        ...over,
      }).map((text) => text.replace(/^the loss of (.*);.*/, '$1'));
    const single = queue({ type: 'classic', members: [b], online: [b] });
    assert.deepEqual(costs({ queues: [queue({ type: 'classic' }), { ...single, durable: false }] }), []);
    assert.deepEqual(costs({ queues: [single] }), ['b would cost the only copy of 1 queue (q)']);
    assert.deepEqual(costs({ ram: [b] }), ['a would cost the last disc node']);
    assert.equal(
      costs({ store: 'khepri', groups: [{ type: 'khepri', members: [a, b], online: [a, b] }] })[1],
      'b would cost the quorum of the cluster (1 of 2 nodes would be left)',
    );
    const standby = (state: string): Partial<Seen> => ({
      accepted: [],
      fronts: new Map([...seen().fronts, ['b', { servers: { a: 'UP', b: state }, addresses: [] }]]),
      paths: { faults: [], ready: new Map([['b', ['192.0.2.200']]]) },
    });
    assert.deepEqual(costs({}, standby('UP')), []);
    assert.deepEqual(costs({}, standby('DOWN')), [
      'a would cost the address 192.0.2.200 (no standby is ready)',
    ]);
  });

  it('can be shown if no broker answers', () => {
    assert.match(renderStatus(statusOf(seen({ health: new Map() }))), /cluster \(no broker answers\)/);
  });

  it('lists network partitions, alarms, and members that are not in the inventory', () => {
    const views = new Map([
      ['a', health('a', { alarms: [{ what: 'memory', node: 'rabbit@b' }] })],
      ['b', health('b', { partitions: ['rabbit@a'] })],
    ]);
    const [partition = '', ...others] = wrong({ health: views });
    assert.match(partition, /^a network partition: rabbit@b and rabbit@a were cut off from each other/);
    assert.match(others.join('\n'), /^rabbit@b has an alarm: memory, with an unknown amount in use .*$/);
    const grown = health('a', {
      members: ['rabbit@a', 'rabbit@b', 'rabbit@x'],
      up: ['rabbit@a', 'rabbit@b', 'rabbit@x'],
    });
    assert.deepEqual(
      wrong({
        health: new Map([
          ['a', grown],
          ['b', health('b')],
        ]),
      }),
      [
        'rabbit@x runs in the cluster, but is not in the inventory',
        'quorum queue q: 2 of 2 replicas are in sync, and it should have 3',
      ],
    );
  });

  it('gives the figures of an alarm, and what ends it', () => {
    const alarms = [...['disk', 'memory'].map((what) => ({ what, node: b })), { what: 'other', node: null }];
    const figures = { diskFree: 2e7, diskLimit: 5e7, memoryUsed: 9e8, memoryLimit: 8e8 } as Checklist;
    const views = new Map(['a', 'b'].map((host) => [host, health(host, { alarms })]));
    const found = alarmsOf(
      views.get('a'),
      seen({ health: views, checklists: new Map([['b', figures]]) }),
    ).map(({ text }) => text);
    assert.match(
      found[0] ?? '',
      /disk, with 20(\.0)? MB free and a limit of 50(\.0)? MB\. .*free disk space/,
    );
    assert.match(found[1] ?? '', /memory, with 900(\.0)? MB in use and a limit of 800(\.0)? MB\. /);
    assert.equal(found[2], 'the cluster has an alarm: other');
  });

  it('shows logins and certificates, and names a port only once', () => {
    const port = (place: string, ...findings: readonly Finding[]) => ({
      place,
      protocol: 'amqp' as const,
      isLoggedIn: findings.length === 0,
      certificates: [{ subject: 'CN=mq', ends: 'soon' }],
      findings,
    });
    const ends = (days: number) => ({
      ...hostFacts,
      certificateEnds: new Date(Date.now() + days * 864e5).toUTCString(),
    });
    const status = statusOf(
      seen({
        paths: { faults: ['no greeting at x:1 (closed)'], ready: new Map() },
        hosts: new Map(Object.entries({ a: ends(-1), b: ends(-1), c: ends(5) })),
        clients: {
          omissions: ['not tried'],
          ports: [
            port('x:1', { kind: 'broken', text: 'closed' }),
            port('x:2', { kind: 'broken', text: 'refused' }, { kind: 'expiry', text: 'ends' }),
            port('port 5671 of a'),
          ],
        },
      }),
    );
    const undated = (texts: readonly string[]) => texts.map((text) => text.replace(/,? on 20.*/, ''));
    assert.deepEqual(undated(status.wrong).slice(1), ['refused', 'the certificate of b has expired']);
    assert.deepEqual(undated(status.remarks), [
      'ends',
      'the certificate of c expires within 5 days',
      'not tried',
    ]);
    assert.match(
      renderStatus(status),
      /^login +at 1 of 3 ports: AMQP\ntls +CN=mq until soon: x:1, x:2, port 5671 of a$/m,
    );
  });

  it('names a standalone broker as the cause of missing replicas', () => {
    const alone = ['b', health('b', { members: [b], up: [b], queues: [] })] as const;
    const views = new Map([['a', health('a', { queues: [queue({ online: [a] })] })], alone]);
    assert.deepEqual(statusOf(seen({ health: views })).causes, [
      {
        what: "the broker of b runs as a standalone node, without the cluster's data",
        next: 'mount the data disk of b and restart its broker; if the data is gone, run ts-play site.ts to join it again',
        consequences: ['unavailable queues: q'],
      },
    ]);
    assert.doesNotMatch(wrong({ brokers: ['b'], health: new Map([alone]) }).join(), /standalone/);
    assert.deepEqual(lossesOf(seen({ health: views, brokers: ['b'], proxies: [] })), [
      { host: 'b', costs: [] },
    ]);
  });

  it('does not call an isolated broker the last one that accepts clients', () => {
    const members = [a, b, 'rabbit@c'];
    const isolated = ['b', health('b', { members, up: [b], queues: [] })] as const;
    const costs = (up: string[]) => {
      const views = new Map([['a', health('a', { members, up })], isolated]);
      return lossesOf(seen({ health: views, brokers: ['b'], proxies: [] }))[0]?.costs.map(({ what }) => what);
    };
    assert.deepEqual(costs([a, 'rabbit@c']), []);
    assert.deepEqual(costs([a]), ['the last broker that accepts clients']);
  });

  it('lists members that another one does not see, and members with different metadata', () => {
    const views = new Map([
      ['a', health('a')],
      ['b', health('b', { up: [b] })],
    ]);
    assert.deepEqual(wrong({ health: views }), ['rabbit@b does not see rabbit@a, which runs']);
    const other = live('b', { users: [user('guest', 'other')] });
    assert.deepEqual(wrong({ live: [live('a'), other] }), [
      'rabbit@b differs from the other members: password of guest (compared with rabbit@a)',
    ]);
    const hashes = { parameters: 1, globalParameters: 2, topicPermissions: 3 };
    const missed = live('b', { hashes: { ...hashes, topicPermissions: 4 } });
    assert.deepEqual(wrong({ live: [live('a', { hashes }), missed] }), [
      'rabbit@b differs from the other members: some topic permissions (compared with rabbit@a)',
    ]);
    assert.deepEqual(wrong({ live: [live('a', { hashes }), live('b')] }), []);
  });

  it('fails the run after the report if there are problems', async () => {
    const tasks = async (nodes: Readonly<Record<string, Snapshot>>) => {
      const reports: Report[] = [];
      const hosts = ['a', 'b'].map((name) => ({
        ...known(name, name),
        vars: {
          rabbit_status_proxies: 'proxies',
          rabbit_status_queue_limits: false,
          rabbit_status_accept: ['queues' as const],
        },
      }));
      const { context: asking } = context(hosts, nodes, {
        group: () => [],
        report: (report) => void reports.push(report),
        query: async (all, { name, parse }) =>
          new Map(
            all.flatMap(({ name: host }) => {
              const node = nodes[host];
              if (node === undefined) return [];
              const views: Readonly<Record<string, Reply>> = {
                "the cluster's health": packed(health(host)),
                'the production checklist': reply(''),
                'logins of clients': packed({ obstacle: null, visits: [] }),
                'routes of dead letters': packed({ sources: [], exchanges: [], led: [] }),
                'drained nodes and expiring queues': packed({ drained: [], expiring: [] }),
                'the progress of a migration': reply(''),
                watchdog: reply(''),
                'virtual hosts that a migration has closed': packed([]),
                'connections to the other nodes': reply('name a 192.0.2.1\nname b 192.0.2.2'),
                "the broker's host": reply('unit=active\naccess=400 rabbitmq rabbitmq\nhash=aaa'),
              };
              return [[host, parse(views[name] ?? answer(node))] as const];
            }),
          ),
      });
      const layout = await rabbitStatus.definition.steps[0]?.(asking);
      assert.ok(layout);
      assert.deepEqual(
        hosts.map((host) => layout(host).length),
        [1, 0],
      );
      assert.equal(reports.length, 1);
      return layout(hosts[0] as RoleHost<VarsOf<typeof vars>>);
    };
    const pair = { members: [a, b] };
    const [healthy] = await tasks({ a: running('a', pair), b: running('b', pair) });
    assert.deepEqual(healthy?.assess(reply(''), []).changes, []);
    const [unhealthy] = await tasks({ a: running('a', pair), b: running('b', { ...pair, users: [] }) });
    assert.throws(
      () => unhealthy?.assess(reply(''), []),
      (error: PlayError) => /rabbit@b differs from the other members/.test(error.why ?? ''),
    );
  });

  it('lists queues with missing replicas, and notes queues on one node only', () => {
    const queues = [
      queue({ online: ['rabbit@a'] }),
      queue({ name: 'alone', type: 'classic', members: ['rabbit@a'], online: ['rabbit@a'] }),
    ];
    const status = statusOf(
      seen({
        health: new Map([
          ['a', health('a', { queues })],
          ['b', health('b')],
        ]),
      }),
    );
    assert.deepEqual(status.wrong, ['quorum queue q: 1 of 2 replicas are in sync']);
    assert.deepEqual(status.remarks, ['1 queues are on one node only: alone']);
  });

  it('lists queues with fewer members than they should have', () => {
    const three = [a, b, 'rabbit@c'];
    const view = {
      members: three,
      up: three,
      queues: [queue({ members: [a, b], online: [a, b], target: 3 })],
    };
    assert.ok(
      wrong({ health: new Map([['a', health('a', view)]]) }).includes(
        'quorum queue q: 2 of 2 replicas are in sync, and it should have 3',
      ),
    );
  });

  it('lists queues without a maximum length when asked to', () => {
    const queues = [queue({ name: 'open' }), queue({ name: 'closed', limited: true })];
    const view = new Map([['a', health('a', { queues })]]);
    const remarks = (wantsLimits: boolean) =>
      statusOf(seen({ health: view, wantsLimits })).remarks.filter((text) => text.includes('maximum length'));
    assert.deepEqual(remarks(false), []);
    assert.deepEqual(remarks(true), [
      '1 queues have no maximum length: open; add { max-length: 100000, overflow: reject-publish } to ha_policy_definition, or to their own policy if the replication policy does not apply to them',
    ]);
  });

  it('lists cookies that differ or that other users can read', () => {
    const hosts = new Map([
      ['a', hostFacts],
      ['b', { ...hostFacts, cookieAccess: '644 root root', cookieHash: 'bbb' }],
    ]);
    assert.deepEqual(wrong({ hosts }), [
      'the Erlang cookie of b is 644 root root, not 400 rabbitmq rabbitmq',
      'the brokers have 2 different Erlang cookies',
    ]);
  });

  it('lists servers that are not up, proxies that don’t answer, and misplaced virtual addresses', () => {
    const front = (servers: Record<string, string> | undefined, addresses: string[]) => ({
      servers,
      addresses,
    });
    assert.deepEqual(wrong({ fronts: new Map([['a', front({ a: 'UP', b: 'DOWN' }, [])]]) }), [
      'a has b DOWN',
      '192.0.2.200 is on no host',
    ]);
    assert.deepEqual(wrong({ fronts: new Map([['a', front(undefined, ['192.0.2.200'])]]) }), [
      'HAProxy of a does not answer',
    ]);
    const both = new Map([
      ['a', front({}, ['192.0.2.200'])],
      ['b', front({}, ['192.0.2.200'])],
    ]);
    assert.deepEqual(wrong({ proxies: ['a', 'b'], fronts: both }), ['192.0.2.200 is on a and b']);
    assert.equal(wrong({ fronts: new Map() })[0], 'the proxy a does not answer');
  });

  it('notes different versions, overlapping policies and disabled feature flags', () => {
    const policy = { vhost: '/', pattern: '^q', applyTo: 'queues', priority: 0, definition: {} };
    const status = statusOf(
      seen({
        health: new Map([
          ['a', health('a', { flags: [{ name: 'f', enabled: false }] })],
          ['b', health('b', { version: '3.11.0' })],
        ]),
        policies: [
          { ...policy, name: 'one' },
          { ...policy, name: 'two', pattern: '^' },
          { ...policy, name: 'high', pattern: '^x', priority: 9 },
        ],
      }),
    );
    assert.deepEqual(status.remarks, [
      'the nodes run different versions: 3.10.8, 3.11.0',
      'the policies one and two match the same queues with the same priority',
      'feature flags not enabled: f',
    ]);
  });

  it('does not note policies of the same priority for different kinds of objects', () => {
    const policy = { vhost: '/', pattern: '', priority: 0, definition: {} };
    const remarks = (...kinds: readonly string[]) =>
      statusOf(seen({ policies: kinds.map((applyTo) => ({ ...policy, name: applyTo, applyTo })) })).remarks;
    assert.deepEqual(remarks('quorum_queues', 'classic_queues', 'streams', 'exchanges'), []);
    assert.deepEqual(remarks('quorum_queues', 'all').length, 1);
  });

  it('notes data folders on file systems that lose data', () => {
    const on = (fileSystem: string) =>
      statusOf(seen({ hosts: new Map([['a', { ...hostFacts, fileSystem }]]) })).remarks;
    assert.deepEqual(on('xfs'), []);
    assert.match(on('nfs')[0] ?? '', /^the data directory of a is on nfs, which can damage/);
    assert.match(on('tmpfs')[0] ?? '', /^the data directory of a is on tmpfs, so it is lost/);
  });

  it('notes clocks that differ by more than the time that reading them took', () => {
    const remarks = (behind: number, took: number) =>
      statusOf(
        seen({
          took,
          hosts: new Map([
            ['a', { ...hostFacts, clock: 1_800_000_000_000 }],
            ['b', { ...hostFacts, clock: 1_800_000_000_000 - behind }],
          ]),
        }),
      ).remarks;
    assert.deepEqual(remarks(4030, 20), [
      'the clock of a is at least 4 s ahead of b: synchronise both, for example with chrony',
    ]);
    assert.deepEqual(remarks(900, 20), []);
    assert.deepEqual(remarks(4030, 3500), []);
  });

  it('notes what differs from the production checklist', () => {
    const answer = {
      diskLimit: 50_000_000,
      diskFree: null,
      memoryLimit: null,
      memory: null,
      files: null,
      cores: null,
      anonymous: null,
      oldTls: null,
      guest: null,
      partitionHandling: null,
      prometheus: null,
      deprecated: null,
    };
    const { remarks } = statusOf(
      seen({
        checklists: new Map([
          ['a', answer],
          ['b', undefined],
        ]),
      }),
    );
    assert.equal(remarks.length, 1);
    assert.match(remarks[0] ?? '', /^a: .*disk_free_limit/);
  });
});

describe('the status of three brokers', () => {
  const members = [a, b, c];
  const mirrored = (on: readonly string[]) => [
    aQueue({ type: 'classic', leader: on[0] ?? null, members: on, online: on }),
  ];
  const three = (view: (name: string) => Partial<Health>, over: Partial<Seen> = {}) => {
    const brokers = ['a', 'b', 'c'];
    const views = brokers.map(
      (name) => [name, health(name, { members, up: members, queues: [], ...view(name) })] as const,
    );
    return statusOf(seen({ brokers, health: new Map(views), accepted: ['address'], ...over }));
  };

  it('names a stopped member of the stream coordinator, and the losses that it makes harmful', () => {
    const { causes } = three(() => ({ groups: [{ type: 'coordinator', members, online: [a, c] }] }));
    assert.deepEqual(causes, [
      {
        what: 'the stream coordinator has no running member on rabbit@b',
        next: 'run ts-play site.ts --role ha-policy',
        consequences: ['a', 'c'].map(
          (host) => `the loss of ${host} would cost the quorum of the stream coordinator`,
        ),
      },
    ]);
  });

  it('names a drained host that is switched off as the only cause', () => {
    const queues = ['q', 'r'].map((name) => aQueue({ name, online: [a, b] }));
    const facts = seen({
      brokers: ['a', 'b', 'c'],
      proxies: ['a', 'c'],
      health: new Map(['a', 'b'].map((host) => [host, health(host, { members, queues })])),
      details: { drained: [c], expiring: [] },
      accepted: [],
    });
    const status = statusOf({ ...facts, outOfService: withUnreachable(new Map(), facts) });
    assert.equal(
      renderStatus(status).split('\n\n')[1],
      `PROBLEM  c is drained: ts-play undrain.ts --node c returns it to service
         - c does not answer
         - queues with missing replicas: q, r
         - the loss of a would cost the quorum of 2 queues (q, r), the address 192.0.2.200 (no standby is ready)
         - the loss of b would cost the quorum of 2 queues (q, r)`,
    );
    assert.deepEqual(
      statusOf(facts).causes?.map(({ what }) => what),
      ['c does not answer'],
    );
    assert.match(statusOf(facts).causes?.[0]?.next ?? '', /^start c or restore SSH access/);
  });

  const admitting = { suspended: [], stopped: [], reached: [], rejecting: [] };
  const subscriber = { vhost: '/', name: 'sub', node: c, durable: false, exchanges: ['events'] };

  it('reports a cut link as one problem with one next step', () => {
    const up: Readonly<Record<string, string[]>> = { a: [a, b, c], b: [a, b], c: [a, c] };
    const { causes = [] } = three(
      (name) => ({ up: up[name] ?? [], queues: [aQueue({ online: up[name] ?? [] })] }),
      {
        accepted: ['address'],
        connections: ["b can't connect to port 25672 of c"],
        admissions: new Map([['b', { ...admitting, suspended: [5672], isClosedByWatchdog: true }]]),
        fronts: new Map([['a', { servers: { a: 'UP', b: 'DOWN', c: 'DOWN' }, addresses: ['192.0.2.200'] }]]),
        proxies: ['a'],
        details: { drained: [], expiring: [], stranded: [subscriber] },
      },
    );
    assert.deepEqual(
      causes.map(({ what }) => what),
      ['rabbit@b does not see rabbit@c, which runs'],
    );
    assert.match(causes[0]?.next ?? '', /25672 between b and c;/);
    assert.match(causes[0]?.consequences.join() ?? '', /suspended port 5672: restore its links/);
  });

  it('reports a proxy that is cut off with its paused broker as one problem', () => {
    const pause = appStopped('a', members);
    const { causes = [] } = statusOf(
      seen({
        brokers: ['a', 'b', 'c'],
        health: new Map(['b', 'c'].map((host) => [host, health(host, { members, up: [b, c], queues: [] })])),
        snapshots: { a: { ...pause, live: pause.live && { ...pause.live, pausedWith: [] } } },
        fronts: new Map([
          ['a', { servers: { a: 'DOWN', b: 'DOWN', c: 'DOWN' }, addresses: ['192.0.2.200'] }],
        ]),
        paths: { faults: ['no AMQP greeting at the virtual IP'], ready: new Map() },
      }),
    );
    assert.deepEqual(
      causes.map(({ what }) => what),
      [`the broker of a is paused, because it can't reach ${b}, ${c}`],
    );
    assert.doesNotMatch(causes[0]?.next ?? '', /--without/);
  });

  it('advises only the end of maintenance mode for the ports that it has closed', () => {
    const admissions = new Map([['b', { ...admitting, suspended: [5672] }]]);
    const steps = (draining: string[]) =>
      three(() => ({ draining }), { admissions }).causes?.map(({ next }) => next);
    assert.deepEqual(steps([b]), ['on b, run: rabbitmq-upgrade revive']);
    assert.deepEqual(steps([]), ['rabbitmqctl resume_listeners']);
  });

  it('blames no firewall for a proxy that has no broker', () => {
    const text = 'proxy a: no AMQP greeting';
    const { causes = [] } = three(() => ({}), {
      fronts: new Map([['a', { servers: { a: 'MAINT' }, addresses: ['192.0.2.200'] }]]),
      paths: { faults: [text], owners: new Map([[text, 'a']]), ready: new Map() },
    });
    assert.deepEqual(
      causes.map(({ what }) => what),
      ['a has a MAINT'],
    );
  });

  it('names each reached limit once, and the full queues of all brokers', () => {
    const reached = [
      { scope: 'user', limit: 'max-connections', name: 'app' },
      { scope: 'vhost', limit: 'max-connections', name: '/' },
      { scope: 'vhost', limit: 'max-queues', name: 'shop' },
    ] as const;
    const admissions = new Map(
      ['a', 'b'].map((name) => [name, { ...admitting, reached, rejecting: [{ vhost: '/', name }] }]),
    );
    assert.deepEqual(wrong({ admissions }), [
      'users have reached their max-connections: app',
      'virtual hosts have reached their max-connections: /',
      'virtual hosts have reached their max-queues: shop',
      'queues are full and reject new messages: a, b',
    ]);
  });

  it('names the bound queues of a node that is down, and advises deleting only transient ones', () => {
    const stranded = [subscriber, { ...subscriber, name: 'audit', durable: true }];
    const { causes = [] } = statusOf(seen({ details: { drained: [], expiring: [], stranded } }));
    const [transient = '', durable = ''] = causes.map(({ what, next }) => `${what}; ${next}`);
    assert.match(transient, /^publishers to events .* of rabbit@c: sub; .*internal_delete/);
    assert.match(durable, /of rabbit@c: audit; start that broker.*rabbit_binding:remove/);
  });

  it('has a problem for parked messages', () => {
    const details = { drained: [], expiring: [], parked: [{ vhost: '/', messages: 2 }] };
    assert.match(three(() => ({}), { details }).wrong.join(), /^messages are parked .*: 2 on \//);
  });

  it('names the stale side of a partition and the way out, and believes only the other side', () => {
    const { wrong: problems, losses } = three((name) =>
      name === 'a'
        ? { up: [a], partitions: [b, c], queues: mirrored([a]) }
        : { up: [b, c], partitions: [a], queues: mirrored([b, c]) },
    );
    assert.match(
      problems[0] ?? '',
      /the side of rabbit@a is stale\. .*start-cluster.ts -i INVENTORY --rejoin a /,
    );
    assert.doesNotMatch(problems.join(), /is down|last broker|only copy/);
    assert.deepEqual(
      losses[0]?.costs.map(({ risk }) => risk),
      ['address'],
    );
  });

  const remarks = (
    partitionHandling: string,
    rejoinLoop: string | null,
    queues: readonly QueueHealth[] = [],
  ) => {
    const unknown = {
      diskLimit: null,
      memoryLimit: null,
      memory: null,
      files: null,
      guest: null,
      anonymous: null,
      oldTls: null,
    };
    const checklists = new Map([['b', { ...unknown, partitionHandling } as Checklist]]);
    return three(() => ({ queues }), { checklists, live: [live('b', { rejoinLoop })] }).remarks.join('\n');
  };

  it('names the ways to lose confirmed messages in a partition, each with its setting', () => {
    assert.equal(remarks('pause_minority', 'any'), '');
    assert.match(
      remarks('pause_minority', null),
      /^b: a broker that was frozen .*rabbit_config_partition_handling: keep$/,
    );
    assert.match(
      remarks('autoheal', null),
      /^b: .* discards .*rabbit_config_partition_handling: pause_minority$/,
    );
    assert.match(remarks('pause_minority', 'any', mirrored(members)), /^mirrored queues can lose .*: q; /);
  });
});

describe('the advice of the status', () => {
  const advice = (over: Partial<Seen>) => statusOf(seen(over)).causes?.[0]?.next ?? '';
  const views = (over: Partial<Health>) => ({
    health: new Map(['a', 'b'].map((host) => [host, health(host, over)])),
  });
  const without = (unit: string, cookieHash: string) => ({
    health: new Map([['a', health('a', { up: [a] })]]),
    hosts: new Map(Object.entries({ a: hostFacts, b: { ...hostFacts, unit, cookieHash } })),
  });
  const front = (servers: Record<string, string>) => ({
    fronts: new Map([['a', { servers, addresses: ['192.0.2.200'] }]]),
  });
  const full = [{ frontend: 'rabbitmq_cluster', limit: 5 }];
  const atLimit = {
    fronts: new Map([['a', { servers: { a: 'UP' }, addresses: ['192.0.2.200'], full }]]),
    paths: { faults: ['no AMQP greeting'], ready: new Map() },
  };

  for (const [what, over, expected] of [
    ['a member without a host', views({ members: [a, b, c] }), /forget-node\.ts --node rabbit@c$/],
    ['a stopped broker', without('inactive', 'aaa'), /^run ts-play start-cluster\.ts$/],
    ['a broker that hangs', without('active', 'aaa'), /systemctl restart rabbitmq-server$/],
    ['a broker with another cookie', without('active', 'bbb'), /--role erlang-cookie$/],
    ['maintenance mode', views({ draining: [b] }), /^on b, run: rabbitmq-upgrade revive$/],
    [
      'a disabled server',
      front({ b: 'MAINT' }),
      /^on a, run: echo 'set server rabbitmq_cluster\/b state ready' /,
    ],
    ['a single proxy', { accepted: ['cluster', 'queues'] }, /^add a second proxy/],
    ['queues without enough replicas', { accepted: ['cluster', 'address'] }, /^replicate the named queues/],
    ['a full HAProxy', atLimit, /^close connections, or raise/],
    ['unknown health', views({ unknown: ['alarms'] }), /^see the broker's log/],
  ] as const)
    it(`fits ${what}`, () => assert.match(advice(over), expected));

  it('is printed below each problem', () => {
    const status = statusOf(seen({ ...front({ a: 'UP', b: 'DRAIN' }), accepted: ['cluster', 'queues'] }));
    assert.match(
      renderStatus(status),
      /^PROBLEM +a has b DRAIN\nnext +on a, .*\nPROBLEM .*\nnext +add a second proxy/m,
    );
  });

  describe('after a power failure', () => {
    const disk = (node: string, lastSeen: readonly string[], unit = 'activating'): Evidence => ({
      ...{ node, unit, lastSeen, members: [a, b, c], disc: [a, b, c] },
      ...{ running: false, store: 'mnesia', forced: false },
    });
    const causes = (more: Readonly<Record<string, Evidence>>) => {
      const disks = new Map(Object.entries({ a: disk(a, [a, b, c]), b: disk(b, [a]), ...more }));
      const hosts = new Map([...disks].map(([host, { unit }]) => [host, { ...hostFacts, unit }]));
      const starting = { state: 'starting', text: 'is starting', next: 'wait' } as const;
      const unready = new Map(Object.entries({ a: starting, b: starting }));
      const over = { ...front({ a: 'DOWN', b: 'DOWN', c: 'DOWN' }), disks, hosts, unready };
      return statusOf(seen({ ...over, brokers: ['a', 'b', 'c'], health: new Map() })).causes ?? [];
    };

    it('names the missing host as the only cause, and the way to start without it', () => {
      const [cause, ...others] = causes({});
      assert.deepEqual(others, []);
      assert.match(cause?.what ?? '', /^the brokers wait for c: no available broker can tell/);
      assert.match(cause?.next ?? '', /^start c, .* --without c .* can be lost/);
    });

    it('names a stopped broker that the others wait for', () => {
      const [cause] = causes({ c: disk(c, [c], 'inactive') });
      assert.match(
        `${cause?.what} ${cause?.next}`,
        /^the brokers wait for c: .* run ts-play start-cluster\.ts$/,
      );
    });
  });

  it('names a data disk that is not mounted', () => {
    const over = {
      health: new Map([['a', health('a', { up: [a] })]]),
      hosts: new Map(Object.entries({ a: hostFacts, b: { ...hostFacts, unit: 'inactive' } })),
      unmounted: new Map([['b', '/srv/mq']]),
    };
    assert.match(wrong(over).join(), /broker of b does not run, because its data disk is not mounted/);
    assert.equal(advice(over), 'mount /srv/mq on b, then run ts-play site.ts');
  });

  it('names the limit of a full HAProxy', () =>
    assert.match(wrong(atLimit)[0] ?? '', /limit of 5 .*haproxy_maxconn$/));

  it('notes an unknown series of RabbitMQ', () => {
    assert.match(statusOf(seen(views({ version: '9.0.1' }))).remarks.join(), /RabbitMQ 9\.0 is newer than/);
  });

  for (const isRunning of [true, false])
    it(`${isRunning ? 'suspects a' : 'suspects no'} firewall for a closed port of a broker that ${isRunning ? 'runs' : 'has stopped'}`, async () => {
      const answered = isRunning ? packed(health('b')) : reply('');
      const view = {
        addresses: [],
        resolved: new Map([['b', ['192.0.2.2']]]),
        closed: [{ hostname: 'b', port: 25672, why: 'refused' }],
      };
      const faults = await connectionFaults(
        {
          playHosts: [known('b', '192.0.2.2')],
          query: async (hosts, fact) => new Map(hosts.map(({ name }) => [name, fact.parse(answered)])),
        },
        new Map([['a', view]]),
        [{ host: 'b', hostname: 'b', ports: [25672] }],
        new Map(),
      );
      assert.equal(/firewalls/.test(faults.join()), isRunning);
    });

  it('leaves the connections of an unjoined broker to site.ts, if that writes its hosts entries', async () => {
    const closed = [{ hostname: 'b', port: 25672, why: 'refused' }];
    const faults = (members: readonly string[], rabbit_hosts_entries: boolean) =>
      connectionFaults(
        {
          playHosts: ['a', 'b'].map((name) => known(name, name, { rabbit_hosts_entries })),
          query: async (hosts, { parse }) =>
            new Map(hosts.map(({ name }) => [name, parse(packed(health('b')))])),
        },
        new Map([['a', { addresses: [], resolved: new Map([['b', ['192.0.2.2']]]), closed }]]),
        [{ host: 'b', hostname: 'b', ports: [25672] }],
        new Map([
          ['a', running('a', { members })],
          ['b', running('b', { members: [b, c] })],
        ]),
      );
    assert.deepEqual(await faults([a], true), []);
    assert.match((await faults([a], false)).join(), /firewalls/);
    assert.match((await faults([a, b], true)).join(), /firewalls/);
  });
});

describe('the availability in the status', () => {
  const nodes = (hosts: string) => [...hosts].map((host) => `rabbit@${host}`);

  /** @param links the hosts that each running broker reaches @param queues the hosts with each queue's replicas */
  function cluster(
    brokers: string,
    links: Readonly<Record<string, string>>,
    queues: Readonly<Record<string, string>>,
  ) {
    const views = Object.entries(links).map(([host, reached]) => {
      const up = nodes(reached);
      const group = (hosts: string) => ({
        members: nodes(hosts),
        online: nodes(hosts).filter((node) => up.includes(node)),
      });
      const view = health(host, {
        ...{ members: nodes(brokers), up, store: 'khepri' },
        groups: [{ type: 'khepri', ...group(brokers) }],
        queues: Object.entries(queues).map(([name, hosts]) =>
          queue({ name, target: brokers.length, ...group(hosts) }),
        ),
      });
      return [host, view] as const;
    });
    const hosts = new Map(views.map(([host]) => [host, hostFacts]));
    return statusOf(seen({ brokers: [...brokers], proxies: [], vips: [], health: new Map(views), hosts }));
  }
  const critical = ({ losses }: ReturnType<typeof statusOf>, what: RegExp) =>
    losses.flatMap(({ host, costs }) => (costs.some((cost) => what.test(cost.what)) ? host : [])).join('');

  it('depends on the broker between the ends of a cut link', () => {
    const status = cluster('abc', { a: 'ab', b: 'abc', c: 'bc' }, { q: 'abc' });
    assert.equal(critical(status, /quorum of the cluster \(1 of 3/), 'b');
    assert.equal(critical(status, /queue/), 'b');
  });

  it('depends on both other brokers if one is cut off from all', () => {
    const status = cluster('abc', { a: 'ab', b: 'ab', c: 'c' }, { q: 'abc' });
    assert.deepEqual([critical(status, /cluster/), critical(status, /queue/)], ['ab', 'ab']);
  });

  it('follows the links between the replicas of each queue', () => {
    const links = { a: 'abcde', b: 'abcde', c: 'abcde', d: 'abcd', e: 'abce' };
    const status = cluster('abcde', links, { q: 'cde' });
    assert.deepEqual([critical(status, /cluster/), critical(status, /queue/)], ['', 'c']);
  });

  it('lists queues without a majority under the dead hosts, also if they are too small', () => {
    const working = Object.fromEntries(
      [...Array(11).keys()].map((index) => [`up${index}`, index % 2 ? 'abc' : 'abd']),
    );
    const status = cluster('abcde', { a: 'abc', b: 'abc', c: 'abc' }, { ...working, dead: 'ade' });
    assert.deepEqual(
      status.causes?.map(({ what }) => what),
      ['d does not answer', 'e does not answer'],
    );
    assert.ok(status.causes?.[0]?.consequences.includes('unavailable queues: dead'));
    assert.match(status.wrong.join('\n'), /^quorum queue dead is unavailable: 1 of 3 replicas/m);
  });
});

describe('the status after an interrupted run', () => {
  const hosts = ['a', 'b'].map((name) => ({ ...known(name, name), vars: {} }));
  async function causes(servers: Readonly<Record<string, string>> | undefined, setUp = '') {
    const fronts = new Map([['a', { servers, addresses: servers ? ['192.0.2.200'] : [] }]]);
    const { context: run } = scene(hosts, { 'whether HAProxy is set up': setUp });
    const status = statusOf(
      seen({ fronts, missingServers: await missingServers(run, hosts.slice(0, 1), fronts) }),
    );
    return status.causes?.map(({ what, next }) => `${what}: ${next}`).join('\n') ?? '';
  }

  it('advises site.ts for a proxy that is not set up, and a restart for one that is', async () => {
    assert.equal(await causes(undefined, 'no'), 'HAProxy of a is not set up: run ts-play site.ts');
    assert.match(await causes(undefined), /systemctl restart haproxy/);
  });

  it('names the brokers that a proxy lacks', async () => {
    assert.equal(await causes({ a: 'UP' }), 'HAProxy of a has no server for b: run ts-play site.ts');
    assert.equal(await causes({ one: 'UP', two: 'UP' }), '');
  });

  it('advises site.ts for private ports on other addresses', () => {
    const ports = {
      recorded: '10.0.0.2',
      hasEpmdUnit: true,
      epmd: ['10.0.0.2'],
      bound: '10.0.0.2',
      isUnreachable: false,
      restricted: {},
      misplaced: [],
    };
    const nextWith = (changed: object, over = {}) =>
      statusOf(seen({ ...over, privatePorts: new Map([['b', { ...ports, ...changed }]]) })).causes?.map(
        ({ next }) => next,
      );
    assert.deepEqual(nextWith({}), []);
    assert.deepEqual(nextWith({ epmd: ['*'] }), ['run ts-play site.ts']);
    assert.deepEqual(nextWith({ misplaced: ['0.0.0.0:15672'] }), ['run ts-play site.ts']);
    const silent = { health: new Map([['a', health('a', { up: [a] })]]) };
    assert.deepEqual(nextWith({ isUnreachable: true }, silent), ['run ts-play site.ts']);
  });
});
