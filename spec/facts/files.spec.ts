import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { relative } from 'node:path';
import { type Fact, type FindOptions, find, stat } from '../../lib/index.ts';
import { sha256Of } from '../../lib/tasks/files/support/checksum.ts';
import { inEveryShell } from '../support/sandbox.ts';

inEveryShell('stat and find @ci', (box) => {
  const path = (name = '') => box().path('data', name);
  const read = async <T>(fact: Fact<T>) => fact.parse(await box().run(fact.script));
  const ODD = "it's: a\nb.log";
  beforeEach(() => {
    mkdirSync(path('sub'), { recursive: true });
    for (const name of ['a.txt', ODD, '.hidden', 'sub/c.log']) writeFileSync(path(name), 'abc');
    symlinkSync('sub', path('link'));
  });

  it('describes files, links and missing paths', async () => {
    chmodSync(path(ODD), 0o640);
    utimesSync(path(ODD), 5, 7);
    const { isFile, size, mode, mtime, checksum } = await read(stat({ path: path(ODD), checksum: true }));
    assert.deepEqual([isFile, size, mode, mtime, checksum], [true, 3, '0640', 7, sha256Of('abc')]);
    assert.equal((await read(stat(path('link')))).linkTarget, 'sub');
    assert.equal((await read(stat({ path: path('link'), follow: true }))).isDirectory, true);
    assert.equal((await read(stat('/'))).path, '/');
    for (const name of ['none', 'a.txt/none']) assert.equal((await read(stat(path(name)))).exists, false);
  });

  it('lists matching files', async () => {
    const names = async (options: Partial<FindOptions>) =>
      (await read(find({ paths: [path(), path('none')], ...options }))).map((each) =>
        relative(path(), each.path),
      );
    assert.deepEqual(await names({}), ['a.txt', ODD]);
    assert.deepEqual(await names({ patterns: ['*.gz', '*.log'], recurse: true }), [ODD, 'sub/c.log']);
    assert.deepEqual(await names({ hidden: true, excludes: '*.log' }), ['.hidden', 'a.txt']);
    assert.deepEqual(await names({ fileType: 'directory' }), ['sub']);
    assert.deepEqual(await names({ paths: path('link') }), ['link/c.log']);
    assert.deepEqual(await names({ paths: [] }), []);
  });
});

describe('errors of stat and find @ci', () => {
  it('does not report an unreadable path as missing', () => {
    assert.throws(
      () => stat('/a').parse({ code: 1, stdout: '', stderr: 'stat: Permission denied' }),
      /denied/,
    );
  });

  it('rejects invalid arguments', () => {
    assert.throws(() => stat('a'), /not an absolute path/);
    assert.throws(() => find({ paths: '/a', patterns: 'b/*' }), /can't contain a slash/);
    assert.throws(() => find({ paths: '/a', ...{ age: '7d' } }), /filter the result of find by mtime/);
  });
});
