import assert from 'node:assert/strict';
import {
  action,
  block,
  defineRole,
  file,
  formatError,
  packages,
  secret,
  sh,
  sysctl,
  type Task,
  withResult,
} from '../../../lib/index.ts';
import { parseInventory } from '../../../lib/inventory/load.ts';
import type { Play } from '../../../lib/model/play.ts';
import * as shipped from '../../../lib/tasks/index.ts';
import type { PlayError } from '../../../lib/util/errors.ts';
import { Tree } from '../../inventory/tree.ts';
import { role, Site } from '../site.ts';

const inventory = parseInventory(
  'web: {hosts: {h1: {port: 80, db: {name: a}, word: undefined, none: null}}}',
  'hosts.yml',
);
const write = (content: string, more = {}, options = {}) => file({ path: '/a', content, ...more }, options);
const check = (play: Partial<Play>, site = new Site()) => site.run([play], { inventory, syntaxCheck: true });

describe('an unknown key', () => {
  for (const [meant, play] of Object.entries<() => object>({
    mode: () => ({ tasks: () => [write('', { mode: '0644', mdoe: '0600' })] }),
    ignoreFailure: () => ({ tasks: [write('', {}, { ignore_failure: true })] }),
    delay: () => ({ tasks: [write('', {}, { retry: { attempts: 2, dely: 1 } })] }),
    timeLimit: () => ({ tasks: [write('', {}, { notify: [{ name: 'n', script: sh`:`, timelimit: 1 }] })] }),
    rescue: () => ({ tasks: block({ tasks: [], ...{ resuce: [] } }) }),
    serial: () => ({ seriall: 1 }),
    within: () => ({ gates: [{ name: 'g', check: () => [], witin: 1 }] }),
    tags: () => ({ roles: [role('r')({}, { tag: [] } as object)] }),
    validate: () => defineRole({ ...role('r').definition, ...{ validat: () => {} } }),
  }))
    it(`is refused if it resembles ${meant}`, () =>
      assert.rejects(async () => check(play()), { next: `did you mean "${meant}"?` }));

  it('has its line and column', async () => {
    const tree = new Tree({
      'site.mjs': "export default (file) => file({\n  path: '/a',\n  mdoe: '0600',\n});",
    });
    try {
      const { default: make } = await import(tree.path('site.mjs'));
      assert.throws(() => make(file), { where: { file: tree.path('site.mjs'), line: 3, column: 3 } });
    } finally {
      tree.dispose();
    }
  });

  it('breaks a rule otherwise', async () => {
    const tasks = () => [write('', { note: 1, tags: [] })];
    await assert.rejects(check({ tasks }), (error: PlayError) => {
      assert.match(formatError(error), /unknown key "note".*unknown key "tags"/s);
      return true;
    });
    await assert.rejects(check({ tasks: [], ...{ team: 'a' } }), /unknown key "team"/);
    assert.equal((await check({ tasks, allow: ['unknown-key'], ...{ team: 'a' } })).exitCode, 0);
  });

  const others = ['closedPorts', 'debug', 'fail', 'packageOf', 'packagePlan', 'reload', 'restart'];
  const usual =
    'path name names title that run to url files maxAge full purge when user ports rules port zone allow';
  for (const [name, make] of Object.entries(shipped)) {
    if (typeof make !== 'function' || others.includes(name) || name.endsWith('Fact')) continue;
    it(`is found by ${name}`, () => {
      const shouted = Object.fromEntries(usual.split(' ').map((key) => [key.toUpperCase(), 'x']));
      assert.throws(() => Reflect.apply(make, undefined, [shouted]), /unknown key/);
    });
  }
});

describe('an unset variable', () => {
  type Loose = Record<'prot' | 'owner' | 'word' | 'none', string> & {
    readonly db: { readonly user: string };
  };
  const playOf = (make: (vars: Loose) => Task): Partial<Play> => ({
    tasks: ({ vars }) => [make(vars as Loose)],
  });

  for (const [title, make, what] of [
    ['a text', (vars) => write(`undefined ${vars.owner ?? 1} ${vars.prot}`), /variable prot is not set/],
    ['a part of a map', ({ db }) => write(`${db.user}`.toUpperCase()), /variable db.user is/],
    ['a text and an option', ({ owner }) => write(`${owner}`, { mode: '0600', owner }), /variable owner is/],
    ['a secret text', ({ prot }) => file({ path: '/a', content: secret(`p=${prot}`) }), /variable prot is/],
    [
      'a handler',
      ({ prot }) => write('', {}, { notify: { name: 'n', script: sh`rm ${`/${prot}`}` } }),
      /variable prot is/,
    ],
    ['a text, if it has no value', ({ none }) => write(`${none ?? 1} ${none}`), /variable none has no value/],
    ['a text, if it is a map', ({ db }) => write(`${db}`), /variable db is a map/],
    ['an argument', ({ prot }) => sysctl({ name: 'vm.x', value: prot }), /value of task sysctl is undefined/],
    ['a script', ({ prot }) => action({ title: 't', run: sh`ls /srv/${prot}` }), /script is undefined/],
    ['a secret', ({ prot }) => file({ path: '/a', content: secret`${prot}` }), /secret is undefined/],
    ['a list', ({ prot }) => packages({ names: [prot] }), /names\[0\] of task package is undefined/],
  ] satisfies [string, (vars: Loose) => Task, RegExp][])
    it(`is refused before any contact in ${title}`, () =>
      assert.rejects(
        check(playOf(make)),
        (error: PlayError) => error.kind === 'input' && what.test(error.what),
      ));

  it('is not a value that an earlier play has yet to provide', async () => {
    const later = {} as Loose;
    const play = playOf(() => action({ title: 't', run: sh`${later.word}` }));
    const earlier = { tasks: withResult(action({ title: 'read', run: sh`:` }), () => []) };
    assert.equal((await new Site().run([earlier, play], { syntaxCheck: true })).exitCode, 0);
    await assert.rejects(check(play), /a value in a script is undefined/);
  });

  it('may have a default, also beside the word itself', async () => {
    const play = playOf((vars) => {
      const state = vars.owner === undefined ? 'is undefined' : `is ${vars.owner}`;
      return write(
        `${vars.prot ?? 80} ${vars.prot ?? 'undefined'} ${vars.word} ${typeof vars.prot} ${state} null`,
      );
    });
    assert.equal((await check(play)).exitCode, 0);
  });

  it("is refused in a step that reads another host's variable", async () => {
    const site = new Site();
    const use = role('r', ({ group }) => {
      const text = group('web').map(({ inventoryVars }) => `port ${inventoryVars['prot']}`);
      return () => [write(text.join())];
    });
    await assert.rejects(site.run([{ roles: [use()] }], { inventory }), {
      what: /variable prot is not set/,
      next: 'did you mean "port"?',
    });
    assert.deepEqual(site.connected, []);
  });
});
