import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { secret, sh } from '../../../lib/index.ts';
import { accepted } from '../../../roles/rabbit-config/tasks.ts';
import { inEveryShell } from '../../support/sandbox.ts';

inEveryShell('a new rabbitmq.conf', (box) => {
  const check = async (answer: string, active = true) => {
    writeFileSync(box().path('candidate'), 'a = "b"\n');
    box().standIn('systemctl', active ? '' : 'exit 3');
    box().standIn('runuser', `cat >@ROOT@/stdin\ncat <<'END'\n${answer}\nEND\n`);
    return box().run(accepted(sh`${box().path('candidate')}`), { setE: true });
  };

  it('is checked by the broker, which reads it on stdin', async () => {
    assert.equal((await check('ts_play_accepted')).code, 0);
    const [, sent = ''] = /@check_conf\("([^"]+)"\)/.exec(readFileSync(box().path('stdin'), 'utf8')) ?? [];
    assert.equal(Buffer.from(sent, 'base64').toString('utf8'), 'a = "b"\n');
  });

  it('can have secrets, which are removed from the broker’s errors', () => {
    const password = secret('s3cret');
    assert.ok(accepted(sh`x`, [password]).secrets.includes(password));
  });

  it('is rejected with the broker’s error message', async () => {
    const { code, stderr } = await check('18:43:07.636 [error] You have tried to set a\nrefused');
    assert.equal(code, 1);
    assert.equal(stderr, 'the broker rejects the new rabbitmq.conf:\nYou have tried to set a');
  });

  it('is accepted if the broker can’t check it', async () => {
    assert.equal((await check('refused', false)).code, 0);
    assert.equal((await check('ts_play_unsupported')).code, 0);
    assert.equal((await check('')).code, 0);
  });
});
