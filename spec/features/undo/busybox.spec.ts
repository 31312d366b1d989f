import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { file, link, type Task, tree } from '../../../lib/index.ts';
import { busyBox, eachWorld, itWithBusyBox, rewriting, withBusyBox } from './world.ts';

describe('undo with BusyBox @ci', () => {
  const world = eachWorld();
  const options = { connect: async () => withBusyBox(world()) };

  async function assertRestored(task: Task): Promise<void> {
    const before = world().state();
    await world().change([task], options);
    assert.notEqual(world().state(), before);
    const { exitCode, said } = await world().undo({}, options);
    assert.deepEqual([exitCode, world().state()], [0, before], said);
  }

  for (const [target, to] of Object.entries({
    'a directory': 'd',
    'a loop': 'loop',
    'a path below a file': 'g/x',
  }))
    itWithBusyBox(`restores a file that was replaced by a link to ${target}`, async () => {
      world().sh('mkdir d; ln -s loop loop; echo old | tee f g');
      await assertRestored(link({ path: world().at('f'), to, force: true }));
    });

  itWithBusyBox('restores a link that was changed from a directory to a file', async () => {
    world().sh('mkdir d; touch f; ln -s d current');
    await assertRestored(link({ path: world().at('current'), to: 'f' }));
  });

  itWithBusyBox('restores a file that a task removed together with its directory', async () => {
    world().sh('mkdir -p ../source app/d; touch ../source/new; echo old >app/d/f');
    await assertRestored(tree({ source: `${world().top}/source`, path: world().at('app'), delete: true }));
  });
});

describe('a file that is replaced with BusyBox @ci', () => {
  const world = eachWorld();

  itWithBusyBox('keeps its ACL', async function () {
    if (spawnSync('setfacl', ['--version']).status !== 0) this.skip();
    world().sh(
      'mkdir ../source d; echo new >../source/g; touch f d/g; chmod 600 f d/g; setfacl -m u:1:rw f d/g',
    );
    const before = world().sh('getfacl f d/g');
    await world().change(
      [
        file({ path: world().at('f'), content: 'new' }),
        tree({ source: `${world().top}/source`, path: world().at('d') }),
      ],
      { connect: async () => rewriting(world(), busyBox(world(), ['getfacl', 'setfacl'])) },
    );
    assert.deepEqual([world().sh('cat f d/g'), world().sh('getfacl f d/g')], ['newnew', before]);
  });
});
