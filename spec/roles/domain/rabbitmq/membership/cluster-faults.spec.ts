import assert from 'node:assert/strict';
import { clusterFaults } from '../../../../../roles/domain/rabbitmq/membership/cluster-faults.ts';
import {
  clustersOf,
  foundingCluster,
  matchUnreachable,
} from '../../../../../roles/domain/rabbitmq/membership/clusters.ts';
import { divergence } from '../../../../../roles/domain/rabbitmq/membership/divergence.ts';
import { foundingOf } from '../../../../../roles/domain/rabbitmq/membership/founding.ts';
import { sidesOf } from '../../../../../roles/domain/rabbitmq/membership/partition.ts';
import type { Live, Snapshot } from '../../../../../roles/domain/rabbitmq/node/snapshot.ts';
import { statesOf } from '../../../../../roles/domain/rabbitmq/states/state.ts';
import { appStopped, down, live, running, user } from '../nodes.ts';

const [a, b, c, x] = ['rabbit@a', 'rabbit@b', 'rabbit@c', 'rabbit@x'];
const three = { members: [a, b, c] };

/** The faults of these hosts' cluster. */
function reasons(
  nodes: Readonly<Record<string, Snapshot>>,
  {
    silent = [],
    repaired = [],
  }: { readonly silent?: readonly string[]; readonly repaired?: readonly string[] } = {},
): readonly string[] {
  const founding = foundingOf([]);
  const all = new Map(Object.entries(nodes));
  const cluster = foundingCluster(clustersOf(all, founding), founding);
  assert.ok(cluster);
  return clusterFaults({ nodes: all, brokers: statesOf([...all.keys()], all), cluster, silent, repaired });
}

const whole = { a: running('a', three), b: running('b', three), c: running('c', three) };

describe('the faults of a cluster', () => {
  it('are none when all members run and are connected', () => {
    assert.deepEqual(reasons(whole), []);
    assert.deepEqual(reasons({ a: running('a') }), []);
    assert.deepEqual(reasons({ a: running('a'), b: running('b') }), [], 'no node has joined yet');
  });

  it('are not checked while no member runs', () => {
    assert.deepEqual(reasons({ a: down('a', [a, b]), b: down('b', [a, b]) }), []);
  });

  it('include a partition, with the smaller side and the command that repairs it', () => {
    const cut = {
      a: running('a', { ...three, partitions: [c] }),
      b: running('b', { ...three, partitions: [c] }),
      c: running('c', { ...three, partitions: [a, b], users: [user('admin', 'other')] }),
    };
    const [reason = '', ...more] = reasons(cut);
    assert.deepEqual(more, []);
    assert.match(
      reason,
      /^a network partition: rabbit@c and rabbit@a, rabbit@b were cut off from each other/,
    );
    assert.match(reason, /as root on c: systemctl restart rabbitmq-server/);
    assert.match(reason, /start-cluster.ts -i INVENTORY --rejoin c moves/);
    // The report of one node is enough.
    assert.match(reasons({ ...whole, b: running('b', { ...three, partitions: [c] }) })[0] ?? '', /partition/);
  });

  it('include a stopped member, unless this run starts it', () => {
    const up = { up: [a, b] };
    const stopped = {
      a: running('a', { ...three, ...up }),
      b: running('b', { ...three, ...up }),
      c: down('c', [a, b, c]),
    };
    assert.deepEqual(reasons(stopped), [
      'rabbit@c is a member but does not run: ts-play start-cluster.ts -i INVENTORY starts it',
    ]);
    assert.equal(reasons({ ...stopped, c: appStopped('c', [a, b, c]) }).length, 1);
    assert.deepEqual(reasons(stopped, { repaired: ['c'] }), []);
  });

  it('do not call a member stopped whose process runs', () => {
    const frozen = { ...down('c', [a, b, c]), unit: 'active', silent: 'Error: timeout' };
    assert.deepEqual(reasons({ ...whole, c: frozen }), [
      "rabbit@c runs, but does not answer (Error: timeout): look at the load and the broker's log on c, then run this again",
    ]);
  });

  it('include a member that is down and not in the inventory, but none on a host that does not answer', () => {
    const { c: _, ...rest } = {
      ...whole,
      a: running('a', { ...three, up: [a, b] }),
      b: running('b', { ...three, up: [a, b] }),
    };
    assert.deepEqual(reasons(rest, { silent: ['c'] }), []);
    assert.deepEqual(reasons(rest, { silent: ['mq3'] }), [], 'its node may have another name than the host');
    assert.deepEqual(reasons(rest), [
      'rabbit@c is a member, but it is down and not in the inventory. If it is permanently lost: ts-play forget-node.ts -i INVENTORY --node rabbit@c',
    ]);
    const unpackaged = { members: [a, b, c, x] };
    const guest = { a: running('a', unpackaged), b: running('b', unpackaged), c: running('c', unpackaged) };
    assert.deepEqual(reasons(guest), [], 'a running member is no fault');
  });

  it('include a running member that is not connected to its peers', () => {
    const disconnected = { ...whole, a: running('a', { ...three, up: [a, b] }) };
    const [, reason = ''] = reasons(disconnected);
    assert.match(reason, /^the broker of c .* not connected to rabbit@a, .* open the ports 4369 and 25672/);
    assert.match(reason, /start-cluster\.ts --rejoin c$/);
  });

  it('include a member that lost its disk, unless this run joins it again', () => {
    const wiped = {
      a: running('a', { ...three, up: [a, b] }),
      b: running('b', { ...three, up: [a, b] }),
      c: running('c'),
    };
    assert.match(
      reasons(wiped)[0] ?? '',
      /^the cluster lists rabbit@c as a member, but the node itself does not/,
    );
    assert.deepEqual(reasons(wiped, { repaired: ['c'] }), []);
  });

  it('include a member with different metadata', () => {
    const other = { ...whole, b: running('b', { ...three, users: [user('guest', 'changed')] }) };
    const [reason = ''] = reasons(other);
    assert.match(
      reason,
      /^rabbit@b has different metadata than the other members: password of guest \(compared with/,
    );
    assert.match(reason, /as root on b: systemctl restart/);
  });
});

describe('the differences between members', () => {
  const differs = (...views: readonly Live[]) => Object.fromEntries(divergence(views));
  const policy = {
    vhost: '/',
    name: 'p',
    pattern: '^',
    applyTo: 'all',
    priority: 0,
    definition: { x: 1, y: 2 },
  };
  const app = user('app', 'x', ['monitoring']);
  const base = { users: [user('guest', 'guest'), app], policies: [policy] };

  it('are none when only the order differs', () => {
    const turned = {
      users: [...base.users].reverse(),
      policies: [{ ...policy, definition: { y: 2, x: 1 } }],
    };
    assert.deepEqual(differs(live('a', base), live('b', turned)), {});
    assert.deepEqual(differs(), {});
  });

  it('are listed compared with the majority', () => {
    const grant = { user: 'app', vhost: '/', configure: '', write: '', read: '.*' };
    const odd = {
      ...base,
      users: [user('guest', 'guest')],
      vhosts: ['/', 'v'],
      permissions: [grant],
      policies: [],
    };
    assert.deepEqual(differs(live('a', odd), live('b', base), live('c', base)), {
      [a]: 'virtual host v, user app, password of app, permissions of app on /, policy p on / (compared with rabbit@b)',
    });
    assert.deepEqual(differs(live('a', base), live('b', odd)), {
      [b]: 'virtual host v, user app, password of app, permissions of app on /, policy p on / (compared with rabbit@a)',
    });
  });

  it('do not include what a node cannot report', () => {
    assert.deepEqual(differs(live('a', base), live('b', { ...base, users: null, policies: null })), {});
  });
});

describe('the sides of a partition', () => {
  const view = (node: string, ...partitions: readonly string[]) => ({ node, partitions });

  it('are found from the partitions that each node reports, the largest first', () => {
    assert.deepEqual(sidesOf([view(a), view(b)]), []);
    assert.deepEqual(sidesOf([view(c, a, b), view(a, c), view(b, c)]), [[a, b], [c]]);
    assert.deepEqual(sidesOf([view(a, b), view(b, a)]), [[a], [b]]);
    assert.deepEqual(sidesOf([view(a, b), view(b), view(c)]), [[a, c], [b]]);
  });

  it('are right while the stale node has met only one of the others again', () => {
    const [kept, stale] = [{ up: [a, b] }, { up: [c] }];
    const views = [
      { ...view(c, a), ...stale },
      { ...view(b), ...kept },
      { ...view(a, c), ...kept },
    ];
    assert.deepEqual(sidesOf(views), [[a, b], [c]]);
  });

  it('put a node apart that only remembers a partition, in whatever order the nodes answer', () => {
    const views = [view(a), view(b, c), view(c)].map((each) => ({ ...each, up: [a, b, c] }));
    for (const order of [views, views.toReversed()]) assert.deepEqual(sidesOf(order), [[a, c], [b]]);
    assert.deepEqual(sidesOf([view(b, a), view(a, b)]), [[a], [b]]);
  });

  it('leave out a broker that is no member', () => {
    assert.deepEqual(sidesOf([view(x), { ...view(a, b), members: [a, b] }, view(b, a)]), [[a], [b]]);
  });
});

describe('hosts that do not answer', () => {
  it('are members if their names match, or if no names match', () => {
    assert.deepEqual(matchUnreachable([b], ['b']), { members: ['b'], unlisted: [] });
    assert.deepEqual(matchUnreachable([b], ['b.example', 'mq9']), { members: ['b.example'], unlisted: [] });
    assert.deepEqual(matchUnreachable(['rabbit@ip-1'], ['mq9']), { members: ['mq9'], unlisted: [] });
    assert.deepEqual(matchUnreachable([], ['mq9']), { members: [], unlisted: [] });
    assert.deepEqual(matchUnreachable([b, x], ['b']), { members: ['b'], unlisted: [x] });
  });
});
