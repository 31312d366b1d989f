import assert from 'node:assert/strict';
import { lstatSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { atomicWrite, type Script, secret, sh } from '../../../../lib/index.ts';
import { HOSTILE, inEveryShell } from '../../../support/sandbox.ts';

inEveryShell('atomicWrite', (box) => {
  const mode = '0400';
  const run = (script: Script) => box().run(script, { setE: true });
  const path = () => box().path('folder/file');
  const names = () => readdirSync(box().path('folder'));
  beforeEach(() => mkdirSync(box().path('folder')));

  it('writes a secret with its mode, and shows it nowhere', async () => {
    const text = HOSTILE.join('');
    const script = atomicWrite(path(), secret(text), { mode });
    assert.equal((await run(script)).code, 0);
    assert.deepEqual([readFileSync(path(), 'utf8'), lstatSync(path()).mode & 0o777], [text, 0o400]);
    assert.doesNotMatch(String(script), /pwned/);
  });

  it('writes what a script prints to a path that the host chooses', async () => {
    writeFileSync(path(), 'old');
    await run(sh`f=${path()}; ${atomicWrite(sh`"$f"`, sh`echo new`, { mode })}`);
    assert.deepEqual([readFileSync(path(), 'utf8'), names()], ['new\n', ['file']]);
  });

  it('keeps the old file if that script fails', async () => {
    writeFileSync(path(), 'old');
    const { code } = await run(atomicWrite(path(), sh`echo half; false; echo rest`, { mode }));
    assert.deepEqual([code, readFileSync(path(), 'utf8'), names()], [1, 'old', ['file']]);
  });

  it('replaces a symbolic link, and leaves its target alone', async () => {
    writeFileSync(box().path('target'), 'theirs');
    symlinkSync(box().path('target'), path());
    await run(atomicWrite(path(), 'ours', { mode }));
    assert.deepEqual(
      [lstatSync(path()).isFile(), readFileSync(path(), 'utf8'), readFileSync(box().path('target'), 'utf8')],
      [true, 'ours', 'theirs'],
    );
  });
});
