import assert from 'node:assert/strict';
import { writeBytes } from '../../lib/util/files/file-bytes.ts';
import { eachWorld, IS_ROOT } from '../features/undo/world.ts';

const NOBODY = 65534;

describe('writeBytes @ci', () => {
  const world = eachWorld();

  it("lets an owner outside the file's group write, and gives the new group no access", function () {
    if (!IS_ROOT) this.skip();
    world().sh(`touch a b; chmod 644 a; chmod 640 b; chown -R ${NOBODY}:12345 ${world().top}`);
    process.seteuid?.(NOBODY);
    try {
      for (const name of ['a', 'b']) writeBytes(world().at(name), Buffer.from('new '));
    } finally {
      process.seteuid?.(0);
    }
    assert.equal(world().sh('cat a b; stat -c %a a b | xargs'), 'new new 644 600');
  });
});
