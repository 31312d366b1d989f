import assert from 'node:assert/strict';
import { confirmed, file } from '../../../lib/index.ts';
import { eachWorld, rewriting } from './world.ts';

describe('a rollback timer that does not fit on the disk @ci', () => {
  const world = eachWorld();
  const connect = async () => rewriting(world(), [['>"$run/revert"', '>"$run/revert" >/dev/full']]);
  const play = () =>
    world().play(confirmed({ tasks: [file({ path: world().at('f'), content: 'new' })] }), { connect });

  it('fails the task before its change', async () => {
    const { exitCode, said } = await play();
    assert.match(said, /can't write the rollback timer to .*: free some disk space/);
    assert.deepEqual([exitCode, world().sh('ls')], [2, '']);
  });

  async function undoWithFreeSpace(kiB: number) {
    const withSmallDisk = async () => rewriting(world(), [['free %a:%f:%S', `free ${kiB}:${kiB}:1024`]]);
    await world().plays(
      ['authorized_keys', 'unrelated'].map((name) => file({ path: world().at(name), content: 'new' })),
    );
    return world().undo({}, { connect: withSmallDisk });
  }

  it('makes undo keep only the changes that may affect logins', async () => {
    const { exitCode, said } = await undoWithFreeSpace(60);
    assert.match(said, /authorized_keys: the disk has no space for the timer/);
    assert.deepEqual([exitCode, world().sh('ls')], [2, 'authorized_keys']);
  });

  it('lets undo finish after space was freed', async () => {
    await undoWithFreeSpace(60);
    assert.deepEqual([(await world().undo()).exitCode, world().sh('ls')], [0, '']);
  });

  it('leaves no pending timer', async () => {
    await play();
    assert.equal(world().sh('find ../store -name "confirm-*"'), '');
  });
});
