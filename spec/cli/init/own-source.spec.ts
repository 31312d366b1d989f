import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ownSource } from '../../../lib/cli/init/own-source.ts';

describe('the dependency of a new project on ts-play @ci', () => {
  const home = mkdtempSync(join(tmpdir(), 'ts-play-source-'));
  const root = join(home, 'tools/node_modules/ts-play');
  before(() => {
    mkdirSync(join(root, 'node_modules/other'), { recursive: true });
    for (const name of ['a.js', 'cli.cjs.v20.0.0-x64', 'node_modules/other/b.js'])
      writeFileSync(join(root, name), 'x');
  });
  after(() => rmSync(home, { recursive: true }));

  function installedFrom(resolved: string) {
    const packages = { 'node_modules/ts-play': { version: '1.2.3', resolved } };
    writeFileSync(join(home, 'tools/node_modules/.package-lock.json'), JSON.stringify({ packages }));
    return ownSource(root, '1.2.3');
  }

  for (const [kind, create] of [
    ['copies', copyFileSync],
    ['hard links', linkSync],
  ] as const) {
    it(`is a tarball of regular files, without other packages or cached code, if the installed files are ${kind}`, async () => {
      rmSync(join(root, 'same.js'), { force: true });
      create(join(root, 'a.js'), join(root, 'same.js'));
      for (const { dependency, files } of [
        await ownSource(root, '1.2.3'),
        await installedFrom('file:../gone.tgz'),
      ]) {
        assert.equal(dependency, 'file:vendor/ts-play-1.2.3.tgz');
        const list = execFileSync('tar', ['-tvzf', '-'], {
          input: files['vendor/ts-play-1.2.3.tgz'],
          encoding: 'utf8',
        });
        const regular = [...list.matchAll(/^-.* (\S+)$/gm)].map(([, name]) => name);
        assert.deepEqual(regular.sort(), ['package/a.js', 'package/same.js']);
      }
      assert.ok(existsSync(join(root, 'a.js')));
    });
  }

  it('keeps contents, long paths and executable files, and has no scripts for npm to block', async () => {
    const other = join(home, 'other');
    const path = `${'directory/'.repeat(12)}café.sh`;
    mkdirSync(join(other, path, '..'), { recursive: true });
    writeFileSync(join(other, path), '#!/bin/sh\necho ran'.padEnd(512), { mode: 0o700 });
    writeFileSync(join(other, 'package.json'), '{ "name": "ts-play", "scripts": { "prepare": "build" } }');
    const { files } = await ownSource(other, '1.2.3');
    execFileSync('tar', ['-xzf', '-'], { cwd: home, input: files['vendor/ts-play-1.2.3.tgz'] });
    assert.equal(execFileSync(join(home, 'package', path), { encoding: 'utf8' }), 'ran\n');
    assert.deepEqual(JSON.parse(readFileSync(join(home, 'package/package.json'), 'utf8')), {
      name: 'ts-play',
    });
    writeFileSync(join(other, 'x'.repeat(101)), '');
    await assert.rejects(ownSource(other, '1.2.3'), { why: /too long for a tar archive: package\/x+$/ });
  });

  for (const [url, shown] of [
    ['git+ssh://git@example.com/ts-play.git#1f', 'git+ssh://git@example.com/ts-play.git#1f'],
    ['git+https://me:token@example.com/ts-play.git#1f', 'git+https://example.com/ts-play.git#1f'],
  ] as const) {
    it(`is a tarball after an installation from ${url}, with a note of the commit`, async () => {
      const { dependency, files } = await installedFrom(url);
      assert.equal(dependency, 'file:vendor/ts-play-1.2.3.tgz');
      assert.equal(files['vendor/README.md'], `ts-play-1.2.3.tgz was built from ${shown}\n`);
    });
  }
});
