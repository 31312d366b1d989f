import assert from 'node:assert/strict';
import { debug, definePlaybook, defineRole, type RoleUse, run, step } from '../../lib/index.ts';

const inventory = {
  all: {
    vars: { ansible_connection: 'local' },
    hosts: { a: { on: false }, b: { on: true, port: 1 }, c: { on: true, port: 2 } },
  },
};

/** The hosts and titles of the tasks that have run. */
async function tasksOf(use: RoleUse): Promise<readonly string[]> {
  const done: string[] = [];
  const { exitCode } = await run(definePlaybook({ plays: [{ name: 'p', hosts: 'all', roles: [use] }] }), {
    inventory,
    onEvent: (event) =>
      void (event.type === 'task' && event.status === 'ok' && done.push(`${event.host} ${event.task}`)),
  });
  assert.equal(exitCode, 0);
  return done.sort();
}

describe('the option when of a role @ci', function () {
  this.timeout(60_000);
  const web = defineRole({
    name: 'web',
    vars: { type: 'object', required: ['port'], properties: { port: { type: 'integer' } } },
    tasks: ({ vars }) => [debug(1, { title: `port ${vars.port}` })],
  });
  const once = defineRole({
    name: 'once',
    validate: (hosts) => assert.ok(hosts.every(({ name }) => name !== 'a')),
    steps: [
      step('count', ({ hosts }) => () => [debug(1, { title: `of ${hosts.length}`, once: true })]),
    ],
    tasks: [debug(1, { title: 'each' })],
  });

  it('excludes hosts, which then need no variables of the role', async () => {
    assert.deepEqual(await tasksOf(web({}, { when: ({ vars }) => vars['on'] === true })), [
      'b port 1',
      'c port 2',
    ]);
    assert.deepEqual(await tasksOf(web({}, { when: 'port is defined and port > 1' })), ['c port 2']);
    assert.deepEqual(await tasksOf(web({}, { when: false })), []);
  });

  it('may use facts, also for steps and tasks that run once', async () => {
    const expected = ['b each', 'b of 2', 'c each'];
    assert.deepEqual(await tasksOf(once({}, { when: "ansible_system == 'Linux' and on" })), expected);
    assert.deepEqual(
      await tasksOf(once({}, { when: ({ facts, name }) => facts.kernel !== '' && name !== 'a' })),
      expected,
    );
  });

  it('must give a boolean, and use only defined variables', async () => {
    await assert.rejects(
      tasksOf(web({}, { when: (() => 'no') as never })),
      /when of web must give true or false/,
    );
    await assert.rejects(tasksOf(web({}, { when: 'missing' })), /missing/);
  });
});

describe('a role without a schema and defaults @ci', () => {
  it('sees the variables of the inventory', async () => {
    const bare = defineRole({
      name: 'bare',
      tasks: ({ vars }) => [debug(1, { title: `${Reflect.get(vars, 'on')}` })],
    });
    assert.deepEqual(await tasksOf(bare()), ['a false', 'b true', 'c true']);
  });
});
