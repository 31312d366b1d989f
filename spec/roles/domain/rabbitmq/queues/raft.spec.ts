import assert from 'node:assert/strict';
import type { Health } from '../../../../../roles/domain/rabbitmq/health/health.ts';
import { risksOfDrain, risksOfRestart } from '../../../../../roles/domain/rabbitmq/health/safety.ts';
import { membersRunning } from '../../../../../roles/domain/rabbitmq/queues/members-complete.ts';
import { missingMembers } from '../../../../../roles/domain/rabbitmq/queues/placement.ts';
import { packed } from '../packed.ts';
import { a, b, c, health, queue } from '../views.ts';

const coordinator = (members: readonly string[], online = members): Partial<Health> => ({
  groups: [{ type: 'coordinator', members, online }],
});

const repairs = (view: Partial<Health>): readonly string[] =>
  membersRunning({})
    .assess(packed(health(view)), [])
    .changes.map(({ what, from }) => `${what}: ${from}`);

describe('Raft groups', () => {
  for (const type of ['khepri', 'coordinator'] as const)
    it(`prevent a restart or drain that would cost the majority of the group ${type}`, () => {
      const view = health({ groups: [{ type, members: [a, b, c], online: [a, c] }] });
      for (const risks of [risksOfRestart, (own: typeof view) => risksOfDrain(own, own.node)]) {
        assert.match(risks(view).join(), /would have 1 of 3 members left, and needs 2; ts-play site/);
        assert.deepEqual(risks({ ...view, node: b }), []);
      }
    });

  it('are repaired where a member is stopped, missing or obsolete', () => {
    assert.deepEqual(
      repairs({ ...coordinator([a, b, 'rabbit@old'], [a, b]), queues: [queue({ online: [a, c] })] }),
      [
        'the stream coordinator on rabbit@old: obsolete',
        'the stream coordinator on rabbit@c: missing',
        'quorum queue q on rabbit@b: stopped',
      ],
    );
  });

  it('get no repair and no new member on a node that counts as up, but does not answer', () => {
    const degraded = { ...coordinator([a, b, c], [a, b]), queues: [queue({ online: [a, b] })] };
    assert.equal(repairs(degraded).length, 2);
    assert.deepEqual(repairs({ ...degraded, unresponsive: [c] }), []);
    const small = health({ queues: [queue({ members: [a], online: [a] })], unresponsive: [c] });
    assert.deepEqual(
      missingMembers(small).map(({ node }) => node),
      [b],
    );
  });

  it('are not repaired on a node that is down or drained, or without a majority', () => {
    const degraded = { ...coordinator([a, b, c], [a, b]), queues: [queue({ online: [a, b] })] };
    assert.deepEqual(repairs({ ...degraded, up: [a, b] }), []);
    assert.deepEqual(repairs({ ...degraded, draining: [c] }), []);
    assert.deepEqual(repairs(coordinator([a, b, c], [a])), []);
    assert.deepEqual(repairs(coordinator([a, b], [a])), []);
  });
});
