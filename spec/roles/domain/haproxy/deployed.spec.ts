import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { askDeployedHaproxy } from '../../../../roles/domain/haproxy/facts/deployed.ts';
import { inEveryShell } from '../../../support/sandbox.ts';

const CONFIG = `# Written by ts-play
listen rabbitmq_cluster
    tcp-check connect port 5672
    tcp-check connect port 15672
`;

inEveryShell('the deployed login of the health check', (box) => {
  for (const login of ['check:secret', 'check:a: %s \\n.', 'check:newline\n'])
    it(`is reported as its user and a digest for ${JSON.stringify(login)}`, async () => {
      box().rebase('/etc/haproxy', '/run/haproxy');
      mkdirSync(box().path('etc/haproxy'), { recursive: true });
      writeFileSync(box().path('etc/haproxy/haproxy.cfg'), CONFIG);
      writeFileSync(box().path('etc/haproxy/check-login.map'), `login Basic ${btoa(login)}\n`);
      const reply = await box().run(askDeployedHaproxy.script);
      assert.deepEqual(askDeployedHaproxy.parse(reply)?.checkLogin, {
        user: 'check',
        digest: createHash('sha256').update(login).digest('hex'),
      });
    });
});
