import assert from 'node:assert/strict';
import { Workplace } from './command.ts';

const site = (value: string) => `import { debug, definePlaybook, secret } from 'ts-play';
import data from './data.json';
process.env.SET_BY_PLAYBOOK = 'yes';
console.error('loaded', data.version);
export default definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks: () => [debug(${value})] }] });`;
const ARGS = ['site.ts', '-i', 'here,', '-e', 'ansible_connection=local'];

describe('the command line in the process of a test @ci', () => {
  let place: Workplace;
  beforeEach(() => {
    place = new Workplace({ typeCheck: false, inProcess: true });
    place.write({ 'site.ts': site("secret('swordfish').reveal()"), 'data.json': '{ "version": 1 }' });
  });
  afterEach(() => place.dispose());

  it('gives the same output and exit code as a spawned one', async () => {
    for (const args of [[...ARGS, '--list-hosts'], ['missing.ts'], ['vault', 'nope']])
      assert.deepEqual(await place.run(...args), await place.start(...args).ended);
  });

  it('forgets the modules and secrets of the previous command', async () => {
    const first = await place.run(...ARGS);
    assert.deepEqual([first.code, first.stdout.includes('swordfish')], [0, false]);
    place.write({ 'site.ts': site("'swordfish'"), 'data.json': '{ "version": 2 }' });
    const { stdout, stderr } = await place.run(...ARGS);
    assert.match(stdout, /swordfish/);
    assert.equal(stderr, 'loaded 2\n');
  });

  it('leaves the process unchanged', async () => {
    const state = () => ({
      cwd: process.cwd(),
      env: { ...process.env },
      functions: [process.exit, console.log, process.stdout.write],
      listeners: process.eventNames().map((name) => [name, process.listenerCount(name)]),
    });
    const before = state();
    assert.equal((await place.run(...ARGS)).code, 0);
    assert.deepEqual(state(), before);
  });

  it('rejects overlapping commands', async () => {
    const first = place.run('--help');
    await assert.rejects(place.run('--help'), /cannot overlap/);
    assert.equal((await first).code, 0);
  });
});
