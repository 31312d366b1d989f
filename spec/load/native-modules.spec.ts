import assert from 'node:assert/strict';
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { importCode } from '../../lib/load/import-code.ts';

describe('a long-lived process', function () {
  this.timeout(120_000);
  let directory: string;
  const write = (name: string, text: string) => writeFileSync(join(directory, name), text);
  const load = async () => (await importCode(join(directory, 'main.ts'), 'playbook', directory)).exported;
  const outdated = (name: string) => ({ code: 'outdated-module', where: { file: join(directory, name) } });

  beforeEach(() => {
    directory = realpathSync(mkdtempSync(join(tmpdir(), 'ts-play-native-')));
    write('main.ts', "import { version } from './outer.mjs';\nexport default version;");
    write('outer.mjs', "export { version } from './inner.mjs';");
    write('inner.mjs', 'export const version = 1;');
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  it('rejects a run after an indirectly imported JavaScript module has changed', async () => {
    assert.equal(await load(), 1);
    write('inner.mjs', 'export const version = 1;');
    assert.equal(await load(), 1);
    write('inner.mjs', 'export const version = 2;');
    await assert.rejects(load(), outdated('inner.mjs'));
  });

  it('rejects its first run if the program has imported an older version', async () => {
    await import(join(directory, 'inner.mjs'));
    write('inner.mjs', 'export const version = 2;');
    await assert.rejects(load(), outdated('inner.mjs'));
  });
});
