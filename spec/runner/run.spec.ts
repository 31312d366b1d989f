import assert from 'node:assert/strict';
import { version } from '../../lib/util/package.ts';
import { SmallClone } from './small-clone.ts';

const ROWS = { 'spec/hosts/one.spec.ts': {}, 'spec/hosts/two.spec.ts': { isLong: true } };

describe('npm test -- full @full', () => {
  let clone: SmallClone;

  function writeSpec(name: string, body = ''): void {
    clone.writeSpec(`hosts/${name}`, `it('works @full', function () { ran('${name}'); ${body} });`);
  }

  function full(...words: readonly string[]) {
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

  it('has the alias rest, whereas all, hosts, e2e and rare omit the long specs', () => {
    assert.deepEqual(clone.run(['rest', 'afresh']).ran.sort(), ['one', 'two']);
    for (const word of ['all', 'hosts', 'e2e', 'rare']) assert.deepEqual(clone.run([word]).ran, ['one']);
  });

  it('repeats specs without hosts only after a change of the source, and names the older results @ci', () => {
    clone.writeSpec('local', "it('works', () => ran('local'));");
    writeSpec('two', "throw new Error('planted')");
    full();
    const same = full();
    assert.deepEqual(same.ran, ['two']);
    assert.doesNotMatch(same.stdout, /OTHER SOURCE/);
    clone.write('roles/fix.ts', '');
    assert.deepEqual(full().ran, ['local', 'two']);
    clone.write('lib/fix.ts', '');
    const changed = full();
    assert.deepEqual(changed.ran, ['local', 'two']);
    assert.match(changed.stdout, /^OTHER SOURCE: spec\/hosts\/one\.spec\.ts/m);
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

  it('records the version and the last result of each spec that has run', () => {
    const recorded = () =>
      Object.entries<{ version: string; passed: number; failed: number }>(
        JSON.parse(clone.read('spec/last-runs.json')).runs,
      ).map(([name, run]) => [name, run.version, run.passed, run.failed]);
    const one = ['one', version(), 1, 0];
    writeSpec('two', 'this.skip()');
    full();
    assert.deepEqual(recorded(), [one]);
    writeSpec('two', "throw new Error('planted')");
    full();
    assert.deepEqual(recorded(), [one, ['two', version(), 0, 1]]);
    writeSpec('two');
    full();
    assert.deepEqual(recorded(), [one, ['two', version(), 1, 0]]);
  });

  it('records the figures of a spec that has passed @ci', () => {
    const report = "process.getBuiltinModule('fs').writeFileSync(process.env.TS_PLAY_TEST_FIGURES, '3 s');";
    writeSpec('one', report);
    writeSpec('two', `${report} throw new Error('planted')`);
    full();
    const { one, two } = JSON.parse(clone.read('spec/last-runs.json')).runs;
    assert.deepEqual([one.figures, two.figures], [['3 s'], undefined]);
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

  it('repeats a spec that has failed in another run since it passed', () => {
    writeSpec('two', "throw new Error('planted')");
    full();
    writeSpec('one', "throw new Error('planted')");
    clone.run(['one']);
    assert.deepEqual(full().ran, ['one', 'two']);
  });

  it('rejects words that select no test', () => {
    const { status, stderr } = clone.run(['record']);
    assert.equal(status, 1);
    assert.match(stderr, /record selects no test/);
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

  it('repeats only the specs without hosts after a run that has passed', () => {
    clone.writeSpec('local', "it('works', () => ran('local'));");
    full();
    assert.deepEqual(full().ran, ['local']);
  });

  const writeRecords = (runs: Readonly<Record<string, object>>) => {
    const passed = { version: version(), date: '2020-01-02', passed: 1, failed: 0, skipped: 0, seconds: 1 };
    full();
    const recorded = JSON.parse(clone.read('spec/last-runs.json')).runs;
    const entries = Object.entries(runs).map(([name, run]) => [
      name,
      { ...recorded[name], ...passed, ...run },
    ]);
    clone.write('spec/last-runs.json', JSON.stringify({ version: 1, runs: Object.fromEntries(entries) }));
  };

  it('resumes from the committed records of this version, and records the source and the seconds @ci', () => {
    writeRecords({ one: {}, two: { version: '0.0.1' } });
    const { ran, totals } = full();
    assert.deepEqual([ran, totals], [['two'], '2 passed, 0 failed']);
    const { source, seconds } = JSON.parse(clone.read('spec/last-runs.json')).runs.two;
    assert.match(`${source} ${seconds}`, /^[\da-f]{16} \d+$/);
  });

  it('resumes from the record of a check that runs specs, until the product changes or afresh is given @ci', () => {
    clone.write(
      'spec/runner/checks.mjs',
      `import { makeResult } from './results.mjs';
      export const checksOf = () => [{ name: 'lint' }, { name: 'newer-node', isExclusive: true }];
      export const COVERAGE = { name: 'coverage' };
      export function runChecks(checks, record) {
        for (const { name } of checks) {
          console.log('RAN', name);
          record(makeResult(name, { passed: 1 }));
        }
      }`,
    );
    writeSpec('two', "throw new Error('planted')");
    full();
    assert.equal(full().totals, '3 passed, 1 failed');
    writeSpec('two');
    assert.deepEqual(full().ran, ['two']);
    assert.deepEqual(full().ran, ['lint']);
    clone.write('roles/fix.ts', '');
    assert.deepEqual(full().ran, ['lint', 'newer-node']);
    assert.deepEqual(full('afresh').ran, ['lint', 'newer-node', 'one', 'two']);
  });

  it('takes failed, missing and oldest records first within a time limit, and names the rest', () => {
    const names = ['one', 'two', 'old', 'older', 'missing', 'failed'];
    clone.writeTable(Object.fromEntries(names.map((name) => [`spec/hosts/${name}.spec.ts`, {}])));
    for (const name of names) writeSpec(name);
    const runs = { one: {}, two: { version: '0.0.1', seconds: 3600 }, failed: { failed: 1 } };
    writeRecords({ ...runs, old: { version: '0.0.10' }, older: { version: '0.0.9' } });
    const { status, stdout } = full('--minutes=30');
    assert.deepEqual([status, stdout.match(/(?<=^== )\w+/gm)], [0, ['failed', 'missing', 'older', 'old']]);
    assert.match(stdout, /^NOT RUN within the time limit.*: spec\/hosts\/two\.spec\.ts$/m);
    assert.deepEqual(full().ran, ['two']);
  });

  it('keeps the duration of a spec that fails early, and names the limit that it needs', () => {
    writeRecords({ one: {}, two: { version: '0.0.1', seconds: 2000 } });
    writeSpec('two', "throw new Error('planted')");
    full();
    const { ran, stdout } = full('--minutes=5');
    assert.deepEqual(ran, []);
    assert.match(stdout, /^TOO LONG .*two\.spec\.ts needs more than --minutes=34$/m);
  });

  it('starts a part of the specs without hosts although all of them exceed the limit', () => {
    for (let index = 0; index < 150; index++)
      clone.writeSpec(`a${index}`, "it('works', () => ran('local'));");
    clone.write(
      'spec/last-runs.json',
      JSON.stringify({ version: 1, runs: { 'specs without hosts': { seconds: 4000 } } }),
    );
    assert.equal(full('--minutes=60').ran.filter((word) => word === 'local').length, 150);
  });

  it('rejects a variable that can change the tests of a recorded run', () => {
    const { status, stderr, ran } = clone.run(['record', 'one'], { TS_PLAY_ROLLING_TESTS: 'good' });
    assert.deepEqual([status, ran], [1, []]);
    assert.match(stderr, /^TS_PLAY_ROLLING_TESTS can change/);
    for (const name of ['PROXY_CYCLES', 'ROUNDS', 'SOURCES', 'UPDATE_PICTURE'])
      assert.match(clone.run(['record', 'one'], { [name]: '1' }).stderr, new RegExp(`^${name} can change`));
    assert.deepEqual(clone.run(['one'], { TS_PLAY_ROLLING_TESTS: 'good' }).ran, ['one']);
    assert.deepEqual(clone.run(['record', 'one'], { TS_PLAY_TEST_KVM: 'false' }).ran, ['one']);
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
        coverage.some((text) => text.includes(`/dist/spec/${name}.spec.js`)),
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
