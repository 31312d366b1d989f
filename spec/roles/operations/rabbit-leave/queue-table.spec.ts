import assert from 'node:assert/strict';
import { queueTitle } from '../../../../roles/domain/rabbitmq/health/health.ts';
import { tableRows, tableText } from '../../../../roles/operations/rabbit-leave/queue-table.ts';
import { a, b, c, queue } from '../../domain/rabbitmq/views.ts';

const queues = (...list: readonly ReturnType<typeof queue>[]) =>
  new Map(list.map((each) => [queueTitle(each), each]));

describe('the table of queues before and after', () => {
  it('shows the leader and the replicas of every queue', () => {
    const rows = tableRows(
      queues(queue({ leader: c, online: [b, c] }), queue({ name: 'gone', members: [c], leader: c })),
      queues(queue({ members: [a, b], online: [a, b] }), queue({ name: 'new', leader: null })),
    );
    assert.deepEqual(
      rows.map(({ queue: title, before, after }) => [title, before, after]),
      [
        ['gone', 'c', 'absent'],
        ['new', 'absent', 'no leader: a b c'],
        ['q', 'c: (a) b', 'a: b'],
      ],
    );
  });

  it('has columns, and the number of unchanged queues', () => {
    const rows = [{ queue: 'orders', type: 'quorum', before: 'c: a b', after: 'a: b' }];
    assert.equal(
      tableText(rows, 2),
      'queue   type    before  after\norders  quorum  c: a b  a: b\n2 more are unchanged',
    );
  });
});
