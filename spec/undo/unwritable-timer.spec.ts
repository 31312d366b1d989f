import assert from 'node:assert/strict';
import { confirmed, file } from '../../lib/index.ts';
import { eachWorld, rewriting } from './world.ts';

describe('a rollback timer that does not fit on the disk', function () {
  this.timeout('1m');
  const world = eachWorld();
  const connect = async () => rewriting(world(), [['>"$run/revert"', '>"$run/revert" >/dev/full']]);
  const play = () =>
    world().play(confirmed({ tasks: [file({ path: world().at('f'), content: 'new' })] }), { connect });

  it('fails the task before its change', async () => {
    const { exitCode, said } = await play();
    assert.match(said, /can't write the rollback timer to .*: free some disk space/);
    assert.deepEqual([exitCode, world().sh('ls')], [2, '']);
  });

  it('leaves no pending timer', async () => {
    await play();
    assert.equal(world().sh('find ../store -name "confirm-*"'), '');
  });
});
