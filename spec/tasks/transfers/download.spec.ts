import assert from 'node:assert/strict';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { sha256Of } from '../../../lib/tasks/files/support/checksum.ts';
import { archive } from '../../../lib/tasks/transfers/archive.ts';
import { download } from '../../../lib/tasks/transfers/download.ts';
import { applyOnce, converge, inEveryShell, look } from '../../support/sandbox.ts';

describe('download and archive @ci', () => {
  it('refuse arguments that would have no effect, or would leave the directory', () => {
    const [source, to] = [{ onHost: '/a.tar' }, '/opt/a'];
    assert.throws(() => download({ source, to, insecure: true }), /are for a URL/);
    assert.throws(() => download({ source: { url: 'https://example.org' }, to, timeout: 0 }), /above 0/);
    for (const arg of ['-C', '-xP', '--directory=/', '--strip-components=1'])
      assert.throws(() => archive({ source, to, args: [arg] }), /use source, to or strip/);
  });
});

inEveryShell('download @ci', (box) => {
  it('copies a file from the controller, and replaces another one', async () => {
    const [path, to] = [box().path('source'), box().path('new folder/file')];
    for (const text of ['one', 'two']) {
      writeFileSync(path, text);
      await converge(box(), download({ source: { path }, sha256: sha256Of(text), to }));
      assert.equal(readFileSync(to, 'utf8'), text);
      assert.equal(statSync(to).mode & 0o777, 0o644);
    }
    assert.throws(() => download({ source: { path }, sha256: sha256Of('three'), to }), /has sha256/);
  });

  it('refuses a directory as its target', async () => {
    const task = download({
      source: { url: 'https://example.com/f' },
      sha256: sha256Of(''),
      to: box().path('.'),
    });
    await assert.rejects(look(box(), task), /is a directory: add the name of the file/);
  });

  it('refuses a device as its target', async () => {
    const source = { url: 'https://example.com/f' };
    await assert.rejects(look(box(), download({ source, to: '/dev/null' })), /not a regular file/);
  });

  it('takes new content of a URL only with update, and fails if it can not ask', async () => {
    const want = { source: { url: 'https://example.com/f' }, to: box().path('file') };
    const serve = (text: string) =>
      box().standIn('curl', `while [ "$1" != -o ]; do shift; done; printf ${text} >"$2"`);
    serve('one');
    await converge(box(), download(want));
    serve('two');
    await converge(box(), download({ ...want, mode: '0600' }));
    assert.deepEqual([readFileSync(want.to, 'utf8'), statSync(want.to).mode & 0o777], ['one', 0o600]);
    await converge(box(), download({ ...want, update: true }));
    assert.equal(readFileSync(want.to, 'utf8'), 'two');
    await converge(box(), download({ ...want, sha256: sha256Of('three'), update: false }));
    assert.equal(readFileSync(want.to, 'utf8'), 'two');
    box().standIn('curl', 'exit 6');
    await assert.rejects(look(box(), download({ ...want, update: true })), /can't download/);
  });

  it('downloads again after the URL changes, but keeps a modified file', async () => {
    const to = box().path('file');
    const fetch = async (version: string, update?: boolean): Promise<string> => {
      box().standIn('curl', `while [ "$1" != -o ]; do shift; done; printf ${version} >"$2"`);
      await converge(box(), download({ source: { url: `http://127.0.0.1/${version}` }, to, update }));
      return readFileSync(to, 'utf8');
    };
    writeFileSync(to, 'manual');
    assert.equal(await fetch('1'), '1');
    // As after a rollback.
    writeFileSync(to, 'manual');
    assert.deepEqual(
      [await fetch('1'), await fetch('1', true), await fetch('2'), await fetch('3', false)],
      ['1', '1', '2', '2'],
    );
    // As after a rollback.
    writeFileSync(to, '1');
    assert.equal(await fetch('2'), '2');
    writeFileSync(to, 'edited');
    assert.equal(await fetch('2'), 'edited');
    await assert.rejects(fetch('1'), /modified after its download: .*set update: true/);
    assert.equal(await fetch('1', false), 'edited');
    assert.equal(await fetch('1', true), '1');
  });

  it('warns before it replaces a modified file, but not an unmodified one', async () => {
    const [to, onHost] = [box().path('file'), box().path('source')];
    const warnings = async (update?: boolean) =>
      String((await look(box(), download({ source: { onHost }, to, update }))).warnings);
    writeFileSync(onHost, '1');
    writeFileSync(to, 'copied by 0.2.1, which kept no record');
    assert.equal(await warnings(), '');
    await converge(box(), download({ source: { onHost }, to }));
    writeFileSync(onHost, '2');
    assert.equal(await warnings(), '');
    writeFileSync(to, 'edited');
    assert.match(await warnings(), /may have been modified.*update: false/);
    assert.equal(await warnings(true), '');
  });

  it('keeps the old file if the downloaded one has another checksum', async () => {
    const to = box().path('file');
    writeFileSync(to, 'old');
    box().standIn('curl', 'while [ "$1" != -o ]; do shift; done; printf wrong >"$2"');
    const task = download({ source: { url: 'https://example.com/f' }, sha256: sha256Of('right'), to });
    const { reply } = await applyOnce(box(), task);
    assert.match(reply?.stderr ?? '', /example\.com\/f has sha256/);
    assert.equal(readFileSync(to, 'utf8'), 'old');
    assert.equal((await look(box(), task)).changes.length, 1);
  });
});
