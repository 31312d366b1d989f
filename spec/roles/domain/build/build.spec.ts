import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type BuildWant, build } from '../../../../roles/domain/build/build.ts';
import { install } from '../../../../roles/domain/build/install.ts';
import { artifactPath, type Recipe, STAMP } from '../../../../roles/domain/build/recipe.ts';
import { applyOnce, converge, inEveryShell, look, type Sandbox, whats } from '../../../support/sandbox.ts';
import { toolRecipe } from './recipes.ts';

const print = '0123456789ab';
const folder = `/usr/app/tool/1.0-${print}`;

/** A `make` that installs a program. It records its arguments and prints like a compiler. */
const MAKE = `echo "CC tool.c"
for arg; do case $arg in PREFIX=*) prefix=\${arg#*=} ;; DESTDIR=*) dest=\${arg#*=} ;; esac; done
[ -f tool.c ] || { echo 'no source here' >&2; exit 2; }
mkdir -p "$dest@ROOT@/etc/tool" "$dest$prefix/sbin"
echo sample >"$dest@ROOT@/etc/tool/sample"
printf '#!/bin/sh\\n[ "$1" = -v ]\\n' >"$dest$prefix/sbin/tool"
chmod 755 "$dest$prefix/sbin/tool"`;

function prepared(box: Sandbox, changed: Partial<Recipe> = {}): Recipe {
  box.rebase('/var/cache/ts-play', '/usr/app');
  mkdirSync(box.path('source/tool-1.0'), { recursive: true });
  writeFileSync(box.path('source/tool-1.0/tool.c'), 'int main() {}');
  const source = box.path('tool.tar.gz');
  execFileSync('tar', ['-czf', source, '-C', box.path('source'), 'tool-1.0']);
  const sha256 = createHash('sha256').update(readFileSync(source)).digest('hex');
  box.standIn('make', MAKE);
  box.standIn('nproc', 'echo 2');
  box.standIn('strip');
  return toolRecipe({ source: { path: source }, sha256, ...changed });
}

function tasks(recipe: Recipe, how: BuildWant['how'] = 'compile') {
  return build({ recipe, print, how });
}

/** The task that installs what this sandbox's host has built. */
function installed(box: Sandbox, recipe: Recipe) {
  const path = box.path(artifactPath(print));
  const sha256 = createHash('sha256').update(readFileSync(path)).digest('hex');
  return install({ recipe, print, artifact: { path, sha256 } });
}

const leftovers = (box: Sandbox) => readdirSync(box.path('usr/app/tool'));

inEveryShell('a build @ci', (box) => {
  it('compiles once and keeps the archive with its sum', async () => {
    const recipe = prepared(box());
    const done = await converge(box(), tasks(recipe));
    assert.match(done.reply?.stdout ?? '', /CC tool\.c/);
    const sum = readFileSync(box().path(`${artifactPath(print)}.sha256`), 'utf8').trim();
    const archive = readFileSync(box().path(artifactPath(print)));
    assert.equal(createHash('sha256').update(archive).digest('hex'), sum);
    const make = box()
      .calls()
      .find(([name]) => name === 'make');
    assert.ok(make?.includes('-j2'));
    assert.deepEqual((await look(box(), tasks(recipe))).changes, []);
  });

  it('contains only the folder, without sample configuration', async () => {
    await converge(box(), tasks(prepared(box())));
    const names = execFileSync('tar', ['-tzf', box().path(artifactPath(print))], { encoding: 'utf8' });
    assert.deepEqual(names.trim().split('\n').toSorted(), [
      `1.0-${print}/`,
      `1.0-${print}/${STAMP}`,
      `1.0-${print}/sbin/`,
      `1.0-${print}/sbin/tool`,
    ]);
  });

  it('leaves no temporary files, whether it succeeds or fails', async () => {
    const recipe = prepared(box());
    await converge(box(), tasks(recipe));
    assert.deepEqual(leftovers(box()), []);
    box().standIn('make', 'echo broken >&2; exit 2');
    const failed = await applyOnce(box(), build({ recipe, print: 'ffffffffffff', how: 'compile' }));
    assert.equal(failed.reply?.code, 2);
    assert.match(failed.reply?.stderr ?? '', /broken/);
    assert.deepEqual(leftovers(box()), []);
    assert.deepEqual(readdirSync(box().path('var/cache/ts-play/builds')).toSorted(), [
      `${print}.tar.gz`,
      `${print}.tar.gz.sha256`,
    ]);
  });

  it('compiles below its root, also with temporary files, and removes what a killed build has left', async () => {
    const recipe = prepared(box());
    mkdirSync(box().path('usr/app/tool/.ts-play-work-killed/source'), { recursive: true });
    box().standIn('make', `printf '%s\\n' "$PWD" "$TMPDIR" >@ROOT@/places\n${MAKE}`);
    await converge(box(), tasks(recipe));
    const places = readFileSync(box().path('places'), 'utf8').trim().split('\n');
    assert.equal(places.length, 2);
    for (const place of places) assert.ok(place.startsWith(box().path('usr/app/tool/.')), place);
    assert.deepEqual(leftovers(box()), []);
  });

  it('names the variable to set when no program can run below its root', async () => {
    const recipe = prepared(box());
    // Without the mode, the kernel refuses the program as on a mount with noexec.
    box().standIn('chmod');
    const { reply } = await applyOnce(box(), tasks(recipe));
    assert.match(reply?.stderr ?? '', /programs can't run in .*usr\/app\/tool: .*set tool_root/);
    assert.deepEqual(leftovers(box()), []);
  });

  it('is made again when its archive on the host is damaged', async () => {
    const recipe = prepared(box());
    await converge(box(), tasks(recipe));
    writeFileSync(box().path(artifactPath(print)), 'damaged');
    assert.deepEqual(whats((await look(box(), tasks(recipe))).changes), ['build']);
    await converge(box(), tasks(recipe));
  });

  it('checks the sum of a download before it unpacks it', async () => {
    const recipe = prepared(box(), {
      source: { url: 'https://192.0.2.1/tool.tar.gz' },
      sha256: 'f'.repeat(64),
    });
    box().standIn(
      'curl',
      `for arg; do case $arg in */source.tar) cp @ROOT@/tool.tar.gz "$arg" ;; esac; done`,
    );
    const { reply } = await applyOnce(box(), tasks(recipe));
    assert.equal(reply?.code, 1);
    assert.match(reply?.stderr ?? '', /has sha256 \w{64}, not f{64}/);
    assert.equal(
      box()
        .calls()
        .some(([name]) => name === 'make'),
      false,
    );
    const sha256 = createHash('sha256')
      .update(readFileSync(box().path('tool.tar.gz')))
      .digest('hex');
    await converge(box(), tasks({ ...recipe, sha256 }));
  });

  it('is installed as a complete folder, and is then packed without compiling', async () => {
    const recipe = prepared(box());
    await converge(box(), tasks(recipe));
    const task = installed(box(), recipe);
    assert.deepEqual((await look(box(), task)).changes, [{ what: 'build', from: 'absent', to: print }]);
    await converge(box(), task);
    assert.equal(readFileSync(box().path(`${folder}/${STAMP}`), 'utf8'), `${print}\n`);
    assert.ok(existsSync(box().path(`${folder}/sbin/tool`)));
    assert.deepEqual(readdirSync(box().path('usr/app/tool')), [`1.0-${print}`]);

    // A folder without its program is incomplete, whatever its stamp says.
    rmSync(box().path(`${folder}/sbin/tool`));
    await converge(box(), task);
    assert.ok(existsSync(box().path(`${folder}/sbin/tool`)));

    box().calls();
    execFileSync('rm', ['-r', box().path('var/cache/ts-play')]);
    await converge(box(), tasks(recipe, 'pack'));
    assert.ok(existsSync(box().path(artifactPath(print))));
    assert.equal(
      box()
        .calls()
        .some(([name]) => name === 'make'),
      false,
    );
  });

  it('is not installed when its program does not run on the host', async () => {
    const recipe = prepared(box());
    box().standIn('make', MAKE.replace('[ "$1" = -v ]', 'echo "libx.so: not found" >&2; exit 127'));
    await converge(box(), tasks(recipe));
    const { reply } = await applyOnce(box(), installed(box(), recipe));
    assert.notEqual(reply?.code, 0);
    assert.match(reply?.stderr ?? '', /libx\.so: not found/);
    assert.deepEqual(readdirSync(box().path('usr/app/tool')), []);
  });

  it('replaces an incomplete folder', async () => {
    const recipe = prepared(box());
    await converge(box(), tasks(recipe));
    mkdirSync(box().path(`${folder}/sbin`), { recursive: true });
    writeFileSync(box().path(`${folder}/sbin/half`), '');
    await converge(box(), installed(box(), recipe));
    assert.equal(existsSync(box().path(`${folder}/sbin/half`)), false);
  });

  for (const when of ['before', 'after'] as const) {
    it(`is installed by the next run when the host crashes ${when} the rename`, async () => {
      const recipe = prepared(box());
      await converge(box(), tasks(recipe));
      const task = installed(box(), recipe);
      box().crashAt('mv', when);
      await applyOnce(box(), task);
      box().remove('mv');
      await converge(box(), task);
      assert.deepEqual(readdirSync(box().path('usr/app/tool')), [`1.0-${print}`]);
    });
  }

  it('reports why there is no archive', async () => {
    const recipe = prepared(box());
    const task = install({ recipe, print, artifact: 'web1 should have built it, but failed' });
    const { changes, apply } = await look(box(), task);
    assert.deepEqual(whats(changes), ['build']);
    assert.throws(
      apply,
      (error: Error & { why?: string }) => error.why === 'web1 should have built it, but failed',
    );
  });
});
