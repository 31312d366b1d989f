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
