import assert from 'node:assert/strict';
import type { StepContext, Task } from '../../../lib/index.ts';
import { resolveHostNames } from '../../../roles/domain/host-names/names.ts';
import { foundingOf } from '../../../roles/domain/rabbitmq/membership/founding.ts';
import type { Snapshot } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { joinSettings, type Vars } from '../../../roles/domain/settings/rabbitmq/join.ts';
import { sameAdministrator } from '../../../roles/rabbit-join/administrator.ts';
import { recordedName } from '../../../roles/rabbit-join/cluster-name.ts';
import { canConnect } from '../../../roles/rabbit-join/connected.ts';
import {
  candidates,
  refuseSecondCluster,
  refuseWithoutFounder,
  warnAboutUnavailable,
} from '../../../roles/rabbit-join/founding.ts';
import { rabbitJoin, rabbitPorts } from '../../../roles/rabbit-join/index.ts';
import { limitFile, limitOf } from '../../../roles/rabbit-join/limit.ts';
import { install, join, nameAndUsers, start } from '../../../roles/rabbit-join/steps.ts';
import { guestTasks } from '../../../roles/rabbit-join/user.ts';
import { assessed } from '../../support/decisions.ts';
import { callsIn } from '../domain/rabbitmq/calls.ts';
import { answer, appStopped, down, running, user } from '../domain/rabbitmq/nodes.ts';
import { a, b, c } from '../domain/rabbitmq/views.ts';
import {
  argumentsOf,
  assertMatches,
  type Facts,
  first,
  hostsWith,
  reply,
  scene,
  taskNamed,
  titlesOf,
  UNREACHABLE,
} from '../scene.ts';

const UNPACKAGED = { user: 'mq', home: '/home/mq', tools: '/opt/mq/sbin' };

/** The hosts a, b and c run standalone brokers, unless `nodes` says otherwise. */
function brokers(
  vars: object = {},
  nodes: Record<string, Snapshot | symbol> = {},
  facts: Facts = {},
  rest: Partial<StepContext<Vars>> = {},
) {
  const own = { rabbit_admin_password: 'wanted', ...vars };
  return scene(
    hostsWith<Vars>(joinSettings, [own, own, own]),
    { 'state of the broker': (host) => nodes[host] ?? running(host), ...facts },
    rest,
  );
}

/** The entries that an edit of a file with this content adds to the host's record. */
function recordedBy(task: Task, text: string): string {
  const state = { entry: { kind: 'file', mode: 0o644, uid: 0, gid: 0 }, text };
  return (
    String(task.assess(reply(''), [], { state }).apply().script)
      .match(/(?<=1 )\{".*?\}/g)
      ?.join() ?? ''
  );
}

describe('the installation of a broker', () => {
  it('is omitted on request, and for a broker that was installed in another way', async () => {
    assert.deepEqual(await brokers({ rabbit_install: false }).tasksOf(install), []);
    assert.deepEqual(await brokers({}, { a: { ...running('a'), foreign: UNPACKAGED } }).tasksOf(install), []);
  });

  it('pins the release series unless the inventory sets a version', async () => {
    for (const [vars, isPinned] of [
      [{ rabbit_pin_series: true }, true],
      [{ rabbit_pin_series: false }, false],
      [{ rabbit_pin_series: true, rabbit_version: '3.10.8' }, false],
    ] as const)
      assert.deepEqual(argumentsOf(taskNamed(await brokers(vars).tasksOf(install), 'release series')), {
        isPinned,
      });
  });

  it('records a limit of open files only if the file had none', async () => {
    const task = taskNamed(await brokers({ rabbit_nofile: 65536 }).tasksOf(install), 'LimitNOFILE=65536');
    assert.match(recordedBy(task, '[Service]\n'), /limit of open files/);
    assert.equal(recordedBy(task, '[Service]\nLimitNOFILE=9\n'), '');
  });

  it('removes only a recorded limit, and restarts for that', async () => {
    for (const [what, count] of [
      ['limit of open files', 1],
      ['file', 0],
    ] as const) {
      const { context } = brokers(
        {},
        {},
        { 'what ts-play made on the host': { things: [{ what: 'user' }, { what }] } },
      );
      const host = first(context.hosts);
      assert.deepEqual(
        [(await limitOf(host, context)).length, (await limitFile(host, context))?.files.length ?? 0],
        [count, count],
      );
    }
  });

  for (const [vars, unit, hasService, hasWarning] of [
    [{}, 'active', true, true],
    [{ rabbit_install: false }, 'active', true, false],
    [{ rabbit_install: false }, 'inactive', false, true],
    [{ rabbit_install: false, rabbit_service: 'keep' }, 'inactive', false, false],
    [{ rabbit_service: 'keep' }, 'active', false, true],
  ] as const)
    it(`${hasService ? 'enables' : 'leaves'} the ${unit} unit of an unmanaged broker with ${JSON.stringify(vars)}`, async () => {
      const { tasksOf, warnings } = brokers(vars, { a: { ...running('a'), unit, foreign: UNPACKAGED } });
      const expected = [
        ...(hasService ? [{ name: 'rabbitmq-server', state: 'started', enabled: true }] : []),
        { predicting: false },
      ];
      assert.deepEqual(
        [(await tasksOf(start)).map(argumentsOf), warnings.length > 0],
        [expected, hasWarning],
      );
    });
});

describe('the entries of the brokers in /etc/hosts', () => {
  const withFile = (text: string) =>
    brokers({ rabbit_hosts_entries: true }, { c: UNREACHABLE }, { 'entries of /etc/hosts': text });
  const entries = async (text: string) =>
    (await withFile(text).tasksOf(resolveHostNames)).filter(({ type }) => type === 'line');

  it('are omitted for an alias with the right address, and for an unreachable host', async () => {
    assertMatches(
      titlesOf(await entries(' 192.0.2.11 \t a.example a\n192.0.2.12 b # a comment')),
      /192.0.2.12 b$/,
    );
    assertMatches(
      titlesOf(await entries('127.0.1.1 a.example a\n192.0.2.11 a.example a')),
      /11 a.example a #/,
      / b$/,
    );
  });

  it('have the cluster addresses, and keep the full name of the host itself', async () => {
    const vars = { rabbit_hosts_entries: true, rabbit_cluster_network: '10.0.0.0/24' };
    const facts = {
      'entries of /etc/hosts': '127.0.1.1 a.example a\n192.0.2.12 b',
      'IPv4 addresses': (host: string) => `2: eth1 inet 10.0.0.${host === 'a' ? 1 : 2}/24 scope global`,
    };
    const { context } = brokers(vars, { c: UNREACHABLE }, facts);
    const titles = async (check: boolean) =>
      titlesOf((await resolveHostNames({ ...context, check }))(context.hosts[0] ?? assert.fail()));
    const lines = [/10.0.0.1 a.example a #/, /10.0.0.2 b$/];
    assertMatches(await titles(false), ...lines, /b resolves/);
    assertMatches(await titles(true), ...lines);
  });

  it('do not change to an address at which a member is unreachable', async () => {
    const reasons = (ofB: string) => {
      const facts = {
        'entries of /etc/hosts': `10.0.0.1 a\n${ofB} b`,
        'IPv4 addresses': (host: string) => `2: eth1 inet 10.0.0.${host === 'a' ? 1 : 2}/24 scope global`,
        'connections to the other nodes': 'name 10.0.0.2 10.0.0.2\nclosed 10.0.0.2 4369 no answer',
      };
      const vars = { rabbit_hosts_entries: true, rabbit_cluster_network: '10.0.0.0/24' };
      const joined = { members: [a, b], up: [a, b] };
      const nodes = { a: running('a', joined), b: running('b', joined), c: UNREACHABLE };
      return canConnect.check(brokers(vars, nodes, facts).gate);
    };
    assertMatches(await reasons('192.0.2.12'), /^a can't connect to port 4369 of b/);
    assertMatches(await reasons('10.0.0.2'));
  });

  it('are recorded only if the name had no line of its own', async () => {
    const text = '10.0.0.1  a\n10.0.0.2 b web\n';
    assertMatches(
      (await entries(text)).map((task) => recordedBy(task, text)),
      /^$/,
      /(?=.*"hosts entry").*"b"/,
    );
  });

  it("cause a warning only if the header does not name cloud-init's template", async () => {
    const path = '/etc/cloud/templates/hosts.debian.tmpl';
    const rows = [
      `${path}:192.0.2.11 a`,
      `${path}:10.0.0.1 b`,
      `${path}:192.0.2.12 x`,
      `${path.replace('debian', 'redhat')}:192.0.2.12 b`,
    ];
    for (const [header, expected] of [
      [`# edit ${path}`, /^$/],
      ['', /"192.0.2.11 a", "192.0.2.12 b" to \S+\*/],
    ] as const) {
      const { tasksOf, warnings } = withFile(['# has manage_etc_hosts', header, ...rows].join('\n'));
      await tasksOf(resolveHostNames);
      assert.match(warnings.join(), expected);
    }
  });
});

describe('the join of the brokers', () => {
  it('saves the definitions of a running broker whose data may be destroyed', async () => {
    const titles = async (node: Snapshot, allowed = ['b']) =>
      titlesOf(
        await brokers({ rabbit_seed: 'a', rabbit_allow_data_loss: allowed }, { b: node }).tasksOf(join, 'b'),
      );
    assertMatches(await titles(running('b', { queues: 1 })), /definitions saved/, /^member/);
    for (const other of [
      titles(running('b')),
      titles(down('b', [b], 1)),
      titles(running('b', { queues: 1 }), []),
    ])
      assertMatches(await other, /^member/);
  });

  it('warns about an alarm, and about maintenance mode unless drain.ts has started it', async () => {
    const members = ['rabbit@a', b, 'rabbit@c'];
    const { tasksOf, warnings } = brokers(
      {},
      {
        a: running('a', { members, alarms: ['memory'] }),
        b: running('b', { members, isDraining: true }),
        c: { ...running('c', { members, isDraining: true }), isDrained: true },
      },
    );
    await tasksOf(join);
    assertMatches(
      warnings,
      /^rabbit@a has an alarm: memory/,
      /^the broker of b is in maintenance: .* revive$/,
    );
  });

  it('takes one node at a time, and does not count the standard users as data', async () => {
    for (const check of [false, true]) {
      const task = first(await brokers({}, {}, {}, { check }).tasksOf(join, 'b'));
      const node = running('b', { users: [user('guest', 'x'), user('admin', 'x')] });
      assert.deepEqual(
        [
          task.options.oneAtATime,
          argumentsOf(task).started,
          assessed(task, answer(node).stdout).changes.length,
        ],
        ['rabbit-join', check, 1],
      );
    }
  });

  it('has no tasks and no objection if no host answers', async () => {
    const { tasksOf, gate } = brokers({}, { a: UNREACHABLE, b: UNREACHABLE, c: UNREACHABLE });
    assert.deepEqual(
      [await tasksOf(join), await sameAdministrator.check(gate), await canConnect.check(gate)],
      [[], [], []],
    );
  });

  it('founds no cluster with exactly half of the hosts', () => {
    const wanted = brokers().context.hosts.slice(0, 2);
    assert.throws(
      () => refuseSecondCluster(running('b'), new Map([['b', running('b')]]), wanted, () => {}),
      /only 1 of 2/,
    );
  });

  it('needs one member of a stopped cluster in the run', () => {
    const nodes = new Map(Object.entries({ a: down('a', [a, b]), b: down('b', [a, b]), c: running('c') }));
    const check = (name: string) =>
      refuseWithoutFounder(nodes, candidates(nodes, [{ name }]), foundingOf(brokers().context.hosts));
    assert.throws(() => check('c'), /seed node a, b/);
    check('b');
    assert.equal(candidates(new Map([['a', down('a')]]), []).size, 1);
  });

  it('warns in a dry run about stopped standalone brokers that have a data directory', () => {
    const nodes = {
      a: down('a', [a]),
      b: down('b', [b, c]),
      c: down('c', [], 0, false),
      d: running('d'),
      e: appStopped('e'),
    };
    const warnings: string[] = [];
    warnAboutUnavailable(
      new Map(Object.entries(nodes)),
      [...'abcdef'].map((name) => ({ name })),
      (text) => warnings.push(text),
    );
    assertMatches(warnings, /of a is stopped/, /of e is stopped/);
  });

  it('tests only the ports between a joining host of this run and the others', async () => {
    const pair = { a: running('a', { members: [a, b] }), b: running('b', { members: [a, b] }) };
    const names = 'own 192.0.2.1\nname a 192.0.2.11\nname b 192.0.2.12\nname c 192.0.2.13';
    const closed = (to: string) =>
      brokers({ rabbit_hosts_entries: false }, pair, {
        'connections to the other nodes': (host) =>
          `${names}\n${host === 'a' ? `closed ${to} 25672 No route to host` : ''}`,
      }).gate;
    assertMatches(await canConnect.check(closed('c')), /^a can't connect to port 25672 of c/);
    assertMatches(await canConnect.check(closed('b')));
    assertMatches(await canConnect.check({ ...closed('c'), next: closed('c').next.slice(0, 2) }));
  });

  it('is guarded before the first change, unlike an update of the ports', () => {
    for (const gate of [canConnect, sameAdministrator])
      assert.ok(rabbitJoin.definition.gates?.includes(gate) && gate.at?.includes('preflight'), gate.name);
    assert.deepEqual([rabbitPorts.definition.gates, rabbitPorts.definition.steps.length], [undefined, 1]);
  });
});

describe('the name and the users of a cluster', () => {
  it('keep guest for clients that were connected before a restart', async () => {
    const nodes = { a: running('a', { guestConnections: ['app'] }), b: down('b', [], 0, false) };
    const { gate, tasksOf, warnings } = brokers({}, nodes);
    await sameAdministrator.check(gate);
    nodes.a = running('a');
    assertMatches(titlesOf(await tasksOf(nameAndUsers)), /admin present/);
    assertMatches(warnings, /connections: app;/);
  });

  for (const moment of ['in the preflight', 'at the step'])
    it(`keep guest if a member does not report its connections ${moment}`, async () => {
      const [early, late] = moment === 'at the step' ? [[], null] : [null, []];
      const nodes = { a: running('a', { guestConnections: early }), b: down('b', [], 0, false) };
      const { gate, tasksOf, warnings } = brokers({}, nodes);
      await sameAdministrator.check(gate);
      nodes.a = running('a', { guestConnections: late });
      assertMatches(titlesOf(await tasksOf(nameAndUsers)), /admin present/);
      assertMatches(warnings, /a member did not report its connections/);
    });

  it('list at most five connections of guest', () => {
    const warnings: string[] = [];
    for (const names of ['12345', '123456'])
      assert.deepEqual(
        guestTasks(first(brokers().context.hosts).vars, [...names], (text) => warnings.push(text)),
        [],
      );
    assertMatches(warnings, /: 1, 2, 3, 4, 5;/, /4, 5 and 1 more;/);
  });

  it('warn about open connections only if the password changes', async () => {
    for (const [password, update] of [
      ['old', true],
      ['wanted', false],
    ] as const) {
      const nodes = { a: running('a', { users: [user('guest', 'guest'), user('admin', password)] }) };
      const { tasksOf, warnings } = brokers({ rabbit_admin_password_update: update }, nodes, {
        'connections of users': [2],
      });
      assert.deepEqual(
        [argumentsOf(first(await tasksOf(nameAndUsers))).update, /of the user admin/.test(warnings.join())],
        [update, update],
      );
    }
  });

  it('are recorded only if ts-play creates them', async () => {
    const recorded = (task: Task, node: Snapshot) =>
      callsIn(assessed(task, answer(node).stdout).apply().script)
        .filter(([name]) => name === 'made:change')
        .join();
    const naming = recordedName(first(brokers().context.hosts), 'prod');
    assertMatches(
      [a, null, 'old'].map((clusterName) => recorded(naming, running('a', { clusterName }))),
      /global_parameter/,
      /cluster_name/,
      /^$/,
    );
    assert.match(
      recorded(first(await brokers().tasksOf(nameAndUsers)), running('a')),
      /(?=.*"user").*"admin"/,
    );
  });
});
