import assert from 'node:assert/strict';
import { defineRole } from '../../lib/index.ts';
import { parseInventory } from '../../lib/inventory/load.ts';
import { noExtraVars } from '../../lib/inventory/vars/extra-vars.ts';
import { plan } from '../../lib/run/prepare/plan.ts';

describe('a value from an inventory in INI', () => {
  const role = defineRole({
    name: 'app',
    description: 'an application',
    prefix: 'app_',
    vars: {
      type: 'object',
      additionalProperties: false,
      properties: {
        version: { type: 'string', description: 'A version.' },
        enabled: { type: 'boolean', description: 'Whether it is enabled.' },
        port: { type: 'integer', description: 'A port.' },
        names: { type: 'array', items: { type: 'string' }, description: 'Names.' },
      },
    },
    steps: [],
  });
  const varsOf = (line: string) => {
    const playbook = { plays: [{ name: 'p', hosts: 'all', roles: [role()] }] };
    const [planned] = plan(playbook, parseInventory(`web1 ${line}\n`, 'hosts'), noExtraVars, {});
    return planned?.roles[0]?.vars.get('web1');
  };

  it('gets the type that the schema has for it', () => {
    assert.deepEqual(varsOf(`version=3.10 enabled=true port="22" names="['a', 'b']"`), {
      version: '3.10',
      enabled: true,
      port: 22,
      names: ['a', 'b'],
    });
    assert.deepEqual(varsOf(`version="'3.10'" enabled=False`), { version: '3.10', enabled: false });
  });

  it('is refused with its place when it has another type', () => {
    assert.throws(() => varsOf('port=22 enabled=maybe'), {
      what: /enabled .*must be boolean/,
      where: { host: 'web1', file: 'hosts', line: 1, column: 14 },
    });
  });
});
