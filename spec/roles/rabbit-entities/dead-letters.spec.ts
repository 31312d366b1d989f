import assert from 'node:assert/strict';
import type { Policy } from '../../../roles/domain/rabbitmq/facts/snapshot.ts';
import { entitiesSettings, type Vars } from '../../../roles/domain/settings/rabbitmq/entities.ts';
import { varsOf } from '../../../roles/domain/vars-of.ts';
import { withConfirmedDeadLetters } from '../../../roles/rabbit-entities/dead-letters.ts';
import { known } from '../domain/rabbitmq/nodes.ts';

const RETRY = { vhost: '/', name: 'retry', pattern: '^r', priority: 5, definition: { 'message-ttl': 9 } };

function outcome(listed: readonly object[], existing: readonly Partial<Policy>[] = []) {
  const vars = varsOf<Vars>(
    known('a', 'a', { rabbit_entities_policies: listed.map((each) => ({ ...RETRY, ...each })) }),
    entitiesSettings,
  );
  const warnings: string[] = [];
  const policies = existing.map((each) => ({ ...RETRY, applyTo: 'queues', ...each }));
  const result = withConfirmedDeadLetters({ warn: (text) => void warnings.push(text) }, vars, {
    version: '4.3.6',
    policies,
  });
  return [
    ...result.rabbit_entities_policies.map(
      ({ name, priority, definition }) => `${name} ${priority}: ${Object.values(definition)}`,
    ),
    ...result.rabbit_entities_policies_absent.map(({ name }) => `${name} absent`),
    ...warnings,
  ];
}

describe('at-least-once dead-lettering in rabbit_entities_policies', () => {
  const companion = { name: 'retry-dead-letters', priority: 6 };

  it('extends a policy for quorum queues', () =>
    assert.deepEqual(outcome([{ apply_to: 'quorum_queues' }]), ['retry 5: 9,at-least-once,reject-publish']));

  it('adds a companion to a policy that classic queues need too, and keeps the order of priorities', () =>
    assert.deepEqual(outcome([{}, { name: 'next', priority: 6 }], [companion]), [
      'retry-dead-letters 6: 9,at-least-once,reject-publish',
      'retry 5: 9',
      'next-dead-letters 7: 9,at-least-once,reject-publish',
      'next 6: 9',
    ]));

  it('warns instead of tying with another policy', () => {
    const rival = { name: 'rival', priority: 6, definition: { 'max-length': 1 } };
    for (const lines of [outcome([{}], [rival]), outcome([{}, rival])])
      assert.match(lines.join(), /^retry 5: 9,.*needs the priority 6, which rival has/);
  });

  it('removes the companion of a policy that no longer qualifies', () => {
    for (const change of [
      { apply_to: 'exchanges' },
      { definition: { 'max-length': 9 } },
      { definition: { 'max-age': 9 } },
    ])
      assert.deepEqual(outcome([change], [companion]), ['retry 5: 9', 'retry-dead-letters absent']);
  });
});
