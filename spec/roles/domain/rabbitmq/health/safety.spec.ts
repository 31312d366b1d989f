import assert from 'node:assert/strict';
import {
  clusterProblems,
  lossOf,
  pausedBy,
  risksOfRestart,
} from '../../../../../roles/domain/rabbitmq/health/safety.ts';
import { a, b, c, health, queue } from '../views.ts';

const d = 'rabbit@d';

describe('the risks of a restart', () => {
  it('include a quorum queue that would lose its majority', () =>
    assert.match(
      risksOfRestart(health({ queues: [queue({ online: [a, b] })] })).join(),
      /1 of 3 members left/,
    ));

  it('include queues that could not be listed, also with one node', () =>
    assert.match(
      risksOfRestart(health({ members: [a], up: [a], queues: null })).join(),
      /could not be listed/,
    ));

  it('are those of a rolling restart', () => {
    assert.deepEqual(risksOfRestart(health({ queues: [queue()] })), []);
    assert.deepEqual(risksOfRestart(undefined), ['the broker does not answer']);
    assert.equal(risksOfRestart(health({ up: [a, b] })).length, 2);
  });

  it('do not include majorities for one or two nodes, which could never restart then', () => {
    assert.deepEqual(
      risksOfRestart(health({ members: [a], up: [a], queues: [queue({ members: [a], online: [a] })] })),
      [],
    );
    const two = { members: [a, b], up: [a, b] };
    const mirrored = queue({ type: 'classic', members: [a, b], online: [a] });
    assert.deepEqual(
      risksOfRestart(health({ ...two, queues: [queue({ members: [a, b], online: [a, b] })] })),
      [],
    );
    assert.equal(risksOfRestart(health({ ...two, queues: [mirrored] })).length, 1);
    assert.equal(risksOfRestart(health({ ...two, up: [a] })).length, 2);
  });
});

describe('the reasons not to continue', () => {
  it('are none in a healthy cluster', () => {
    assert.deepEqual(clusterProblems([health()]), []);
    assert.deepEqual(lossOf(health({ queues: [queue()] }), [b]), []);
  });

  it('include a missing answer, a partition, a node that is down and an alarm', () => {
    assert.deepEqual(clusterProblems([]), ['no broker answers']);
    assert.deepEqual(clusterProblems([health({ partitions: [b] })]), [
      `${a} is cut off from ${b}: a network partition`,
    ]);
    assert.deepEqual(clusterProblems([health({ up: [a, c] })]), [`${b} is down`]);
    assert.deepEqual(clusterProblems([health({ up: [a, c] })], [b]), []);
    assert.deepEqual(clusterProblems([health({ alarms: [{ what: 'disk', node: c }] })]), [
      `${c} has an alarm: disk`,
    ]);
    assert.deepEqual(
      clusterProblems([health(), health({ node: b, partitions: [a] })]).length,
      1,
      'every view counts',
    );
  });

  it("include the loss of the cluster's majority", () => {
    assert.deepEqual(lossOf(health({ up: [a, b] }), [b]), ['only 1 of 3 nodes would be left: no majority']);
    assert.equal(lossOf(health({ members: [a, b], up: [a, b] }), [b]).length, 1);
    assert.deepEqual(lossOf(health({ members: [a, b, c, d], up: [a, b, c, d] }), [d]), []);
  });

  it("include the loss of a queue's quorum, whichever node leads it", () => {
    const thin = queue({ online: [a, b] });
    assert.deepEqual(lossOf(health({ queues: [thin] }), [b]), [
      'quorum queue q would have 1 of 3 members left, and needs 2',
    ]);
    assert.deepEqual(lossOf(health({ queues: [thin] }), [c]), [], 'the node is already down');
    assert.equal(lossOf(health({ queues: [queue({ type: 'stream', online: [a, b] })] }), [a]).length, 1);
    assert.equal(
      lossOf(health({ queues: [queue({ members: [b], online: [b] })] }), [b]).length,
      1,
      'a quorum of one',
    );
  });

  it('include the fix for a queue with fewer members than it should have', () => {
    const two = queue({ members: [a, b], online: [a, b], target: 3 });
    assert.deepEqual(lossOf(health({ queues: [two] }), [a]), [
      'quorum queue q would have 1 of 2 members left, and needs 2; it should have 3 members: ts-play site.ts adds them',
    ]);
  });

  it('include the loss of the last synchronised mirror, but not of an unmirrored queue, which comes back with its node', () => {
    const mirrored = queue({ type: 'classic', members: [a, b], online: [a] });
    assert.deepEqual(lossOf(health({ queues: [mirrored] }), [a]), [
      'classic queue q would have no synchronised mirror left',
    ]);
    assert.deepEqual(lossOf(health({ queues: [mirrored] }), [b]), []);
    const alone = queue({ type: 'classic', members: [a], online: [a] });
    assert.deepEqual(lossOf(health({ queues: [alone] }), [a]), []);
    assert.deepEqual(pausedBy(health({ queues: [alone] }), [a]), [alone]);
    assert.deepEqual(pausedBy(health({ queues: [{ ...alone, exclusive: true }] }), [a]), []);
  });

  it('include queues that cannot be listed', () => {
    assert.deepEqual(lossOf(health({ queues: null }), [a]), ['the queues could not be listed']);
  });
});
