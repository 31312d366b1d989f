import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';

const COPIED = [
  'lib',
  'roles',
  'playbooks',
  'spec',
  'docs',
  'README.md',
  'biome.json',
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  '.gitignore',
];

/** Runs in a copy of this clone, because it writes files. */
describe('npm run new @ci', function () {
  this.timeout('10m');

  let clone = '';
  before(() => {
    clone = mkdtempSync(join(tmpdir(), 'ts-play-new-'));
    // Checking the existing specs would take most of the time.
    const options = { recursive: true, filter: (path: string) => !path.endsWith('.spec.ts') };
    for (const name of COPIED) cpSync(join(packageRoot, name), join(clone, name), options);
    symlinkSync(join(packageRoot, 'node_modules'), join(clone, 'node_modules'));
  });
  after(() => rmSync(clone, { recursive: true, force: true }));

  function node(...args: readonly string[]) {
    const env = { PATH: process.env['PATH'], HOME: process.env['HOME'] };
    const { status, stdout, stderr } = spawnSync(process.execPath, args, {
      cwd: clone,
      encoding: 'utf8',
      env,
    });
    return { status, text: `${stdout}${stderr}` };
  }

  function ok(...args: readonly string[]): string {
    const { status, text } = node(...args);
    assert.equal(status, 0, `${args.join(' ')}\n${text}`);
    return text;
  }

  it('creates a task type, a role and a playbook whose specs pass @full', () => {
    ok('lib/dev/new.mjs', 'task', 'sample-line');
    ok('lib/dev/new.mjs', 'playbook', 'sample-book');
    ok('lib/dev/new.mjs', 'role', 'sample-role');
    ok('node_modules/@biomejs/biome/bin/biome', 'check', '--error-on-warnings', 'lib', 'roles', 'spec');
    ok('lib/dev/generate.mjs', '--check');
    ok('node_modules/typescript/bin/tsc', '--noEmit');
    const text = ok(
      'spec/run.mjs',
      'spec/tasks/system/sample-line.spec.ts',
      'spec/roles/sample-role/role.spec.ts',
      'spec/playbooks/sample-book.spec.ts',
    );
    assert.match(text, /\n\d+ passed, 0 failed/);
  });

  it('refuses an existing name and a name that is not in kebab-case', () => {
    const taken = node('lib/dev/new.mjs', 'task', 'files/file');
    assert.equal(taken.status, 1);
    assert.match(taken.text, /these files exist: lib\/tasks\/files\/file\.ts/);
    assert.equal(node('lib/dev/new.mjs', 'role', 'My_Role').status, 1);
    assert.equal(node('lib/dev/new.mjs', 'plugin', 'x').status, 1);
  });
});
