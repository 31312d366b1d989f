import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { packageRoot, version } from '../../lib/util/package.ts';

/** Runs a copy of the runner on two small specs, which boot no lab. */
describe('npm test -- rest', () => {
  let clone = '';

  function write(path: string, text: string): void {
    mkdirSync(dirname(join(clone, path)), { recursive: true });
    writeFileSync(join(clone, path), text);
  }

  function writeSpec(name: string, body = ''): void {
    const record = `process.getBuiltinModule('fs').appendFileSync('ran', '${name} ')`;
    write(`dist/spec/hosts/${name}.spec.js`, `it('works', function () { ${record}; ${body} });`);
  }

  function rest(...words: readonly string[]) {
    write('ran', '');
    const options = { cwd: clone, encoding: 'utf8', env: { PATH: process.env['PATH'] } } as const;
    const { status, stdout } = spawnSync(process.execPath, ['spec/run.mjs', 'rest', ...words], options);
    const ran = readFileSync(join(clone, 'ran'), 'utf8').trim().split(' ').sort();
    return { status, stdout, ran, totals: stdout.trimEnd().split('\n').at(-1) };
  }

  before(function () {
    // Without root, the runner starts no spec on real hosts.
    if (process.getuid?.() !== 0) this.skip();
  });
  beforeEach(() => {
    clone = mkdtempSync(join(tmpdir(), 'ts-play-runner-'));
    for (const path of ['package.json', 'lib/launch', 'spec/runner', 'spec/run.mjs'])
      cpSync(join(packageRoot, path), join(clone, path), { recursive: true });
    symlinkSync(join(packageRoot, 'node_modules'), join(clone, 'node_modules'));
    write('spec/runner/checks.mjs', 'export const checksOf = () => [], COVERAGE = {};');
    write('spec/host-specs.json', '{ "one": { "part": "rare" }, "two": { "part": "long" } }');
    writeSpec('one');
    writeSpec('two');
  });
  afterEach(() => rmSync(clone, { recursive: true }));

  for (const [how, body] of [
    ['fails', "throw new Error('planted')"],
    ['ends its process', 'process.exit(0)'],
  ]) {
    it(`fails if a spec ${how}`, () => {
      writeSpec('two', body);
      const { status, totals } = rest();
      assert.deepEqual([status, totals], [1, '1 passed, 1 failed']);
    });
  }

  it('shows more than the first line of an error in the summary', () => {
    writeSpec('two', "throw new Error('values differ:\\n  1 is not 2')");
    assert.match(rest().stdout, /^FAILED: .*values differ: 1 is not 2$/m);
  });

  it('repeats only what has not passed, and counts the earlier results', () => {
    writeSpec('two', "throw new Error('planted')");
    rest();
    writeSpec('two');
    const { status, ran, totals } = rest();
    assert.deepEqual([status, ran, totals], [0, ['two'], '2 passed, 0 failed']);
  });

  it('records the version and the last result of each spec that has run', () => {
    const recorded = () =>
      Object.entries<{ version: string; passed: number; failed: number }>(
        JSON.parse(readFileSync(join(clone, 'spec/last-runs.json'), 'utf8')).runs,
      ).map(([name, run]) => [name, run.version, run.passed, run.failed]);
    const one = ['one', version(), 1, 0];
    writeSpec('two', 'this.skip()');
    rest();
    assert.deepEqual(recorded(), [one]);
    writeSpec('two', "throw new Error('planted')");
    rest();
    assert.deepEqual(recorded(), [one, ['two', version(), 0, 1]]);
    writeSpec('two');
    rest();
    assert.deepEqual(recorded(), [one, ['two', version(), 1, 0]]);
  });

  it('continues with a spec that was skipped', () => {
    writeSpec('two', 'this.skip()');
    rest();
    assert.deepEqual(rest().ran, ['two']);
  });

  it('fails if a spec is skipped in CI', () => {
    writeSpec('two', "process.env.CI = 'true'; this.skip()");
    const { status, totals } = rest();
    assert.deepEqual([status, totals], [1, '1 passed, 1 failed']);
  });

  it('repeats everything with afresh', () => {
    writeSpec('two', "throw new Error('planted')");
    rest();
    assert.deepEqual(rest('afresh').ran, ['one', 'two']);
  });

  it('repeats everything after a run that has passed', () => {
    rest();
    assert.deepEqual(rest().ran, ['one', 'two']);
  });

  it('fails a spec that does not run a playbook which is listed for it', () => {
    write('spec/host-specs.json', '{ "one": { "part": "rare", "playbooks": ["site.ts"] } }');
    assert.match(rest().stdout, /FAILED: spec\/hosts\/one\.spec\.ts: no run of site\.ts succeeded/);
  });
});
