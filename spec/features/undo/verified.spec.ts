import assert from 'node:assert/strict';
import { file, sh } from '../../../lib/index.ts';
import { counter } from './counter.ts';
import { eachWorld } from './world.ts';

describe('the result of undo @ci', () => {
  const world = eachWorld();
  beforeEach(() => void world().sh('echo old | tee f g'));

  it('is verified after one question if a handler has the word undefined', async () => {
    const notify = { name: 'restart', script: sh`undefined=1` };
    await world().change([
      file({ path: world().at('f'), content: 'new' }, { notify }),
      file({ path: world().at('g'), content: 'new' }),
    ]);
    world().sh('echo edited >g');
    const asked: unknown[] = [];
    const { exitCode, said } = await world().undo({ approve: (all) => asked.push(all) > 0 });
    assert.deepEqual([exitCode, asked.length, world().sh('cat f g')], [2, 1, 'old\nedited']);
    assert.match(said, /g: it has changed since the run/);
  });

  it('is a failure if tags skip the rollback', async () => {
    await world().change([file({ path: world().at('f'), content: 'new' })]);
    assert.equal((await world().undo({}, { skipTags: ['all'] })).exitCode, 2);
  });

  it('includes the value of an interrupted task', async () => {
    await world().change([counter(world().at('f'), 'new')]);
    world().sh('rm ../store/*/*.after');
    const { exitCode, said } = await world().undo();
    assert.deepEqual([exitCode, world().sh('cat f ../store/trash-*/files.*')], [0, 'old\nnew'], said);
  });
});
