import assert from 'node:assert/strict';
import type { Snapshot } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { type MemberWant, member } from '../../../roles/rabbit-join/membership.ts';
import { answer, appStopped, down, running } from '../domain/rabbitmq/nodes.ts';

const [a, c] = ['rabbit@a', 'rabbit@c'];
const want: MemberWant = {
  founder: { node: a, members: [a] },
  nodeType: 'disc',
  allowDataLoss: false,
  harmlessUsers: ['guest', 'admin'],
  host: 'mq-c',
  started: false,
};
const knows = { founder: { node: a, members: [a, c] } };
const silent = { founder: { node: a, members: undefined } };

const assess = (node: Snapshot, changed: Partial<MemberWant> = {}) =>
  member({ ...want, ...changed }).assess(answer(node), []);
const changes = (node: Snapshot, changed: Partial<MemberWant> = {}) => assess(node, changed).changes;
/** The commands that are run, such as `stop_app`, `forget_cluster_node on rabbit@a` and `systemctl stop`. */
const commands = (node: Snapshot, changed: Partial<MemberWant> = {}) => {
  const script = assess(node, changed).apply().script.reveal();
  // Commands in an `echo` are not run.
  const done = script.replaceAll(/echo "[^"]*"/g, '');
  const found = done.matchAll(
    /rabbitmqctl -q ([a-z_]+)( --ram)?(?: '?--timeout=\d+'?)?(?: '?--node=([\w@]+))?|systemctl (stop|start)|mv "\$f"|(?<=\/dev\/tcp)/g,
  );
  return [...found].map(([whole, verb, ram, on]) =>
    verb ? `${verb}${ram ? ' ram' : ''}${on ? ` on ${on}` : ''}` : whole || 'reach',
  );
};
const member_ = { members: [a, c] };

describe('membership', () => {
  it('does not change for a member of the right type', () => {
    assert.deepEqual(changes(running('c', member_), knows), []);
    assert.deepEqual(changes(running('c', { ...member_, ram: [c] }), { ...knows, nodeType: 'ram' }), []);
    assert.deepEqual(changes(running('a')), []);
    assert.deepEqual(changes(running('a', { queues: 5, vhosts: ['/', 'v'] })), []);
  });

  it('is given to a broker without data', () => {
    assert.deepEqual(changes(running('c'), { nodeType: 'ram' }), [
      { what: 'membership', from: 'a standalone node without data', to: 'rabbit@a as ram' },
    ]);
    assert.deepEqual(changes(down('c', [], 0, false)).length, 1);
  });

  it('is refused to a broker with data, with the options', () => {
    assert.throws(
      () => changes(running('c', { queues: 2, vhosts: ['/', 'v'] })),
      /^Error: mq-c has data that joining would destroy \(a standalone node with 2 queues, 1 virtual host\); to choose the seed node: rabbit_seed: mq-c; .*; only if that data may be lost: -e '\{"rabbit_allow_data_loss": \["mq-c"\]\}'$/,
    );
    assert.throws(() => changes(down('c', [c], 4)), /mq-c has data/);
    const two = { founder: { node: a, members: [a, 'rabbit@b'] } };
    assert.throws(
      () => changes(running('c', { queues: 2 }), two),
      (error: Error) =>
        /remove that host from the group/.test(error.message) && !/rabbit_seed/.test(error.message),
    );
    assert.throws(
      () => changes(down('c', [a, c], 4)),
      /^Error: the cluster has forgotten the node of mq-c, which still has 4 queues or replicas/,
    );
  });

  it('destroys data only if the host is named', () => {
    const allowed = { allowDataLoss: true };
    assert.equal(changes(running('c', { queues: 2 }), allowed)[0]?.what, 'membership');
    assert.ok(commands(running('c', { queues: 2 }), allowed).includes('join_cluster'));
    assert.ok(commands(down('c', [a, c], 4), allowed).includes('mv "$f"'));
  });

  it('is predicted for a stopped broker, but refused if its data is still unknown', () => {
    for (const node of [down('c', [c]), appStopped('c')]) {
      assert.equal(changes(node)[0]?.what, 'membership');
      assert.throws(() => commands(node), /mq-c may have data /);
      assert.ok(commands(node, { allowDataLoss: true }).includes('join_cluster'));
    }
  });

  it('in another cluster is never changed', () => {
    assert.throws(
      () => changes(running('c', { members: [c, 'rabbit@x'] }), { allowDataLoss: true }),
      /rabbit@c is a member of another cluster \(a cluster with rabbit@x\).*run on this host.*rabbitmqctl reset/,
    );
  });

  it('needs only a start for a stopped member', () => {
    for (const node of [down('c', [a, c], 3), appStopped('c', [a, c], 3)]) {
      for (const founder of [knows, silent]) {
        assert.deepEqual(changes(node, founder), [
          { what: 'broker', from: 'a member that is not running', to: 'running' },
        ]);
        assert.deepEqual(commands(node, founder).slice(0, 3), [
          'start_app',
          'systemctl stop',
          'systemctl start',
        ]);
      }
    }
  });

  it('does not predict a start that an earlier task makes', () => {
    assert.deepEqual(changes(down('c', [a, c]), { ...knows, started: true }), []);
    assert.deepEqual(changes(down('a', [a, c]), { ...silent, started: true }), []);
    assert.deepEqual(changes(appStopped('c', [a, c]), { ...knows, started: true, nodeType: 'ram' }), [
      { what: 'node type', from: 'disc', to: 'ram' },
    ]);
    assert.equal(changes(down('c', [c]), { started: true })[0]?.what, 'membership');
  });

  it('does not stop a member to change its type while another one is down', () => {
    const members = [a, 'rabbit@b', c];
    const want = { ...knows, nodeType: 'ram' } as const;
    assert.equal(changes(running('c', { members, up: members }), want).length, 1);
    assert.throws(
      () => changes(running('c', { members, up: [a, c] }), want),
      /only 1 of 3 nodes would be left/,
    );
  });

  it('changes the node type, but never of the only disc node to ram', () => {
    assert.deepEqual(changes(running('c', member_), { ...knows, nodeType: 'ram' }), [
      { what: 'node type', from: 'disc', to: 'ram' },
    ]);
    assert.deepEqual(changes(running('c', { ...member_, ram: [c] }), knows), [
      { what: 'node type', from: 'ram', to: 'disc' },
    ]);
    assert.deepEqual(commands(running('c', member_), { ...knows, nodeType: 'ram' }).slice(0, 2), [
      'stop_app',
      'change_cluster_node_type',
    ]);
    assert.throws(() => changes(running('a'), { nodeType: 'ram' }), /a cluster needs a disc node first/);
    const founder = { node: a, members: [a, c] };
    assert.equal(changes(running('a', { members: [a, c] }), { founder, nodeType: 'ram' })[0]?.to, 'ram');
  });
});

describe('a join', () => {
  it('checks the ports before it stops anything', () => {
    const done = commands(running('c'));
    assert.ok(done.indexOf('reach') >= 0 && done.indexOf('reach') < done.indexOf('stop_app'));
  });

  it('resets the node from 3.11 on, and leaves this to join_cluster up to 3.10', () => {
    const resets = (version: string | null) => commands(running('c', { version })).includes('reset');
    assert.deepEqual(['3.8.9', '3.9.13', '3.10.8', '3.11.0', '3.12.1', '3.13.7', '4.0.5', null].map(resets), [
      false,
      false,
      false,
      true,
      true,
      true,
      true,
      true,
    ]);
  });

  it('uses the wanted node type', () => {
    assert.ok(commands(running('c'), { nodeType: 'ram' }).includes('join_cluster ram'));
    assert.ok(commands(running('c')).includes('join_cluster'));
  });

  it('makes the cluster forget the old member after a node lost its disk', () => {
    const done = commands(running('c'), knows);
    const forget = done.indexOf('forget_cluster_node on rabbit@a');
    assert.ok(done.indexOf('stop_app') < forget && forget < done.indexOf('join_cluster'), done.join());
    assert.ok(!commands(running('c')).join().includes('forget'));
  });

  it('moves the data of a forgotten node aside while its unit is stopped', () => {
    const done = commands(down('c', [a, c]));
    const aside = done.indexOf('mv "$f"');
    assert.ok(done.indexOf('systemctl stop') < aside && aside < done.indexOf('join_cluster'), done.join());
    assert.ok(!commands(running('c')).includes('mv "$f"'));
  });

  it('waits for a founding node that is still starting', () => {
    assert.ok(commands(running('c'), silent).includes('await_startup on rabbit@a'));
    assert.ok(!commands(running('c')).join().includes('await_startup on'));
  });
});
