import assert from 'node:assert/strict';
import { stringify } from 'yaml';
import { clusterTemplate } from '../../roles/program/cluster-template.ts';
import { Workplace } from '../cli/command.ts';
import { manual } from '../support/manual.ts';
import { commandsOf } from './to-rabbitmq-4.ts';

// The host spec debian-new-hosts runs the commands of the last two sections on real brokers.
describe("the manual's way from RabbitMQ 3.10 to 4 @ci", () => {
  const place = new Workplace({ inProcess: true, typeCheck: false });
  after(() => place.dispose());
  const answers = { brokers: 'mq1,mq2,mq3', proxies: 'mq1,mq2', vip: '192.0.2.200/24', install: 'package' };
  const { inventory, passwords } = clusterTemplate.contentOf(answers);

  async function assertValid(heading: string, text: string): Promise<void> {
    place.write({ 'inventory.yml': text, 'passwords.yml': stringify(passwords) });
    const options = ['-i', 'inventory.yml', '-e', '@passwords.yml', '--syntax-check'];
    assert.ok(commandsOf(heading).length > 0);
    for (const [playbook, ...args] of commandsOf(heading)) {
      const { code, stderr } = await place.run(`${playbook}.ts`, ...args, ...options);
      assert.equal(code, 0, `${playbook}: ${stderr}`);
    }
  }

  it("has commands that accept the quick start's inventory with the new hosts", async () => {
    const [, green = ''] =
      /```yaml\n(.*?)```/s.exec(manual('rabbitmq/upgrades.md', 'Prepare the new hosts')) ?? [];
    await assertValid('Prepare the new hosts', inventory + green);
    await assertValid('Move the clients and messages', inventory + green);
  });

  it('has commands that accept the inventory after the migration', async () => {
    const moved = clusterTemplate.contentOf({
      ...answers,
      brokers: 'mq4,mq5,mq6',
      proxies: 'mq1,mq2,mq4,mq5',
    });
    await assertValid('Retire the old hosts', `${moved.inventory}blue: { hosts: { mq1: , mq2: , mq3: } }\n`);
  });
});
