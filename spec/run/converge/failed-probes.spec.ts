import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import {
  check,
  command,
  definePlay,
  defineTask,
  type Fact,
  file,
  type Script,
  secret,
  sh,
  type Task,
} from '../../../lib/index.ts';
import { eachWorld } from '../../undo/world.ts';

describe('the rule failed-probe', () => {
  const world = eachWorld();
  const touch = () => sh`touch ${world().at('ran')}`;
  const untilRun = (script: Script) => sh`if [ -e ${world().at('ran')} ]; then echo yes; else ${script}; fi`;
  const guarded = (guard: Script, more = {}) => command({ run: touch(), unless: untilRun(guard), ...more });
  const custom = (script: Script, more: Partial<Fact<boolean>> = {}) =>
    defineTask<object, boolean>({
      name: 'custom',
      title: () => 'custom',
      fact: () => ({
        name: 'state',
        script: untilRun(script),
        parse: ({ stdout }) => stdout === 'yes',
        ...more,
      }),
      diff: (isDone) => (isDone ? [] : [{ what: 'state' }]),
      apply: touch,
    })({});
  const parse: Fact<boolean>['parse'] = ({ code }) => code === 0;
  async function outcome(task: Task, strict: 2 | 3): Promise<string> {
    const { exitCode, said } = await world().play([task], { strict });
    return `${exitCode} ${world().sh('ls')} ${said}`.trim();
  }

  for (const [name, task] of Object.entries({
    'a guard without its program': () => guarded(sh`zz-cause`),
    'a pipeline without its program': () => guarded(sh`zz-cause | grep -q x`),
    'a pipeline whose database is down': () =>
      guarded(sh`(echo zz-cause ${secret("it's a secret")} >&2; exit 2) | grep -q x && true`),
    'a substitution without its program': () => guarded(sh`[ "$(zz-cause)" = 1 ]`),
    'an undeclared code of a guard': () => guarded(sh`echo zz-cause >&2; exit 2`, { unlessExitCodes: [3] }),
    'a pipeline that cannot read its file': () => guarded(sh`cat /zz-cause | grep -q x`),
    'a pipeline before another command': () => guarded(sh`cat /zz-cause | grep -q x || false`),
    'a substitution that cannot read its file': () => guarded(sh`[ -n "$(ls /zz-cause)" ]`),
    'a pipeline in a substitution': () => guarded(sh`[ "$(cat /zz-cause | wc -l)" -gt 0 ] && true`),
    'a pipeline in a task type': () => custom(sh`cat /zz-cause | grep -q x`, { parse }),
    'a pipeline in a task type that ends with 0': () => custom(sh`zz-cause | head -n 1`),
    'a failed task type': () => custom(sh`echo zz-cause >&2; exit 2`),
    'a task type that reads the code 127': () => custom(sh`zz-cause`, { parse }),
  }))
    it(`stops level 3 and warns level 2 at ${name}`, async () => {
      assert.match(await outcome(task(), 3), /^2 {2}the .* exit code \d+ \(.*zz-cause/);
      assert.match(await outcome(task(), 2), /^0 ran the .* exit code \d+ \(.*zz-cause/);
    });

  for (const [name, task] of Object.entries({
    'the code 1': () => guarded(sh`echo 'Error: release: not found' >&2; false`),
    'a pipeline that fails without a message': () => guarded(sh`(exit 2) | grep -q x`),
    'a pipeline with a warning': () => guarded(sh`(echo warning >&2) | grep -q x`),
    'a substitution with a warning': () => guarded(sh`[ -n "$(echo warning >&2)" ]`),
    'a subshell that answers with a message': () => guarded(sh`(cd /; cat zz-missing)`),
    'a declared code 1 in a pipeline': () =>
      guarded(sh`cat /zz-missing | grep -q x`, { unlessExitCodes: [1] }),
    'a declared pipeline in a task type': () => custom(sh`cat /zz-missing | head -n 1`, { exitCodes: [0] }),
    'a declared code in a pipeline': () => guarded(sh`zz-cause | grep -q x`, { unlessExitCodes: [127] }),
    'a search for a program': () => guarded(sh`command -v zz-cause`),
    'a declared code': () => guarded(sh`zz-cause`, { unlessExitCodes: [127] }),
    'a guard that creates overrules': () => guarded(sh`zz-cause`, { creates: world().at('ran') }),
    'a code that a task type reads': () => custom(sh`exit 3`, { parse }),
  }))
    it(`accepts ${name}`, async () => assert.equal(await outcome(task(), 3), '0 ran'));

  it('does not take a missing program for a negative answer', async () => {
    for (const guard of [
      sh`zz-cause || false`,
      sh`echo zz-cause >&2; zz-cause 2>&1 | grep -q zz-no`,
      sh`! zz-cause`,
      sh`[ -z "$(zz-cause)" ]`,
    ])
      assert.match(await outcome(guarded(guard), 3), /^2 {2}the .* exit code 127 \(.*zz-cause/);
    assert.match(
      await outcome(guarded(sh`zz-cause 2>/dev/null | grep -q x`), 3),
      /^2 {2}the .* exit code 127/,
    );
    assert.equal(await outcome(guarded(sh`! grep -q x /zz-missing`), 3), '0');
  });

  it('finds a failed pipeline on a host without bash', () => {
    world().sh('mkdir bin; for name in sh cat grep; do ln -s "$(command -v $name)" bin; done');
    const warnings = (unless: Script) => {
      const task = command({ run: touch(), unless });
      const options = { env: { PATH: world().at('bin') }, encoding: 'utf8' } as const;
      const { status, stdout, stderr } = spawnSync('sh', ['-c', task.probe.script.reveal()], options);
      return task.assess({ code: status ?? 0, stdout: stdout.trim(), stderr }, []).warnings?.join();
    };
    assert.match(warnings(sh`cat /zz-cause | grep -q x`) ?? '', /exit code 1 .*zz-cause/);
    assert.equal(warnings(sh`echo y | grep -q x`), '');
    assert.equal(warnings(sh`command -v zz-cause`), '');
  });

  it('predicts a command whose directory does not exist yet', async () => {
    const task = guarded(sh`zz-cause`, { cwd: world().at('release') });
    assert.equal((await world().change([task], { strict: 3, check: true })).said, '');
  });

  it('leaves the exit code of a check to its function', async () => {
    assert.equal(await outcome(check({ that: 't', probe: sh`zz-cause`, holds: () => true }), 3), '0');
  });

  it('stops at a query without its program', async () => {
    const fact = { name: 'f', script: sh`zz-cause`, parse };
    const play = definePlay({
      name: 'p',
      hosts: 'all',
      tasks: async ({ query }) => [file({ path: world().at('ran'), content: `${await query(fact)}` })],
    });
    assert.deepEqual(
      [(await world().run({ plays: [play] }, { strict: 3 })).exitCode, world().sh('ls')],
      [2, ''],
    );
  });

  it('shows the standard error of a guard that stays false, unless it is secret', async () => {
    const unless = sh`echo zz-cause >&2; false`;
    assert.match(await outcome(command({ run: sh`:`, unless }), 2), /still differs.*zz-cause/s);
    assert.doesNotMatch(await outcome(command({ run: sh`:`, unless, secret: true }), 2), /zz-cause/);
  });
});

describe('a file in /etc/sudoers.d', () => {
  const world = eachWorld();

  it('causes a warning if sudo ignores its name', async () => {
    const task = defineTask<{ id: string; exists: boolean }, null>({
      name: 'rule',
      title: ({ id }) => id,
      resources: ({ id, exists }) =>
        file({ path: `/etc/sudoers.d/${id}`, ...(exists ? { content: '' } : { state: 'absent' }) })
          .resources ?? [],
      fact: () => ({ name: 'nothing', script: sh`:`, parse: () => null }),
      diff: () => [],
      apply: () => sh`:`,
    });
    const { said } = await world().play(
      ['a.b', 'c~', 'd', 'old.e'].map((id) => task({ id, exists: id !== 'old.e' })),
    );
    assert.deepEqual(said.match(/(?<=sudo ignores \/etc\/sudoers.d\/)[^,]+/g), ['a.b', 'c~']);
  });
});
