import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import { modeAfter } from '../../../../lib/tasks/files/support/mode.ts';
import { isMode } from '../../../../lib/util/shapes/scalars.ts';
import { pick, seeded } from '../../../oracle/random.ts';
import { Sandbox } from '../../../support/sandbox.ts';

describe('symbolic modes @ci', () => {
  it('give the same bits as chmod', () => {
    const box = new Sandbox();
    const random = seeded(1);
    const operation = () =>
      pick(random, ['+', '-', '=']) +
      pick(random, ['', 'r', 'rw', 'x', 'rwX', 'X', 's', 'xs', 't', 'u', 'g', 'o']);
    const clause = () =>
      pick(random, ['u', 'g', 'o', 'a', 'ug', 'go']) + operation() + pick(random, ['', operation()]);
    const paths = [box.path('file'), box.path('directory')] as const;
    writeFileSync(paths[0], '');
    mkdirSync(paths[1]);
    try {
      for (let i = 0; i < 200; i += 1) {
        const [mode, before] = [
          `${clause()},${clause()}`,
          pick(random, [0o644, 0o600, 0o2775, 0o4711, 0o1777, 0o10]),
        ];
        for (const path of paths) chmodSync(path, before);
        execFileSync('chmod', [mode, ...paths]);
        assert.ok(isMode(mode), mode);
        assert.deepEqual(
          [modeAfter(mode, before), modeAfter(mode, before, true)],
          paths.map((path) => statSync(path).mode & 0o7777),
          `${mode} of ${before.toString(8)}`,
        );
      }
    } finally {
      chmodSync(paths[1], 0o700);
      box.dispose();
    }
  });

  it('are refused if they are invalid or depend on the umask', () => {
    assert.deepEqual(['', 'u', 'rw-r--r--', 'u+q', 'u+x,', '+w', '=r', '-R'].filter(isMode), []);
  });
});
