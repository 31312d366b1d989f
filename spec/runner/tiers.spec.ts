import assert from 'node:assert/strict';
import { SmallClone } from './small-clone.ts';

const ROWS = { 'spec/hosts/site.spec.ts': {} };
/** The tag itself would make the quick tier load this file. */
const QUICK = ['@', 'quick'].join('');

describe('the tiers of npm test @ci', () => {
  let clone: SmallClone;

  const writeCore = (body: string) =>
    clone.writeSpec(
      'core',
      `it('is fast ${QUICK}', function () { ${body} });
      describe('outer', () => describe('inner @ci', () => {
        before(() => ran('hook'));
        it('is slow for deploy@full', () => ran('slow'));
        it('is a variant @full', () => ran('variant'));
      }));`,
    );

  beforeEach(() => {
    clone = new SmallClone();
    clone.writeTable(ROWS);
    writeCore("ran('fast')");
    clone.writeSpec(
      'hosts/site',
      "describe('site @full', () => { it('builds @ci', () => ran('site')); it('is killed', () => ran('kill')); });",
    );
  });
  afterEach(() => clone.dispose());

  it('run only quick tests and their hooks by default, and name the command for the cluster', () => {
    const { status, stdout, ran, totals } = clone.run([]);
    assert.deepEqual([status, ran, totals], [0, ['fast'], '1 passed, 0 failed']);
    assert.match(stdout, /To test the cluster .* `npm test -- site`/);
  });

  it('run each test of ci once, starting with the quick tier without root', () => {
    writeCore("ran(process.getuid() === 0 ? 'root' : 'user')");
    const { status, ran, totals } = clone.run(['ci']);
    assert.deepEqual([status, ran, totals], [0, ['user', 'hook', 'slow', 'site'], '3 passed, 0 failed']);
  });

  it('stop ci after a phase that has failed, which a skipped test does', () => {
    writeCore('this.skip()');
    const { status, ran, totals } = clone.run(['ci'], { CI: 'true' });
    assert.deepEqual([status, ran, totals], [1, [], '0 passed, 1 failed']);
  });

  it('treat a file without tags as quick, and load no file of a later tier', () => {
    clone.writeSpec('plain', "it('works', () => ran('plain'));");
    clone.writeSpec('later', "ran('loaded'); it('works @ci', () => {});");
    const { status, ran } = clone.run([]);
    assert.deepEqual([status, ran.sort()], [0, ['fast', 'plain']]);
  });

  it('run everything in full', () => {
    clone.commit();
    assert.deepEqual(clone.run(['full']).ran, ['fast', 'hook', 'slow', 'variant', 'site', 'kill']);
  });

  it('run a named spec completely, or at the tier in TS_PLAY_TEST_TIER', () => {
    assert.deepEqual(clone.run(['site']).ran, ['site', 'kill']);
    assert.deepEqual(clone.run(['site'], { TS_PLAY_TEST_TIER: 'ci' }).ran, ['site']);
    assert.match(clone.run(['site'], { TS_PLAY_TEST_TIER: 'quick' }).stderr, /has no test in the tier quick/);
    assert.match(clone.run(['site'], { TS_PLAY_TEST_TIER: 'fast' }).stderr, /one of quick, ci, full/);
  });

  it('skip the hosts with the reason if no lab can run, but fail at the start in CI', () => {
    const skipped = clone.run(['site'], { NO_LAB: 'the lab needs root' });
    assert.deepEqual([skipped.status, skipped.totals], [0, '0 passed, 0 failed, 1 skipped']);
    assert.match(skipped.stdout, /^SKIPPED: .*the lab needs root$/m);
    const { status, ran } = clone.run(['ci'], { NO_LAB: 'the lab needs root', CI: 'true' });
    assert.deepEqual([status, ran], [1, []]);
  });

  for (const [what, code] of [
    ['cannot be loaded', "throw new Error('planted');"],
    ['ends its worker', "it('exits', () => process.exit(0));"],
    ['has an exclusive test', "it.only('is alone', () => {});"],
    ['has a tag and a test without a tag', "it('a @ci', () => {}); it('b', () => {});"],
    ['rejects while it loads', "Promise.reject(new Error('planted')); it('works', () => {});"],
    ['declares no test', "describe('empty', () => {});"],
    [
      'leaves a rejection unhandled',
      "it('rejects', (done) => { Promise.reject(new Error('planted')); setTimeout(done, 1); });",
    ],
  ] as const)
    it(`fail for a file that ${what}, and run the other files`, () => {
      clone.writeSpec('broken', code);
      const { status, stdout, ran } = clone.run(['specs']);
      assert.deepEqual([status, ran], [1, ['fast', 'hook', 'slow', 'variant']]);
      assert.match(stdout, /^FAILED: spec\/broken\.spec\.ts/m);
    });

  for (const [what, rows, message] of [
    ['a path that matches nothing', { 'spec/gone/': {} }, /"spec\/gone\/" matches no spec/],
    ['a host spec without a row', { 'spec/hosts/site.spec.ts': undefined }, /site\.spec\.ts has no row/],
    ['an unknown property', { 'spec/hosts/site.spec.ts': { cl: [] } }, /unknown property "cl"/],
  ] as const)
    it(`fail for ${what}`, () => {
      clone.writeTable({ ...ROWS, ...rows });
      const { status, stdout, stderr } = clone.run(['specs']);
      assert.equal(status, 1);
      assert.match(stdout + stderr, message);
    });
});
