import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import { type Issued, issue } from '../roles/domain/certificates/issue.ts';
import { playbooksOn } from './migration/support/playbooks.ts';
import { lab, on, troubles } from './support/lab.ts';
import { assertRejected } from './support/outcomes.ts';
import { IN_LAB } from './support/project.ts';

const [HOST, ADDRESS] = ['hadoop001', '192.0.2.11'];
const PROFILE = join(packageRoot, 'spec/hosts/redundancy/profile.yml');

/** Logs in with the TLS options in its argument, prints a line, and stays connected. */
const CLIENTS = {
  amqp: `require('amqplib').connect('amqps://admin:lab-admin-password@${ADDRESS}', JSON.parse(process.argv[1])).then(() => console.log('in'));`,
  stomp: `const socket = tls.connect(61614, '${ADDRESS}', JSON.parse(process.argv[1]));
socket.write('CONNECT\\nlogin:admin\\npasscode:lab-admin-password\\n\\n\\0');
socket.once('data', (frame) => (/^CONNECTED/.test(frame) ? console.log('in') : process.exit(1)));`,
  plain: `require('amqplib').connect('amqp://admin:lab-admin-password@${ADDRESS}').then(() => console.log('in'));`,
};

for (const image of ['trixie', 'bookworm'])
  describe(`the removal of a root that clients use, on ${image} @full`, function () {
    this.timeout('10m');
    this.bail(true);

    const folder = mkdtempSync(join(tmpdir(), 'ts-play-authorities-'));
    const write = (name: string, text: string) => {
      writeFileSync(join(folder, name), text);
      return join(folder, name);
    };
    const [old, current] = [issue('old root'), issue('current root')];
    const server = issue('mq', { by: current, names: [ADDRESS, HOST] });
    const vars = {
      ansible_connection: 'lab',
      ansible_user: 'root',
      ha_policy_replication: 'mirrored',
      rabbit_admin_password: 'lab-admin-password',
      rabbit_plugins: ['rabbitmq_management', 'rabbitmq_stomp'],
      rabbit_config_settings: { 'stomp.listeners.ssl.1': 61614 },
      rabbit_config_tls_certificate: write('mq.pem', server.certificate),
      rabbit_config_tls_key: write('mq.key', server.key),
      rabbit_config_tls_ca: write('ca.pem', old.certificate + current.certificate),
      rabbit_config_tls_clients: 'require',
    };
    const groups = { brokers: { hosts: { [HOST]: { ansible_host: ADDRESS } } }, proxies: { hosts: {} } };
    const { run, succeeds } = playbooksOn(
      write('inventory.yml', JSON.stringify({ all: { vars, children: groups } })),
    );
    const clients: ChildProcess[] = [];

    async function connect(protocol: keyof typeof CLIENTS, name: string, by: Issued): Promise<ChildProcess> {
      const { certificate: cert, key } = issue(name, { by, names: [name] });
      const options = JSON.stringify({ ca: current.certificate, cert, key });
      const [program = '', ...args] = [...IN_LAB, process.execPath, '-e', CLIENTS[protocol], options];
      const client = spawn(program, args, { cwd: packageRoot, stdio: ['ignore', 'pipe', 'ignore'] });
      clients.push(client);
      const [first] = await Promise.race([once(client.stdout, 'data'), once(client, 'exit')]);
      assert.equal(String(first), 'in\n', `${name} was not admitted`);
      return client;
    }

    before(async () => {
      await lab('down');
      await lab('up', '--hosts', '1', '--image', image, '--profile', PROFILE);
      await succeeds('site');
    });
    after(async () => {
      for (const client of clients) client.kill();
      rmSync(folder, { recursive: true });
      await lab('down');
    });

    it('is refused while they are connected with any protocol, and accepted afterwards', async () => {
      const others = [await connect('amqp', 'renewed', current), await connect('plain', 'plain', current)];
      const affected = [await connect('amqp', 'shop', old), await connect('stomp', 'till', old)];
      write('ca.pem', current.certificate);
      const refused = await run('site');
      assertRejected(refused);
      assert.match(troubles(refused), /loses CN=old root, .* again: (CN=shop, CN=till|CN=till, CN=shop)\./);
      assert.equal(await on(HOST, 'grep -c BEGIN /etc/rabbitmq/tls/ca.pem'), '2');
      affected.push(await connect('amqp', 'shop', old));

      await Promise.all(affected.map((client) => client.kill() && once(client, 'exit')));
      await succeeds('site');
      await assert.rejects(connect('amqp', 'shop', old), /not admitted/);
      assert.deepEqual(
        others.map(({ exitCode }) => exitCode),
        [null, null],
      );
    });
  });
