import assert from 'node:assert/strict';
import type { Live } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { entitiesSettings, type Vars } from '../../../roles/domain/settings/rabbitmq/entities.ts';
import { varsOf } from '../../../roles/domain/vars-of.ts';
import { undeclaredPolicies, withMirroring } from '../../../roles/rabbit-entities/mirroring.ts';
import { context, known, live } from '../domain/rabbitmq/nodes.ts';

const LIMIT = { 'max-length': 5 };
const MIRRORS = { 'ha-mode': 'exactly', 'ha-params': 2 };

function hostWith(entry: object) {
  const policy = { name: 'limit', pattern: '^', definition: LIMIT, ...entry };
  const host = known('a', '192.0.2.11', { rabbit_entities_policies: [policy] });
  return { ...host, vars: varsOf<Vars>(host, entitiesSettings) };
}

async function definitionOf(
  entry: object,
  replication: Readonly<Record<string, unknown>>,
  state: Partial<Live> = {},
) {
  const main = {
    vhost: '/',
    name: 'ha-all',
    pattern: '^',
    priority: 0,
    applyTo: 'all',
    definition: replication,
  };
  const vars = await withMirroring(
    context([], {}).context,
    hostWith(entry),
    live('a', { policies: [main], ...state }),
  );
  return vars.rabbit_entities_policies[0]?.definition;
}

describe('mirror in a policy of the inventory', () => {
  it('adds only the mirroring keys of the replication policy', async () =>
    assert.deepEqual(await definitionOf({ mirror: true }, { ...MIRRORS, 'message-ttl': 1 }), {
      ...MIRRORS,
      ...LIMIT,
    }));

  it('adds nothing unless it is true and the virtual host has mirrors', async () => {
    for (const entry of [{}, { mirror: false }, { mirror: true, apply_to: 'quorum_queues' }])
      assert.deepEqual(await definitionOf(entry, MIRRORS), LIMIT);
    assert.deepEqual(await definitionOf({ mirror: true }, { 'target-group-size': 3 }), LIMIT);
    assert.deepEqual(await definitionOf({ mirror: true }, MIRRORS, { migrated: ['/'] }), LIMIT);
  });

  it('declares the intent, as does ha-mode', () =>
    assert.deepEqual(
      [{}, { mirror: false }, { definition: MIRRORS }].map(
        (entry) => undeclaredPolicies(hostWith(entry).vars).length,
      ),
      [1, 0, 0],
    ));
});
