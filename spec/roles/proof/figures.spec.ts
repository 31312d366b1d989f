import assert from 'node:assert/strict';
import { figuresOf, longestGap } from '../../../roles/proof/client/figures.ts';
import { type ClientEvent, type ClientSpec, messageText } from '../../../roles/proof/client/spec.ts';

const spec: Pick<ClientSpec, 'run' | 'queues' | 'publishers'> = {
  run: 'r1',
  publishers: 2,
  queues: [
    {
      kind: 'quorum',
      vhost: '/',
      name: 'q',
      type: 'quorum',
      persistent: true,
      control: false,
      consumed: true,
    },
    {
      kind: 'other',
      vhost: '/',
      name: 'o',
      type: 'classic',
      persistent: true,
      control: true,
      consumed: true,
    },
  ],
};

const sent = (at: number, who: string, number: number): ClientEvent => ['sent', at, who, number];
const confirm = (at: number, who: string, number: number): ClientEvent => ['confirm', at, who, number];
const deliver = (at: number, kind: string, who: string, number: number, run = 'r1'): ClientEvent => [
  'deliver',
  at,
  kind,
  messageText(run, who, number),
];

function quorum(events: readonly ClientEvent[], to = 10_000) {
  const [first] = figuresOf(spec, events, to).queues;
  assert.ok(first);
  return first;
}

describe("the clients' figures", () => {
  it('measure the delay from sending to the first delivery, without the wait of a retry', () => {
    const events = [
      sent(100, 'quorum/1', 1),
      sent(200, 'quorum/1', 2),
      deliver(4100, 'quorum', 'quorum/1', 1),
      deliver(4150, 'quorum', 'quorum/1', 2),
      deliver(9000, 'quorum', 'quorum/1', 1),
    ];
    assert.equal(quorum(events).delay, 4000);
    const queues = spec.queues.map((queue) => ({ ...queue, pattern: 'retry' as const }));
    assert.equal(figuresOf({ ...spec, queues }, events, 10_000).queues[0]?.delay, 3000);
  });

  it('list each wait of a publisher or of the consumers that is longer than a second', () => {
    const events = [
      ...[0, 1000, 4000].map((at, index) => confirm(at, 'quorum/1', index + 1)),
      ...[500, 1500, 2500, 3500].map((at, index) => confirm(at, 'quorum/2', index + 1)),
      ...[100, 2100].map((at, index) => deliver(at, 'quorum', 'quorum/1', index + 1)),
    ];
    assert.deepEqual(quorum(events, 4500).waits, [
      { from: 1000, to: 4000 },
      { from: 100, to: 2100 },
      { from: 2100, to: 4500 },
    ]);
    const queues = spec.queues.map((queue) => ({ ...queue, pattern: 'retry' as const }));
    assert.deepEqual(figuresOf({ ...spec, queues }, events, 4500).queues[0]?.waits, [
      { from: 1000, to: 4000 },
      { from: 2100, to: 3500 },
    ]);
  });

  it('count a message as lost when it was confirmed but never delivered', () => {
    const found = quorum([
      sent(1, 'quorum/1', 1),
      confirm(2, 'quorum/1', 1),
      sent(3, 'quorum/1', 2),
      confirm(4, 'quorum/1', 2),
      deliver(5, 'quorum', 'quorum/1', 2),
    ]);
    assert.deepEqual([found.confirmed, found.lost], [2, 1]);
    assert.deepEqual(found.lostExamples, ['r1 quorum/1 1']);
  });

  it('ignore the loss of a message that was never confirmed', () => {
    const found = quorum([
      sent(1, 'quorum/1', 1),
      sent(2, 'quorum/2', 1),
      deliver(5, 'quorum', 'quorum/2', 1),
    ]);
    assert.deepEqual([found.confirmed, found.lost, found.unconfirmed, found.unexpected], [0, 0, 1, 0]);
  });

  it('do not count a delivery from another queue', () => {
    const found = quorum([
      sent(1, 'quorum/1', 1),
      confirm(2, 'quorum/1', 1),
      deliver(3, 'other', 'quorum/1', 1),
    ]);
    assert.equal(found.lost, 1);
  });

  it('count messages that were delivered twice, and messages that were never sent', () => {
    const found = quorum([
      sent(1, 'quorum/1', 1),
      confirm(2, 'quorum/1', 1),
      deliver(3, 'quorum', 'quorum/1', 1),
      deliver(4, 'quorum', 'quorum/1', 1),
      deliver(5, 'quorum', 'quorum/1', 2),
      deliver(6, 'quorum', 'quorum/1', 1, 'an-earlier-run'),
      ['deliver', 7, 'quorum', 'something else'],
    ]);
    assert.deepEqual([found.duplicated, found.unexpected, found.lost], [1, 3, 0]);
  });

  it("include each publisher's longest time without a confirm, up to the end", () => {
    const found = quorum([
      confirm(1000, 'quorum/1', 1),
      confirm(1500, 'quorum/2', 1),
      confirm(2000, 'quorum/1', 2),
      confirm(9000, 'quorum/1', 3),
    ]);
    assert.deepEqual(found.outages, [
      { from: 2000, to: 9000 },
      { from: 1500, to: 10_000 },
    ]);
  });

  it('count confirms per bar, and include the longest time without an answer at the virtual address', () => {
    const found = figuresOf(
      spec,
      [
        confirm(1000, 'quorum/1', 1),
        confirm(1100, 'quorum/1', 2),
        ['front', 1200, true],
        ['front', 1400, false],
        confirm(2100, 'quorum/1', 3),
        ['front', 2400, true],
      ],
      2500,
    );
    assert.deepEqual(found.queues[0]?.bins, [2, 0, 1]);
    assert.deepEqual(found.frontGap, { from: 1200, to: 2400 });
  });

  it('find a gap at either end', () => {
    assert.deepEqual(longestGap([], { from: 5, to: 9 }), { from: 5, to: 9 });
    assert.deepEqual(longestGap([2, 3], { from: 0, to: 4 }), { from: 0, to: 2 });
  });
});
