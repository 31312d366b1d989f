import assert from 'node:assert/strict';
import type { PlayError } from '../../../lib/index.ts';
import type { Snapshot } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { possiblePolicy } from '../../../roles/ha-policy/refuse.ts';
import { context, down, known, running } from '../domain/rabbitmq/nodes.ts';

async function check(vars: object, node: Snapshot) {
  const hosts = [{ ...known('a', 'a', vars), vars: {} }];
  const { context: made } = context(hosts, { a: node });
  return possiblePolicy.check({ ...made, moment: 'preflight', roles: [], next: hosts });
}

describe('the preflight of ha-policy', () => {
  const newer = { ha_policy_definition: { 'queue-version': '2' } };

  it('refuses a policy that the running brokers do not support, before anything is changed on any host', async () => {
    assert.deepEqual(possiblePolicy.at, ['preflight']);
    await assert.rejects(check(newer, running('a', { version: '3.9.1' })), (error: PlayError) =>
      /3\.9\.1 does not support the key queue-version/.test(error.what),
    );
    assert.deepEqual(await check(newer, running('a', { version: '3.10.8' })), []);
  });

  it('leaves it to the role when no broker runs, and checks nothing that is kept', async () => {
    assert.deepEqual(await check(newer, down('a')), []);
    assert.deepEqual(
      await check({ ...newer, ha_policy_mode: 'keep' }, running('a', { version: '3.9.1' })),
      [],
    );
  });
});
