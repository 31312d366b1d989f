import assert from 'node:assert/strict';
import { reasonsAgainst, transientQueueWarnings } from '../../../../roles/operations/rabbit-leave/reasons.ts';
import { appStopped } from '../../domain/rabbitmq/nodes.ts';
import { a, b, c, health, queue } from '../../domain/rabbitmq/views.ts';
import { dead, leavingNode, stopped } from './leavers.ts';

const both = [health(), health({ node: b })];
/** The reasons why the running third node can't leave, with these changes to the cluster's state. */
const against = (over: Parameters<typeof health>[0], lose: readonly string[] = []) =>
  reasonsAgainst([health(over), health({ node: b, ...over })], leavingNode(), lose);

describe('the warning about non-durable queues', () => {
  it('names only the queues that the removal deletes with their messages', () => {
    const lost = queue({ name: 'lost', type: 'classic', durable: false, members: [c] });
    const others = [{ exclusive: true }, { durable: true }, { members: [a] }, { members: [c, a] }];
    const queues = [lost, ...others.map((over) => ({ ...lost, name: 'other', ...over }))];
    assert.match(transientQueueWarnings(health({ queues }), leavingNode()).join(), /their messages: lost$/);
  });
});

describe('the reasons why a node can’t leave', () => {
  it('are none in a healthy cluster, whether the node runs or not', () => {
    assert.deepEqual(against({ queues: [queue(), queue({ type: 'classic' })] }), []);
    const without = { up: [a, b], queues: [queue({ online: [a, b] })] };
    for (const gone of [dead, stopped]) assert.deepEqual(reasonsAgainst([health(without)], gone), []);
  });

  it('are none if the nodes list their members in another order', () =>
    assert.deepEqual(reasonsAgainst([health(), health({ node: b, members: [c, b, a] })], leavingNode()), []));

  it('are none if it has left already, whatever other problems there are', () => {
    const left = leavingNode({ member: false, up: false });
    assert.deepEqual(reasonsAgainst([health({ alarms: [{ what: 'disk', node: a }] })], left), []);
    assert.deepEqual(reasonsAgainst(both, leavingNode({ node: undefined, member: false })), []);
  });

  it('include nodes that don’t answer, or have different members', () => {
    assert.deepEqual(reasonsAgainst([], leavingNode()), ['none of the remaining brokers answers']);
    const different = reasonsAgainst(
      [health(), health({ node: b, members: [b] })],
      leavingNode({ member: false }),
    );
    assert.equal(different.length, 1);
    assert.match(different[0] ?? '', /rabbit@a has rabbit@a, rabbit@b, rabbit@c, and rabbit@b has rabbit@b/);
  });

  it('include a network partition, an alarm, and another node that is down or in maintenance mode', () => {
    assert.match(against({ partitions: [b] }).join(), /network partition/);
    assert.match(against({ alarms: [{ what: 'memory', node: b }] }).join(), /rabbit@b has an alarm: memory/);
    assert.match(against({ up: [a, c] }).join(), /rabbit@b is down/);
    assert.match(against({ draining: [b] }).join(), /rabbit@b is in maintenance mode/);
    assert.deepEqual(
      against({ draining: [c] }),
      [],
      'a killed run may leave the node itself in maintenance mode',
    );
  });

  it('include the loss of a majority', () => {
    const two = { members: [a, c], up: [a, c] };
    assert.match(reasonsAgainst([health(two)], leavingNode()).join(), /only 1 of 2 nodes/);
    assert.match(against({ queues: [queue({ online: [a, c] })] }).join(), /1 of 3 members left, and needs 2/);
    assert.match(against({ queues: [queue({ members: [c], online: [c] })] }).join(), /0 of 1 members/);
  });

  it('include a mirrored queue whose other mirrors are not synchronised', () => {
    assert.match(
      against({ queues: [queue({ type: 'classic', leader: c, online: [c] })] }).join(),
      /classic queue q would have no synchronised mirror left/,
    );
  });

  it('include the only copy of a durable queue, unless it may be lost', () => {
    const alone = queue({
      type: 'classic',
      name: 'orders',
      vhost: 'v',
      leader: c,
      members: [c],
      online: [c],
    });
    const [reason = ''] = against({ queues: [alone] });
    assert.match(reason, /the only copy of classic queue orders \(vhost v\) is on rabbit@c/);
    assert.ok(reason.endsWith(`-e '{"lose":["orders (vhost v)"]}'`), 'ends with the option to type');
    assert.deepEqual(against({ queues: [alone] }, ['orders (vhost v)']), []);
    const down = health({ up: [a, b], queues: [{ ...alone, online: [] }] });
    assert.equal(reasonsAgainst([down], dead).length, 1);
    assert.deepEqual(against({ queues: [{ ...alone, durable: false }] }), []);
    assert.deepEqual(against({ queues: [{ ...alone, exclusive: true }] }), []);
  });

  it('include queues that can’t be listed', () => {
    assert.match(against({ queues: null }).join(), /could not be listed/);
  });

  it('include the last disc node', () => {
    assert.match(against({ ram: [a, b] }).join(), /last disc node/);
  });

  it('include a running node whose host does not answer', () => {
    assert.match(reasonsAgainst(both, leavingNode({ snapshot: undefined })).join(), /c can't be reached/);
    assert.match(
      reasonsAgainst(both, leavingNode({ snapshot: stopped.snapshot })).join(),
      /does not answer on c: check that its Erlang cookie/,
    );
    assert.deepEqual(
      reasonsAgainst(both, leavingNode({ snapshot: appStopped('c', [a, b, c]) })),
      [],
      'it is stopping',
    );
  });

  it('allow one of several lost nodes to leave while there is a majority', () => {
    const five = { members: [a, b, 'd', 'e', c], up: [a, b, 'd'] };
    assert.deepEqual(reasonsAgainst([health(five)], dead), []);
    assert.match(reasonsAgainst([health({ ...five, up: [a, b] })], dead).join(), /no majority/);
  });
});
