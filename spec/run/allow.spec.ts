import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import {
  type AllowedCode,
  definePlay,
  defineRole,
  type Fact,
  type Gate,
  type Play,
  parseInventory,
  playSteps,
  type RunOptions,
  type StepContext,
  secret,
  sh,
} from '../../lib/index.ts';
import { isAllowedCode, WARNING_CODES } from '../../lib/validation/rules/warning-codes.ts';
import { Site } from './site.ts';
import { thing } from './things.ts';

type Allow = readonly AllowedCode[];

const tasks = [thing({ name: 't', value: 'v' })];
const broken: Fact<unknown> = { name: 'broken', script: sh`ask-master`, parse: ({ stdout }) => stdout };
const stepOf = (code: (context: StepContext<object>) => unknown, allow: Allow = []) =>
  playSteps(
    'r',
    [
      async (context) => {
        await code(context);
        return () => tasks;
      },
    ],
    { allow },
  );
const gateOf = (allow: Allow = []): Gate => ({
  name: 'g',
  allow,
  check: ({ group }) => group('missing').map(String),
});

/** The value that h1 has at the end, and the codes of the warnings. h9 is down. */
async function outcome(plays: readonly Partial<Play>[], options: Partial<RunOptions> = {}): Promise<string> {
  const fails = { code: 3, stdout: '', stderr: 'no answer' };
  const site = new Site((_, { code }) => (code.includes('ask-master') ? fails : undefined), ['h9']);
  const all = plays.map((play) => ({ hosts: 'h1', ...play }));
  await site.run(all, options).catch(() => {});
  return [
    site.host('h1').values.get('t') ?? 'unchanged',
    ...site.of('warning').map(({ code }) => code),
  ].join();
}

describe('the option allow', () => {
  const rules = Object.keys(WARNING_CODES).filter(isAllowedCode);
  const inventory = parseInventory('all: { hosts: { h1: { db: { a: 1 }, listen_prot: 1 } } }', 'hosts.yml');
  const withMap = defineRole({
    name: 'r',
    defaults: { db: { a: 1, b: 2 } },
    tasks: ({ vars }) => (vars.db.b ? [] : tasks),
  });
  const withSecret = defineRole({
    name: 'r',
    defaults: { token: secret('') },
    tasks: ({ vars }) => (vars.token.reveal() ? [] : tasks),
  });
  const defaults = join(mkdtempSync(join(tmpdir(), 'ts-play-allow-')), 'defaults.yml');
  writeFileSync(defaults, 'listen_port: 1');
  after(() => rmSync(dirname(defaults), { recursive: true }));
  const withPort = defineRole({ name: 'r', defaults, tasks });

  const cases: readonly [AllowedCode, string, (allow: Allow) => readonly Partial<Play>[], boolean?][] = [
    [
      'failed-fact',
      'a play for its tasks',
      (allow) => [
        definePlay({ name: 'p', hosts: 'h1', allow, tasks: ({ query }) => query(broken).then(() => tasks) }),
      ],
    ],
    [
      'failed-fact',
      'a play for its role',
      (allow) => [{ allow, roles: [stepOf(({ hosts, query }) => query(hosts, broken))] }],
    ],
    ['unknown-group', 'a play for its gate', (allow) => [{ allow, gates: [gateOf()], tasks }]],
    [
      'unknown-group',
      'a play for the gate of its role',
      (allow) => [{ allow, roles: [defineRole({ name: 'r', gates: [gateOf()], tasks })()] }],
    ],
    ['missing-key', 'a play for its role', (allow) => [{ allow, roles: [withMap()] }], true],
    ['unset-secret', 'a play for its role', (allow) => [{ allow, roles: [withSecret()] }]],
    ['unknown-variable', 'a play', (allow) => [{ allow, roles: [withPort()] }], true],
    [
      'failed-play',
      'a role for its play',
      (allow) => [{ hosts: 'h9', roles: [stepOf(() => true, allow)] }, { tasks }],
    ],
    [
      'failed-play',
      'a gate for its play',
      (allow) => [{ hosts: 'h9', gates: [{ name: 'g', allow, check: () => [] }], tasks }, { tasks }],
    ],
  ];
  for (const [code, place, plays, hasVars] of cases)
    it(`lets ${place} allow ${code}`, async () => {
      const options = hasVars ? { inventory } : {};
      const others = rules.filter((each) => each !== code);
      assert.match(await outcome(plays(others), options), /^unchanged/);
      assert.equal(await outcome(plays([code]), options), 'v');
    });

  it('does not reach another play that has the same role', async () => {
    const roles = [stepOf(({ group }) => group('missing'))];
    assert.equal(await outcome([{ allow: ['unknown-group'], roles }]), 'v');
    assert.match(await outcome([{ roles }, { allow: ['unknown-group'], roles }]), /^unchanged/);
  });

  for (const [code, next] of [
    ['failed-once', /^remove it from allow; .*ignoreFailure: true/],
    ['unshared-result', /^remove it from allow; .*shared: true/],
    ['failed-probe', /^remove it from allow; .*exitCodes/],
  ] as const)
    it(`rejects ${code}, and names its declaration`, async () => {
      const allow = [code as never];
      await assert.rejects(new Site().run([{ allow, tasks }]), {
        what: `allow of play "p1" cannot have the rule ${code}`,
        next,
      });
      assert.throws(() => stepOf(() => true, allow), { next });
    });

  it('lists the rules if a play has another word', async () => {
    await assert.rejects(new Site().run([{ allow: ['empty-results' as never], tasks }]), {
      what: 'allow of play "p1" must be a list of rule codes',
      next: /empty-result,/,
    });
  });
});
