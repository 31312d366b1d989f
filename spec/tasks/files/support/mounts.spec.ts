import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { findWithinMount, requireNoMounts } from '../../../../lib/tasks/files/support/mounts.ts';
import { type Script, sh } from '../../../../lib/util/sh.ts';
import { emptyFolder } from '../../../support/local-contract.ts';

describe('scripts that spare mounts', () => {
  const root = emptyFolder();
  const app = sh`${root}/app`;

  /** Runs a script with a table of mounts in the place of the kernel's. */
  function withMounts(points: readonly string[], script: Script) {
    for (const folder of ['data', 'logs']) mkdirSync(`${root}/app/${folder}/old`, { recursive: true });
    const rows = points.map((point) => `1 1 0:1 / ${realpathSync(root)}/${point} rw\n`);
    writeFileSync(`${root}/table`, rows.join(''));
    const code = script.reveal().replaceAll('/proc/self/mountinfo', `${root}/table`);
    return spawnSync('sh', ['-ec', code], { encoding: 'utf8' });
  }

  for (const [points, where, status] of [
    [['application'], undefined, 0],
    [['app'], undefined, 1],
    [['app/data'], undefined, 1],
    [['app'], 'below', 0],
    [['app', 'app/data'], 'below', 1],
  ] as const)
    it(`${status ? 'stop' : 'go on'} for mounts at ${points}, with none allowed ${where ?? 'at or below'} app`, () =>
      assert.equal(withMounts(points, requireNoMounts(app, where)).status, status));

  it('find nothing in a mount below the directory', () => {
    const { stdout } = withMounts(['app', 'app/data'], findWithinMount(app, sh`-print`));
    assert.equal(stdout, '.\n./logs\n./logs/old\n');
  });
});
