import assert from 'node:assert/strict';
import { ownedPolicies } from '../../../roles/domain/migration/progress/owned-policies.ts';
import type { Live } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { asMigrated, compile, copyOf } from '../../../roles/ha-policy/definition.ts';
import { policiesAfterMigration, relaxChecks } from '../../../roles/ha-policy/migrated.ts';
import { context, down, known, live, running } from '../domain/rabbitmq/nodes.ts';
import { given } from './given.ts';

const version = '3.13.7';
const mirrors = compile(given(), 1, version).policy;

describe('the policy after a migration', () => {
  const kind = (state: Partial<Live>, vhost?: string) =>
    compile(asMigrated(given(), live('a', state), vhost), 3, version).kind;

  it('is for quorum queues only in migrated virtual hosts, and in new ones', () => {
    const policies = [copyOf(mirrors, 'shop')];
    assert.deepEqual(
      [kind({}), kind({ migrated: ['shop'] }), kind({ migrated: ['/'] })],
      ['mirrors', 'mirrors', 'quorum'],
    );
    assert.equal(kind({ migrated: ['/'], policies }, 'shop'), 'mirrors');
    assert.equal(kind({ migrated: ['shop'], policies }, 'shop'), 'quorum');
    assert.equal(kind({ migrated: ['/'], policies }, 'new'), 'quorum');
  });

  it('loses what is only for classic queues', () => {
    const vars = given({
      ha_policy_apply_to: 'classic_queues',
      ha_policy_definition: {
        'ha-promote-on-failure': 'always',
        'queue-mode': 'lazy',
        'dead-letter-exchange': 'dead',
      },
    });
    const { applyTo, definition } = compile(
      asMigrated(vars, live('a', { migrated: ['/'] })),
      3,
      version,
    ).policy;
    assert.deepEqual(
      [applyTo, Object.keys(definition)],
      [
        'quorum_queues',
        [
          'queue-leader-locator',
          'target-group-size',
          'dead-letter-strategy',
          'overflow',
          'dead-letter-exchange',
        ],
      ],
    );
  });

  it('gives each broker of a migrated cluster relaxed checks', async () => {
    const host = { ...known('a', 'a'), vars: given() };
    const tasks = async (a: ReturnType<typeof down>) =>
      (await relaxChecks(context([host], { a }).context))(host).length;
    assert.deepEqual(
      [await tasks(running('a', { migrated: ['/'] })), await tasks(running('a')), await tasks(down('a'))],
      [1, 0, 0],
    );
  });

  async function owned(state: Partial<Live>, vars = {}) {
    const a = running('a', { version, vhosts: ['/', 'shop', 'other'], ...state });
    const { context: made } = context([{ ...known('a', 'a', vars), vars: {} }], { a });
    await policiesAfterMigration().steps[0]?.(made);
    return (await made.received(ownedPolicies)).map(
      ({ vhost, name, applyTo }) => `${vhost} ${name} ${applyTo}`,
    );
  }

  it('is announced to the migration where the role has set it', async () => {
    const policies = [mirrors, copyOf(mirrors, 'shop')];
    assert.deepEqual(await owned({ policies }), [
      '/ ha-all quorum_queues',
      'shop ha-all-fallback quorum_queues',
    ]);
    assert.deepEqual(await owned({ policies: [{ ...mirrors, pattern: '^own' }] }), []);
    assert.deepEqual(await owned({ policies }, { ha_policy_mode: 'keep' }), []);
    assert.deepEqual(await owned({ policies, version: null }), []);
  });
});
