import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { lines, sh } from '../../../../../lib/index.ts';
import { tool, underLock } from '../../../../../roles/domain/rabbitmq/node/commands.ts';
import { inEveryShell } from '../../../../support/sandbox.ts';

inEveryShell("a broker's tool", (box) => {
  beforeEach(() => box().rebase('/run/'));

  it('gets its arguments unchanged, and nothing on descriptor 9', async () => {
    box().standIn('runuser', '{ true >&9; } 2>/dev/null && echo open; true');
    const hostile = ['$(touch pwned)', '`id`', 'a  b', '"', "it's", '-p'];
    const { stdout } = await box().run(
      lines(sh`exec 9>held`, tool('rabbitmqctl', '-q', 'set_policy', ...hostile)),
    );
    assert.equal(stdout, '');
    const [call] = box().calls();
    assert.deepEqual(call?.slice(3), [
      '--',
      '/usr/lib/rabbitmq/bin/rabbitmqctl',
      '-q',
      'set_policy',
      ...hostile,
    ]);
  });

  it('addresses the node whose name is only in the unit', async () => {
    box().rebase('/etc/systemd');
    box().standIn(
      'systemctl',
      'case $* in *EnvironmentFiles*) ;; *) echo A=1 RABBITMQ_NODENAME=hare@mq1 ;; esac',
    );
    box().standIn('runuser', `read -r line; echo "$line on \${RABBITMQ_NODENAME-the usual node}"`);
    const asked = lines(
      sh`f=kept`,
      sh`echo hi | ${tool('rabbitmqctl', '-q', 'eval')}`,
      sh`echo bye | ${tool('rabbitmqctl', '-q', 'eval')}`,
      sh`echo "$f"`,
    );
    assert.equal(
      (await box().run(asked, { setE: true })).stdout,
      'hi on the usual node\nbye on the usual node\nkept',
    );
    assert.deepEqual(
      box()
        .calls()
        .filter(([name]) => name === 'systemctl'),
      [],
    );
    const folder = box().path('etc/systemd/system/rabbitmq-server.service.d');
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, 'name.conf'), '[Service]\nEnvironment=RABBITMQ_NODENAME=hare@mq1\n');
    assert.equal((await box().run(asked, { setE: true })).stdout, 'hi on hare@mq1\nbye on hare@mq1\nkept');
  });

  it('is the only one that changes its broker', async () => {
    box().standIn('flock', '[ ! -e @ROOT@/taken ] || [ "$1" != -n ]');
    await box().run(sh`mkdir run`);
    const script = lines(underLock, sh`echo done`);
    assert.equal((await box().run(script, { setE: true })).stdout, 'done');
    await box().run(sh`touch taken`);
    const late = await box().run(script, { setE: true });
    assert.deepEqual([late.code, late.stdout], [0, '']);
    assert.match(late.stderr, /an earlier run is still changing this broker/);
  });
});
