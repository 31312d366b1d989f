import assert from 'node:assert/strict';
import type { Snapshot } from '../../../../roles/domain/rabbitmq/node/snapshot.ts';
import { noPartition } from '../../../../roles/operations/rabbit-stop/index.ts';
import { stopOrder } from '../../../../roles/operations/rabbit-stop/order.ts';
import { context, down, known, running } from '../../domain/rabbitmq/nodes.ts';
import { a, b, c } from '../../domain/rabbitmq/views.ts';

const nodes = ['a', 'b', 'c'].map((host) => ({ host, node: `rabbit@${host}` }));

describe('the stop order of a cluster', () => {
  it('ends with the first host', () => {
    assert.deepEqual(
      stopOrder(nodes, []).map(({ host }) => host),
      ['c', 'b', 'a'],
    );
  });

  it('starts with the ram nodes', () => {
    assert.deepEqual(
      stopOrder(nodes, ['rabbit@a']).map(({ host }) => host),
      ['a', 'c', 'b'],
    );
    assert.deepEqual(
      stopOrder(nodes, ['rabbit@b']).map(({ host }) => host),
      ['b', 'c', 'a'],
    );
  });
});

describe('a network partition', () => {
  const members = [a, b, c];
  const reasons = async (answers: Readonly<Record<string, Snapshot>>) => {
    const hosts = nodes.map(({ host }) => ({ ...known(host, host), vars: {} }));
    const all = {
      a: running('a', { members }),
      b: running('b', { members }),
      c: running('c', { members }),
      ...answers,
    };
    return noPartition.check({ ...context(hosts, all).context, moment: 'before', next: hosts, roles: [] });
  };

  it('is found if a node reports it', async () => {
    const found = await reasons({ c: running('c', { members, partitions: [a, b] }) });
    assert.match(
      found.join('\n'),
      /^the broker of c is on the stale side of a network partition.*\n.*--force$/,
    );
  });

  it('is found if running nodes don’t see each other', async () => {
    const found = await reasons({ a: running('a', { members, up: [a, b] }) });
    assert.match(found.join(), /the broker of c is on the stale side of a network partition/);
  });

  it('is not reported for a stopped node', async () => {
    const up = { members, up: [a, b] };
    assert.deepEqual(await reasons({ a: running('a', up), b: running('b', up), c: down('c', members) }), []);
  });
});
