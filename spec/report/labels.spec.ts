import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { definePlaybook, parseInventory, type RunOptions, run, sh, type Task } from '../../lib/index.ts';
import { driftReporter, plainReporter } from '../../lib/report/index.ts';
import { putBack, takeOut } from '../../roles/domain/markers/out-of-service.ts';
import { restarted } from '../../roles/domain/rabbitmq/boot/restarted.ts';
import { keepalived, maintenance } from '../../roles/domain/rolling/brokers/components.ts';
import { drainedBroker } from '../../roles/domain/rolling/brokers/drain-components.ts';

const inventory = parseInventory('all: {vars: {ansible_connection: local}, hosts: {a, b}}', 'hosts.yml');
const broker = { ...maintenance, probe: sh`echo in` };

async function dryRun(tasks: readonly Task[], options: Partial<RunOptions> = {}, create = plainReporter) {
  const stdout = new PassThrough();
  const { onEvent, end } = create({ stdout });
  const playbook = definePlaybook({ plays: [{ name: 'p', hosts: 'a', tasks }] });
  const result = await run(playbook, { ...options, inventory, check: true, onEvent });
  await end();
  return { text: String(stdout.read(stdout.readableLength)), tasks: result.tasks };
}

describe('the label of a task @ci', () => {
  it('replaces the title in the log and in drift, but not in events', async () => {
    const { text, tasks } = await dryRun([takeOut(broker)]);
    assert.match(text, /^~ change: +drain the broker \(NO UNDO\)$/m);
    assert.equal(tasks[0]?.task, "take out the broker's clients (maintenance mode)");
    assert.match(
      (await dryRun([takeOut(broker)], {}, driftReporter)).text,
      /^~ change: +drain the broker \(NO UNDO\)$/m,
    );
  });

  it('names a failed task', async () => {
    const { text } = await dryRun([takeOut({ ...broker, read: () => assert.fail('planted') })]);
    assert.match(text, /^✖ failed: +drain the broker — planted$/m);
  });

  it('names the host to which the task is delegated', async () => {
    assert.match(
      (await dryRun([takeOut(broker, { on: 'b' })])).text,
      /: +drain the broker \(on b\) \(NO UNDO\)$/m,
    );
  });

  it('does not replace a title from the options', async () => {
    assert.match((await dryRun([takeOut(broker, { title: 'mine' })])).text, /: +mine \(NO UNDO\)$/m);
  });

  for (const startAtTask of ['drain the broker', 'drain the*', 'take out the*'])
    it(`lets a run start at "${startAtTask}"`, async () => {
      const { tasks } = await dryRun([takeOut(keepalived), takeOut(broker)], { startAtTask });
      assert.deepEqual(
        tasks.map(({ status }) => status),
        ['skipped', 'would change'],
      );
    });

  it('says what a rolling restart does', () => {
    const server = { ...broker, id: 'server-maintenance', title: 'a behind HAProxy' };
    assert.deepEqual(
      [keepalived, server, drainedBroker].map((each) => [takeOut(each).label, putBack(each).label]),
      [
        ['stop keepalived', 'start keepalived'],
        ['drain a behind HAProxy', 'undrain a behind HAProxy'],
        ['drain the broker', 'undrain the broker'],
      ],
    );
    const { label, isSelfExplanatory } = restarted({ what: 'configuration', files: ['/f'] });
    assert.deepEqual([label, isSelfExplanatory], ['restart the broker to load its configuration', true]);
  });
});
