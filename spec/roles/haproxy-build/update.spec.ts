import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { sh } from '../../../lib/index.ts';
import type { HaproxyVars } from '../../../roles/domain/settings/haproxy.ts';
import { haproxyConfig } from '../../../roles/haproxy-build/config.ts';
import { updateFunction } from '../../../roles/haproxy-build/update.ts';
import { inEveryShell } from '../../support/sandbox.ts';
import { brokers, haproxyWith, known } from './hosts.ts';

const CONFIG = '/etc/haproxy/haproxy.cfg';
const PEM = '/etc/haproxy/front.pem';
const USERS = '/etc/haproxy/users.cfg';
const [one, two] = brokers;
const three = known('hadoop003', '192.0.2.13');
const OPTIONS = 'check inter 750 fastinter 750 rise 2 fall 2 weight 1 on-marked-down shutdown-sessions';

inEveryShell('an update of the running HAProxy', (box) => {
  let server: Server | undefined;
  let commands: string[] = [];
  afterEach(() => server?.close());

  /** A stand-in for HAProxy with the servers hadoop001 and hadoop002, of which the second has `open` connections. */
  async function running(open = 0): Promise<void> {
    box().rebase('/run/haproxy/', '/etc/haproxy/');
    for (const folder of ['run/haproxy', 'etc/haproxy']) mkdirSync(box().path(folder), { recursive: true });
    commands = [];
    const answer = (command: string) => {
      const backend = /rabbitmq_\S+/.exec(command)?.[0];
      if (command.startsWith('show servers'))
        return `1\n# be_id\n2 ${backend} 1 hadoop001 192.0.2.11 2 0\n2 ${backend} 2 hadoop002 192.0.2.12 2 0\n`;
      if (command.startsWith('show stat')) return `# pxname\n${backend},hadoop002,0,0,${open},9,\n`;
      if (command.startsWith('add')) return 'New server registered.\n';
      return command.startsWith('commit') ? 'Committing\nSuccess!\n' : '\n';
    };
    server = createServer((socket) => {
      socket.on('error', () => {});
      socket.once('data', (data) => {
        const command = String(data).trimEnd();
        if (!command.startsWith('show')) commands.push(command.replace(box().root, ''));
        socket.end(answer(command));
      });
    }).listen(box().path('run/haproxy/admin.sock'));
    await once(server, 'listening');
  }

  /** Writes a file as if it had been changed this many seconds ago. */
  function write(path: string, text: string, seconds: number): void {
    const place = box().path(path.slice(1));
    writeFileSync(place, text);
    const then = Date.now() / 1000 - seconds;
    utimesSync(place, then, then);
  }

  async function update(
    changed: Partial<HaproxyVars>,
    hosts = brokers,
    files: readonly string[] = [],
    before: Partial<HaproxyVars> = {},
  ) {
    for (const tool of ['perl', 'sort']) box().allow(tool);
    write('/run/haproxy/haproxy.pid', '1', 60);
    write('/run/haproxy/loaded.cfg', haproxyConfig(haproxyWith(before), brokers), 40);
    write(CONFIG, haproxyConfig(haproxyWith(changed), hosts), 30);
    for (const path of files) write(path, 'BEGIN\n\nEND\n', 30);
    return box().run(sh`${updateFunction}
if update ${[CONFIG, ...files]}; then echo updated; else printf 'reload: %s\n' "$why"; fi
find ${CONFIG} -newer /run/haproxy/haproxy.pid`);
  }

  it('adds a server with its options and removes another one', async () => {
    await running();
    const { stdout, stderr } = await update(
      {},
      [one, three].flatMap((host) => host ?? []),
    );
    assert.equal(stdout, 'updated', stderr);
    assert.deepEqual(commands, [
      `add server rabbitmq_cluster/hadoop003 192.0.2.13:5672 ${OPTIONS}`,
      'enable health rabbitmq_cluster/hadoop003',
      'set server rabbitmq_cluster/hadoop003 state ready',
      'set server rabbitmq_cluster/hadoop002 state drain',
      'set server rabbitmq_cluster/hadoop002 state maint',
      'del server rabbitmq_cluster/hadoop002',
    ]);
  });

  it('does the same for each protocol', async () => {
    await running();
    const ports = { haproxy_mqtt_port: 1884, haproxy_stomp_port: 61615 };
    const { stdout, stderr } = await update(
      ports,
      [one, three].flatMap((host) => host ?? []),
      [],
      ports,
    );
    assert.equal(stdout, 'updated', stderr);
    assert.deepEqual(
      commands.filter((command) => /^(add|del).*-(mqtt|stomp)/.test(command)),
      [
        `add server rabbitmq_cluster-mqtt/hadoop003 192.0.2.13:1883 ${OPTIONS}`,
        'del server rabbitmq_cluster-mqtt/hadoop002',
        `add server rabbitmq_cluster-stomp/hadoop003 192.0.2.13:61613 ${OPTIONS}`,
        'del server rabbitmq_cluster-stomp/hadoop002',
      ],
    );
  });

  it('ignores the servers of other sections, and is refused if these change', async () => {
    await running();
    const extra = (address: string) => ({
      haproxy_extra_config: `backend web\n    server www1 ${address}:80 check\n`,
    });
    const hosts = [...brokers, three];
    assert.equal((await update(extra('192.0.2.50'), hosts, [], extra('192.0.2.50'))).stdout, 'updated');
    assert.ok(commands.length > 0 && commands.every((command) => command.includes('hadoop003')));
    const { stdout } = await update(extra('192.0.2.51'), hosts, [], extra('192.0.2.50'));
    assert.match(stdout, /more than the list of servers changed/);
  });

  it('needs no reload for a new hard-stop-after, which the running worker would not use', async () => {
    await running();
    const { stdout, stderr } = await update({ haproxy_hard_stop_after: '60m' });
    assert.equal(stdout, 'updated', stderr);
  });

  it('keeps a removed server while it has connections', async () => {
    await running(7);
    const { stdout } = await update(
      {},
      [one].flatMap((host) => host ?? []),
    );
    assert.match(stdout, /hadoop002 keeps its 7 connections[\s\S]*updated/);
    assert.deepEqual(commands, ['set server rabbitmq_cluster/hadoop002 state drain']);
  });

  it('changes an address', async () => {
    await running();
    const moved = [known('hadoop001', 'fd00::1'), two].flatMap((host) => host ?? []);
    assert.equal((await update({}, moved)).stdout, 'updated');
    assert.equal(commands[0], 'set server rabbitmq_cluster/hadoop001 addr fd00::1 port 5672');
  });

  it('adds a server with a host name at its address, and is refused if it has none', async () => {
    await running();
    const hosts = [...brokers, known('hadoop003', 'mq3.example')];
    box().standIn('getent', 'echo "fd00::3         STREAM $2"');
    assert.equal((await update({}, hosts)).stdout, 'updated');
    assert.equal(commands[0], `add server rabbitmq_cluster/hadoop003 [fd00::3]:5672 ${OPTIONS}`);
    box().standIn('getent', 'exit 2');
    assert.match((await update({}, hosts)).stdout, /the name mq3\.example has no address/);
  });

  it('replaces a certificate', async () => {
    await running();
    assert.equal((await update({}, brokers, [PEM])).stdout, 'updated');
    assert.deepEqual(commands, [
      `set ssl cert ${PEM} <<\nBEGIN\nEND`,
      `commit ssl cert ${box().path(PEM.slice(1))}`.replace(box().root, ''),
    ]);
  });

  for (const [what, changed, files, why] of [
    ['another setting', { haproxy_maxconn: 9 }, [], /more than the list of servers changed/],
    ['other options of the servers', { haproxy_weight: 9 }, [], /more than the list of servers changed/],
    ['another file', {}, [USERS], /users\.cfg changed/],
  ] as const) {
    it(`is refused for ${what}`, async () => {
      await running();
      const { stdout } = await update(changed, brokers, files);
      assert.match(stdout, why);
      assert.match(stdout, /haproxy\.cfg$/, 'the reload must still find the changed file');
    });
  }
});
