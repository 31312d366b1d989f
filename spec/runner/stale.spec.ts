import assert from 'node:assert/strict';
import { SmallClone } from './small-clone.ts';

const ROWS = {
  'spec/hosts/one.spec.ts': { subject: ['roles/one'] },
  'spec/hosts/large/two.spec.ts': { subject: ['roles/two.ts'], isKept: true },
};
const CHANGED = 'has a subject that changed since its last run';

describe('node spec/stale.mjs @ci', () => {
  let clone: SmallClone;

  /** The check of the coverage is a stand-in that never passes, so it is always listed. */
  function listed(): readonly string[] {
    const { status, stdout } = clone.run([], {}, 'spec/stale.mjs');
    assert.equal(status, 1);
    return stdout.split('\n').filter((line) => /^(one|two|specs without hosts) /.test(line));
  }

  beforeEach(() => {
    clone = new SmallClone();
    clone.writeTable(ROWS);
    for (const file of ['roles/one/deep/a.ts', 'roles/two.ts']) clone.write(file, '');
    clone.writeSpec('hosts/one', "it('works @full', () => ran('one'));");
    clone.writeSpec('hosts/large/two', "it('works @full', () => ran('two'));");
    clone.writeSpec('local', "it('works', () => {});");
  });
  afterEach(() => clone.dispose());

  it('lists a spec until it has passed, and again after a change of its subject, which full then repeats', () => {
    assert.deepEqual(listed(), [
      'one has no record',
      'two has no record',
      'specs without hosts has no record',
    ]);
    clone.run(['full']);
    assert.deepEqual(listed(), []);
    clone.write('roles/one/deep/a.ts', 'changed');
    assert.deepEqual(listed(), [`one ${CHANGED}`, `specs without hosts ${CHANGED}`]);
    assert.deepEqual(clone.run(['full']).ran, ['one']);
    clone.write('spec/hosts/large/more-tests.ts', '');
    assert.deepEqual(listed(), [`two ${CHANGED}`]);
  });

  it('lists a spec after a change of its playbook, or of test code that it imports indirectly', () => {
    const ranSite =
      "process.getBuiltinModule('fs').writeFileSync(process.env.TS_PLAY_TEST_PLAYBOOK_LOG, 'site.ts')";
    clone.writeTable({ ...ROWS, 'spec/hosts/one.spec.ts': { playbooks: ['site.ts'] } });
    clone.writeSpec('hosts/one', `it('works @full', () => ${ranSite});`);
    clone.write('spec/hosts/large/two.spec.ts', "import '../support/a.ts'; // @full");
    clone.write('spec/hosts/support/a.ts', "export { b } from './b.ts';");
    for (const file of ['spec/hosts/support/b.ts', 'playbooks/site.ts']) clone.write(file, '');
    clone.run(['full']);
    assert.deepEqual(listed(), []);
    clone.write('spec/hosts/support/b.ts', 'changed');
    assert.deepEqual(listed(), [`two ${CHANGED}`]);
    clone.write('playbooks/site.ts', 'changed');
    assert.deepEqual(listed(), [`one ${CHANGED}`, `two ${CHANGED}`, `specs without hosts ${CHANGED}`]);
  });

  it('lists the specs without hosts after one of them is added @full', () => {
    clone.run(['full']);
    clone.writeSpec('added', "it('works', () => {});");
    assert.deepEqual(listed(), [`specs without hosts ${CHANGED}`]);
  });

  it('lists every host spec after a change of a file that none imports @full', () => {
    clone.write('spec/hosts/support/client.py', '');
    clone.run(['full']);
    clone.write('spec/hosts/support/client.py', 'changed');
    assert.deepEqual(listed(), [`one ${CHANGED}`, `two ${CHANGED}`]);
  });

  it('lists the specs without hosts after a change of the manual, except for text from the records @full', () => {
    const page = (text: string, status: string) => `${text} <!-- runs: one -->${status}<!-- /runs -->`;
    clone.write('docs/page.md', page('text', 'no recorded run'));
    clone.run(['full']);
    clone.write('docs/page.md', page('text', 'tested'));
    assert.deepEqual(listed(), []);
    clone.write('docs/page.md', page('changed', 'tested'));
    assert.deepEqual(listed(), [`specs without hosts ${CHANGED}`]);
  });

  it('lists the specs without hosts after a failure that belongs to no file, until they run again @full', () => {
    clone.writeSpec(
      'local',
      "it('works', () => { ran('local'); process.on('exit', () => { process.exitCode = 3; }); });",
    );
    clone.run(['full']);
    assert.deepEqual(listed(), ['specs without hosts has failed']);
    assert.deepEqual(clone.run(['full']).ran, ['local']);
  });

  it('records no pass for the specs without hosts in a run that could not start them @full', () => {
    clone.writeSpec('failing', "it('fails', () => { throw new Error('planted'); });");
    clone.run(['full']);
    clone.run(['full'], { CI: 'true', NO_LAB: 'planted' });
    assert.equal(JSON.parse(clone.read('spec/last-runs.json')).runs['specs without hosts'].failed, 1);
  });

  it('lists the checks of every tier @full', () => {
    const checks = clone.read('spec/runner/checks.mjs');
    clone.write(
      'spec/runner/checks.mjs',
      checks.replace('() => []', '(_, tiers) => tiers.map((name) => ({ name }))'),
    );
    assert.match(
      clone.run([], {}, 'spec/stale.mjs').stdout,
      /^quick has no record\nci has no record\nfull has/m,
    );
  });

  it('lists what has failed in a run without a record, until a recorded run passes @full', () => {
    for (const name of ['hosts/one', 'local'])
      clone.writeSpec(
        name,
        "it('works @full', () => { if (process.env.FAIL) throw new Error('planted'); });",
      );
    clone.run(['full']);
    clone.run(['one', 'specs'], { FAIL: '1' });
    assert.deepEqual(
      listed().map((line) => line.split(' has failed since')[0]),
      ['one', 'specs without hosts'],
    );
    clone.run(['record', 'one', 'specs']);
    assert.deepEqual(listed(), []);
  });

  it('records a failure among the specs without hosts, although the limit postpones others @full', () => {
    const names = Array.from({ length: 100 }, (_, index) => `a${index}`);
    for (const name of names) clone.writeSpec(name, "it('works', () => {});");
    clone.writeSpec(
      'a0',
      "it('fails', async () => { await new Promise((end) => setTimeout(end, 12000)); throw new Error('planted'); });",
    );
    assert.match(clone.run(['full', '--minutes=0.2']).stdout, /^NOT RUN within.*specs without hosts/m);
    assert.equal(JSON.parse(clone.read('spec/last-runs.json')).runs['specs without hosts'].failed, 1);
  });

  it('rejects a spec without a row, two specs with one name, and records that are no JSON @full', () => {
    const stale = () => clone.run([], {}, 'spec/stale.mjs');
    clone.write('spec/last-runs.json', '<<<<<<< HEAD');
    assert.match(stale().stderr, /^cannot read spec\/last-runs\.json: .*\nAfter a merge/);
    clone.writeSpec('hosts/other/one', "it('works @full', () => {});");
    assert.match(stale().stderr, /other\/one\.spec\.ts has no row/);
    clone.writeTable({ ...ROWS, 'spec/hosts/other/one.spec.ts': {} });
    assert.match(stale().stderr, /other\/one\.spec\.ts" has the file name of another spec/);
  });

  it('accepts the record of an older version only from a spec with isKept @full', () => {
    clone.run(['full']);
    const { version, ...rest } = JSON.parse(clone.read('package.json'));
    clone.write('package.json', JSON.stringify({ ...rest, version: '99.0.0' }));
    assert.deepEqual(listed(), [
      `one last ran with ${version}`,
      `specs without hosts last ran with ${version}`,
    ]);
  });

  it('lists failed and skipped tests @full', () => {
    clone.writeSpec(
      'hosts/one',
      "it('works @full', () => {}); it('other @full', function () { this.skip(); });",
    );
    clone.writeSpec('local', "it('works', () => { throw new Error('planted'); });");
    clone.run(['full']);
    assert.deepEqual(listed(), ['one has skipped tests', 'specs without hosts has failed']);
  });

  it('succeeds if the list is empty', () => {
    clone.write(
      'spec/runner/checks.mjs',
      clone.read('spec/runner/checks.mjs').replace("'coverage')", "'coverage', { passed: 1 })"),
    );
    clone.run(['full']);
    const { status, stdout } = clone.run([], {}, 'spec/stale.mjs');
    assert.deepEqual([status, stdout], [0, '0 of 4 records are stale\n']);
  });

  it('makes the runner reject a subject that is missing or does not exist @full', () => {
    clone.writeTable({
      'spec/hosts/one.spec.ts': { subject: [] },
      'spec/hosts/large/two.spec.ts': { subject: ['roles/gone'] },
    });
    assert.match(
      clone.run(['full']).stderr,
      /one\.spec\.ts" has no subject.*\n.*roles\/gone of the row .* does not exist/,
    );
  });
});
