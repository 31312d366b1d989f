import assert from 'node:assert/strict';
import type { RunEvent } from '../../../lib/model/results/events.ts';
import { BROKERS } from '../support/cluster.ts';
import { api } from '../support/dead-letters.ts';
import { describeHosts, play, remove, setInventory, succeeds } from '../support/init-cluster.ts';
import { on } from '../support/lab.ts';
import { followAdvice } from './trial.ts';

const [FIRST, , LAST] = BROKERS;
const OPEN = /(\*|0\.0\.0\.0):(4369|25672|15672) /;
const CONF = '/etc/rabbitmq/rabbitmq.conf';

async function assertClosed(): Promise<void> {
  for (const host of BROKERS) assert.doesNotMatch(await on(host, 'ss -Hltn'), OPEN, host);
}

/** Restarts a broker without the addresses in its configuration, and leaves the file as it was. */
async function openPorts(host: string): Promise<void> {
  await on(
    host,
    `cp -p ${CONF} /root/saved.conf && sed -i '/interface\\|\\.ip /d' ${CONF} && systemctl restart rabbitmq-server && cp -p /root/saved.conf ${CONF}`,
  );
  assert.match(await on(host, 'ss -Hltn'), OPEN);
}

describe('private ports on RabbitMQ 4.3 @full', function () {
  this.timeout('15m');
  this.bail(true);

  before(() => describeHosts('forky', BROKERS));
  after(remove);

  it('are closed after Ctrl-C directly after the installation', async () => {
    const { code } = await play('site.ts', [], {
      onLine(line, kill) {
        const event: RunEvent = JSON.parse(line);
        if (event.type === 'task' && event.task === 'package rabbitmq-server') kill('SIGINT');
      },
    });
    assert.equal(code, 130);
    assert.match((await Promise.all(BROKERS.map((host) => on(host, 'ss -Hltn')))).join(), /:4369 /);
    await assertClosed();
  });

  it('stay closed while the next run finishes an unpacked package', async () => {
    await on(
      LAST,
      `cd /root && for _ in $(seq 120); do pgrep -x 'dpkg|apt-get' >/dev/null || break; sleep 1; done
dpkg --purge rabbitmq-server && apt-get download rabbitmq-server && dpkg --unpack rabbitmq-server*.deb &&
systemd-run sh -c 'for _ in $(seq 1200); do ss -Hltn; sleep 0.5; done >/root/sockets'`,
    );
    await followAdvice(play);
    const seen = await on(LAST, 'sort -u /root/sockets');
    assert.match(seen, /192\.0\.2\.13:25672 /);
    assert.doesNotMatch(seen, OPEN);
  });

  it('are closed by one site.ts although a queue has too few members', async () => {
    await api(FIRST, 'PUT', 'queues', 'orders', { durable: true, arguments: { 'x-queue-type': 'quorum' } });
    await openPorts(LAST);
    await on(FIRST, 'rabbitmq-queues delete_member orders rabbit@hadoop002');
    assert.deepEqual(await followAdvice(play), ['site.ts']);
    await assertClosed();
  });

  it('move to a new address while they are open on all addresses', async () => {
    await openPorts(LAST);
    await on(LAST, 'ip address add 192.0.2.123/24 dev eth0');
    await setInventory(
      `rabbit_cluster_address: "{{ '192.0.2.123' if inventory_hostname == '${LAST}' else ansible_host }}"\n`,
    );
    await succeeds('site.ts');
    assert.deepEqual(await followAdvice(play), []);
    assert.match(await on(LAST, 'ss -Hltn'), /192\.0\.2\.123:25672 /);
    await assertClosed();
  });
});
