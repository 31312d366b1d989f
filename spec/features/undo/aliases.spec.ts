import assert from 'node:assert/strict';
import { definePlaybook, file, parseInventory, sh } from '../../../lib/index.ts';
import { eachWorld, rewriting } from './world.ts';

describe('undo with two inventory names for one machine @ci', () => {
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

  it('changes nothing if the limit excludes one name', async () => {
    const { exitCode, said } = await world().undo({}, { inventory, limit: 'a' });
    assert.deepEqual([exitCode, world().sh('cat a b')], [2, 'newnew'], said);
  });

  it('warns about the excluded name if the rollback is forced', async () => {
    const { exitCode, said } = await world().undo({ force: true }, { inventory, limit: 'a' });
    assert.deepEqual([exitCode, said], [0, 'the rollback of a includes the changes of b']);
  });

  it('accepts a limit that excludes only a name without changes', async () => {
    await world().change([file({ path: world().at('a'), content: 'newer' })], { inventory, limit: 'a' });
    const { exitCode, said } = await world().undo({}, { inventory, limit: 'a' });
    assert.deepEqual([exitCode, world().sh('cat a')], [0, 'new'], said);
  });

  it('rolls back a machine that has another name now', async () => {
    const { exitCode, said } = await world().undo();
    assert.deepEqual([exitCode, world().sh('cat a b')], [0, 'old\nold'], said);
  });

  it('keeps the records that the other name has just started', async () => {
    // Both names find no records, and one prunes the store before the other has marked its records as kept.
    const connect = async () =>
      rewriting(world(), [['if [ ! -d "$run" ]; then', 'rm -f "$run/kept"; if :; then']]);
    const plays = ['a', 'b'].map((name) => ({
      name,
      hosts: name,
      tasks: [file({ path: world().at(name), content: 'newer' })],
    }));
    await world().run(definePlaybook({ plays }), { inventory, connect });
    await world().undo({}, { inventory });
    assert.equal(world().sh('cat a b'), 'newnew');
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
