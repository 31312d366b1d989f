import assert from 'node:assert/strict';
import { version } from '../../lib/util/package.ts';
import { SmallClone } from './small-clone.ts';

const PROGRESS = 'spec/full-pass.ndjson';
const ROWS = { 'spec/hosts/one.spec.ts': {}, 'spec/hosts/two.spec.ts': { isLong: true } };

describe('npm test -- full @full', () => {
  let clone: SmallClone;

  function writeSpec(name: string, body = ''): void {
    clone.writeSpec(`hosts/${name}`, `it('works @full', function () { ran('${name}'); ${body} });`);
  }

  function full(...words: readonly string[]) {
    clone.commit();
    const result = clone.run(['full', ...words]);
    return { ...result, ran: result.ran.sort() };
  }

  beforeEach(() => {
    clone = new SmallClone();
    clone.writeTable(ROWS);
    writeSpec('one');
    writeSpec('two');
  });
  afterEach(() => clone.dispose());

  const lastRuns = () => JSON.parse(clone.read('spec/last-runs.json'));
  const writeSeconds = (name: string, seconds: number) =>
    clone.write('spec/last-runs.json', JSON.stringify({ runs: { [name]: { seconds } } }));

  it('runs the long specs, which all, hosts and rare omit', () => {
    assert.deepEqual(full().ran, ['one', 'two']);
    for (const word of ['all', 'hosts', 'rare']) assert.deepEqual(clone.run([word]).ran, ['one']);
  });

  it('continues after a fix with what has not passed or is no longer listed, and starts again for another version @ci', () => {
    clone.writeSpec('local', "it('works', () => ran('local'));");
    writeSpec('two', "throw new Error('planted')");
    full();
    clone.write('lib/fix.ts', '');
    assert.deepEqual(full().ran, ['two']);
    clone.write(PROGRESS, clone.read(PROGRESS).replace(/.*one\.spec.*\n/, ''));
    assert.deepEqual(full().ran, ['one', 'two']);
    clone.write('package.json', clone.read('package.json').replace(version(), '99.0.0'));
    assert.deepEqual(full().ran, ['local', 'one', 'two']);
  });

  it('records the commit on which each spec has passed, and then starts a new pass', () => {
    writeSpec('two', "throw new Error('planted')");
    full();
    const before = clone.commit();
    writeSpec('two');
    clone.write('lib/fix.ts', '');
    full();
    const { one, two } = lastRuns().runs;
    assert.deepEqual([one.commit, two.commit], [before.slice(0, 9), clone.commit().slice(0, 9)]);
    assert.deepEqual(full().ran, ['one', 'two']);
  });

  it('rejects a checkout that differs from its commit, except for a log and its own output @ci', () => {
    assert.match(clone.run(['full']).stderr, /^full tests a commit, so run it in a git clone/);
    full();
    clone.write('full.log', '');
    assert.equal(clone.run(['full']).status, 0);
    for (const file of ['lib/new.ts', 'lib/launch/lab-probe.mjs']) {
      clone.write(file, 'export const whyNoLab = () => {};');
      const { status, stderr } = clone.run(['full']);
      assert.equal(status, 1);
      assert.match(stderr, new RegExp(`the checkout has changes.*\\n.. ${file}\\n$`));
      clone.commit();
    }
  });

  for (const [how, body] of [
    ['fails', "throw new Error('planted')"],
    ['ends its process', 'process.exit(0)'],
  ]) {
    it(`fails if a spec ${how} @ci`, () => {
      writeSpec('two', body);
      const { status, totals } = full();
      assert.deepEqual([status, totals], [1, '1 passed, 1 failed']);
    });
  }

  it("keeps the hosts' logs only for a spec that has failed @ci", () => {
    const save = `const to = process.env.TS_PLAY_TEST_HOST_LOGS + '/log';
      process.getBuiltinModule('fs').cpSync('package.json', to);`;
    writeSpec('one', save);
    writeSpec('two', `${save} throw new Error('planted')`);
    assert.match(full().stdout, /the hosts' logs are in .*two-hosts$/m);
    assert.equal(clone.read('.ts-play/tests/two-hosts/log'), clone.read('package.json'));
    assert.throws(() => clone.read('.ts-play/tests/one-hosts/log'), { code: 'ENOENT' });
  });

  it('shows more than the first line of an error in the summary', () => {
    writeSpec('two', "throw new Error('values differ:\\n  1 is not 2')");
    assert.match(full().stdout, /^FAILED: .*values differ: 1 is not 2$/m);
  });

  it('repeats only what has not passed, and counts the earlier results', () => {
    writeSpec('two', "throw new Error('planted')");
    full();
    writeSpec('two');
    const { status, ran, totals } = full();
    assert.deepEqual([status, ran, totals], [0, ['two'], '2 passed, 0 failed']);
  });

  it('writes spec/last-runs.json only when every test has passed, with the figures of earlier parts @ci', () => {
    writeSpec(
      'one',
      "process.getBuiltinModule('fs').writeFileSync(process.env.TS_PLAY_TEST_FIGURES, '3 s');",
    );
    clone.writeSpec('local', "it('works', () => {}); it('also works', () => {});");
    for (const body of ['this.skip()', "throw new Error('planted')"]) {
      writeSpec('two', body);
      assert.match(full().stdout, /^INCOMPLETE/m);
      assert.throws(lastRuns, { code: 'ENOENT' });
    }
    writeSpec('two');
    assert.deepEqual(full().ran, ['two']);
    const { release, commit, runs } = lastRuns();
    assert.deepEqual([release, commit], [version(), clone.commit()]);
    assert.deepEqual(
      [runs.one.figures, runs.two.passed, runs['specs without hosts'].passed],
      [['3 s'], 1, 2],
    );
  });

  it('is not complete without a lab, and no other selection writes spec/last-runs.json', () => {
    clone.writeSpec('local', "it('works', () => {});");
    clone.commit();
    assert.match(clone.run(['full'], { NO_LAB: 'planted' }).stdout, /^INCOMPLETE/m);
    for (const words of [['all', 'long'], ['one']]) assert.equal(clone.run(words).status, 0);
    assert.throws(lastRuns, { code: 'ENOENT' });
  });

  it('repeats the specs without hosts after a failure that belongs to no file', () => {
    clone.writeSpec(
      'local',
      "it('works', () => { ran('local'); process.on('exit', () => { process.exitCode = 3; }); });",
    );
    full();
    assert.deepEqual(full().ran, ['local']);
  });

  it('continues with a spec that was skipped', () => {
    writeSpec('two', 'this.skip()');
    full();
    assert.deepEqual(full().ran, ['two']);
  });

  for (const [how, body] of [
    ['was skipped', 'this.skip()'],
    ['has failed', "throw new Error('planted')"],
  ])
    it(`repeats a spec in which one of two tests ${how}`, () => {
      clone.writeSpec(
        'hosts/one',
        `it('works @full', () => ran('one')); it('other @full', function () { ${body} });`,
      );
      writeSpec('two', "throw new Error('planted')");
      full();
      assert.deepEqual(full().ran, ['one', 'two']);
    });

  it('repeats everything with another seed', () => {
    writeSpec('two', "throw new Error('planted')");
    full();
    assert.deepEqual(clone.run(['full'], { SEED: '7' }).ran.sort(), ['one', 'two']);
  });

  it('rejects a spec without a row, and two specs with one name', () => {
    writeSpec('other/one');
    assert.match(full().stderr, /other\/one\.spec\.ts has no row/);
    clone.writeTable({ ...ROWS, 'spec/hosts/other/one.spec.ts': {} });
    assert.match(full().stderr, /other\/one\.spec\.ts" has the file name of another spec/);
  });

  it('rejects words that select no test', () => {
    const { status, stderr } = clone.run(['sample']);
    assert.equal(status, 1);
    assert.match(stderr, /sample selects no test/);
  });

  it('rejects a seed that is no number', () => {
    const { status, stderr, ran } = clone.run(['full'], { SEED: 'abc' });
    assert.deepEqual([status, ran], [1, []]);
    assert.match(stderr, /SEED is "abc"/);
  });

  it('fails if a spec is skipped in CI @ci', () => {
    writeSpec('two', "process.env.CI = 'true'; this.skip()");
    const { status, totals } = full();
    assert.deepEqual([status, totals], [1, '1 passed, 1 failed']);
  });

  it('repeats everything with afresh', () => {
    writeSpec('two', "throw new Error('planted')");
    full();
    assert.deepEqual(full('afresh').ran, ['one', 'two']);
  });

  it('postpones a spec that would exceed the time limit, and names the limit that it needs', () => {
    writeSeconds('two', 2000);
    const { status, ran, stdout } = full('--minutes=5');
    assert.deepEqual([status, ran, lastRuns().commit], [0, ['one'], undefined]);
    assert.match(stdout, /^TOO LONG .*two\.spec\.ts needs more than --minutes=34$/m);
    assert.match(stdout, /^NOT RUN within the time limit.*: spec\/hosts\/two\.spec\.ts$/m);
    assert.deepEqual(full().ran, ['two']);
    assert.equal(lastRuns().commit, clone.commit());
  });

  it('starts a part of the specs without hosts although all of them exceed the limit', () => {
    for (let index = 0; index < 150; index++)
      clone.writeSpec(`a${index}`, "it('works', () => ran('local'));");
    writeSeconds('specs without hosts', 4000);
    assert.equal(full('--minutes=60').ran.filter((word) => word === 'local').length, 150);
  });

  it('rejects a variable that can change the tests', () => {
    const { status, stderr, ran } = clone.run(['full'], { TS_PLAY_ROLLING_TESTS: 'good' });
    assert.deepEqual([status, ran], [1, []]);
    assert.match(stderr, /^TS_PLAY_ROLLING_TESTS can change/);
    for (const name of ['PROXY_CYCLES', 'ROUNDS', 'SOURCES', 'UPDATE_PICTURE'])
      assert.match(clone.run(['full'], { [name]: '1' }).stderr, new RegExp(`^${name} can change`));
    assert.deepEqual(clone.run(['one'], { TS_PLAY_ROLLING_TESTS: 'good' }).ran, ['one']);
    clone.commit();
    assert.deepEqual(clone.run(['full'], { TS_PLAY_TEST_KVM: 'false' }).ran.sort(), ['one', 'two']);
  });

  it('interrupts the running spec after SIGTERM', () => {
    const body = `process.once('SIGINT', () => {
        process.getBuiltinModule('fs').writeFileSync('interrupted', 'yes');
        process.exit(1);
      });
      process.kill(process.ppid, 'SIGTERM');
      return new Promise((end) => setTimeout(end, 20000));`;
    writeSpec('one', body);
    assert.equal(clone.run(['one']).status, 143);
    assert.equal(clone.read('interrupted'), 'yes');
  });

  it('has the coverage of workers that need longer to exit than their pool waits @ci', () => {
    const pause = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1500)';
    for (const name of ['first', 'second'])
      clone.writeSpec(name, `it('works', () => { process.on('exit', () => ${pause}); });`);
    clone.run(['coverage']);
    const coverage = clone.list('coverage/raw').map((name) => clone.read(`coverage/raw/${name}`));
    for (const name of ['first', 'second'])
      assert.ok(
        coverage.some((text) => text.includes(`/spec/${name}.spec.ts`)),
        name,
      );
  });

  it('rejects a time limit without a number, or for another tier', () => {
    for (const words of [
      ['full', '--minutes'],
      ['ci', '--minutes=5'],
    ])
      assert.match(clone.run(words).stderr, /needs a positive number and the tier full/);
  });

  it('gives each checkout its own labs', () => {
    const labOf = (each: SmallClone) => {
      each.writeTable({ 'spec/hosts/one.spec.ts': {}, 'spec/hosts/two.spec.ts': {} });
      for (const name of ['one', 'two'])
        each.writeSpec(`hosts/${name}`, "it('works @full', () => ran(process.env.TS_PLAY_TEST_LAB));");
      return each.run(['hosts']).ran;
    };
    const other = new SmallClone();
    const labs = [...labOf(clone), ...labOf(other)];
    other.dispose();
    assert.equal(new Set(labs).size, 4);
  });

  it('fails a spec that does not run a playbook which is listed for it @ci', () => {
    clone.writeTable({ ...ROWS, 'spec/hosts/one.spec.ts': { playbooks: ['site.ts'] } });
    assert.match(full().stdout, /FAILED: spec\/hosts\/one\.spec\.ts: no run of site\.ts succeeded/);
  });
});
