import assert from 'node:assert/strict';
import { confirmed, directory, file, sh, type Task } from '../../../lib/index.ts';
import { asNobody, eachWorld, IS_ROOT, rewriting } from './world.ts';

// Only root can give a file a group that its owner is not in.
(IS_ROOT ? describe : describe.skip)(
  "a rollback without root, for a file in another user's group @ci",
  function () {
    this.timeout('1m');
    const world = eachWorld();
    const connect = async () => asNobody(world(), rewriting(world(), []));
    beforeEach(() => void world().sh('echo old >f; chmod 664 f; chown -R 65534:65534 ..; chgrp 1 f'));

    async function revert(task: Task): Promise<void> {
      const failing = file({ path: world().at('bad'), content: '', validate: (path) => sh`false ${path}` });
      const { said } = await world().play([...confirmed({ tasks: [task, failing] })], { connect });
      assert.match(said, /has reverted the changes/);
    }

    it('leaves nothing for undo after it restored a secret file', async () => {
      world().sh('chmod 660 f');
      await revert(file({ path: world().at('f'), content: 'hunter-1', secret: true }));
      const { exitCode, said } = await world().undo({}, { connect });
      assert.deepEqual([exitCode, world().sh('cat f')], [0, 'old'], said);
    });

    it('restores a removed file and directory in the group of the user, and says so', async () => {
      world().sh('chmod 660 f; mkdir -m 750 d; echo old >d/g; chmod 640 d/g; chown -R 65534:1 d');
      const tasks = [
        file({ path: world().at('f'), state: 'absent' }),
        directory({ path: world().at('d'), state: 'absent', recurse: true }),
      ];
      await world().change(tasks, { connect });
      const { exitCode, said, events } = await world().undo({}, { connect });
      const state = world().sh('cat f d/g; stat -c %a:%g f d d/g').split('\n');
      assert.deepEqual([exitCode, ...state], [0, 'old', 'old', '600:65534', '700:65534', '600:65534'], said);
      assert.match(
        JSON.stringify(events),
        /the group 1 of \S+\/f and its permissions: this user is not in that group/,
      );
    });

    it('keeps a file removed whose old group would gain access', async () => {
      world().sh('chmod 604 f');
      await world().change([file({ path: world().at('f'), state: 'absent' })], { connect });
      assert.deepEqual([(await world().undo({}, { connect })).exitCode, world().sh('ls')], [2, '']);
    });

    it("does not give the old group's permissions to the user's group", async () => {
      await revert(file({ path: world().at('f'), state: 'absent' }));
      assert.equal(world().sh('stat -c %a:%g f'), '644:65534');
    });
  },
);
