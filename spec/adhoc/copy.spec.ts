import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Copy, copyPlaybook } from '../../lib/adhoc/copy.ts';

describe('copy @ci', () => {
  let folder: string;
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-copy-'));
    mkdirSync(join(folder, 'site/css'), { recursive: true });
    writeFileSync(join(folder, 'tool'), '#!/bin/sh\n');
    chmodSync(join(folder, 'tool'), 0o700);
  });
  after(() => rmSync(folder, { recursive: true, force: true }));

  const tasks = (from: string, to: string, rest: Partial<Copy> = {}) => {
    const [play] = copyPlaybook('web', { from: join(folder, from), to, ...rest }).plays;
    assert.ok(Array.isArray(play?.tasks));
    return play.tasks;
  };
  const titles = (from: string, to: string) => tasks(from, to).map(({ title }) => title);

  it('keeps the name of a file in a destination with a final slash', () => {
    assert.deepEqual(titles('tool', '/opt/'), ['file /opt/tool']);
    assert.deepEqual(titles('tool', '/opt/other'), ['file /opt/other']);
  });

  it('copies a folder into the destination, or only its content', () => {
    assert.deepEqual(titles('site', '/srv'), ['tree /srv/site']);
    assert.deepEqual(titles('site/', '/srv'), ['tree /srv']);
  });

  it('keeps programs executable unless a mode is given', () => {
    const wanted = (rest: Partial<Copy>) =>
      JSON.stringify(tasks('tool', '/opt/', rest).map(({ resources }) => resources));
    assert.equal(wanted({}), wanted({ mode: '0755' }));
    assert.notEqual(wanted({}), wanted({ mode: '0700' }));
  });

  it('refuses a missing file, a relative destination and an invalid mode', () => {
    assert.throws(() => tasks('none', '/x'), /there is no file/);
    assert.throws(() => tasks('tool', 'x'), /must be an absolute path/);
    assert.throws(() => tasks('tool', '/x', { mode: 'rwx' }), /must be an octal string/);
  });
});
