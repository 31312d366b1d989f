import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { LIMITS } from '../../../roles/domain/rabbitmq/node/limit-absent.ts';
import { limitTasks } from '../../../roles/rabbit-join/limit.ts';
import { converge, inEveryShell } from '../../support/sandbox.ts';

inEveryShell('the limit of open files', (box) => {
  const path = () => box().path(LIMITS);
  /** Applies the tasks. Returns how many of them changed something. */
  const limit = async (value: number) => {
    let changed = 0;
    for (const task of limitTasks(value)) changed += (await converge(box(), task)).changes.length > 0 ? 1 : 0;
    return changed;
  };

  beforeEach(() => {
    box().rebase('/etc/systemd');
    mkdirSync(box().path('etc/systemd/system'), { recursive: true });
  });

  it('is written as before, so that no broker restarts after an update of ts-play', async () => {
    await limit(65536);
    assert.equal(readFileSync(path(), 'utf8'), '[Service]\nLimitNOFILE=65536\n');
    assert.equal(await limit(65536), 0);
  });

  it('leaves the other settings of an administrator’s drop-in as they are', async () => {
    mkdirSync(dirname(path()), { recursive: true });
    writeFileSync(path(), '# ops\n[Unit]\nAfter=x.mount\n[Service]\nLimitCORE=0\nLimitNOFILE = 9\n');
    await limit(65536);
    const expected = '# ops\n[Unit]\nAfter=x.mount\n[Service]\nLimitCORE=0\nLimitNOFILE=65536\n';
    assert.equal(readFileSync(path(), 'utf8'), expected);
    writeFileSync(path(), '[Unit]\nAfter=x.mount\n');
    await limit(65536);
    assert.equal(readFileSync(path(), 'utf8'), '[Service]\nLimitNOFILE=65536\n[Unit]\nAfter=x.mount\n');
  });
});
