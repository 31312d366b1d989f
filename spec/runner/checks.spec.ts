import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import { SmallClone } from './small-clone.ts';

const CHECKS = 'spec/runner/checks.mjs';
const { check } = await import(join(packageRoot, CHECKS));

describe('a check of the runner @ci', () => {
  for (const [title, argv, expected] of [
    ['passes with exit code 0', ['true'], [1, []]],
    ['fails with another exit code', ['false'], [0, ['exit code 1']]],
    ['fails if a signal ends its program', ['sh', '-c', 'kill $$'], [0, ['SIGTERM']]],
    ['fails without its program', ['/missing'], [0, ['spawn /missing ENOENT']]],
  ] as const)
    it(title, async () => {
      const { passed, failures } = await check('example', () => argv).run();
      assert.deepEqual([passed, failures], expected);
    });
});

describe('the check of another Node.js version @ci', () => {
  let clone: SmallClone;

  before(() => {
    clone = new SmallClone();
    clone.write(CHECKS, readFileSync(join(packageRoot, CHECKS), 'utf8'));
    clone.write('spec/runner/node-line.mjs', 'export const nodeLine = () => process.execPath;');
    clone.writeTable({});
    clone.writeSpec('local', "it('works', () => {}); it('needs a program', function () { this.skip(); });");
  });
  after(() => clone.dispose());

  it('uses version 26 by default', () => {
    assert.match(clone.run(['node']).stdout, /^== Node\.js 26$/m);
  });

  it('may skip a test', () => {
    const { status, stdout } = clone.run(['node', '99']);
    assert.equal(status, 0);
    assert.match(stdout, /^1 passed, 0 failed, 1 skipped$/m);
  });
});
