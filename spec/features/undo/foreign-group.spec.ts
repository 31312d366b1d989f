import assert from 'node:assert/strict';
import { confirmed, file, sh, type Task } from '../../../lib/index.ts';
import { asNobody, eachWorld, IS_ROOT, rewriting } from './world.ts';

// Only root can give a file a group that its owner is not in.
(IS_ROOT ? describe : describe.skip)(
  "confirmed without root, for a file in another user's group @ci",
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

    it("does not give the old group's permissions to the user's group", async () => {
      await revert(file({ path: world().at('f'), state: 'absent' }));
      assert.equal(world().sh('stat -c %a:%g f'), '644:65534');
    });
  },
);
