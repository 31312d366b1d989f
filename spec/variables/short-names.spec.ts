import assert from 'node:assert/strict';
import { definePlaybook, defineRole, parseInventory, prepare } from '../../lib/index.ts';

const text = { type: 'string' } as const;
const properties = {
  mq_seed: text,
  mq_all_users_absent: text,
  mq_all_users: text,
  mq_port: text,
  mq_tls_ports: text,
};
const role = defineRole({
  name: 'mq',
  prefix: 'mq_',
  vars: { type: 'object', properties },
  steps: [() => () => []],
});

describe('an unknown variable with the prefix of a role', () => {
  for (const [given, meant] of [
    ['mq_users', 'mq_all_users'],
    ['mq_ports', 'mq_port'],
  ])
    it(`suggests ${meant} for ${given}`, async () => {
      const inventory = parseInventory(`all: {hosts: {h: {${given}: a}}}`, 'hosts.yml');
      const playbook = definePlaybook({ plays: [{ name: 'p', hosts: 'all', roles: [role()] }] });
      await assert.rejects(prepare(playbook, { inventory }), { next: `did you mean "${meant}"?` });
    });
});
