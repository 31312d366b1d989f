import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { sh } from '../../../lib/index.ts';
import { resetTasks } from '../../../roles/keepalived-build/tasks.ts';
import { inEveryShell } from '../../support/sandbox.ts';
import { keepalivedHosts, SECOND_VIP, VIP } from '../proxy-scene.ts';
import { argumentsOf, first } from '../scene.ts';

inEveryShell('the script that resets connections', (box) => {
  let socket: Server;
  beforeEach(async () => {
    box().rebase('/run/haproxy/');
    mkdirSync(box().path('run/haproxy'), { recursive: true });
    socket = createServer().listen(box().path('run/haproxy/admin.sock'));
    await once(socket, 'listening');
    box().standIn('haproxy');
    box().standIn(
      'socat',
      'read -r words; haproxy "$words"; [ "$words" != "show sess" ] || cat @ROOT@/sessions',
    );
  });
  afterEach(() => socket.close());

  async function reset(...vips: readonly string[]) {
    const tasks = resetTasks(first(keepalivedHosts({})));
    const content = String(argumentsOf(first(tasks.slice(-1))).content);
    const { code } = await box().run(sh`set -- ${vips}; eval ${content}`);
    const calls = box().calls();
    return { code, calls: calls.filter(([name]) => name !== 'socat').map((call) => call.join(' ')) };
  }

  it('needs only ss if the kernel ends the connections', async () => {
    box().standIn('ss');
    const filter = `src ${VIP} or src ${SECOND_VIP}`;
    assert.deepEqual(await reset(VIP, SECOND_VIP), {
      code: 0,
      calls: [`ss -Kt ${filter}`, `ss -Htn state established ${filter}`],
    });
  });

  it('ends no connection without an address', async () => {
    box().standIn('ss');
    assert.deepEqual(await reset(), { code: 2, calls: [] });
  });

  it('asks HAProxy to end thousands of connections that ss cannot, and no others', async () => {
    const ports = Array.from({ length: 6001 }, (_, index) => 10_000 + index);
    writeFileSync(box().path('sockets'), ports.map((port) => `0 0 ${VIP}:5673 192.0.2.1:${port}\n`).join(''));
    writeFileSync(
      box().path('sessions'),
      [...ports, 1000, 20_000].map((port) => `0x${port}: proto=tcpv4 src=192.0.2.1:${port} fe=x\n`).join(''),
    );
    box().standIn('ss', '[ "$1" != -Kt ] && cat @ROOT@/sockets');
    const { code, calls } = await reset(VIP);
    const lines = calls.flatMap((call) => /^haproxy (shutdown.*)/.exec(call)?.[1] ?? []);
    assert.deepEqual([code, lines.length], [0, 31]);
    assert.equal(lines.join(';'), ports.map((port) => `shutdown session 0x${port}`).join(';'));
  });
});
