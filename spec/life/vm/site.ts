import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'amqplib';
import { sh } from '../../../lib/index.ts';
import { lab, play, SITE, tasksWith } from '../../e2e/support/lab.ts';
import { inventoryWithout, succeeded } from '../platform/inventory.ts';
import { folder } from '../tasks/world.ts';
import { unknownDenials } from './denials.ts';
import { ADDRESS } from './image.ts';
import { stamp, wrongLabels } from './labels.ts';
import { ask, loginVars, type Machine } from './machine.ts';

const AUDIT = '/var/log/audit/audit.log';

/** A lab's host compiles the proxies into the cache, which would take the machine an hour. */
async function compileProxies(): Promise<void> {
  const playbook = join(folder, 'sources.ts');
  writeFileSync(
    playbook,
    `import { definePlaybook } from 'ts-play';
import { haproxySource } from 'ts-play/roles/haproxy-build';
import { keepalivedSource } from 'ts-play/roles/keepalived-build';
export default definePlaybook({ plays: [{ name: 'p', hosts: 'proxies', roles: [haproxySource(), keepalivedSource()] }] });`,
  );
  await lab('down');
  await lab('up', '--hosts', '1');
  succeeded(await play(playbook, [], { inventory: inventoryWithout('2345') }).finally(() => lab('down')));
}

export function describeSite(machine: () => Machine): void {
  describe('site.ts', () => {
    const site = async () => {
      const vars = {
        ...loginVars(machine()),
        haproxy_backend_address: ADDRESS,
        keepalived_interface: 'eth0',
        rabbit_clients_within: 300,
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

    it('serves a client on the virtual IP', async () => {
      const client = await connect(`amqp://admin:lab-admin-password@127.0.0.1:${machine().frontPort}`);
      try {
        const channel = await client.createConfirmChannel();
        await channel.assertQueue('zz');
        channel.sendToQueue('zz', Buffer.from('enforced'), { persistent: true });
        await channel.waitForConfirms();
        const message = await channel.get('zz', { noAck: true });
        assert.equal(message ? String(message.content) : 'no message', 'enforced');
      } finally {
        await client.close();
      }
    });

    it('changes nothing in a second run', async () => {
      assert.deepEqual(tasksWith('changed', await site()), []);
    });

    it("causes no denial, except for the known gaps of Debian's policy", async () => {
      const log = await ask(machine(), sh`grep 'avc: *denied' ${AUDIT}`);
      assert.deepEqual(unknownDenials(log), []);
    });
  });
}
