import assert from 'node:assert/strict';
import { file, line, type Task, tree } from '../../../lib/index.ts';
import { eachWorld } from '../../features/undo/world.ts';

describe('the destination of a file', () => {
  const world = eachWorld();

  it('is the link itself with follow: false, and a rollback restores the link', async () => {
    world().sh('echo same >stub; ln -s stub resolv.conf; ln -s gone/stub dangling');
    const before = world().state();
    await world().change(
      ['resolv.conf', 'dangling'].map((name) =>
        file({ path: world().at(name), content: 'same\n', follow: false }),
      ),
    );
    assert.equal(world().sh('stat -c %A resolv.conf dangling | xargs').trim(), '-rw-r--r-- -rw-r--r--');
    assert.equal((await world().undo()).exitCode, 0);
    assert.equal(world().state(), before);
  });

  it('is rejected if a service would load its backup, unless the backup is kept elsewhere', async () => {
    world().sh(
      'mkdir sites-enabled new; echo new >new/c; for f in a b c; do echo $f >sites-enabled/$f; done',
    );
    const path = world().at('sites-enabled');
    const makers = [
      (backupDirectory?: string) =>
        file({ path: `${path}/a`, content: 'new', backup: true, backupDirectory }),
      (backupDirectory?: string) => line({ path: `${path}/b`, line: 'new', backup: true, backupDirectory }),
      (backupDirectory?: string) => tree({ path, source: world().at('new'), backup: true, backupDirectory }),
    ];
    for (const make of makers)
      await assert.rejects(async () => world().change([make()]), /set backupDirectory/);
    const tasks: readonly Task[] = makers.map((make) => make(world().at('backups')));
    assert.equal((await world().change(tasks)).said, '');
    assert.equal(world().sh(`{ ls sites-enabled; cat backups${path}/*~; } | xargs`).trim(), 'a b c a b c');
    assert.throws(() => file({ path, content: '', backupDirectory: '/backups' }), /set backup: true/);
  });
});
