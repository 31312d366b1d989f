import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import {
  defineFact,
  definePlay,
  defineRole,
  defineTask,
  type Fact,
  type Gate,
  type Play,
  parseInventory,
  playSteps,
  type RoleOptions,
  type RunOptions,
  sh,
} from '../../lib/index.ts';
import { expiryProbe } from '../../lib/tasks/accounts/expiry.ts';
import { isStrictCode, WARNING_CODES } from '../../lib/validation/rules/warning-codes.ts';
import { Site } from './site.ts';
import { thing, thingType } from './things.ts';

const write = (value: unknown) => [thing({ name: 't', value: `v${value}` })];

/** Runs a play on h1, where every script fails unless it reads or writes a thing. h9 is down. */
async function outcome(play: Partial<Play>, options: Partial<RunOptions>, earlier: Partial<Play>[] = []) {
  const fails = { code: 3, stdout: '', stderr: 'no answer' };
  const site = new Site((_, { code }) => (/ask-master|getent shadow/.test(code) ? fails : undefined), ['h9']);
  const plays = [...earlier, play].map((each) => ({ hosts: 'h1', ...each }));
  const result = await site.run(plays, options).catch(({ what }) => ({ exitCode: 1, what }));
  const codes = site.of('warning').flatMap(({ code }) => (isStrictCode(code) ? code : []));
  return {
    summary: [result.exitCode, site.host('h1').values.get('t') ?? 'unchanged', ...codes].join(' '),
    said: JSON.stringify([result, site.events]),
  };
}

const summaryOf = async (play: Partial<Play>, options: Partial<RunOptions> = {}) =>
  (await outcome(play, options)).summary;

describe('the table of warnings', () => {
  it('has the code of every warning event', () => {
    const codes = readdirSync('lib', { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.ts'))
      .flatMap(
        (name) => readFileSync(`lib/${name}`, 'utf8').match(/(?<=type: 'warning',\s+code: ')[\w-]+/g) ?? [],
      );
    assert.ok(codes.includes('reconnect'));
    assert.deepEqual(
      codes.filter((code) => !(code in WARNING_CODES)),
      [],
    );
  });
});

describe('a custom fact whose script fails', () => {
  const master: Fact<unknown> = { name: 'master', script: sh`ask-master`, parse: ({ stdout }) => stdout };
  const inTasks = (fact: Fact<unknown>): Partial<Play> =>
    definePlay({ name: 'p', hosts: 'h1', tasks: async ({ query }) => write(await query(fact)) });
  const inStep = (options: RoleOptions): Partial<Play> => ({
    roles: [
      playSteps(
        'r',
        [
          async ({ hosts, query }) => {
            await query(hosts, master);
            return () => write('');
          },
        ],
        options,
      ),
    ],
  });
  const check: Gate['check'] = ({ next, query }) => query(next, master).then(() => []);
  const stateOf = (fact: Fact<unknown>) =>
    defineTask({ ...thingType, fact: () => ({ ...fact, parse: () => '' }) })({ name: 's', value: '' });

  for (const [where, play] of Object.entries({
    'in the tasks of a play': inTasks(master),
    'in a play with an environment': { ...inTasks(master), env: { A: 'b' } },
    'in a step': inStep({}),
    'in a gate': { gates: [{ name: 'g', check }], tasks: write('') },
    'with other exitCodes': inTasks({ ...master, exitCodes: [1], parse: ({ code }) => code && '' }),
    'as the state of a task with other exitCodes': {
      tasks: [stateOf({ ...master, exitCodes: [1] }), ...write('')],
    },
  }))
    it(`stops the host ${where}`, async () => {
      assert.deepEqual(await summaryOf(play), '2 unchanged');
    });

  for (const [how, play] of Object.entries({
    'exitCodes lists the code': inTasks({ ...master, exitCodes: [3] }),
    'parse reads the code': inTasks({ ...master, parse: ({ code }) => code && '' }),
    'the role allows it': inStep({ allow: ['failed-fact'] }),
    'the gate allows it': {
      gates: [{ name: 'g', check, allow: ['failed-fact'] as const }],
      tasks: write(''),
    },
    'the script is built in': inTasks({ ...master, script: expiryProbe('ann') }),
  }))
    it(`is accepted if ${how}`, async () => assert.deepEqual(await summaryOf(play), '0 v'));

  it('shows its standard error, unless it is secret', async () => {
    assert.match((await outcome(inTasks(master), {})).said, /exit code 3 \(no answer\)/);
    const { said } = await outcome(inTasks(defineFact({ ...master, secret: true })), {});
    assert.match(said, /exit code 3/);
    assert.doesNotMatch(said, /no answer/);
  });

  it('only warns in check mode if an earlier change is pending', async () => {
    const options = { check: true } as const;
    assert.equal((await outcome(inTasks(master), options)).summary, '2 unchanged');
    assert.equal(
      (await outcome(inTasks(master), options, [{ tasks: write('') }])).summary,
      '0 unchanged failed-fact',
    );
  });
});

describe('a map that lacks a key of its default', () => {
  const defaults = {
    db: { host: 'db1', tls: true, pool: { min: 1, max: 5 } },
    users: [
      { name: 'a', admin: true, uid: 1 },
      { name: 'b', admin: false },
    ],
  };
  const inventory = parseInventory(
    'all: { hosts: { h1: { db: { host: db2, pool: { min: 2 } }, users: [{ name: c }] } } }',
    'hosts.yml',
  );
  const reading = (read: (vars: typeof defaults) => unknown, options: RoleOptions = {}): Partial<Play> => ({
    roles: [
      defineRole({
        name: 'r',
        ...options,
        defaults,
        tasks: ({ vars }) => write(Boolean(read(vars as typeof defaults))),
      })(),
    ],
  });

  for (const [path, play] of Object.entries({
    'db.tls': reading(({ db }) => db.tls),
    'db.pool.max': reading(({ db }) => db.pool.max),
    'users.0.admin': reading(({ users }) => users[0]?.admin),
  }))
    it(`stops the host if code reads ${path}`, async () => {
      assert.match(await summaryOf(play, { inventory }), /^1 unchanged$/);
      assert.match(
        (await outcome(play, { inventory })).said,
        new RegExp(`${path} is read, but not set.*hosts.yml:1`),
      );
    });

  for (const [how, play] of Object.entries({
    'code tests for the key': reading(({ db }) => !('tls' in db)),
    'code merges it with the default': reading(({ db }) => ({ ...defaults.db, ...db }).tls),
    'code clones and serializes it': reading(
      ({ db }) => JSON.stringify(structuredClone(db)) === JSON.stringify(db),
    ),
    'only some items of the default have the key': reading(({ users }) => !users[0]?.uid),
    'the role allows it': reading(({ db }) => !db.tls, { allow: ['missing-key'] }),
  }))
    it(`is accepted if ${how}`, async () => assert.match(await summaryOf(play, { inventory }), /^0 vtrue$/));
});

describe('the option allow of a query', () => {
  const allowed = { allow: ['incomplete-query'] } as const;
  const asking = (...each: readonly object[]): Partial<Play> => ({
    roles: [
      playSteps('r', [
        async ({ group, hosts, query }) => {
          for (const options of each)
            await query([...hosts, ...group('rest')], thingType.fact({ name: 'x', value: '' }), options);
          return () => write('');
        },
      ]),
    ],
  });

  it('accepts missing hosts only for that query', async () => {
    assert.deepEqual(await summaryOf(asking(allowed)), '0 v');
    assert.deepEqual(await summaryOf({ ...asking(allowed), hosts: 'h1,h9' }), '4 v');
    assert.match((await outcome(asking(allowed, {}), {})).summary, /^[12] unchanged/);
  });

  it('rejects anything else', async () => {
    assert.match((await outcome(asking({ alow: [] }), {})).said, /invalid options of a query/);
    assert.match((await outcome(asking({ allow: ['other'] }), {})).said, /allow of a query must be a list/);
  });
});
