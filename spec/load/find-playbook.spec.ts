import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findPlaybook } from '../../lib/load/find-playbook.ts';
import { PlayError } from '../../lib/util/errors.ts';

describe('findPlaybook @ci', () => {
  let folder: string;
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-find-'));
    for (const name of ['site.ts', 'old.yml', 'play.yaml', 'play.ts', 'data.json', 'notes'])
      writeFileSync(join(folder, name), '');
    for (const name of ['none', 'some', 'folder.ts']) mkdirSync(join(folder, name));
    for (const name of ['a.ts', 'b.mjs', 'README.md']) writeFileSync(join(folder, 'some', name), '');
    symlinkSync('/dev/null', join(folder, 'null.ts'));
  });
  after(() => rmSync(folder, { recursive: true }));

  /** The error's `what` and `next` for a name in the folder, with `~` for the folder's path. */
  function refused(name: string): readonly (string | undefined)[] {
    try {
      findPlaybook(name === '' ? '' : join(folder, name));
    } catch (error) {
      assert.ok(error instanceof PlayError);
      assert.equal(error.kind, 'input');
      return [error.what, error.next].map((text) => text?.replaceAll(folder, '~'));
    }
    throw new Error(`${name} was found`);
  }

  it('returns the path of a code file', () => {
    for (const name of ['site.ts', 'some/b.mjs'])
      assert.equal(findPlaybook(join(folder, name)), join(folder, name));
  });

  it('suggests the most similar name for a missing file', () => {
    assert.deepEqual(refused('siet.ts'), ['no such playbook: ~/siet.ts', 'did you mean ~/site.ts?']);
    assert.deepEqual(refused('site'), ['no such playbook: ~/site', 'did you mean ~/site.ts?']);
    assert.deepEqual(refused('unlike.ts'), ['no such playbook: ~/unlike.ts', 'give the path of a .ts file']);
    assert.deepEqual(refused('site.ts/x.ts'), [
      'no such playbook: ~/site.ts/x.ts',
      'give the path of a .ts file',
    ]);
    assert.deepEqual(refused(''), ['the path of the playbook is empty', 'give the path of a .ts file']);
  });

  it('lists the playbooks of a folder', () => {
    assert.deepEqual(refused('some'), [
      'the playbook is a directory: ~/some',
      'give one of its files: ts-play ~/some/a.ts -i inventory.yml\nothers are ~/some/b.mjs',
    ]);
    for (const name of ['none', 'folder.ts'])
      assert.deepEqual(refused(name), [
        `the playbook is a directory: ~/${name}`,
        'give the path of a .ts file',
      ]);
  });

  it('accepts YAML', () => {
    for (const name of ['old.yml', 'play.yaml'])
      assert.equal(findPlaybook(join(folder, name)), join(folder, name));
  });

  it('refuses other files', () => {
    for (const name of ['data.json', 'notes'])
      assert.deepEqual(refused(name), [
        `the playbook is not a TypeScript file: ~/${name}`,
        'give the path of a .ts file',
      ]);
    assert.deepEqual(refused('null.ts'), [
      'the playbook is not a regular file: ~/null.ts',
      'give the path of a .ts file',
    ]);
  });
});
