import assert from 'node:assert/strict';
import { definePlaybook, file, parseInventory, sh } from '../../lib/index.ts';
import { eachWorld, rewriting } from './world.ts';

describe('undo with two inventory names for one machine', () => {
  const world = eachWorld();
  const inventory = parseInventory(
    'all: { vars: { ansible_connection: local }, hosts: { a: , b: } }',
    'hosts.yml',
  );

  beforeEach(async () => {
    world().sh('echo old | tee a b');
    const notify = { name: 'reload', script: sh`echo reload >>${world().at('log')}` };
    const playbook = definePlaybook({
      plays: [
        {
          name: 'p',
          hosts: 'all',
          tasks: ({ name }) => [
            file({ path: world().at(name), content: 'new' }, { notify: name === 'a' && notify }),
          ],
        },
      ],
    });
    await world().run(playbook, { inventory });
    world().sh('rm log');
  });

  it('rolls back the changes of both names once', async () => {
    const { exitCode, said } = await world().undo({}, { inventory });
    assert.deepEqual([exitCode, world().sh('cat a b log')], [0, 'old\nold\nreload'], said);
  });

  it('reports one result for the machine', async () => {
    const { events } = await world().undo({}, { inventory });
    assert.equal(events.filter(({ type }) => type === 'report').length, 1);
  });

  it('does not treat a copy of the records on another machine as shared', async () => {
    const connect = async ({ name }: { readonly name: string }) =>
      rewriting(world(), [['cat /proc/sys/kernel/random/boot_id', `echo ${name}`]]);
    const { events } = await world().undo({}, { inventory, connect, check: true });
    assert.equal(events.filter(({ type }) => type === 'report').length, 2);
  });
});
