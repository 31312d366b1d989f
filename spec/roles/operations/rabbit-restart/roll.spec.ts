import assert from 'node:assert/strict';
import { action, type Gate, type HostFacts, type Play, sh } from '../../../../lib/index.ts';
import { rabbitRestart, rollOver } from '../../../../roles/operations/rabbit-restart/index.ts';
import { knownHost } from '../../../known-host.ts';

const gate: Gate = { name: 'the upgrade is possible', check: () => [] };
const task = action({ title: 'fetch', run: sh`:` });

/** The tasks of a play's `undo` for a broker, each with its host. */
function undone({ undo }: Play) {
  assert.ok(typeof undo === 'function');
  const tasks = undo({ ...knownHost('b1'), vars: {}, facts: {} as HostFacts });
  return tasks.map(({ type, options }) => `${type} on ${options.on ?? 'b1'}`);
}

describe('the playbook of a rolling restart', () => {
  const groups = new Map([['proxies', ['p1', 'p2']]]);
  const { lock, plays } = rollOver(
    { groups },
    { first: { tasks: [task] }, gates: [gate], roles: [rabbitRestart()], last: { tasks: [task] } },
  );
  const [first, roll, last] = plays;

  it('takes the lock, and cleans up after an interrupted run first', () => {
    assert.deepEqual(lock, { name: 'rabbitmq', hosts: 'brokers' });
    assert.deepEqual(
      plays.map(({ hosts, become }) => [hosts, become]),
      [1, 2, 3].map(() => ['brokers', true]),
    );
    assert.deepEqual([first?.roles?.map(({ name }) => name), first?.tasks], [['rabbit-mend'], [task]]);
    assert.deepEqual(last?.tasks, [task]);
  });

  it('changes one broker at a time, and checks its own gates first', () => {
    assert.equal(roll?.serial, 1);
    assert.deepEqual(
      roll?.roles?.map(({ name }) => name),
      ['rabbit-restart'],
    );
    assert.equal(roll?.gates?.[0], gate);
    assert.ok((roll?.gates?.length ?? 0) > 1);
  });

  it('undoes its changes on the broker and on every proxy', () => {
    assert.ok(roll);
    assert.deepEqual(undone(roll), [
      'put-back on p1',
      'put-back on p2',
      'put-back on b1',
      'put-back-broker on b1',
      'put-back on b1',
      'put-back on b1',
    ]);
  });
});
