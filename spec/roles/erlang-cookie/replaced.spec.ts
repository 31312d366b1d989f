import assert from 'node:assert/strict';
import type { Snapshot } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { forgetReplaced } from '../../../roles/erlang-cookie/replaced.ts';
import { down, running } from '../domain/rabbitmq/nodes.ts';
import { a, b, c } from '../domain/rabbitmq/views.ts';

const blank = down('c', [], 0, false);

function isForgotten(own: Snapshot, up: readonly string[] = [a, b], khepri = true): boolean {
  const member = running('a', { members: [a, b, c], up });
  const nodes = new Map(
    Object.entries({ a: { ...member, disk: { ...member.disk, ...(khepri && { khepri }) } }, c: own }),
  );
  return forgetReplaced('c', nodes).some(({ title }) => title === 'rabbit@c forgotten by the cluster');
}

describe('a member whose host was replaced', () => {
  it('is forgotten if the host has no data or runs a standalone broker', () => {
    assert.deepEqual([isForgotten(blank), isForgotten(running('c'))], [true, true]);
  });

  it('is kept if the disk has data, even without a list of members', () => {
    assert.deepEqual([isForgotten(down('c')), isForgotten(down('c', [a, b, c]))], [false, false]);
  });

  it('is kept while it runs in the cluster, without a majority, and on Mnesia', () => {
    assert.deepEqual(
      [isForgotten(blank, [a, b, c]), isForgotten(blank, [a]), isForgotten(blank, [a, b], false)],
      [false, false, false],
    );
  });
});
