import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { createInterface } from 'node:readline';
import { sh } from '../../../lib/index.ts';
import { oldWorkerScript } from '../../../roles/haproxy-build/old-worker.ts';
import { Sandbox } from '../../support/sandbox.ts';

const SESSIONS = `0x1: proto=tcpv4 src=192.0.2.1:1 fe=rabbitmq_cluster be=rabbitmq_cluster srv=a ts=00
0x2: proto=unix_stream src=unix:1 fe=GLOBAL be=<NONE> srv=<none> ts=00
0x3: proto=tcpv4 src=192.0.2.1:3 fe=rabbitmq_cluster be=rabbitmq_cluster srv=ab ts=00
0x4: proto=tcpv4 src=192.0.2.1:4 fe=rabbitmq_cluster be=rabbitmq_cluster srv=c ts=00
0x5: proto=tcpv4 src=192.0.2.1:5 fe=rabbitmq_cluster-mqtt be=rabbitmq_cluster-mqtt srv=a ts=00
0x6: proto=tcpv4 src=192.0.2.1:6 fe=web be=web srv=a ts=00
0x7: proto=tcpv4 src=192.0.2.1:7 fe=rabbitmq_cluster be=rabbitmq_cluster srv=a ts=00
`;

/** A row of `show stat`. */
function row(server: string, status: string, check: string): string {
  const cells = { ...server.split('/'), 17: status, 36: check, length: 40 };
  return Array.from<string>(cells).join(',');
}

describe("the script for HAProxy's old worker @ci", function () {
  this.timeout(20_000);
  let box: Sandbox;
  let socket: Server;
  beforeEach(() => {
    box = new Sandbox();
    mkdirSync(box.path('run'));
    for (const name of ['bash', 'perl']) box.standIn(name, `exec /usr/bin/${name} "$@"`);
  });
  afterEach(() => {
    socket?.close();
    box.dispose();
  });

  /** Runs the script through a reload, until the old worker has no connections. @returns the sessions that it has ended */
  async function endedWith(...rows: readonly string[]): Promise<readonly string[]> {
    const infos = [
      'Stopping: 0\nCurrConns: 0',
      'Stopping: 1\nCurrConns: 10',
      'Stopping: 1\nCurrConns: 10',
      'Stopping: 1\nCurrConns: 0',
    ];
    const ended: string[] = [];
    const answerTo = (line: string) => {
      ended.push(...(line.match(/(?<=^shutdown session ).*/) ?? []));
      if (line === 'show info') return `Name: HAProxy\n${infos.shift()}\nJobs: 1\n`;
      return line === 'show sess' ? SESSIONS : '';
    };
    socket = createServer((client) =>
      // The script leaves the last prompt unread, which resets the connection.
      createInterface(client)
        .on('error', () => {})
        .on('line', (line) => {
          if (line.startsWith('show stat')) client.end(`${rows.join('\n')}\n`);
          else client.write(`${answerTo(line)}\n> `);
        }),
    );
    await once(socket.listen(box.path('run/admin.sock')), 'listening');
    writeFileSync(box.path('script'), oldWorkerScript().replaceAll('/run/haproxy', box.path('run')));
    const closed = new Promise((resolve) =>
      socket.once('connection', (client) => client.on('close', resolve)),
    );
    assert.equal((await box.run(sh`bash script >/dev/null 2>&1`)).code, 0);
    await closed;
    assert.deepEqual(infos, []);
    return ended;
  }

  it("ends the old worker's connections to the brokers that are down", async () => {
    const ended = await endedWith(
      row('rabbitmq_cluster/a', 'DOWN', 'L7TOUT'),
      row('rabbitmq_cluster/b', 'UP', '* L7OK'),
      row('rabbitmq_cluster/c', 'DRAIN', 'L7OK'),
      row('rabbitmq_cluster-mqtt/a', 'DOWN', 'L4CON'),
      row('web/a', 'DOWN', 'L4CON'),
      row('web/b', 'UP', 'L4OK'),
    );
    assert.deepEqual(ended, ['0x1', '0x7']);
  });

  it('keeps them until a broker has passed the check of the new configuration', async () => {
    const rows = [row('rabbitmq_cluster/a', 'DOWN', 'L4CON'), row('rabbitmq_cluster/b', 'UP 1/2', 'INI')];
    assert.deepEqual(await endedWith(...rows), []);
  });
});
