import assert from 'node:assert/strict';
import type { Health, QueueHealth } from '../../../../../roles/domain/rabbitmq/health/health.ts';
import {
  afterJoining,
  isTooSmall,
  missingMembers,
  targetSize,
} from '../../../../../roles/domain/rabbitmq/queues/placement.ts';
import { a, b, c, health, queue } from '../views.ts';

const [d, e] = ['rabbit@d', 'rabbit@e'];
const cluster = (nodes: readonly string[], queues: readonly QueueHealth[], over: Partial<Health> = {}) =>
  health({ members: nodes, up: nodes, queues, ...over });
const planned = (state: Health, only?: string) =>
  missingMembers(state, only).map(({ queue: { name }, node }) => `${name} on ${node}`);

describe('the number of members of a queue', () => {
  it('is its target, or 3, as far as there are nodes', () => {
    const sizes = (target: number | null) => [1, 2, 3, 4, 5].map((nodes) => targetSize({ target }, nodes));
    assert.deepEqual(sizes(null), [1, 1, 3, 3, 3]);
    assert.deepEqual(sizes(5), [1, 1, 3, 3, 5]);
    assert.deepEqual(sizes(4), [1, 1, 3, 4, 4], 'an even number only if somebody set it');
  });

  it('is too small only for quorum queues and streams', () => {
    const thin = { members: [a, b] };
    assert.ok(isTooSmall(queue(thin), 3));
    assert.ok(isTooSmall(queue({ ...thin, type: 'stream' }), 3));
    assert.ok(!isTooSmall(queue({ ...thin, type: 'classic' }), 3));
    assert.ok(!isTooSmall(queue(thin), 2));
  });
});

describe('the missing members of queues', () => {
  it('are none on a fourth node if the queues have their three members', () => {
    assert.deepEqual(planned(cluster([a, b, c, d], [queue(), queue({ type: 'stream', name: 'log' })])), []);
    assert.deepEqual(planned(cluster([a, b, c, d], [queue({ target: 3 })]), d), []);
  });

  it('are on the nodes with the fewest members', () => {
    const thin = queue({ name: 'thin', members: [a, b], online: [a, b] });
    assert.deepEqual(planned(cluster([a, b, c, d], [queue(), thin])), ['thin on rabbit@d']);
    assert.deepEqual(planned(cluster([a, b, c, d], [queue(), thin]), c), ['thin on rabbit@c']);
    const five = queue({ target: 5 });
    assert.deepEqual(planned(cluster([a, b, c, d, e], [five])), ['q on rabbit@d', 'q on rabbit@e']);
    assert.deepEqual(planned(cluster([a, b, c, d, e], [five]), d), ['q on rabbit@d']);
  });

  it('are not added to a queue without a leader or a majority, or to a node that is down or in maintenance mode', () => {
    const thin = { members: [a, b], online: [a, b] };
    assert.deepEqual(planned(cluster([a, b, c], [queue({ ...thin, leader: 'forgotten' })])), []);
    assert.deepEqual(planned(cluster([a, b, c], [queue({ ...thin, online: [a] })])), []);
    assert.deepEqual(planned(cluster([a, b, c], [queue(thin)], { up: [a, b] })), []);
    assert.deepEqual(planned(cluster([a, b, c], [queue(thin)], { draining: [c] })), []);
    assert.deepEqual(planned(health({ queues: null })), []);
  });

  it('are predicted for a node that lost its disk, and for one that joins', () => {
    const lost = cluster([a, b, c], [queue({ online: [a, b] })], { up: [a, b] });
    assert.deepEqual(planned(lost), [], 'it may come back with its data');
    assert.deepEqual(planned(afterJoining(lost, [c])), ['q on rabbit@c']);
    const two = cluster([a, b], [queue({ members: [a], online: [a] })]);
    assert.deepEqual(planned(afterJoining(two, [c])), ['q on rabbit@b', 'q on rabbit@c']);
    const running = cluster([a, b, c], [queue()]);
    assert.deepEqual(planned(afterJoining(running, [c])), [], 'it is a member already');
  });
});
