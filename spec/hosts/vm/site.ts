import assert from 'node:assert/strict';
import { join } from 'node:path';
import { connect } from 'amqplib';
import { action, reboot, requireReboot, sh, waitForPort } from '../../../lib/index.ts';
import { until } from '../../support/polling.ts';
import { inventoryWithout } from '../platform/inventory.ts';
import { FRONT_PORT, VIP } from '../support/cluster.ts';
import { command, lab, play, SITE } from '../support/lab.ts';
import { assertUnchanged, succeeded } from '../support/outcomes.ts';
import { folder } from '../tasks/world.ts';
import { ADDRESS, HOST } from './image.ts';
import { stamp, wrongLabels } from './labels.ts';
import { ask, loginVars, type Machine, PATIENCE } from './machine.ts';
import { errorsOf, playOn } from './play.ts';

const AUDIT = '/var/log/audit/audit.log';

/** A lab's host compiles the proxies into the cache, which would take the machine an hour. */
async function compileProxies(): Promise<void> {
  await lab('down');
  await lab('up', '--hosts', '1');
  succeeded(await play(SITE, [], { inventory: inventoryWithout('2345') }).finally(() => lab('down')));
}

async function assertServed({ frontPort }: Machine, type: string): Promise<void> {
  const client = await connect(`amqp://admin:lab-admin-password@127.0.0.1:${frontPort}`);
  try {
    const channel = await client.createConfirmChannel();
    await channel.assertQueue(type, { arguments: { 'x-queue-type': type } });
    await channel.prefetch(1);
    let received = '';
    await channel.consume(type, (message) => {
      received = String(message?.content);
    });
    channel.sendToQueue(type, Buffer.from('enforced'), { persistent: true });
    await channel.waitForConfirms();
    assert.equal(
      await until(
        async () => received,
        (text) => text !== '',
        60,
      ),
      'enforced',
    );
  } finally {
    await client.close();
  }
}

export function describeSite(machine: () => Machine): void {
  describe('site.ts', () => {
    const site = async (more: object = {}) => {
      const vars = {
        ...loginVars(machine()),
        haproxy_backend_address: ADDRESS,
        keepalived_interface: 'eth0',
        rabbit_clients_within: 300,
        ...more,
      };
      const options = { inventory: inventoryWithout('2345'), limit: 3_000_000 };
      return succeeded(await play(SITE, ['-e', JSON.stringify(vars)], options));
    };
    before(compileProxies);

    it('builds a broker and a proxy, with the labels of the policy', async () => {
      // semanage needs this table, and the image has no netbase.
      await ask(machine(), sh`echo tcp 6 TCP >/etc/protocols; ${stamp}; : >${AUDIT}`);
      await site();
      assert.equal(await ask(machine(), wrongLabels), '');
    });

    it('leaves Redis its port, which lies in the range for streams', async () => {
      const labels = `import setools
for port in 6000, 6379, 6380:
  print(next(each.context.type_ for each in setools.SELinuxPolicy().portcons()
    if str(each.protocol) == 'tcp' and each.ports.low <= port <= each.ports.high))`;
      assert.equal(
        await ask(machine(), sh`python3 -c ${labels}`),
        'xserver_port_t\nredis_port_t\namqp_port_t',
      );
    });

    it('serves a client on the virtual IP', () => assertServed(machine(), 'classic'));

    it('changes nothing in a second run', async () => {
      assertUnchanged(await site());
    });

    it('restarts the broker with TLS and further protocols', async () => {
      const pem = join(folder, 'broker.pem');
      const created = await command([
        'openssl',
        'req',
        '-x509',
        '-nodes',
        '-subj',
        `/CN=${HOST}`,
        '-keyout',
        pem,
        '-out',
        pem,
      ]);
      assert.equal(created.code, 0, created.stderr);
      await site({
        rabbit_config_tls_certificate: pem,
        rabbit_config_tls_key: pem,
        rabbit_plugins: ['rabbitmq_management', 'rabbitmq_prometheus'],
        haproxy_mqtt_port: 11883,
        haproxy_stream_port: 15552,
      });
      const listens = sh`rabbitmqctl -q eval '[element(1, gen_tcp:listen(Port, [])) || Port <- [6000, 6380, 7001]].'`;
      assert.equal(await ask(machine(), listens), '[ok,ok,error]');
      for (const type of ['quorum', 'stream']) await assertServed(machine(), type);
    });

    it('serves a client after a reboot', async () => {
      const isUp = waitForPort({ host: VIP, port: FRONT_PORT, within: PATIENCE });
      const played = await playOn(machine(), [
        action({ title: 'need a reboot', run: sh`:` }, { notify: requireReboot }),
        reboot({ within: PATIENCE }),
        action({ title: 'await the boot', run: sh`systemctl is-system-running --wait` }),
        isUp,
      ]);
      assert.equal(played.exitCode, 0, errorsOf(played));
      // HAProxy needs some checks to notice the broker.
      const tried = () => assertServed(machine(), 'quorum').then(() => '', String);
      await until(tried, (trouble) => trouble === '', 300);
    });

    it('causes no denial, with the broker confined', async () => {
      assert.match(
        await ask(machine(), sh`cat /proc/$(pgrep -ox beam.smp)/attr/current`),
        /:rabbitmq_beam_t:/,
      );
      // The policy denies udev two things at each boot. The port that this spec has tried shows that the log is written.
      const denials = await ask(machine(), sh`sed -n '/:udev_t:/d; /avc: *denied/p' ${AUDIT}`);
      assert.match(denials, /^[^\n]*\{ name_bind \}[^\n]* src=7001 [^\n]*$/);
    });
  });
}
