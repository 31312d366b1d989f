import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import { Workplace } from '../cli/command.ts';

const UNTYPED = 'def double(value):\n    return value * 2\n';
const UNQUOTED = '#!/bin/sh\nrm $1\n';

function checkScripts(files: Readonly<Record<string, string>>) {
  const place = new Workplace();
  for (const directory of ['lib', 'spec/checks', '.ci', '.github/workflows'])
    mkdirSync(place.path(directory), { recursive: true });
  place.write({ 'spec/checks/exempt.txt': '', ...files });
  const options = { cwd: place.folder, encoding: 'utf8' } as const;
  execFileSync('git', ['init', '--quiet'], options);
  const result = spawnSync(process.execPath, [join(packageRoot, 'spec/checks/scripts.mjs')], options);
  place.dispose();
  return result;
}

describe('the checks for scripts @ci', function () {
  this.timeout('10m');

  before(function () {
    if (spawnSync('micromamba', ['--version']).error) this.skip();
  });

  for (const [mistake, file, content, message] of [
    ['Python source without types', 'lib/new.py', UNTYPED, /no-untyped-def/],
    ['an undefined name in a Python test', 'spec/new.py', 'missing()\n', /Undefined name/],
    ['an unquoted shell variable', 'spec/new.sh', UNQUOTED, /SC2086/],
    ['a mistake in a script without an extension', '.ci/new', UNQUOTED, /SC2086/],
    ['JavaScript source without @ts-check', 'lib/new.mjs', 'missing();\n', /new\.mjs:1: .*@ts-check/],
    ['a workflow without jobs', '.github/workflows/new.yml', 'on: push\n', /"jobs" section is missing/],
    ['an exemption for a deleted file', 'spec/checks/exempt.txt', 'lib/old.py\n', /old\.py does not exist/],
  ] as const)
    it(`reject ${mistake}`, () => {
      const { status, stdout } = checkScripts({ [file]: content });
      assert.match(stdout, message);
      assert.equal(status, 1);
    });

  it('accept exempt files, and tests without types', () => {
    const files = { 'spec/checks/exempt.txt': 'lib/old.py\n', 'lib/old.py': UNTYPED, 'spec/new.py': UNTYPED };
    const { status, stdout } = checkScripts(files);
    assert.equal(status, 0, stdout);
  });
});
