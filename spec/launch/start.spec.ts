import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

/** A program like the bundle: only `run` counts as a run. `WORD` distinguishes two programs of equal length. */
const program = (word: string) => `
let ran = false;
const words = { first: '${word}' };
function say(what) { const told = [words.first, what, __filename, typeof require('node:fs').statSync]; return told.join(' '); }
exports.hasRun = () => ran;
exports.main = async (args) => {
  ran = args[0] === 'run';
  console.log(say(args.join('+')));
  return args[0] === 'fail' ? 3 : 0;
};
// ${'padding that gives V8 something to keep '.repeat(50)}
`;

/** A time in the past, which shows whether a file was written again. */
const LONG_AGO = new Date('2001-01-01T00:00:00Z');

/** The user `nobody` on most systems. */
const NOBODY = 65534;

describe('start @ci', () => {
  let root = '';
  /** The user who starts the program; by default, the user who runs the specs. */
  let user: number | undefined;
  const bundle = (...parts: readonly string[]) => join(root, 'dist/bundle', ...parts);

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'ts-play-start-'));
    mkdirSync(join(root, 'lib/launch'), { recursive: true });
    mkdirSync(bundle(), { recursive: true });
    copyFileSync(join(process.cwd(), 'lib/launch/start.mjs'), join(root, 'lib/launch/start.mjs'));
    writeFileSync(bundle('cli.cjs'), program('one'));
  });
  afterEach(() => {
    user = undefined;
    for (const folder of [root, bundle()]) chmodSync(folder, 0o755);
    rmSync(root, { recursive: true });
  });

  /** Starts the program in a new process, in which V8 has not compiled it before. */
  function start(...args: readonly string[]) {
    const url = JSON.stringify(pathToFileURL(join(root, 'lib/launch/start.mjs')).href);
    const code = `const { start } = await import(${url}); process.exitCode = await start(process.argv.slice(1));`;
    const { status, stdout, stderr } = spawnSync(
      process.execPath,
      ['--input-type=module', '--eval', code, '--', ...args],
      {
        encoding: 'utf8',
        // A folder that every user can access: the current one may be closed to `nobody`.
        cwd: root,
        env: { ...process.env, NODE_OPTIONS: '', TS_PLAY_CACHE: join(root, 'cache') },
        ...(user === undefined ? {} : { uid: user, gid: user }),
      },
    );
    return { status, output: stdout.trim().split(' ').slice(0, 2).join(' '), stderr };
  }
  const fine = (output: string) => ({ status: 0, output, stderr: '' });
  /** The file with the compiled code; undefined if there is none. */
  function kept(): string | undefined {
    const others = readdirSync(bundle()).filter((name) => name !== 'cli.cjs');
    assert.ok(others.length <= 1, `left over: ${others.join()}`);
    return others[0] && bundle(others[0]);
  }
  /** Runs the program once and returns the file with its compiled code, with an old date. */
  function compiled(): string {
    assert.deepEqual(start('run'), fine('one run'));
    const path = kept();
    assert.ok(path);
    utimesSync(path, LONG_AGO, LONG_AGO);
    return path;
  }
  const isOld = (path: string) => statSync(path).mtimeMs === LONG_AGO.getTime();

  it('saves compiled code only after a run', () => {
    assert.deepEqual(start('help'), fine('one help'));
    assert.equal(kept(), undefined);
    assert.deepEqual(start('fail', 'x'), { status: 3, output: 'one fail+x', stderr: '' });
    assert.equal(kept(), undefined);
    assert.deepEqual(start('run'), fine('one run'));
    assert.equal(kept(), bundle(`cli.cjs.${process.version}-${process.arch}`));
  });

  it('uses the compiled code the next time without changing it', () => {
    const path = compiled();
    const before = readFileSync(path);
    assert.deepEqual(start('run'), fine('one run'));
    assert.deepEqual(start('help'), fine('one help'));
    assert.ok(isOld(path));
    assert.deepEqual(readFileSync(path), before);
  });

  it('adds the code of each further playbook once', () => {
    const path = compiled();
    const isSavedAfter = (playbook: string) => {
      utimesSync(path, LONG_AGO, LONG_AGO);
      start('run', playbook);
      return !isOld(path);
    };
    assert.deepEqual(['a.ts', 'b.ts', 'a.ts', 'b.ts'].map(isSavedAfter), [true, true, false, false]);
  });

  it('compiles again after a move, because compiled code keeps its old path', () => {
    compiled();
    renameSync(root, `${root}-moved`);
    root = `${root}-moved`;
    assert.deepEqual(start('run'), fine('one run'));
    assert.ok(!isOld(kept() ?? ''));
  });

  it('explains an installation that was not built', () => {
    rmSync(bundle('cli.cjs'));
    const { status, stderr } = start('run');
    assert.equal(status, 1);
    assert.match(stderr, /installed without being built[\s\S]*next: /);
  });

  it('fails for a damaged program, even if Node.js ignores rejected promises', () => {
    for (const file of ['lib/bin.mjs', 'lib/launch/node-version.mjs']) copyFileSync(file, join(root, file));
    writeFileSync(join(root, 'lib/launch/setup.mjs'), 'export function prepareClone() {}');
    writeFileSync(bundle('cli.cjs'), 'exports.main = (');
    const args = ['--unhandled-rejections=none', join(root, 'lib/bin.mjs'), 'run'];
    const { status, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
    assert.equal(status, 1);
    assert.match(stderr, /SyntaxError/);
  });

  it('runs a changed program, even if its length is the same', () => {
    const path = compiled();
    writeFileSync(bundle('cli.cjs'), program('two'));
    assert.deepEqual(start('help'), fine('two help'));
    assert.ok(isOld(path), 'it was saved without a run');
    assert.deepEqual(start('run'), fine('two run'));
    assert.ok(!isOld(path), 'the old code is still there');
    assert.deepEqual(start('run'), fine('two run'));
  });

  // V8 checks only the header of compiled code, and crashes if the rest is damaged.
  for (const [what, spoil] of [
    ['truncated', (code: Buffer) => code.subarray(0, code.length / 2)],
    ['empty', () => Buffer.alloc(0)],
    ['overwritten', (code: Buffer) => Buffer.from(code).fill(0x41, 80)],
    [
      'changed in one byte',
      (code: Buffer) => Buffer.from(code).fill(0xff, code.length - 300, code.length - 299),
    ],
    [
      'unrelated data',
      () => Buffer.from('not compiled code at all, but longer than any digest there may be'),
    ],
  ] as const) {
    it(`ignores and replaces compiled code that is ${what}`, () => {
      const path = compiled();
      const good = readFileSync(path);
      const bad = spoil(good);
      assert.notDeepEqual(bad, good);
      writeFileSync(path, bad);
      utimesSync(path, LONG_AGO, LONG_AGO);
      assert.deepEqual(start('help'), fine('one help'));
      assert.deepEqual(start('run'), fine('one run'));
      assert.equal(kept(), path);
      assert.ok(!isOld(path), 'it was not replaced');
      utimesSync(path, LONG_AGO, LONG_AGO);
      assert.deepEqual(start('run'), fine('one run'));
      assert.ok(isOld(path), 'the replacement is damaged, too');
    });
  }

  describe('in a read-only installation', () => {
    const folder = () => join(root, 'cache/program');
    const files = () => readdirSync(folder()).map((name) => join(folder(), name));
    beforeEach(() => {
      mkdirSync(join(root, 'cache'));
      chmodSync(join(root, 'cache'), 0o777);
      for (const each of [root, bundle()]) chmodSync(each, 0o555);
      if (process.getuid?.() === 0) user = NOBODY;
    });

    it("keeps the code in a private directory of the user's cache, and uses it only while no one else can write it", () => {
      assert.deepEqual(start('run'), fine('one run'));
      const [path = ''] = files();
      assert.equal(statSync(folder()).mode & 0o777, 0o700);
      utimesSync(path, LONG_AGO, LONG_AGO);
      assert.deepEqual(start('run'), fine('one run'));
      assert.ok(isOld(path));
      chmodSync(path, 0o666);
      assert.deepEqual(start('run'), fine('one run'));
      assert.ok(!isOld(path));
    });

    it('does not use a directory that others can write', () => {
      mkdirSync(folder());
      chmodSync(folder(), 0o777);
      assert.deepEqual(start('run'), fine('one run'));
      assert.deepEqual(files(), []);
    });
  });

  it('runs without compiled code if the cache is read-only, too', () => {
    for (const folder of [root, bundle()]) chmodSync(folder, 0o555);
    if (process.getuid?.() === 0) user = NOBODY;
    assert.deepEqual(start('run'), fine('one run'));
    assert.equal(kept(), undefined);
  });

  it('runs without compiled code if its path is taken, and leaves no files', () => {
    const path = bundle(`cli.cjs.${process.version}-${process.arch}`);
    mkdirSync(join(path, 'full'), { recursive: true });
    assert.deepEqual(start('run'), fine('one run'));
    assert.equal(kept(), path);
  });
});
