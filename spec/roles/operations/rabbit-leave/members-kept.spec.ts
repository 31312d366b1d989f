import assert from 'node:assert/strict';
import type { Health } from '../../../../roles/domain/rabbitmq/health/health.ts';
import { membersReady } from '../../../../roles/domain/rabbitmq/queues/members-complete.ts';
import { membersKeptType, replacements } from '../../../../roles/operations/rabbit-leave/members-kept.ts';
import { packed } from '../../domain/rabbitmq/packed.ts';
import { a, b, c, health, queue } from '../../domain/rabbitmq/views.ts';

const [d, e] = ['rabbit@d', 'rabbit@e'];

/** Where queues get new members if c leaves a cluster of these nodes. */
const planned = (nodes: readonly string[], queues: Health['queues'], over: Partial<Health> = {}) =>
  replacements(health({ members: nodes, up: nodes, queues, ...over }), c).map(
    ({ queue: { name }, node }) => `${name} on ${node}`,
  );
const four = [a, b, c, d];
const five = [...four, e];

describe('the replacement for a leaving queue member', () => {
  it('is on a node without a member, for quorum queues and streams', () => {
    const queues = [queue(), queue({ name: 'log', type: 'stream' }), queue({ name: 'm', type: 'classic' })];
    assert.deepEqual(planned(four, queues), ['q on rabbit@d', 'log on rabbit@d']);
  });

  it('is not possible without another available node', () => {
    assert.deepEqual(planned([a, b, c], [queue()]), []);
    assert.deepEqual(planned(four, [queue()], { up: [a, b, c] }), []);
    assert.deepEqual(planned(four, [queue()], { draining: [d] }), []);
  });

  it('is not needed for a queue without a member on the node', () => {
    assert.deepEqual(planned(four, [queue({ members: [a, b, d] })]), []);
    assert.deepEqual(planned(four, null), []);
  });

  it('is not needed if the queue survives as many failures without it', () => {
    assert.deepEqual(planned(five, [queue({ members: four })]), []);
    assert.deepEqual(planned(five, [queue({ members: five })]), []);
  });

  it('depends on the target size and the number of nodes', () => {
    assert.deepEqual(planned(five, [queue({ target: 5 })]), ['q on rabbit@d']);
    assert.deepEqual(planned([...five, 'rabbit@f'], [queue({ target: 5 })]), [
      'q on rabbit@d',
      'q on rabbit@e',
      'q on rabbit@f',
    ]);
    assert.deepEqual(planned(five, [queue({ target: 1 })]), []);
  });

  it('is distributed over the nodes', () => {
    const queues = ['1', '2', '3'].map((name) => queue({ name }));
    assert.deepEqual(planned(five, queues), ['1 on rabbit@d', '2 on rabbit@e', '3 on rabbit@d']);
  });

  it('is added only once, also after a killed run', () => {
    const want = { node: c };
    const state = membersKeptType
      .fact(want)
      .parse(packed(health({ members: five, up: five, queues: [queue()] })));
    assert.deepEqual(membersKeptType.diff(state, want, []), [{ what: 'q', to: 'a member on rabbit@d' }]);
    assert.match(
      String(membersKeptType.apply(want, [], state)),
      /rabbitmq-queues -q add_member '?--vhost=\/'? q rabbit@d/,
    );
    const after = { ...state, queues: [queue({ members: four })] };
    assert.deepEqual(membersKeptType.diff(after, want, []), []);
    assert.throws(
      () => membersKeptType.fact(want).parse(packed(health({ queues: null }))),
      /could not be listed/,
    );
  });

  it('is awaited until it is in sync, except for mirrors', () => {
    const share = { vhost: '/', leader: a, member: true, waits: true };
    const waits = (type: string, ready: boolean) =>
      membersReady(d).assess(
        packed({ node: d, up: four, queues: [{ ...share, name: 'q', type, ready }] }),
        [],
      ).changes.length > 0;
    assert.deepEqual(
      [waits('quorum', false), waits('stream', false), waits('quorum', true), waits('mirrored', false)],
      [true, true, false, false],
    );
  });
});
