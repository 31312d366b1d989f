import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { packageRoot } from '../../lib/util/package.ts';

describe('npm test @ci', () => {
  it('rejects a part together with a spec file', () => {
    const args = ['spec/run.mjs', 'lint', 'spec/runner/host-rows.spec.ts'];
    const { status, stderr } = spawnSync(process.execPath, args, { cwd: packageRoot, encoding: 'utf8' });
    assert.deepEqual([status, stderr], [1, 'lint cannot be combined with spec files: run them separately\n']);
  });

  it('refuses an unknown part before it runs any', () => {
    for (const words of [['scael'], ['lint', '24']]) {
      const { status, stdout, stderr } = spawnSync(process.execPath, ['spec/run.mjs', ...words], {
        cwd: packageRoot,
        encoding: 'utf8',
      });
      assert.deepEqual([status, stdout], [1, '']);
      assert.match(stderr, new RegExp(`there is no part ${words.at(-1)}\\n.* site,`));
    }
  });
});
