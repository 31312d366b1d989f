import assert from 'node:assert/strict';
import {
  blockedBy,
  isForgotten,
  isRam,
  membersOf,
  minorityOf,
} from '../../../../../roles/domain/rabbitmq/boot/blocked.ts';
import {
  type Evidence,
  parseEvidence,
  refuseSilent,
} from '../../../../../roles/domain/rabbitmq/boot/evidence.ts';
import { blockedError } from '../../../../../roles/operations/rabbit-start/advice.ts';
import { mayForce, nodesNamed } from '../../../../../roles/operations/rabbit-start/without.ts';
import { packed } from '../packed.ts';

const [a, b, c] = ['rabbit@a', 'rabbit@b', 'rabbit@c'];
const members = [a, b, c];

function disk(node: string, lastSeen: readonly string[], changed: Partial<Evidence> = {}): Evidence {
  return {
    node,
    unit: 'inactive',
    running: false,
    members,
    disc: members,
    lastSeen,
    store: 'mnesia',
    forced: false,
    ...changed,
  };
}

const disks = (...each: readonly Evidence[]) =>
  new Map(each.map((one) => [one.node.replace('rabbit@', ''), one] as const));

describe('the start of a cluster', () => {
  it('is not blocked when all nodes are available, in any order of their stops', () => {
    assert.equal(blockedBy(disks(disk(a, [a]), disk(b, [a, b]), disk(c, members))), undefined);
    assert.equal(blockedBy(disks(disk(a, members), disk(b, members), disk(c, members))), undefined);
  });

  it('is not blocked by a lost node that stopped before the others', () => {
    assert.equal(blockedBy(disks(disk(a, [a]), disk(b, [a, b]))), undefined);
  });

  it('is blocked by a lost node that stopped last', () => {
    assert.deepEqual(blockedBy(disks(disk(b, [b, a]), disk(c, members))), {
      lost: [a],
      host: 'b',
      node: b,
      store: 'mnesia',
      waits: new Map([
        [b, [a]],
        [c, [a, b]],
      ]),
    });
  });

  // Each node stops first, second or third, and nodes may stop at the same time. They then list each other.
  const times = [1, 2, 3];
  for (const order of times.flatMap((x) => times.flatMap((y) => times.map((z) => [x, y, z]))))
    it(`needs the only node that stopped last, or else all nodes, after stops at ${order.join(', ')}`, () => {
      const timeOf = (node: string) => order[members.indexOf(node)] ?? 0;
      const last = members.filter((node) => timeOf(node) === Math.max(...order));
      for (const missing of [[], [a], [b], [c], [a, b], [a, c], [b, c]]) {
        const present = members.filter((node) => !missing.includes(node));
        const seenBy = (node: string) => members.filter((other) => timeOf(other) >= timeOf(node));
        const blocked = blockedBy(disks(...present.map((node) => disk(node, seenBy(node)))));
        const needed = last.length === 1 ? last : members;
        assert.equal(
          blocked !== undefined,
          missing.some((node) => needed.includes(node)),
          `without ${missing}`,
        );
        if (blocked === undefined) continue;
        assert.ok(blocked.lost.length > 0 && blocked.lost.every((node) => missing.includes(node)));
        assert.equal(timeOf(blocked.node), Math.max(...present.map(timeOf)));
      }
    });

  it('is blocked through a chain, and says so', () => {
    const blocked = blockedBy(disks(disk(a, members), disk(b, [a])));
    assert.ok(blocked);
    assert.deepEqual([blocked.lost, blocked.candidates, mayForce(blocked, [c])], [[c], ['b', 'a'], false]);
    const { why = '', next = '' } = blockedError(blocked);
    assert.match(why, /^no available broker can tell that its data is newer than the data of rabbit@c/);
    assert.match(
      next,
      /--without c --newest HOST starts the cluster now, but .* can be lost.* which of b, a ran last/,
    );
  });

  it('is forced on the broker that the operator names, unless another broker has outlived it', () => {
    const blocked = blockedBy(disks(disk(a, members), disk(b, [a])), 'a');
    assert.deepEqual([blocked?.host, blocked && mayForce(blocked, [c])], ['a', true]);
    assert.throws(() => blockedBy(disks(disk(a, [a, c]), disk(b, [a])), 'b'), /newest names "b"/);
  });

  it('is never forced on an outdated broker whose list a later boot has overwritten', () => {
    const blocked = blockedBy(disks(disk(c, [b]), disk(b, [a, b])));
    assert.ok(blocked);
    assert.deepEqual([blocked.host, mayForce(blocked, [a])], ['b', true]);
    assert.match(
      blockedError(blocked).why ?? '',
      /^rabbit@c waits for rabbit@b; rabbit@b waits for rabbit@a\./,
    );
    assert.match(
      blockedError(blocked).next ?? '',
      /start-cluster.ts --without a starts .* after rabbit@b stopped/,
    );
  });

  it('is forced only if the operator names every node that the others wait for', () => {
    const blocked = blockedBy(disks(disk(a, members)));
    assert.ok(blocked);
    assert.equal(mayForce(blocked, nodesNamed('b', members)), false);
    assert.equal(mayForce(blocked, nodesNamed('b.example.com, rabbit@c', members)), true);
    assert.equal(mayForce({ lost: [b], host: 'a', node: a, store: 'khepri' }, [b]), false);
    assert.throws(() => nodesNamed('d', members), /"d", which does not identify a member/);
  });

  it('is not blocked by a missing ram node', () => {
    const ram = { disc: [a, b] };
    assert.equal(blockedBy(disks(disk(a, members, ram), disk(b, members, ram))), undefined);
  });

  it('is blocked by a node that was lost in a power failure of all nodes', () => {
    assert.deepEqual(blockedBy(disks(disk(a, members), disk(b, members)))?.lost, [c]);
  });

  it('is not blocked when a node runs, or will start without the others', () => {
    const waits = disk(c, members);
    assert.equal(blockedBy(disks(disk(b, [a, b], { running: true }), waits)), undefined);
    assert.equal(blockedBy(disks(disk(b, [a, b], { forced: true }), waits)), undefined);
  });

  it('is recovered from a disc node', () => {
    const ram = { disc: [a, c] };
    assert.equal(isRam(disk(b, [b], ram)), true);
    assert.equal(isRam(disk(c, [c], ram)), false);
    assert.equal(blockedBy(disks(disk(b, [a, b], ram), disk(c, members, ram)))?.host, 'c');
  });

  describe('with Khepri', () => {
    const khepri = (node: string, changed: Partial<Evidence> = {}) =>
      disk(node, [], { store: 'khepri', changed: [1, 56], ...changed });

    it('needs a majority, and not the node that stopped last', () => {
      assert.equal(blockedBy(disks(khepri(b), khepri(c))), undefined);
      assert.deepEqual(blockedBy(disks(khepri(c))), { lost: [a, b], host: 'c', node: c, store: 'khepri' });
    });

    it('depends on the latest list of members, which a forgotten node does not have', () => {
      const later = { members: [a, b], changed: [2, 3] } as const;
      assert.deepEqual(blockedBy(disks(khepri(c), khepri(a, later)))?.lost, [b]);
      for (const known of [later, { members: [a, b], running: true }]) {
        const both = disks(khepri(c), khepri(a, known), khepri(b, later));
        assert.equal(blockedBy(both), undefined);
        assert.deepEqual(membersOf(both), [a, b]);
        assert.deepEqual(
          [...both.values()].filter((each) => isForgotten(each, [a, b])).map(({ node }) => node),
          [c],
        );
      }
    });
  });

  it('has only a minority while no running node is connected to a majority of the members', () => {
    const runs = (node: string, connected: readonly string[]) =>
      disk(node, [], { store: 'khepri', running: true, connected });
    assert.deepEqual(minorityOf(disks(runs(c, [c]))), { lost: [a, b], host: 'c', node: c, store: 'khepri' });
    assert.equal(minorityOf(disks(runs(c, [c]), runs(a, [a, b]))), undefined);
    assert.equal(minorityOf(disks(disk(c, [], { store: 'khepri' }))), undefined, 'none runs');
    assert.equal(minorityOf(disks(disk(c, [c], { running: true }))), undefined, 'Mnesia');
  });

  it('is not blocked for a node without a cluster', () => {
    assert.equal(blockedBy(disks(disk(a, [], { members: [] }))), undefined);
  });
});

describe('the error for a blocked cluster', () => {
  it('names the node, the host and the command for Mnesia', () => {
    const { what, next = '' } = blockedError({
      lost: [a],
      host: 'hb',
      node: b,
      store: 'mnesia',
      waits: new Map([[b, [a]]]),
    });
    assert.match(what, /without rabbit@a/);
    assert.match(next, /forget-node\.ts .* -e node=rabbit@a -e offline=true/);
    assert.match(
      next,
      /as root on hb[\s\S]*runuser -u rabbitmq -- env HOME=\/var\/lib\/rabbitmq \/usr\/lib\/rabbitmq\/bin\/rabbitmqctl forget_cluster_node --offline rabbit@a/,
    );
  });

  it('does not suggest commands for Mnesia when the store is Khepri', () => {
    const { next = '' } = blockedError({ lost: [a, b], host: 'hc', node: c, store: 'khepri' });
    assert.match(next, /force_standalone_khepri_boot/);
    assert.doesNotMatch(next, /--offline|offline=true|force_boot$/m);
  });
});

describe("the cluster data on a node's disk", () => {
  it('is parsed for a stopped node', () => {
    const stdout = `node=rabbit@a
unit=inactive
members={['rabbit@a','rabbit@b-1','rabbit@c'],['rabbit@a','rabbit@c']}.
last_seen=['rabbit@a','rabbit@b-1'].
forced=yes`;
    assert.deepEqual(parseEvidence({ code: 0, stdout, stderr: '' }), {
      node: 'rabbit@a',
      unit: 'inactive',
      running: false,
      members: ['rabbit@a', 'rabbit@b-1', 'rabbit@c'],
      disc: ['rabbit@a', 'rabbit@c'],
      lastSeen: ['rabbit@a', 'rabbit@b-1'],
      store: 'mnesia',
      forced: true,
    });
  });

  it('is refused for a broker that runs and does not answer, unless it starts or stops', () => {
    const check = (unit: string) => {
      const stdout = `node=rabbit@a\nunit=${unit}\nTSPLAY-SILENT `;
      refuseSilent(new Map([['a', parseEvidence({ code: 0, stdout, stderr: '' })]]));
    };
    // One that was started by hand has an inactive unit.
    for (const unit of ['active', 'inactive', 'failed'])
      assert.throws(() => check(unit), /rabbit@a runs, but does not answer/);
    for (const unit of ['activating', 'deactivating']) assert.doesNotThrow(() => check(unit));
  });

  it('leaves out nodes that were forgotten while the node was down', () => {
    const stdout = `node=rabbit@b
members={[rabbit@a,rabbit@b],[rabbit@a,rabbit@b]}.
last_seen=[rabbit@a,rabbit@b].
forgotten=rabbit@a`;
    const { members: left, disc, lastSeen } = parseEvidence({ code: 0, stdout, stderr: '' });
    assert.deepEqual([left, disc, lastSeen], [['rabbit@b'], ['rabbit@b'], ['rabbit@b']]);
  });

  it('is that of Khepri, as RabbitMQ 4.3.6 has it, for a running and for a stopped node', () => {
    const names = ['rabbit@hadoop001', 'rabbit@hadoop002', 'rabbit@hadoop003'];
    const running = `node=rabbit@hadoop001
unit=active
store=khepri
${packed({ members: names, connected: ['rabbit@hadoop001', 'rabbit@hadoop003'] }).stdout}`;
    const stopped = `node=rabbit@hadoop001
unit=inactive
store=khepri
members={[${names.join()}],[${names.join()}],{1,56}}`;
    const common = {
      node: 'rabbit@hadoop001',
      members: names,
      disc: names,
      lastSeen: [],
      store: 'khepri',
      forced: false,
    };
    assert.deepEqual(parseEvidence({ code: 0, stdout: running, stderr: '' }), {
      ...common,
      unit: 'active',
      running: true,
      connected: ['rabbit@hadoop001', 'rabbit@hadoop003'],
    });
    assert.deepEqual(parseEvidence({ code: 0, stdout: stopped, stderr: '' }), {
      ...common,
      unit: 'inactive',
      running: false,
      changed: [1, 56],
    });
  });
});
