import assert from 'node:assert/strict';
import { existsSync, symlinkSync, writeFileSync } from 'node:fs';
import { action } from '../../../lib/tasks/commands/action.ts';
import { command } from '../../../lib/tasks/commands/command.ts';
import { secret } from '../../../lib/util/secrets/secret.ts';
import { sh } from '../../../lib/util/sh.ts';
import { converge, HOSTILE, inEveryShell, look, whats } from '../../support/sandbox.ts';

const reply = (stdout: string) => ({ code: 0, stdout, stderr: 'sh: oops' });

describe('command', () => {
  it('is done if all its guards hold', () => {
    const task = command({ run: sh`make`, creates: '/a', removes: '/b', unless: sh`true` });
    assert.deepEqual(task.assess(reply('asked'), []).changes, []);
    assert.deepEqual(task.assess(reply('creates\nremoves\nunless\nasked'), []).changes, [
      { what: 'creates', from: 'not done', to: '/a exists' },
      { what: 'removes', from: 'not done', to: '/b does not exist' },
      { what: 'unless', from: 'not done', to: 'its guard holds' },
    ]);
    assert.throws(() => task.assess(reply(''), []), /the guard failed: sh: oops/);
  });

  it('needs a guard', () => {
    // @ts-expect-error: a guard is missing
    assert.throws(() => command({ run: sh`make` }), /use action\(\)/);
    assert.throws(() => command({ run: sh`make`, creates: 'out' }), /absolute/);
  });

  it('has its first line as title, without secrets', () => {
    assert.equal(
      command({ run: sh`tool --key ${secret('k3y')}\nnext`, creates: '/a' }).title,
      'command tool --key ***\\nnext',
    );
    assert.equal(command({ run: sh`make ${'x'.repeat(80)}`, creates: '/a' }).title.length, 68);
  });
});

inEveryShell('command', (box) => {
  it('runs once, until its guard holds', async () => {
    const out = box().path("it's $(touch pwned)\nout");
    const task = command({ run: sh`echo x >>${out}`, creates: out });
    assert.deepEqual(whats((await converge(box(), task)).changes), ['creates']);
    assert.deepEqual((await converge(box(), task)).changes, []);
    await converge(box(), command({ run: sh`rm ${out}`, removes: out }));
    assert.ok(!existsSync(out) && !existsSync(box().path('pwned')));
  });

  it('supports guards that exit, print, fail, read stdin or end in a comment', async () => {
    const guard = async (unless: ReturnType<typeof sh>) =>
      whats((await look(box(), command({ run: sh`:`, unless }))).changes);
    assert.deepEqual(await guard(sh`echo creates; exit 0`), []);
    assert.deepEqual(await guard(sh`exit 3`), ['unless']);
    assert.deepEqual(await guard(sh`not-a-program`), ['unless']);
    assert.deepEqual(await guard(sh`cat; true # for sure`), []);
    assert.deepEqual(
      await guard(sh`cat <<EOF
text
EOF`),
      [],
    );
    for (const value of HOSTILE) assert.deepEqual(await guard(sh`[ x${value} = x${value} ]`), []);
  });

  it('counts a dangling link as created', async () => {
    symlinkSync('nothing', box().path('l'));
    assert.deepEqual((await look(box(), command({ run: sh`:`, creates: box().path('l') }))).changes, []);
  });

  it('fails if its guard still does not hold afterwards', async () => {
    await assert.rejects(
      converge(box(), command({ run: sh`:`, creates: box().path('x') })),
      /still differs.*creates/,
    );
  });
});

inEveryShell('action', (box) => {
  it('runs every time', async () => {
    const task = action({ title: 'knock', run: sh`echo knock >>knocks` });
    assert.ok(task.always);
    assert.equal(task.title, 'knock');
    writeFileSync(box().path('knocks'), '');
    await converge(box(), task);
    assert.deepEqual(whats((await converge(box(), task)).changes), ['run']);
    assert.equal((await box().run(sh`grep -c knock knocks`)).stdout, '2');
    assert.throws(() => action({ title: ' ', run: sh`:` }), /needs a title/);
  });
});

inEveryShell('command with relative guards', (box) => {
  it('resolves them from cwd', async () => {
    await converge(box(), command({ run: sh`touch built`, cwd: box().path(), creates: './built' }));
    const { changes } = await converge(
      box(),
      command({ run: sh`rm built`, cwd: box().path(), removes: 'built' }),
    );
    assert.equal(changes[0]?.what, 'removes');
  });
});
