import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { createServer } from 'node:net';
import { action, sh } from '../../../../lib/index.ts';
import { endingConnections, releaseVips } from '../../../../roles/domain/rolling/release.ts';
import { inEveryShell } from '../../../support/sandbox.ts';

const DISABLE = 'systemctl disable keepalived';

inEveryShell('a planned release of virtual IPs', (box) => {
  async function release(vips: readonly string[]) {
    box().standIn('systemctl');
    const task = endingConnections(vips, action({ title: 'stop', run: sh`systemctl disable keepalived` }));
    const { script } = task.assess({ code: 0, stdout: '', stderr: '' }, []).apply();
    const { code, stderr } = await box().run(script, { setE: true });
    assert.equal(code, 0, stderr);
    return box()
      .calls()
      .map((call) => call.join(' '))
      .filter((call) => !/^(ss -H|socat)/.test(call));
  }

  it('resets their connections before and after Keepalived stops', async () => {
    box().standIn('ss');
    const reset = 'ss -Kt src 192.0.2.200';
    assert.deepEqual(await release(['192.0.2.200']), [reset, 'systemctl stop keepalived', reset, DISABLE]);
  });

  for (const [state, address, active, stops] of [
    ['has removed the addresses', '192.0.2.20', 'false', ['--no-block keepalived']],
    ['still has an address', '192.0.2.201', 'false', ['--no-block keepalived', 'keepalived']],
    ['has not begun to stop', '192.0.2.20', 'true', ['--no-block keepalived', 'keepalived']],
  ] as const)
    it(`${stops.length > 1 ? 'waits' : 'does not wait'} for the exit of a Keepalived that ${state}`, async () => {
      box().standIn('ss');
      box().standIn('ip', `echo '2: eth0    inet ${address}/24 scope global eth0'`);
      box().standIn('systemctl', `[ "$1" != is-active ] || ${active}`);
      const script = releaseVips(['192.0.2.200', '192.0.2.201'], false);
      const { code, stderr } = await box().run(script, { setE: true });
      assert.equal(code, 0, stderr);
      const calls = box().calls();
      assert.deepEqual(
        calls.filter(([, verb]) => verb === 'stop').map((call) => call.slice(2).join(' ')),
        stops,
      );
    });

  it('resets nothing on a host without virtual IPs', async () => {
    box().standIn('ss');
    assert.deepEqual(await release([]), [DISABLE]);
  });

  it('pauses HAProxy meanwhile, and asks it to end the connections that the kernel has kept', async () => {
    box().rebase('/run/haproxy/');
    box().standIn('ss', 'echo "0 0  192.0.2.200:5673  192.0.2.1:4000 "');
    box().standIn('haproxy');
    const sessions =
      'echo "0xa: proto=tcpv4 src=192.0.2.1:4000 fe=x"; echo "0xb: proto=tcpv4 src=192.0.2.1:40001 fe=x"';
    box().standIn(
      'socat',
      `read -r words; haproxy "$words"; case $words in *sess) ${sessions} ;; *stat*) echo rabbitmq_cluster,FRONTEND, ;; esac`,
    );
    mkdirSync(box().path('run/haproxy'), { recursive: true });
    const socket = createServer().listen(box().path('run/haproxy/admin.sock'));
    await once(socket, 'listening');
    const calls = await release(['192.0.2.200']).finally(() => socket.close());
    assert.deepEqual(
      calls.filter((call) => !/^(ss|haproxy show) /.test(call)),
      [
        'haproxy disable frontend rabbitmq_cluster',
        'haproxy shutdown session 0xa',
        'systemctl stop keepalived',
        'haproxy shutdown session 0xa',
        'haproxy enable frontend rabbitmq_cluster',
        DISABLE,
      ],
    );
  });
});
