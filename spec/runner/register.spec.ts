import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { packageRoot } from '../../lib/util/package.ts';

describe('npx mocha FILE @ci', () => {
  it('runs specs with and without a top-level await', () => {
    const args = ['spec/util/fragments.spec.ts', 'spec/runner/host-rows.spec.ts', '--reporter=json'];
    const output = execFileSync('node_modules/.bin/mocha', args, { cwd: packageRoot, encoding: 'utf8' });
    const passes: { file: string }[] = JSON.parse(output).passes;
    assert.equal(new Set(passes.map(({ file }) => file)).size, 2);
  });

  it('runs a directory, also from another working directory', () => {
    const args = ['../bench', '--reporter=json', '--grep=tables'];
    const options = { cwd: `${packageRoot}/spec/util`, encoding: 'utf8' } as const;
    const output = execFileSync(`${packageRoot}/node_modules/.bin/mocha`, args, options);
    assert.ok(JSON.parse(output).passes.length > 0);
  });
});
