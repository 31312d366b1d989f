import assert from 'node:assert/strict';
import { command, type Script, secret, sh, type Task } from '../../../lib/index.ts';
import { eachWorld } from '../../features/undo/world.ts';

describe('the guard of a command @ci', () => {
  const world = eachWorld();
  const guarded = (unless: Script, more = {}) =>
    command({ run: sh`touch ${world().at('ran')}`, unless, ...more });
  /** Whether the command has run, and the error with its advice. */
  async function outcome(task: Task, check = false): Promise<string> {
    world().sh('rm -f ran');
    const { events, said } = await world().play([task], { check });
    const [next = ''] = events.flatMap((event) => ('error' in event && event.error?.next) || []);
    return `${world().sh('[ -e ran ] && echo ran || echo -')} ${said}\n${next}`.trim();
  }
  const failing = (code: number) => sh`awk ${`BEGIN { print "zz-" "cause" >"/dev/stderr"; exit ${code} }`}`;

  for (const guard of [
    failing(1),
    sh`exit 3`,
    sh`id zz-missing # a | b`,
    sh`LANG=C grep -E 'zz|yy' /etc/passwd >/dev/null`,
    sh`getent passwd zz-missing`,
    sh`grep -qs x /zz-missing`,
    sh`cat /zz-missing 2>/dev/null | grep -q x`,
    sh`zz-missing --version 2>/dev/null | grep -q 1.4`,
    sh`[ "$(cat /zz-missing 2>/dev/null)" = x ]`,
    sh`getent passwd zz-missing | grep -q x`,
    sh`command true && command -v zz-missing`,
    sh`command -v zz-missing >/dev/null && zz-missing --version`,
    sh`command -v sh && command cd /etc && [ "$PWD" != /etc ]`,
    sh`type zz-missing`,
    sh`set -e; false; true`,
  ])
    it(`runs the command after ${guard}`, async () => assert.match(await outcome(guarded(guard)), /^ran /));

  for (const guard of [
    failing(0),
    sh`${failing(1)} || true`,
    sh`${failing(0)} && test -e /etc/passwd`,
    sh`{ echo inactive; exit 3; } | grep -q inactive`,
    sh`! id zz-missing 2>/dev/null`,
  ])
    it(`skips the command after ${guard}`, async () => assert.equal(await outcome(guarded(guard)), '-'));

  for (const [guard, code] of [
    [sh`zz-missing`, 127],
    [sh`zz-missing 2>/dev/null`, 127],
    [sh`/etc/passwd`, 126],
    [failing(2), 2],
  ] as const)
    it(`fails at ${guard}, unless its code is listed`, async () => {
      const message = new RegExp(`^- the guard .* exit code ${code}.*unlessExitCodes: \\[1, ${code}]$`, 's');
      for (const check of [false, true]) assert.match(await outcome(guarded(guard), check), message);
      assert.match(await outcome(guarded(guard, { unlessExitCodes: [code] })), /^ran /);
    });

  for (const guard of [
    sh`${failing(1)} | grep -q x`,
    sh`zz-cause | grep -q x`,
    sh`${failing(1)} | head -n 1`,
    sh`sh -c 'cat /zz-cause | grep -q x'`,
    sh`[ "$(${failing(1)})" = x ]`,
    sh`[ -z "$(${failing(1)})" ]`,
    sh`[ -z "\`zz-cause\`" ]`,
    sh`! ${failing(1)}`,
    sh`${failing(1)} || false`,
    sh`${failing(1)}; exit 3`,
  ])
    it(`fails at the error in ${guard}, whatever is listed`, async () => {
      for (const more of [{}, { unlessExitCodes: [1, 3] }])
        assert.match(await outcome(guarded(guard, more)), /^- the guard .*zz-cause.*add 2>\/dev\/null/s);
    });

  it('runs the command only after a listed code', async () => {
    const ending = (code: number) => outcome(guarded(sh`exit ${code}`, { unlessExitCodes: [22] }));
    assert.match(await ending(7), /^- .*unlessExitCodes: \[22, 7]/s);
    assert.match(await ending(1), /^- .*unlessExitCodes: \[22, 1]/s);
    assert.match(await ending(22), /^ran /);
    assert.equal(await ending(0), '-');
  });

  it('names both repairs if both are needed', async () => {
    const said = await outcome(guarded(sh`cd /; zz-missing`));
    assert.match(said, /unlessExitCodes: \[1, 127].*2>\/dev\/null/);
  });

  it('does not matter if creates requires the command', async () => {
    assert.match(await outcome(guarded(sh`zz-missing`, { creates: world().at('ran') })), /^ran /);
  });

  it('does not matter to a dry run if its directory does not exist yet', async () => {
    assert.equal(await outcome(guarded(sh`zz-missing`, { cwd: world().at('release') }), true), '-');
  });

  it('runs once, in sh', async () => {
    const calls = sh`readlink /proc/$$/exe >>${world().at('calls')}; ${failing(1)} | grep -q x`;
    await outcome(guarded(calls));
    assert.equal(world().sh('cat calls'), world().sh('readlink -f /bin/sh'));
  });

  it('fails if it breaks in the verification', async () => {
    const unless = sh`[ -e ${world().at('ran')} ] && [ -z "$(${failing(1)})" ]`;
    assert.match(await outcome(guarded(unless)), /^ran the guard .*zz-cause/);
  });

  it('shows its message beside the change', async () => {
    const tasks = [command({ run: sh`mkdir ${world().at('made')}`, unless: sh`stat ${world().at('made')}` })];
    for (const check of [true, false]) {
      const { events } = await world().change(tasks, { check });
      assert.match(events.find((event) => event.type === 'task')?.reason ?? '', /^its guard printed: stat: /);
    }
  });

  it('rejects unlessAnswers, and a list without a valid code', () => {
    assert.throws(() => guarded(sh`false`, { unlessAnswers: [1] }), /rename it to unlessExitCodes/);
    for (const unlessExitCodes of [[], [0], [256]])
      assert.throws(() => guarded(sh`false`, { unlessExitCodes }), /unlessExitCodes needs/);
  });

  it('shows what the command has printed if it stays false, without secrets', async () => {
    const want = { run: sh`echo "zz-out $KEY"; echo zz-error >&2`, unless: sh`false` };
    const env = { KEY: secret('zz-Pa55word-9') };
    const said = await outcome(command({ ...want, env }, { title: 't' }));
    assert.match(said, /still differs.*the command printed:\nzz-out \*\*\*\nzz-error/s);
    assert.doesNotMatch(await outcome(command({ ...want, env, secret: true }, { title: 't' })), /zz-/);
  });

  it('says that it still fails after the command, and how to see why', async () => {
    const said = await outcome(guarded(sh`zz-missing -l 2>/dev/null | grep -q shop`));
    assert.match(said, /^ran .*its guard still fails, with exit code 1.*without 2>\/dev\/null/s);
    assert.doesNotMatch(said, /guard holds/);
  });

  it('shows its standard error if it stays false, unless it is secret', async () => {
    const unless = failing(1);
    assert.match(await outcome(command({ run: sh`:`, unless })), /still differs.*zz-cause/s);
    assert.doesNotMatch(await outcome(command({ run: sh`:`, unless, secret: true })), /zz-cause/);
    assert.doesNotMatch(await outcome(guarded(sh`${failing(2)} | grep -q x`, { secret: true })), /zz-cause/);
  });
});
