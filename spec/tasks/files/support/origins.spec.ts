import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { file } from '../../../../lib/tasks/files/file.ts';
import { fileOrigins } from '../../../../lib/tasks/files/support/origins.ts';
import { converge, inEveryShell } from '../../../support/sandbox.ts';

inEveryShell('the origin of a file', (box) => {
  const of = async (path: string, marks?: readonly string[]) => {
    const fact = fileOrigins([box().path('absent'), path], marks);
    const origins = fact.parse(await box().run(fact.script));
    assert.deepEqual(origins.get(box().path('absent')), { origin: 'unused', text: undefined });
    return origins.get(path);
  };
  const path = () => box().path('app.conf');

  beforeEach(() => {
    box().rebase('/var/lib/ts-play');
    box().standIn('md5sum', 'cat >/dev/null; echo "0123  -"');
    box().standIn('dpkg-query', 'cat @ROOT@/conffiles');
    writeFileSync(box().path('conffiles'), '');
  });

  it('is ours with our mark at its beginning, also from an earlier version, which kept no record', async () => {
    writeFileSync(path(), '#!/bin/sh\n# Written by ts-play (role r): changes made here are lost.\n');
    assert.equal((await of(path()))?.origin, 'ours');
    writeFileSync(path(), 'user = app\n');
    assert.equal((await of(path(), ['user = ']))?.origin, 'ours');
  });

  it('is ours without a mark if ts-play remembers the content, and edited or foreign after a change', async () => {
    await converge(box(), file({ path: path(), content: 'a = 1\n', backup: 'foreign' }));
    assert.equal((await of(path()))?.origin, 'ours');
    writeFileSync(path(), 'a = 2\n');
    assert.equal((await of(path()))?.origin, 'foreign');
    writeFileSync(path(), '# ts-play\na = 2\n');
    assert.equal((await of(path()))?.origin, 'edited');
  });

  it('is foreign otherwise, with the text', async () => {
    writeFileSync(path(), 'listen web\n\n.\n');
    assert.deepEqual(await of(path()), { origin: 'foreign', text: 'listen web\n\n.\n' });
  });

  it('is unused for the unchanged default of a package, and for a directory', async () => {
    writeFileSync(path(), 'default\n');
    writeFileSync(box().path('conffiles'), `\n ${path()} 0123\n`);
    assert.equal((await of(path()))?.origin, 'unused');
    writeFileSync(box().path('conffiles'), `\n ${path()} 4567\n`);
    assert.equal((await of(path()))?.origin, 'foreign');
    mkdirSync(box().path('d'));
    assert.equal((await of(box().path('d')))?.origin, 'unused');
  });
});
