import assert from 'node:assert/strict';
import { defineOperation, defineRole, playSteps, type RoleUse } from '../../lib/index.ts';
import { parseInventory } from '../../lib/inventory/load.ts';
import { parseExtraVars } from '../../lib/inventory/vars/extra-vars.ts';
import { plan } from '../../lib/run/prepare/plan.ts';

const removedVars = { web_ssl: 'remove it: TLS is always on' };
const web = defineRole({ name: 'web', prefix: 'web_', defaults: { web_port: 80 }, removedVars });
const HOSTS = 'web: { hosts: { one: } }\n';
const REFUSAL = { kind: 'input', what: 'the variable web_ssl no longer exists', next: removedVars.web_ssl };

async function planned(use: RoleUse, inventory: string, extra: readonly string[] = []) {
  const plays = [{ name: 'web', hosts: 'web', roles: [use] }];
  return plan({ plays }, parseInventory(inventory, 'hosts.yml'), await parseExtraVars(extra, '/'), {});
}

describe('removedVars', () => {
  const places = {
    'a host of the play': 'web: { hosts: { one: { web_ssl: false } } }',
    'a host outside the play': `${HOSTS}db: { hosts: { two: { web_ssl: true } } }`,
    'the group all': `${HOSTS}all: { vars: { web_ssl: true } }`,
    'a group without hosts': `${HOSTS}spares: { vars: { web_ssl: true } }`,
  };
  for (const [place, inventory] of Object.entries(places))
    it(`refuses the variable on ${place}`, () => assert.rejects(planned(web(), inventory), REFUSAL));

  it('refuses the variable in -e and in the playbook', async () => {
    await assert.rejects(planned(web(), HOSTS, ['web_ssl=true']), REFUSAL);
    await assert.rejects(planned(web({ web_port: 1, ...{ web_ssl: true } }), HOSTS), REFUSAL);
  });

  it('is an option of operations and of playSteps', async () => {
    const params = { type: 'object', properties: {} } as const;
    const operation = defineOperation({ name: 'op', description: '', params, steps: () => [], removedVars });
    for (const use of [operation(), playSteps('steps', [], { removedVars })])
      await assert.rejects(planned(use, HOSTS, ['web_ssl=true']), REFUSAL);
  });

  it('leaves the variable to a playbook without the role', async () => {
    assert.equal((await planned(playSteps('steps', []), HOSTS, ['web_ssl=true'])).length, 1);
  });
});
