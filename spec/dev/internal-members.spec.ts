import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';

function lint(code: string) {
  const root = mkdtempSync(join(tmpdir(), 'ts-play-internal-'));
  try {
    for (const directory of ['lib', 'roles']) mkdirSync(join(root, directory));
    writeFileSync(join(root, 'roles/a.ts'), code);
    const script = join(packageRoot, 'lib/dev/internal-members.mjs');
    return spawnSync(process.execPath, [script, root], { encoding: 'utf8' });
  } finally {
    rmSync(root, { recursive: true });
  }
}

describe('the lint for internal members @ci', () => {
  it('accepts a released member, and a new member without the mark', () => {
    const code = 'export interface Task { /** @internal */ readonly odd?: 1; /** Public. */ other?: 1 }';
    assert.equal(lint(code).status, 0);
  });

  for (const [name, code] of [
    ['Task.other', 'export interface Task {\n/**\n * Text →\n * @internal\n */\nother?(): 1 }'],
    ['Play.odd', '// →→→→→→\nexport type Play = { a: { /** @internal */ readonly odd: 1 } };'],
    ['Base.make', 'class Base {\n/** @internal */ static make() {} }\nexport class A extends Base {}'],
  ] as const)
    it(`rejects the new member ${name}`, () => {
      const { status, stderr } = lint(code);
      assert.equal(status, 1);
      assert.ok(stderr.startsWith(`roles/a.ts:2: ${name} is marked`), stderr);
    });
});
