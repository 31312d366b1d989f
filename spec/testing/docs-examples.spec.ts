import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { packageRoot } from '../../lib/util/package.ts';
import { manual } from '../support/manual.ts';

/** The examples of specs in docs/guide/testing.md as files in a user's project with ts-play installed. */
describe('the examples of specs in docs/guide/testing.md @full', () => {
  const folder = mkdtempSync(join(tmpdir(), 'ts-play-testing-'));
  before(() => {
    mkdirSync(join(folder, 'node_modules'));
    symlinkSync(packageRoot, join(folder, 'node_modules/ts-play'));
    writeFileSync(join(folder, 'package.json'), '{"type":"module"}');
  });
  after(() => rmSync(folder, { recursive: true, force: true }));

  const [text = ''] = manual('guide/testing.md').split('## The lab\n');
  const parts = text.split(/^## /m).slice(1);
  for (const part of parts) {
    const [title = ''] = part.split('\n');
    it(`pass: ${title.toLowerCase()}${title === 'Test a role' ? ' @ci' : ''}`, async () => {
      const [, code = ''] = /^```ts\n([\s\S]*?)^```/m.exec(part) ?? [];
      const file = join(folder, `${title.replaceAll(/\W/g, '-')}.spec.ts`);
      writeFileSync(file, code);
      const args = ['--test-reporter', 'tap', file];
      const env = { ...process.env, NODE_TEST_CONTEXT: '' };
      const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: folder, env }).catch(
        (error: { readonly stdout: string; readonly stderr: string }) => error,
      );
      assert.match(stdout, /^# fail 0$/m, stdout);
      assert.match(stdout, /^# pass [1-9]/m, stdout);
    });
  }
});
