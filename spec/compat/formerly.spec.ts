import assert from 'node:assert/strict';
import {
  action,
  defineOperation,
  defineParametricPlaybook,
  defineRole,
  type ParametricPlaybook,
  type Playbook,
  parseInventory,
  type RoleUse,
  run,
  sh,
  type Vars,
} from '../../lib/index.ts';

const within = { type: 'integer', default: 1, description: 'Seconds.' } as const;
const titled = (value: number) => [action({ title: String(value), run: sh`:` })];
const playOf = (role: RoleUse) => ({ plays: [{ name: 'play', hosts: 'all', roles: [role] }] });

const start = defineOperation({
  name: 'start',
  description: 'Has its parameter as a title.',
  params: {
    type: 'object',
    additionalProperties: false,
    properties: {
      within: { ...within, formerly: ['start_within'] },
      force: { type: 'boolean', default: false, description: 'Allows a loss.', formerly: ['start_force'] },
    },
  },
  steps: (params) => [() => () => titled(params.within)],
});

/** What the hosts `a` and `b` would run, with these variables in the inventory and in `-e`. */
async function outcome(playbook: Playbook | ParametricPlaybook, a = '', b = a, vars: Vars = {}) {
  const text = `all: { vars: { ansible_connection: local }, hosts: { a: { ${a} }, b: { ${b} } } }`;
  const warnings: string[] = [];
  const { tasks } = await run(playbook, {
    inventory: parseInventory(text, 'hosts.yml'),
    extraVars: { vars, loose: new Set() },
    check: true,
    onEvent: (event) => event.type === 'warning' && warnings.push(event.text),
  });
  return [...tasks.map(({ host, task }) => `${host}=${task}`).sort(), ...warnings].join(' ');
}

describe('a variable that became a parameter of a playbook @ci', () => {
  const playbook = defineParametricPlaybook({
    name: 'start',
    params: start.params,
    make: ({ params }) => playOf(start(params)),
  });

  it('sets the parameter, with a warning', async () => {
    assert.match(
      await outcome(playbook, 'start_within: 2'),
      /^a=2 b=2 start_within is now the parameter within/,
    );
    for (const name of ['start_within', 'within'])
      assert.match(await outcome(playbook, 'start_within: 2', '', { [name]: 3 }), /^a=3 b=3 /);
  });

  it('is refused in an inventory that gives several values, or a permission', async () => {
    await assert.rejects(outcome(playbook, 'start_within: 2', 'start_within: 3'), /no longer a variable/);
    await assert.rejects(outcome(playbook, 'start_force: true'), /no longer a variable/);
  });
});

describe('a renamed variable of a role @ci', () => {
  it('can be given in the playbook by its former name, with a warning', async () => {
    const role = defineRole({
      name: 'web',
      description: 'Has its variable as a title.',
      prefix: 'web_',
      vars: {
        type: 'object',
        additionalProperties: false,
        properties: { web_within: { ...within, formerly: ['site_within'] } },
      },
      steps: [
        () =>
          ({ vars }) =>
            titled(vars.web_within),
      ],
    });
    assert.equal(
      await outcome(playOf(role({ site_within: 5 })), 'web_within: 2'),
      'a=5 b=5 site_within is now called web_within (the playbook): rename it',
    );
  });
});
