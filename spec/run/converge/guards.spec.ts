import assert from 'node:assert/strict';
import { command, type Script, secret, sh, type Task } from '../../../lib/index.ts';
import { eachWorld, rewriting } from '../../undo/world.ts';

describe('the guard of a command @ci', () => {
  const world = eachWorld();
  const guarded = (guard: Script, more = {}) =>
    command({
      run: sh`touch ${world().at('ran')}`,
      unless: sh`[ ! -e ${world().at('ran')} ] || exit 0
${guard}`,
      ...more,
    });
  /** The exit code, whether the command has run, and the messages. */
  async function outcome(task: Task, strict: boolean | number): Promise<string> {
    world().sh('rm -f ran');
    const { exitCode, said } = await world().play([task], { strict });
    return `${exitCode} ${world().sh('[ -e ran ] && echo ran || echo -')} ${said}`.trim();
  }
  const failing = (code: number) => sh`sh -c ${`echo zz-cause >&2; exit ${code}`}`;
  const down = failing(2);

  /** A guard, its failed code, and the first level that stops it. */
  const FAULTY: readonly (readonly [Script, number, 3 | 4])[] = [
    [sh`zz-cause`, 127, 3],
    [sh`/etc/passwd zz-cause || ${failing(1)}`, 126, 4],
    [down, 2, 3],
    [sh`echo zz-cause >&2; exit 2`, 2, 3],
    [sh`zz-cause | grep -q x`, 127, 3],
    [sh`zz-cause | head -n 1`, 127, 4],
    [sh`zz-cause || false`, 127, 3],
    [sh`! zz-cause`, 127, 3],
    [sh`! zz-cause && true`, 127, 3],
    [sh`echo zz-cause >&2; zz-cause 2>&1 | grep -q zz-no`, 127, 3],
    [sh`[ "$(zz-cause)" = 1 ]`, 127, 3],
    [sh`[ "$(zz-cause)" = "" ]`, 127, 4],
    [sh`[ -z "$(zz-cause)" ]`, 127, 3],
    [sh`[ ! -n "$(zz-cause)" ]`, 127, 4],
    [sh`[ "$(zz-cause pending | wc -l)" -eq 0 ]`, 127, 4],
    [sh`count=$(zz-cause | wc -l); [ "$count" -eq 0 ]`, 127, 4],
    [sh`set -eu; IFS=:; exec 3>/dev/null 9>/dev/null; zz-cause | grep -q x`, 127, 3],
    [sh`(echo zz-cause ${secret("it's a secret")} >&2; exit 2) | grep -q x && true`, 2, 3],
    [sh`${down} | grep -q x || false`, 2, 3],
    [sh`ask() { ${down}; return $?; }; ask | grep -q x`, 2, 3],
    [sh`(exit 2) | grep -q x || ${down} | grep -q x`, 2, 3],
    [sh`ask() { ${down} | grep -q x; }; ask`, 2, 3],
    [sh`${down} & wait $!`, 2, 3],
    [sh`${down} & job=$!; true & wait $job`, 2, 3],
    [sh`[ -z "$(${down})" ]`, 2, 3],
    [sh`[ -n "$(ls /zz-cause)" ]`, 2, 3],
    [sh`[ -z "$(${down} | grep x)" ]`, 2, 3],
    [sh`[ -z "$(${down} | sort)" ]`, 2, 3],
    [sh`test "$(${down})" != x`, 2, 3],
    [sh`found=$(zz-cause); [ -z "$found" ]`, 127, 3],
    [sh`[ "$(${down} | wc -l)" -eq 0 ]`, 2, 4],
    [sh`test -n "$(grep -h root /etc/passwd /zz-cause/*)"`, 2, 4],
    [sh`[ "$(echo inactive; ${failing(3)})" != active ]`, 3, 4],
    [sh`for file in $(ls /zz-cause/*.old); do exit 1; done`, 2, 4],
    [sh`[ "$(ls /zz-cause/*.old)" = "" ]`, 2, 4],
    [sh`mode=$(grep on /zz-cause) || mode=off; [ "$mode" = off ]`, 2, 4],
    [sh`version=$(zz-cause) || exit 0; [ "$version" = 1 ]`, 127, 4],
    [sh`if found=$(zz-cause); then [ -n "$found" ]; else exit 0; fi`, 127, 4],
    [sh`zz-cause | grep -q x || [ -e /etc/passwd ]`, 127, 4],
    [sh`zz-cause || true`, 127, 4],
    [sh`(zz-cause) | grep -q x || true`, 127, 4],
    [sh`zz-cause || exit 0`, 127, 4],
    [sh`${down} || false`, 2, 4],
    [sh`ask() { if ${down}; then :; fi; }; ask`, 2, 4],
    [sh`ask() { echo zz-cause >&2; return 2; }; ask || false`, 2, 4],
    [sh`! { if ${down}; then :; fi; }`, 2, 4],
    [sh`${down} | head -n 1`, 2, 4],
    [sh`! grep -q x /zz-cause`, 2, 4],
  ];
  for (const [guard, code, level] of FAULTY)
    it(`stops level ${level} at ${guard}`, async () => {
      const message = new RegExp(
        `^2 - the guard .* exit code ${code} \\(.*zz-cause.*unlessExitCodes: \\[${code}]`,
        's',
      );
      assert.match(await outcome(guarded(guard), level), message);
      assert.match(await outcome(guarded(guard), level === 3 ? 2 : 3), /^0 /);
      assert.match(await outcome(guarded(guard, { unlessExitCodes: [code] }), 4), /^0 /);
    });

  for (const guard of [
    failing(1),
    sh`exit 3`,
    sh`getent passwd zz-missing`,
    sh`grep -qs x /zz-missing`,
    sh`cmp -s /etc/passwd /zz-missing`,
    sh`cat /zz-missing | grep -q x`,
    sh`[ "$(cat /zz-missing)" = x ]`,
    sh`command true && command -v zz-missing`,
    sh`id -nG zz-missing | grep -qw adm`,
    sh`id zz-missing || getent passwd zz-missing`,
    sh`getent passwd zz-missing || id zz-missing | grep -q x`,
    sh`getent passwd zz-missing | grep -q x`,
    sh`(echo warning >&2) | grep -q x`,
    sh`[ -n "$(echo warning >&2)" ]`,
    sh`echo warning >&2; yes | grep -q y && false`,
    sh`(cd /; cat zz-missing)`,
    sh`command -v zz-missing`,
    sh`command -v zz-missing >/dev/null && zz-missing --version`,
    sh`command -v sh && command cd /etc && [ "$PWD" != /etc ]`,
    sh`type zz-missing`,
    sh`${failing(0)} && sh -c 'exit 3'`,
    sh`${failing(0)} | sh -c 'exit 3'`,
    sh`PATH=/zz-missing; command -v sudo`,
    sh`PATH=/zz-missing; command -v time`,
    sh`PATH=/zz-missing; type time`,
    sh`command -v source`,
    sh`${failing(0)} & sh -c 'exit 3' & wait $!`,
    sh`set -e; false; true`,
  ])
    it(`takes ${guard} for "no"`, async () => {
      for (const level of [3, 4] as const) assert.equal(await outcome(guarded(guard), level), '0 ran');
    });

  it('fails if it is a single program that fails with an error', async () => {
    for (const unless of [sh`ls /zz-cause`, down])
      for (const level of [3, 4] as const)
        assert.match(await outcome(command({ run: sh`:`, unless }), level), /^2 - the guard .* exit code 2/);
  });

  it('fails without a message if it cannot run', async () => {
    assert.match(await outcome(guarded(sh`zz-cause >/dev/null 2>&1`), 3), /^2 - .* exit code 127, /);
  });

  for (const guard of [
    sh`[ -z "$(zz-missing list 2>/dev/null)" ]`,
    sh`! zz-missing status >/dev/null 2>&1`,
    sh`zz-missing --version 2>&1 | grep -q 1.4`,
  ])
    it(`stops level 4 at the hidden error in ${guard}`, async () => {
      assert.match(await outcome(guarded(guard), 4), /^2 - the guard .* exit code 127, /);
      assert.match(await outcome(guarded(guard, { unlessExitCodes: [127] }), 4), /^0 (-|ran)$/);
    });

  it('gives the same answer in bash as in sh', async () => {
    for (const guard of [
      sh`[ "$(echo "a\nb" | wc -l)" = 2 ]`,
      sh`[ "$(echo -n a b)" = 'a b' ]`,
      sh`UID=12345; [ "$UID" = 12345 ]`,
      sh`GROUPS=adm; [ "$GROUPS" = adm ]`,
      sh`[ "$(echo {a,b})" = '{a,b}' ]`,
      sh`[ "$(type test echo | grep -c builtin)" = 2 ] && type test | grep -q builtin`,
    ])
      assert.equal(await outcome(guarded(guard), 4), await outcome(guarded(guard), 2), String(guard));
  });

  it('warns below level 3', async () => {
    assert.match(await outcome(guarded(down), 2), /^0 ran the guard .* exit code 2 \(zz-cause/);
    assert.equal(await outcome(guarded(sh`exit 2`), 2), '0 ran');
  });

  it('offers a declaration that keeps the declared codes', async () => {
    assert.match(await outcome(guarded(down, { unlessExitCodes: [3] }), 3), /unlessExitCodes: \[3, 2]/);
  });

  it('does not matter if creates requires the command', async () => {
    assert.equal(await outcome(guarded(sh`zz-cause`, { creates: world().at('ran') }), 4), '0 ran');
  });

  it('does not matter to a dry run if its directory does not exist yet', async () => {
    const task = guarded(sh`zz-cause`, { cwd: world().at('release') });
    assert.equal((await world().change([task], { strict: 4, check: true })).said, '');
  });

  it('is repeated only at level 3, and only after an error', async () => {
    const calls = async (guard: Script, strict: 2 | 3 | 4) => {
      await outcome(guarded(sh`echo >>${world().at('calls')}; ${guard}`), strict);
      return world().sh('wc -l <calls; rm calls');
    };
    const noisy = sh`${failing(1)} | grep -q x`;
    assert.deepEqual([await calls(noisy, 2), await calls(noisy, 3), await calls(noisy, 4)], ['1', '2', '1']);
    for (const guard of [sh`echo y | grep -q x`, sh`! [ -z "$(echo y)" ]`, sh`zz-cause`])
      assert.equal(await calls(guard, 3), '1');
  });

  it('is not believed if its error is gone when it is repeated', async () => {
    const once = (error: Script) => guarded(sh`rm ${world().at('down')} 2>/dev/null || exit 0; ${error}`);
    world().sh('touch down');
    assert.match(await outcome(once(down), 3), /^2 - .* exit code 2/);
    world().sh('touch down');
    assert.match(await outcome(once(sh`${down} | grep -q x`), 3), /^0 ran .* the other answer.*zz-cause/);
  });

  it('is judged by its exit code on a host without bash', async () => {
    const connect = async () => rewriting(world(), [['command -v bash', 'false']]);
    const run = async (guard: Script) =>
      (await world().play([guarded(guard)], { strict: 4, connect })).exitCode;
    assert.deepEqual([await run(down), await run(sh`${down} | grep -q x`)], [2, 0]);
  });

  it('runs in bash on a host without a temporary directory', async () => {
    const connect = async () => rewriting(world(), [['mktemp -d', 'false']]);
    const task = command({ run: sh`false`, unless: sh`[[ -e /etc/passwd ]]` });
    assert.equal((await world().play([task], { strict: 4, connect })).exitCode, 0);
  });

  it('shows its messages in their order', async () => {
    const unless = sh`echo 1 >&2; echo "$(echo 2 >&2)3" >&2; for n in 4 5 6 7 8 9 10; do echo $n >&2; done; false`;
    assert.match(await outcome(command({ run: sh`:`, unless }), 4), /\n1\n2\n3\n4\n5\n6\n7\n8\n9\n10$/);
  });

  it('shows its message beside the change', async () => {
    for (const check of [true, false]) {
      const { events } = await world().run(
        { plays: [{ name: 'p', hosts: 'all', tasks: [guarded(failing(1))] }] },
        { check },
      );
      assert.equal(events.find((event) => event.type === 'task')?.reason, 'its guard printed: zz-cause');
    }
  });

  it('warns below level 3 if it holds and prints something', async () => {
    const task = guarded(failing(0));
    assert.match(await outcome(task, 2), /^0 - the guard .* holds, but printed an error \(zz-cause/);
    const warning = /^0 - the guard .* holds, but printed an error \(.*zz-cause/;
    assert.match(await outcome(guarded(sh`[ -z "$(zz-cause)" ]`), 2), warning);
    for (const level of [3, 4] as const) assert.equal(await outcome(task, level), '0 -');
    assert.equal(await outcome(guarded(sh`! ${failing(1)}`, { unlessExitCodes: [1] }), 4), '0 -');
  });

  it('may use the syntax of bash at level 4', async () => {
    assert.equal(await outcome(guarded(sh`[[ -e /etc/passwd ]]`), 4), '0 -');
    assert.equal(await outcome(guarded(sh`grep -q x <<<y`), 4), '0 ran');
    assert.equal(await outcome(guarded(sh`false &>/dev/null`), 4), '0 ran');
    assert.equal(await outcome(guarded(sh`set -o pipefail; ask() { false | cat; }; ask`), 4), '0 ran');
  });

  it('passes no descriptor of the tracer to its programs, and leaves no file', async () => {
    const list = sh`ls /proc/self/fd | wc -l >>${world().at('count')}; echo "\${ts_play_dir-}" >${world().at('dir')}`;
    for (const level of [2, 4] as const) await outcome(guarded(list), level);
    const [inSh = 0, inBash] = world().sh('cat count').split('\n').map(Number);
    assert.ok(inBash !== undefined && inBash <= inSh, `${inBash} descriptors instead of ${inSh}`);
    assert.match(world().sh('[ ! -e "$(cat dir)" ] && cat dir'), /^\//);
  });

  it('finds a missing program behind sudo', async () => {
    world().sh(String.raw`printf '#!/bin/sh\nexit 1\n' >sudo; chmod +x sudo`);
    const task = guarded(sh`sudo -u app zz-missing | grep -q x`, { env: { PATH: `${world().root}:$PATH` } });
    assert.match(await outcome(task, 4), /^2 - .* exit code 127/);
  });

  it('finds it also if sudo gives the answer', async () => {
    world().sh(String.raw`printf '#!/bin/sh\necho not found >&2; exit 1\n' >sudo; chmod +x sudo`);
    const task = guarded(sh`sudo -u app zz-missing`, { env: { PATH: `${world().root}:$PATH` } });
    for (const strict of [3, 4] as const) assert.match(await outcome(task, strict), /^2 - .* exit code 127/);
  });

  it('has an exhaustive unlessExitCodes at level 3, and warns at the other levels', async () => {
    const ending = (code: number) => guarded(sh`exit ${code}`, { unlessExitCodes: [22] });
    assert.match(await outcome(ending(7), 3), /^2 - .*unlessExitCodes: \[22, 7]/);
    for (const level of [2, 4] as const)
      assert.match(await outcome(ending(7), level), /^0 ran .*unlessExitCodes: \[22, 7]/);
    for (const code of [1, 22]) assert.equal(await outcome(ending(code), 3), '0 ran');
  });

  describe('with unlessAnswers', () => {
    const exact = (guard: Script, more = {}) => guarded(guard, { unlessAnswers: [1], ...more });

    it('fails at every level, also in check mode', async () => {
      for (const strict of [false, 1, 2, 3, 4] as const) {
        assert.match(await outcome(exact(sh`exit 7`), strict), /^2 - .* exit code 7, which is not in/);
        const task = exact(sh`${failing(1)} | grep -q x`);
        assert.match(await outcome(task, strict), /^2 - .* exit code 1, which the shell discards \(zz-cause/);
        assert.equal((await world().play([task], { strict, check: true })).exitCode, 2);
      }
    });

    for (const guard of [
      sh`[ "$(false)" = 1 ]`,
      sh`list=$(false)$(true) && [ -n "$list" ]`,
      sh`list=$(false); echo "$list" | grep -q x`,
      sh`false >/dev/null; grep -q zz-no /etc/passwd`,
      sh`! false | grep -q x`,
    ])
      it(`fails at ${guard}`, async () => {
        assert.match(await outcome(exact(guard), false), /^2 - .* which the shell discards/);
      });

    for (const guard of [
      sh`echo y | grep -q x`,
      sh`list=$(false) && [ -n "$list" ]`,
      sh`false; exit $?`,
      sh`ask() { false; }; ask`,
      sh`(cd /; false)`,
      sh`{ false || true; } | grep -q x`,
      sh`[ -n "$(command -v zz-missing || true)" ]`,
      sh`yes | grep -q y && false`,
    ])
      it(`takes ${guard} for "no"`, async () => assert.equal(await outcome(exact(guard), 4), '0 ran'));

    it('lets the guard turn a false condition into a listed code, but no other failure', async () => {
      const answers = { unlessAnswers: [3] };
      for (const guard of [sh`test -e /zz-no || exit 3`, sh`if false; then exit 0; else exit 3; fi`])
        assert.equal(await outcome(exact(guard, answers), 4), '0 ran');
      assert.match(
        await outcome(exact(sh`${failing(2)} || exit 3`, answers), 2),
        /has a part that .* code 2/,
      );
      assert.match(await outcome(exact(sh`false | cat; exit 3`, answers), 2), /which the shell discards/);
    });

    it('takes 1 for a failure unless it is listed', async () => {
      assert.match(await outcome(exact(sh`false`, { unlessAnswers: [3] }), 2), /^2 - .* exit code 1, /);
    });

    it('fails if a part fails in the verification', async () => {
      const unless = sh`[ -e ${world().at('ran')} ] && [ -z "$(false)" ]`;
      const task = command({ run: sh`touch ${world().at('ran')}`, unless, unlessAnswers: [1] });
      assert.match(await outcome(task, 2), /^2 ran .* which the shell discards/);
    });

    it('runs a guard once', async () => {
      world().sh('touch down');
      assert.equal(await outcome(exact(sh`! rm ${world().at('down')} 2>/dev/null`), 2), '0 ran');
    });

    it('fails at the code that sh has for a failed cd or redirection', async () => {
      for (const guard of [sh`cd /zz-cause && false`, sh`grep -q x </zz-cause`]) {
        assert.match(await outcome(exact(guard), 2), /^2 - .* exit code 2, which is not in.*zz-cause/);
        assert.equal(await outcome(exact(guard, { unlessAnswers: [1, 2] }), 2), '0 ran');
      }
      assert.equal(await outcome(exact(failing(1)), 2), '0 ran');
    });

    it('accepts only a single command on a host without bash', async () => {
      const connect = async () => rewriting(world(), [['command -v bash', 'false']]);
      const play = (unless: Script) =>
        world().play([command({ run: sh`:`, unless, unlessAnswers: [1] })], { connect, check: true });
      assert.equal((await play(sh`test -e /zz-missing`)).exitCode, 0);
      assert.match((await play(sh`false | grep -q x`)).said, /cannot check without bash/);
    });

    it('hides secret output', async () => {
      const said = await outcome(exact(sh`${down} | grep -q x`, { secret: true }), 2);
      assert.match(said, /^2 - .* exit code 2/);
      assert.doesNotMatch(said, /zz-cause/);
    });

    it('rejects an empty list, and a second list', () => {
      for (const more of [{ unlessAnswers: [] }, { unlessExitCodes: [2] }, { unlessAnswers: [256] }])
        assert.throws(() => exact(sh`false`, more), /unlessAnswers needs/);
    });
  });

  it('shows what the command has printed if it stays false, without secrets', async () => {
    const want = { run: sh`echo "zz-out $KEY"; echo zz-error >&2`, unless: sh`false` };
    const env = { KEY: secret('zz-Pa55word-9') };
    const said = await outcome(command({ ...want, env }, { title: 't' }), false);
    assert.match(said, /still differs.*the command printed:\nzz-out \*\*\*\nzz-error/s);
    assert.doesNotMatch(await outcome(command({ ...want, env, secret: true }, { title: 't' }), 4), /zz-/);
  });

  it('shows its standard error if it stays false, unless it is secret', async () => {
    const unless = failing(1);
    assert.match(await outcome(command({ run: sh`:`, unless }), 2), /still differs.*zz-cause/s);
    assert.doesNotMatch(await outcome(command({ run: sh`:`, unless, secret: true }), 2), /zz-cause/);
    assert.doesNotMatch(await outcome(guarded(sh`${down} | grep -q x`, { secret: true }), 4), /zz-cause/);
  });
});
