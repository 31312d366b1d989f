import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { needsRestart, timesOf } from '../../../roles/domain/rabbitmq/boot/restarted.ts';

describe('a file that has changed in the second in which the broker started', () => {
  const [write, start] = ['touch conf', 'ln -s id invocation:rabbitmq-server.service'];
  for (const [title, steps, expected] of [
    ['needs no restart if it came first', `${write}; sleep 0.05; ${start}`, false],
    ['needs a restart if it came later', `${start}; sleep 0.05; ${write}`, true],
    ['needs a restart if the order is unknown', write, true],
  ] as const)
    it(title, () => {
      const cwd = mkdtempSync(join(tmpdir(), 'ts-play-start-'));
      const want = { what: 'configuration', files: [join(cwd, 'conf')] };
      const { script, parse } = timesOf(want.files);
      const code = `${steps}
systemctl() { printf 'ExecMainStartTimestamp=@%s\\nActiveState=active\\n' "$(stat -c %Z conf)"; }
${script.reveal().replaceAll('/run/systemd/units', cwd)}`;
      const stdout = execFileSync('sh', ['-c', code], { cwd, encoding: 'utf8' });
      rmSync(cwd, { recursive: true });
      const times = parse({ code: 0, stdout, stderr: '' });
      assert.notEqual(times.started, undefined);
      assert.equal(needsRestart(times, want, []), expected);
    });
});
