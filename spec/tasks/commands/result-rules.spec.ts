import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { type CommandWant, command, sh } from '../../../lib/index.ts';
import { emptyFolder, statuses } from '../../support/local-contract.ts';

describe('changedWhen and failedWhen', () => {
  const root = emptyFolder();
  const notify = { name: `touch in ${root}`, script: sh`touch ${root}/handled` };
  const judged = (code: number, more: Pick<CommandWant, 'failedWhen'> = {}) =>
    command(
      {
        run: sh`touch ${root}/ran; exit ${code}`,
        changedWhen: (reply) => reply.code === 2,
        failedWhen: (reply) => reply.code === 1,
        ...more,
      },
      { notify },
    );

  it('leave no handler pending after a script that changed nothing', async () => {
    assert.deepEqual(await statuses([judged(3)]), ['ok', 'ok']);
    assert.deepEqual(readdirSync(root), ['ran']);
  });

  it('keep the handler of an earlier change', async () => {
    assert.deepEqual(await statuses([judged(2), judged(1, { failedWhen: false })]), [
      'changed',
      'ok',
      'changed',
    ]);
    assert.deepEqual(readdirSync(root), ['handled', 'ran']);
  });

  it('fail a script by its output', async () => {
    const task = command({ run: sh`echo ERROR`, failedWhen: ({ stdout }) => stdout === 'ERROR' });
    assert.deepEqual(await statuses([task]), ['failed: failedWhen is true; the exit code is 0']);
  });

  it('run nothing in check mode', async () => {
    const reading = command({ run: sh`touch ${root}/ran`, changedWhen: false });
    assert.deepEqual(await statuses([reading, judged(2)], true), ['skipped', 'unknown', 'unknown']);
    assert.deepEqual(readdirSync(root), []);
    assert.deepEqual(await statuses([reading]), ['ok']);
    assert.deepEqual(readdirSync(root), ['ran']);
  });

  it("refuse Ansible's expressions", () => {
    assert.throws(() => command({ run: sh`:`, changedWhen: 'r.rc == 2' as never }), /false or a function/);
  });
});
