import assert from 'node:assert/strict';
import {
  action,
  command,
  defineFact,
  definePlaybook,
  type Fact,
  file,
  parseInventory,
  type Reply,
  type RunOptions,
  type Secret,
  secret,
  secretEnv,
  sh,
  type WrittenPlay,
  withResult,
} from '../../../lib/index.ts';
import { eachWorld } from '../../features/undo/world.ts';

describe('secret output', () => {
  const world = eachWorld();
  // Two lines, so that the run does not learn the password from the output itself.
  beforeEach(() => world().sh("printf 'user=shop\\nk7-example\\n' >password"));
  const print = () => sh`cat ${world().at('password')}; cat ${world().at('password')} >&2`;
  const copy = (content: Secret) => file({ path: world().at('copy'), content });

  async function play(tasks: NonNullable<WrittenPlay['tasks']>, options: Partial<RunOptions> = {}) {
    const played = await world().run(definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks }] }), {
      scripts: true,
      diff: true,
      ...options,
    });
    return { ...played, isExposed: JSON.stringify(played.events).includes('k7-exa') };
  }

  it('reaches withResult as a Secret, and is in no event', async () => {
    const { exitCode, said, isExposed } = await play([
      ...withResult(action({ title: 'read', run: print(), secret: true }), ({ stdout }) => [copy(stdout)]),
      command({
        run: sh`${print()}; : >${world().at('done')}`,
        unless: sh`cat ${world().at('password')} ${world().at('done')} >&2`,
        secret: true,
      }),
    ]);
    assert.deepEqual([exitCode, said, isExposed], [0, '', false]);
    assert.equal(world().sh('stat -c %a copy; cat copy'), '600\nuser=shop\nk7-example');
  });

  it('is not shown when undo repeats the task', async () => {
    const run = sh`${print()}; echo >>${world().at('count')}`;
    await play([
      file({ path: world().at('conf'), content: 'new' }),
      action({ title: 'read', run, secret: true, changedWhen: false }),
    ]);
    const { exitCode, events } = await world().undo();
    assert.deepEqual(
      [exitCode, world().sh('wc -l <count'), JSON.stringify(events).includes('k7-exa')],
      [0, '2', false],
    );
  });

  it('is generated once for all hosts, as in the manual', async () => {
    const path = world().at('generated');
    const inventory = await parseInventory('all: { hosts: { db1:, web1:, web2: } }', 'hosts.yml');
    const read = action(
      { title: 'read', run: sh`cat ${path}`, secret: true, changedWhen: false },
      { on: 'db1' },
    );
    const tasks = ({ name }: { name: string }) => [
      command({ run: sh`sleep 0.3; echo k7-$$ >>${path}`, creates: path }, { on: 'db1', once: true }),
      ...withResult(read, ({ stdout }) => [file({ path: world().at(`copy-${name}`), content: stdout })]),
    ];
    const { exitCode, said } = await play(tasks, { inventory });
    assert.equal(exitCode, 0, said);
    assert.equal(world().sh('grep -hx "$(cat generated)" generated copy-* | wc -l'), '4');
  });

  it('is masked in the output of a later task if it is one line', async () => {
    const run = sh`tail -n 1 ${world().at('password')}`;
    const { exitCode, isExposed } = await play([
      action({ title: 'read', run, secret: true }),
      action({ title: 'print', run: sh`${run}; exit 3` }),
    ]);
    assert.deepEqual([exitCode, isExposed], [2, false]);
  });

  const quote = ({ stdout }: Reply): never => {
    throw new Error(stdout);
  };
  for (const [name, task] of Object.entries({
    'an exit code': () => action({ title: 'a', run: sh`${print()}; exit 3`, secret: true }),
    changedWhen: () => action({ title: 'a', run: print(), changedWhen: quote, secret: true }),
    'retry.until': () =>
      action(
        { title: 'a', run: print(), secret: true },
        { retry: { attempts: 2, delay: 0, until: ({ stdout }) => stdout } },
      ),
  }))
    it(`is not in the error of ${name}`, async () => {
      const { exitCode, said, isExposed } = await play([task()]);
      assert.deepEqual([exitCode, isExposed], [2, false]);
      assert.match(said, /not shown because of secret: true/);
    });

  it('makes the strings of a fact secrets', async () => {
    const lines = defineFact({
      name: 'login',
      secret: true,
      script: print(),
      parse: ({ stdout }) => stdout.split('\n'),
    });
    const { said, isExposed } = await play(async ({ query }) => (await query(lines)).slice(1).map(copy));
    assert.deepEqual(
      [said, isExposed, world().sh('stat -c %a copy; cat copy')],
      ['', false, '600\nk7-example'],
    );
  });

  it('does not change the type or the value of an ordinary fact', () => {
    const fact: Fact<{ state: 'up' | 'down' }> = defineFact({
      name: 'a',
      script: sh`:`,
      parse: () => ({ state: 'up' }),
    });
    assert.deepEqual(fact.parse({ code: 0, stdout: '', stderr: '' }), { state: 'up' });
  });

  it('is not in the error of a fact', async () => {
    const broken = defineFact({ name: 'login', secret: true, script: print(), parse: quote });
    const { said, isExposed } = await play(async ({ query }) => [copy(await query(broken))]);
    assert.match(said, /parsing "login" failed/);
    assert.equal(isExposed, false);
  });

  for (const [name, wrap, warning] of [
    [
      'a part of printed output',
      (text) => secret(text.split('\n')[1] ?? ''),
      /secret\(\) got the output of "read"/,
    ],
    ['printed output in a text', (text) => secret`login ${text}`, /secret\(\) got the output of "read"/],
    ['another value', () => secret('k8-example'), /^$/],
  ] satisfies [string, (text: string) => Secret, RegExp][])
    it(`${name === 'another value' ? 'does not warn' : 'warns'} if secret() gets ${name}`, async () => {
      const tasks = withResult(action({ title: 'read', run: print() }), ({ stdout }) => [copy(wrap(stdout))]);
      assert.match((await play(tasks, { scripts: false })).said, warning);
    });

  it('warns if secret() gets a fact that -vvv has shown', async () => {
    const login = defineFact({ name: 'login', script: print(), parse: ({ stdout }) => secret(stdout) });
    assert.match(
      (await play(async ({ query }) => [copy(await query(login))])).said,
      /a script that -vvv shows/,
    );
  });

  it('gives all hosts a password that one host has generated', async () => {
    const path = world().at('generated');
    const read = action(
      { title: 'read', run: sh`cat ${path}`, secret: true, changedWhen: false },
      { on: 'db1' },
    );
    const tasks: WrittenPlay['tasks'] = ({ name }) => [
      command({ run: sh`od -An -N8 -tx8 /dev/urandom | tr -d ' ' >>${path}`, creates: path }, { on: 'db1' }),
      ...withResult(read, ({ stdout }) => [
        file({ path: world().at(name), content: secretEnv({ P: stdout }) }),
      ]),
    ];
    const inventory = parseInventory('all: { hosts: { db1: {}, web1: {} } }', 'hosts.yml');
    const { events, said } = await play(tasks, { inventory, undo: false });
    const password = world().sh('cat generated');
    assert.deepEqual([said, world().sh('cat db1 web1')], ['', `P=${password}\nP=${password}`]);
    assert.ok(!JSON.stringify(events).includes(password));
  });
});
