import assert from 'node:assert/strict';
import {
  existsSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { file, sh } from '../../../../../lib/index.ts';
import { backUp, discardBackup, restoreBackup } from '../../../../../roles/domain/rolling/proxies/backup.ts';
import { applyOnce, converge, inEveryShell } from '../../../../support/sandbox.ts';

inEveryShell("the backup of a proxy's configuration", (box) => {
  const at = (name: string) => box().path(name);
  const read = (name: string) => readFileSync(at(name), 'utf8');
  const save = () => applyOnce(box(), backUp('haproxy', 'p', ['config', 'key', 'new', 'current'].map(at)));
  const restore = () =>
    converge(box(), restoreBackup('haproxy', 'p', sh`printf %s "$restored" >${at('restored')}`));

  beforeEach(async () => {
    box().rebase('/var/lib/ts-play');
    writeFileSync(at('config'), 'good');
    writeFileSync(at('key'), 'secret', { mode: 0o600 });
    symlinkSync('first', at('current'));
    await save();
    writeFileSync(at('config'), 'bad');
  });

  it('restores changed, removed and new files, and links', async () => {
    for (const name of ['key', 'current']) rmSync(at(name));
    writeFileSync(at('new'), '');
    symlinkSync('.', at('current'));
    await restore();
    assert.deepEqual(
      [read('config'), statSync(at('key')).mode & 0o777, existsSync(at('new')), readlinkSync(at('current'))],
      ['good', 0o600, false, 'first'],
    );
  });

  it('does not make a restored file count as edited', async () => {
    const write = (content: string) => converge(box(), file({ path: at('new'), content, backup: 'foreign' }));
    await applyOnce(box(), discardBackup('haproxy', 'p'));
    await write('first');
    await save();
    await write('second');
    await restore();
    assert.equal(read('new'), 'first');
    await write('third');
    assert.deepEqual(
      readdirSync(at('')).filter((name) => name.startsWith('new')),
      ['new'],
    );
  });

  it('is readable only by its owner', () => {
    assert.equal(statSync(at('var/lib/ts-play/previous-haproxy-v1')).mode & 0o777, 0o700);
  });

  it('reports only the files that differed', async () => {
    await restore();
    assert.equal(read('restored'), ` ${at('config')}`);
  });

  it('is not replaced by the files of an unfinished change', async () => {
    await save();
    await restore();
    assert.equal(read('config'), 'good');
  });

  it('stays if the service fails with the restored files', async () => {
    await applyOnce(box(), restoreBackup('haproxy', 'p', sh`false`));
    assert.ok(existsSync(at('var/lib/ts-play/previous-haproxy-v1/paths')));
  });

  it('restores nothing after it was discarded', async () => {
    await applyOnce(box(), discardBackup('haproxy', 'p'));
    await restore();
    assert.equal(read('config'), 'bad');
  });
});

describe('the tasks of a backup', () => {
  it('warn about an unfinished change until the backup is restored or discarded', () => {
    for (const service of ['haproxy', 'keepalived'] as const) {
      const { id, warning = '' } = backUp(service, 'p', []).temporary ?? assert.fail();
      assert.match(warning, service === 'haproxy' ? /unfinished:/ : /may be stopped/);
      for (const end of [restoreBackup(service, 'p', sh`:`), discardBackup(service, 'p')])
        assert.deepEqual(end.temporary, { id });
    }
  });

  it('are not reported as changes', () => {
    for (const task of [backUp('haproxy', 'p', []), discardBackup('haproxy', 'p')])
      assert.equal(task.judge?.hasChanged, false);
  });
});
