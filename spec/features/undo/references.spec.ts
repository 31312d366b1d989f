import assert from 'node:assert/strict';
import { command, directory, file, git, link, sh, tree } from '../../../lib/index.ts';
import { eachWorld } from './world.ts';

describe('undo and references outside its records @full', () => {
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
    ['keeps a link whose old target was deleted @ci', 'old new', false, [2, 'new']],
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

  for (const [force, left] of [
    [false, 'lock node_modules start'],
    [true, 'node_modules'],
  ] as const)
    it(`leaves the output of a build command without failing${force ? ', also with force' : ''}`, async () => {
      world().sh(
        'mkdir old ../source; echo old >old/start; echo new | tee ../source/start ../source/lock; ln -s old current',
      );
      const notify = { name: 'load', script: sh`cd ${world().root}; cp current/start ../loaded` };
      await world().change([
        tree({ source: `${world().top}/source`, path: world().at('new') }, { notify }),
        command({
          run: sh`mkdir node_modules; ${force ? sh`:` : sh`echo 2 >lock`}`,
          cwd: world().at('new'),
          creates: world().at('new/node_modules'),
        }),
        link({ path: world().at('current'), to: 'new' }, { notify }),
      ]);
      const { exitCode, said } = await world().undo({ force });
      assert.deepEqual([exitCode, world().sh('cat ../loaded; ls new | xargs')], [0, `old\n${left}`], said);
      assert.match(said, /new: it stays, because .* created node_modules/);
    });
});
