import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { type Handler, sh } from '../../../lib/index.ts';
import { gentleReload, inTurn, notedRestart, verifiedReload } from '../../../roles/haproxy-build/reload.ts';
import { Sandbox } from '../../support/sandbox.ts';

describe('the handlers of HAProxy', () => {
  let box: Sandbox;
  let socket: Server;
  const works = { name: 'h', script: sh`echo 2 >pid` };
  const idles = { name: 'h', script: sh`:` };
  const run = ({ script }: Handler) => box.run(script, { setE: true });
  const read = (path: string) =>
    existsSync(box.path(path)) ? readFileSync(box.path(path), 'utf8').trim() : '';
  const note = () => read('run/haproxy/interruption').replace(/^\S+ /, '');

  beforeEach((done) => {
    box = new Sandbox();
    box.rebase('/run/haproxy');
    mkdirSync(box.path('run/haproxy'), { recursive: true });
    writeFileSync(box.path('pid'), '1\n');
    box.standIn('socat', 'cat >/dev/null; echo "Pid: $(cat @ROOT@/pid)"');
    box.standIn('systemctl', 'case $* in *MainPID*) cat @ROOT@/pid ;; esac');
    socket = createServer().listen(box.path('run/haproxy/admin.sock'), done);
  });
  afterEach(() => {
    socket.close();
    box.dispose();
  });

  it('reload only for a file that is newer than the running HAProxy', async () => {
    const reload = gentleReload(works, ['users']);
    await box.run(sh`touch -t 202001010000 users /run/haproxy/haproxy.pid`);
    await run(reload);
    assert.deepEqual([read('pid'), note()], ['1', '']);
    await box.run(sh`touch users; touch -t 202001010000 /run/haproxy/haproxy.pid`);
    await run(reload);
    assert.deepEqual([read('pid'), note()], ['2', 'reload users changed']);
  });

  it('keep the servers that an operator has drained or disabled out of service after a reload', async () => {
    const rows = [0, 8, 1].map((state) => `3 amqp 1 mq${state} 192.0.2.1 2 ${state} 1`).join('\n');
    box.standIn(
      'socat',
      `read -r line; case $line in set*) echo "$(cat @ROOT@/pid) $line" >>@ROOT@/told ;; *state) echo '${rows}' ;; esac`,
    );
    await box.run(sh`touch users; touch -t 202001010000 /run/haproxy/haproxy.pid`);
    await run(gentleReload(works, ['users']));
    assert.equal(read('told'), '2 set server amqp/mq8 state drain\n2 set server amqp/mq1 state maint');
  });

  it('note a restart only if it has replaced the process', async () => {
    await run(notedRestart(idles));
    assert.equal(note(), '');
    await run(notedRestart(works));
    assert.equal(note(), 'restart its unit changed');
  });

  it('note neither a reload nor a restart if no client is connected', async () => {
    box.standIn('socat', 'cat >/dev/null; echo rabbitmq_cluster,FRONTEND,,,0,5');
    await run(notedRestart(works));
    await box.run(sh`touch users; touch -t 202001010000 /run/haproxy/haproxy.pid`);
    assert.match((await run(gentleReload(works, ['users']))).stdout, /must reload/);
    assert.equal(note(), '');
  });

  it('fail if no new worker takes over', async () => {
    box.standIn('sleep');
    assert.equal((await run(verifiedReload(works))).code, 0);
    const { code, stderr } = await run(verifiedReload(idles));
    assert.deepEqual([code, /still runs with the old one/.test(stderr)], [1, true]);
  });

  it('fail if the proxy does not answer afterwards, so that the next one stays as it is', async () => {
    box.standIn('timeout', 'exit 124');
    assert.deepEqual([(await run(inTurn(works, 8101))).code, read('pid')], [124, '2']);
  });
});
