import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { syntaxLines } from '../../../../lib/cli/syntax-check.ts';
import { prepareRun } from '../../../../lib/features/run.ts';
import {
  defineHandoff,
  defineRole,
  file,
  group,
  type Play,
  parseInventory,
  prepare,
  type RunOptions,
  run,
  sh,
  step,
  template,
  withResult,
} from '../../../../lib/index.ts';
import { asRun } from '../../../../lib/util/as-run.ts';
import { inventory, role, Site } from '../../site.ts';
import { thing, thingValue } from '../../things.ts';

const fact = thingValue('a', sh`get a`);
const sets = (value: string, tags: readonly string[] = []) => thing({ name: 'x', value }, { tags });
const playbookOf = (...plays: Partial<Play>[]) => ({
  plays: plays.map((play, at) => ({ name: `p${at + 1}`, hosts: 'web', ...play })),
});
const check = (play: Partial<Play>, options: Partial<RunOptions> = {}) =>
  prepare(playbookOf(play), { inventory, ...options });

describe('the check of steps without hosts', () => {
  const folder = mkdtempSync(join(tmpdir(), 'check-steps-'));
  after(() => rmSync(folder, { recursive: true }));
  const source = join(folder, 'a.j2');
  writeFileSync(source, '{{ prot }}');
  const broken = () => [template({ source, path: '/a' })];
  const users = defineRole({
    name: 'users',
    defaults: { users: [{ name: 'ann' }] },
    tasks: ({ vars }) => vars.users.map(({ name }) => group({ name })),
  });
  const groups = role('r', ({ group }) => (group('web').length > 0 ? broken : () => []))();
  const conflicting = [
    role('a', () => () => [sets('on')])(),
    role('b', () => () => [sets('off', ['off'])])(),
  ];

  for (const [title, roles, what] of [
    ['a template in a step that reads a group', [groups], /prot/],
    ['a template in an async function', [defineRole({ name: 'r', tasks: async () => broken() })()], /prot/],
    [
      'a list item without a name',
      [users({ users: [{ username: 'bob' }] })],
      /users.0.name is read, but not set/,
    ],
    ['a conflict between roles', conflicting, /two tasks want different states of thing x/],
  ] as const)
    it(`finds ${title}`, () => assert.rejects(check({ roles }), { kind: 'input', what }));

  it('rejects a run before any host is contacted', async () => {
    const site = new Site();
    await assert.rejects(site.run([{ tasks: [sets('new')] }, { roles: conflicting }]), /in play "p2", two/);
    await assert.rejects(site.run([{ tasks: [sets('new')] }, { roles: [groups] }]), /prot/);
    assert.deepEqual(site.connected, []);
  });

  it('compares only the tasks that the run compares', async () => {
    await check({ roles: conflicting }, { skipTags: ['off'] });
    await check({ roles: conflicting }, { roles: ['a'] });
    await check({ roles: conflicting }, { startAtTask: 'later' });
    await check({ preTasks: () => [sets('off')], tasks: () => [sets('on')] });
    await check({ tasks: ({ name }) => [sets('on'), sets(name === 'h1' ? 'on' : 'off')] }, { limit: 'h1' });
    const perBatch = role(
      'r',
      ({ hosts }) =>
        () =>
          hosts.map(({ name }) => sets(name)),
    );
    await check({ serial: 1, roles: [perBatch()] });
    await assert.rejects(check({ roles: [perBatch()] }), /two tasks want/);
  });

  it('names a list whose follow-up tasks only a run can check', async () => {
    const playbook = playbookOf({ tasks: withResult(sets('on'), broken) });
    const prepared = await asRun(() => prepareRun(playbook, { inventory, syntaxCheck: true }));
    assert.match(syntaxLines(prepared, { inventory }).join(), /not fully checked: .* the result of a task/);
  });

  it('names the steps that only a run can check, and ignores what they do without their answers', async () => {
    const leader = defineHandoff<string>({ name: 'leader', from: 'a step', scope: 'play' });
    const steps = [
      step('known', ({ hosts }) => () => [sets(String(hosts.length))]),
      step('reads', ({ query, hosts }) => query(hosts, fact).then(() => broken)),
      step('receives', ({ received }) => received(leader, () => '').then(() => broken)),
      step('mode', ({ check }) => (check ? broken : () => [])),
      step('throws', () => () => assert.fail('not built yet')),
    ];
    const playbook = playbookOf({
      roles: [role('r', ...steps)()],
      tasks: ({ facts }) => [sets(facts.os.id)],
    });
    const prepared = await asRun(() => prepareRun(playbook, { inventory, syntaxCheck: true }));
    assert.deepEqual(
      syntaxLines(prepared, { inventory }).flatMap((line) => line.split('not fully checked: ')[1] ?? []),
      [
        'step "reads" of role r: it needs facts',
        'step "receives" of role r: it needs the value "leader"',
        'step "mode" of role r: it needs the state of a run',
        'step "throws" of role r: it fails without the earlier tasks; see the warning',
        'the tasks list of play "p1": it needs facts',
      ],
    );
    assert.match(prepared.warnings.events.map(({ text }) => text).join(), /"throws".*not built yet/);
  });

  it('calls a step with a context early, unless its role allows early-error', async () => {
    const callsWith = async (allow: readonly 'early-error'[] = []) => {
      let calls = 0;
      const counted = step('count', (_context) => {
        calls += 1;
      });
      await new Site().run([{ roles: [defineRole({ name: 'r', allow, steps: [counted] })()] }]);
      return calls;
    };
    assert.deepEqual([await callsWith(), await callsWith(['early-error'])], [2, 1]);
  });

  describe('with a value that an earlier step sets', () => {
    const playOf = (allow: readonly 'early-error'[] = []) => {
      let value = 'off';
      const reads = step('read', async ({ query, hosts }) => {
        if ((await query(hosts, fact)).size > 0) value = 'on';
      });
      return {
        roles: [defineRole({ name: 'r', allow, steps: [reads], tasks: () => [sets('on'), sets(value)] })()],
      };
    };

    it('is rejected by a check', () => assert.rejects(check(playOf()), { why: /early-error/ }));

    it('needs a declaration', async () => {
      await assert.rejects(new Site().run([playOf()]), /two tasks want/);
      const site = new Site();
      assert.equal((await site.run([playOf(['early-error'])])).exitCode, 0);
      assert.deepEqual([site.host('h1').values.get('x'), site.of('warning')], ['on', []]);
    });
  });

  it('lets a function read a file that an earlier task writes, if the play allows early-error', async () => {
    const [version, out] = [join(folder, 'version'), join(folder, 'out')];
    const read = () => (existsSync(version) ? readFileSync(version, 'utf8') : 'none');
    const tasks = () => [file({ path: out, content: '2' }), file({ path: out, content: read() })];
    const playbook = playbookOf(
      { tasks: [file({ path: version, content: '2' })] },
      { allow: ['early-error'], tasks },
    );
    const local = parseInventory('web: { hosts: { here: { ansible_connection: local } } }', 'hosts.yml');
    assert.equal((await run(playbook, { inventory: local })).exitCode, 0);
    assert.equal(readFileSync(out, 'utf8'), '2');
  });
});
