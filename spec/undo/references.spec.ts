import assert from 'node:assert/strict';
import { directory, file, git, link } from '../../lib/index.ts';
import { recordPlainValue } from '../../lib/util/secrets/plain-values.ts';
import { eachWorld } from './world.ts';

describe('undo and references outside its records', function () {
  this.timeout('1m');
  const world = eachWorld();

  for (const [force, content] of [
    [false, 'new'],
    [true, 'old'],
  ] as const)
    it(`keeps the objects of a later Git branch ${force ? 'with' : 'without'} force`, async () => {
      const commit = 'git add f; git -c user.name=t -c user.email=t@example.org commit -qm change';
      world().sh(
        `git init -qb main remote; cd remote; echo old >f; ${commit}; git clone -q "$PWD" ../app; echo new >f; ${commit}`,
      );
      await world().change([git({ repo: world().at('remote'), path: world().at('app'), ref: 'main' })]);
      world().sh('git -C app branch later');
      const { exitCode } = await world().undo({ force });
      assert.deepEqual(
        [exitCode, world().sh('cd app; git fsck; git show later:f; cat f')],
        [2, `new\n${content}`],
      );
    });

  for (const [title, directories, force, expected] of [
    ['keeps a link whose old target was deleted', 'old new', false, [2, 'new']],
    ['restores such a link with force', 'old new', true, [0, 'old']],
    ['restores a link that was already dangling', 'new', false, [0, 'old']],
  ] as const)
    it(title, async () => {
      world().sh(`mkdir ${directories}; ln -s old current`);
      await world().change([link({ path: world().at('current'), to: 'new' })]);
      world().sh('rm -rf old');
      assert.deepEqual([(await world().undo({ force })).exitCode, world().sh('readlink current')], expected);
    });

  it('keeps the new release of a link that stays', async () => {
    world().sh('mkdir old; ln -s old current');
    await world().change([
      directory({ path: world().at('new') }),
      file({ path: world().at('new/f'), content: 'new' }),
      link({ path: world().at('current'), to: 'new' }),
    ]);
    world().sh('rmdir old');
    assert.deepEqual([(await world().undo()).exitCode, world().sh('cat current/f')], [2, 'new']);
  });

  it('restores a link whose path contains an encrypted string', async () => {
    world().sh('mkdir shop; echo good >good; ln -s ../good shop/current');
    const tasks = () => {
      recordPlainValue('shop');
      return [
        file({ path: world().at('bad'), content: 'bad' }),
        link({ path: world().at('shop/current'), to: '../bad' }),
      ];
    };
    await world().run({ plays: [{ name: 'p', hosts: 'all', tasks }] });
    assert.deepEqual([(await world().undo()).exitCode, world().sh('cat shop/current')], [0, 'good']);
  });
});
