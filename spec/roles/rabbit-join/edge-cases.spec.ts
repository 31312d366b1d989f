import assert from 'node:assert/strict';
import { secret } from '../../../lib/index.ts';
import { hostsEntry } from '../../../roles/domain/host-names/names.ts';
import type { Snapshot } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { joinSettings, type Vars } from '../../../roles/domain/settings/rabbitmq/join.ts';
import { application } from '../../../roles/rabbit-join/application.ts';
import { lintCluster } from '../../../roles/rabbit-join/lint.ts';
import { type MemberWant, member } from '../../../roles/rabbit-join/membership.ts';
import { brokerUser } from '../../../roles/rabbit-join/user.ts';
import { validate } from '../../../roles/rabbit-join/validate.ts';
import { assessed } from '../../support/decisions.ts';
import { callsIn } from '../domain/rabbitmq/calls.ts';
import { answer, appStopped, down, running, user } from '../domain/rabbitmq/nodes.ts';
import { a, b, c } from '../domain/rabbitmq/views.ts';
import { assertMatches, hostsWith, lintInput, reply, summarize } from '../scene.ts';

const hostsOf = (...inventory: object[]) =>
  hostsWith<Vars>(
    joinSettings,
    inventory.map((vars) => ({ rabbit_admin_password: 'not-for-the-screen', ...vars })),
  );
const RAM = { rabbit_node_type: 'ram' };

describe('the findings of rabbit-join', () => {
  const lint = (...inventory: object[]) => lintCluster(...lintInput(hostsOf(...inventory)));
  const handling = (rabbit_config_partition_handling: string) => ({ rabbit_config_partition_handling });
  const cases: readonly (readonly [string, ...object[]])[] = [
    ['warning one-broker ansible_host a', {}],
    ['hint even-brokers ansible_host a,b', {}, {}],
    ['warning partition-ignored rabbit_config_partition_handling a,b', handling('ignore'), {}],
    ['error single-disc-node rabbit_node_type b', {}, RAM],
    ['error ram-majority rabbit_node_type a,b,c', RAM, RAM, RAM, {}, {}],
    ['warning guest-left rabbit_guest a,b', { rabbit_guest: 'keep' }, {}],
    ['error guest-left rabbit_admin_user a', { rabbit_admin_user: 'guest' }],
    ['warning password-weak rabbit_admin_password b', {}, { rabbit_admin_password: 'admin' }],
    [
      'warning data-loss-allowed rabbit_allow_data_loss b',
      { rabbit_allow_data_loss: ['b'] },
      { rabbit_allow_data_loss: ['b'] },
    ],
  ];
  for (const [expected, ...inventory] of cases)
    it(`name the variable and the hosts: ${expected}`, () =>
      assert.deepEqual(summarize(lint(...inventory), new RegExp(`^${expected.split(' ')[1]}$`)), [expected]));

  it('accept an empty play, and as many ram nodes as disc nodes', () => {
    assert.deepEqual([lint(), summarize(lint(RAM, RAM, {}, {}), /majority|single/)], [[], []]);
  });

  it('give advice that fits the size of the cluster', () => {
    const advice = (...inventory: object[]) =>
      lint(...inventory)
        .filter(({ rule }) => /pause|ignored|single/.test(rule))
        .map(({ what, why, next }) => `${what} ${why} ${next}`);
    assertMatches(advice(handling('ignore'), {}), /autoheal$/);
    assertMatches(advice(handling('pause_minority'), {}), /one of two/);
    assertMatches(advice(handling('pause_minority'), {}, {}, {}), /into halves/);
    assertMatches(advice(RAM, {}), /^b is the only disc node/);
  });

  it('name the configured ports that listen on all addresses', () => {
    const ports = (rabbit_config_settings: object, more = {}) =>
      lint({ rabbit_config_settings, ...more })
        .flatMap(({ what }) => /^port (\d+)/.exec(what)?.[1] ?? [])
        .join();
    const everywhere = { 'distribution.listener.interface': '::', 'management.tcp.ip': '0.0.0.0' };
    assert.equal(ports({}), '');
    assert.equal(ports(everywhere), '25672,15672');
    assert.equal(
      ports({
        ...everywhere,
        'distribution.listener.port_range.min': '7',
        'management.tcp.port': '80',
        'management.ssl.port': '443',
      }),
      '7,80',
    );
    assert.deepEqual(
      [ports({ ...everywhere, 'management.ssl.port': '443' }), ports(everywhere, { rabbit_plugins: [] })],
      ['25672', '25672'],
    );
    assertMatches(
      summarize(lint({ rabbit_config_settings: everywhere }), /open/),
      /hint port-open rabbit_config_settings a/,
      / a$/,
    );
  });
});

describe('the variables of unlike brokers', () => {
  it('are valid with known hosts, a space inside the password, and host names', () => {
    const hosts = hostsOf(
      { ...RAM, rabbit_seed: 'b', rabbit_allow_data_loss: ['a'], rabbit_admin_password: 'x y' },
      {},
    );
    assert.doesNotThrow(() =>
      validate(hosts, { playHosts: hosts.map((host) => ({ ...host, address: 'mq.example' })) }),
    );
  });

  it('are rejected if only the second host is wrong', () => {
    const playHosts = hostsOf({}, {}).map((host) => ({ ...host, address: 'mq.example' }));
    assert.throws(() => validate(hostsOf({}, { rabbit_admin_password: 'x ' }), { playHosts }), /whitespace/);
  });
});

describe('the limits of the tasks of rabbit-join', () => {
  const assess = (node: Snapshot, members: string[] | undefined, more: Partial<MemberWant> = {}) =>
    assessed(
      member({
        founder: { node: a, members },
        nodeType: 'ram',
        allowDataLoss: false,
        harmlessUsers: ['guest'],
        host: 'x',
        started: false,
        ...more,
      }),
      answer(node).stdout,
    );

  it('do not stop a member if exactly half of the nodes would be left', () => {
    const members = [a, b, c, 'rabbit@d'];
    assert.throws(() => assess(running('c', { members, up: [a, b, c] }), members), /only 2 of 4/);
    assert.equal(assess(running('c', { members }), members).changes.length, 1);
  });

  it('only start a stopped seed node', () => {
    assert.doesNotMatch(
      String(assess(down('a', [a]), undefined, { nodeType: 'disc' }).apply().script),
      /join_cluster/,
    );
    for (const node of [appStopped('a', [a, c]), down('c', [a, c])])
      assert.deepEqual(
        assess(node, undefined).changes.map(({ what }) => what),
        ['broker'],
      );
  });

  it('protect a single queue, also while the seed node is starting', () => {
    assert.throws(() => assess(down('c', [a, c], 1), [a]), /has forgotten/);
    assert.throws(() => assess(running('c', { queues: 1 }), undefined), /rabbit_seed: x/);
  });

  it('name the installation of an unmanaged broker that does not answer', () => {
    assert.throws(
      () => assessed(application({ predicting: true }), `${answer(down('a')).stdout}\nforeign-user=mq`),
      /runs as mq/,
    );
  });

  it('grant a new administrator all permissions, and remove only the named user', () => {
    const edits = (want: Parameters<typeof brokerUser>[0], users = [user('guest', 'guest')]) =>
      callsIn(assessed(brokerUser(want), answer(running('a', { users })).stdout).apply().script)[0]?.[1];
    const permissions = [{ user: 'admin', vhost: '/', configure: '.*', write: '.*', read: '.*' }];
    assert.deepEqual(
      edits({ name: 'admin', password: secret('x') }, [user('other', 'y', []), user('admin', 'x')]),
      [{ do: 'import', definitions: { permissions } }],
    );
    assert.deepEqual(edits({ name: 'guest', state: 'absent' }), [
      { do: 'remove', what: 'user', name: 'guest' },
    ]);
  });

  it('match the dots of a host name literally', () => {
    const state = { entry: { kind: 'file', mode: 0o644 }, text: '10.0.0.1 mq.lab\n10.0.0.2 mq-lab\n' };
    assert.equal(
      hostsEntry('mq.lab', '10.0.0.9').assess(reply(''), [], { state }).changes[0]?.text?.after,
      '10.0.0.9 mq.lab\n10.0.0.2 mq-lab\n',
    );
  });
});
