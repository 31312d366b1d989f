import assert from 'node:assert/strict';
import { secret, type Task } from '../../../lib/index.ts';
import { clusterName } from '../../../roles/rabbit-join/cluster-name.ts';
import { member } from '../../../roles/rabbit-join/membership.ts';
import { brokerUser } from '../../../roles/rabbit-join/user.ts';
import { statesOf } from '../../resources.ts';

describe('the resources of the tasks of rabbit-join', () => {
  const hasConflict = (one: Task, other: Task) =>
    Object.entries(statesOf(one)).some(
      ([key, value]) => key in statesOf(other) && statesOf(other)[key] !== value,
    );
  const joining = (node: string, nodeType: 'disc' | 'ram') =>
    member({
      founder: { node, members: [] },
      nodeType,
      allowDataLoss: false,
      harmlessUsers: [],
      host: 'x',
      started: false,
    });
  const present = brokerUser({ name: 'admin', password: secret('x') });

  it('conflict if two tasks would undo each other', () => {
    assert.ok(hasConflict(joining('rabbit@a', 'disc'), joining('rabbit@b', 'disc')));
    assert.ok(hasConflict(joining('rabbit@a', 'disc'), joining('rabbit@a', 'ram')));
    assert.ok(hasConflict(clusterName({ name: 'one' }), clusterName({ name: 'two' })));
    assert.ok(hasConflict(present, brokerUser({ name: 'admin', state: 'absent' })));
  });

  it('do not conflict for another user, or for an explicit default', () => {
    assert.ok(!hasConflict(present, brokerUser({ name: 'guest', state: 'absent' })));
    assert.ok(!hasConflict(present, brokerUser({ name: 'admin', password: secret('x'), state: 'present' })));
  });
});
