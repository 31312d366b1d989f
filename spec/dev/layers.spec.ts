import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';

function checked(files: Record<string, string>) {
  const cwd = mkdtempSync(join(tmpdir(), 'ts-play-layers-'));
  for (const [path, text] of Object.entries({ 'lib/index.ts': '', 'roles/index.ts': '', ...files })) {
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    writeFileSync(join(cwd, path), text);
  }
  const result = spawnSync(process.execPath, [resolve('lib/dev/layers.mjs')], { cwd, encoding: 'utf8' });
  rmSync(cwd, { recursive: true });
  return `${result.status} ${result.stderr}`;
}

describe('the check of layers @ci', () => {
  it('accepts what the table allows', () => {
    assert.equal(checked({ 'lib/run/a.ts': "import '../host/b.ts';" }), '0 ');
  });

  for (const [file, text] of Object.entries({
    'lib/util/a.ts': "import type { B } from '../testing/b.ts';",
    'lib/unlisted/a.ts': "export { b } from '../model/b.ts';",
    'lib/cli/a.ts': "await import('../../roles/index.ts');",
    'roles/one/a.ts': "import '../two/index.ts';",
    'roles/domain/a.ts': "import '../../lib/util/sh.ts';",
  }))
    it(`refuses ${text} in ${file}`, () => {
      assert.match(checked({ [file]: text }), new RegExp(`^1 ${file} imports`));
    });

  it('accepts an extra that the core loads through its index, and whose command uses the core', () => {
    const output = checked({
      'lib/cli/a.ts': "import { load } from '../extras/lab/index.ts';",
      'lib/extras/lab/index.ts': "export const load = () => import('./commands/b.ts');",
      'lib/extras/lab/commands/b.ts': "import '../../../cli/context.ts';",
    });
    assert.equal(output, '0 ');
  });

  for (const [file, text, reason] of [
    ['lib/cli/a.ts', "await import('../extras/lab/lab.ts');", 'only through its index.ts'],
    ['lib/request/index.ts', "import '../extras/temporal/client/rollback.ts';", 'only through its index.ts'],
    ['lib/extras/temporal/a.ts', "import '../ansible/api.ts';", 'only through its index.ts'],
    ['lib/run/a.ts', "import '../extras/temporal/index.ts';", 'not in the table'],
    ['lib/extras/lab/a.ts', "import '../../cli/b.ts';", 'not in the table'],
    ['lib/extras/lab/index.ts', "export { labUp } from './lab.ts';", 'may use only import'],
  ] as const)
    it(`refuses ${text} in ${file}`, () => {
      assert.match(checked({ [file]: text }), new RegExp(`^1 ${file} imports .*${reason}`));
    });

  it('finds a cycle of types', () => {
    const output = checked({
      'lib/run/a.ts': "import type { B } from './b.ts';",
      'lib/run/b.ts': "import type { A } from './a.ts';",
    });
    assert.equal(output, '1 cycle: lib/run/a.ts → lib/run/b.ts → lib/run/a.ts\n');
  });
});
