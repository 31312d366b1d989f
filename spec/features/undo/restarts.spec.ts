import assert from 'node:assert/strict';
import { command, confirmed, file, service, sh } from '../../../lib/index.ts';
import { fakeSystemd } from './service.ts';
import { eachWorld, rewriting } from './world.ts';

describe('a restart by a task @full', () => {
  const world = eachWorld();
  beforeEach(() => void world().sh('mkdir app; echo old | tee app/conf ../app.loaded app/key token'));
  const options = { connect: async () => rewriting(world(), fakeSystemd(world())) };
  const configure = (content = 'new\n') => file({ path: world().at('app/conf'), content });
  const loaders = {
    restarted: () => service({ name: 'app', state: 'restarted' }),
    reloaded: () => service({ name: 'app', state: 'reloaded' }),
    command: () => command({ run: sh`cp app/conf ../app.loaded`, cwd: world().root, changedWhen: false }),
  };
  const undo = async () => [
    (await world().undo({}, options)).exitCode,
    world().sh('cat app/conf ../app.loaded'),
  ];

  for (const [name, load] of Object.entries(loaders))
    it(`is repeated when confirmed reverts: ${name}${name === 'restarted' ? ' @ci' : ''}`, async () => {
      const failing = file({ path: world().at('missing/f'), content: '' });
      const { said } = await world().play(confirmed({ tasks: [configure(), load(), failing] }), options);
      assert.match(said, /missing.*has reverted the changes: /s);
      assert.equal(world().sh('cat app/conf ../app.loaded'), 'old\nold');
    });

  for (const name of ['restarted', 'reloaded', 'command'] as const)
    it(`is repeated by undo: ${name}${name === 'restarted' ? ' @ci' : ''}`, async () => {
      await world().plays([configure(), loaders[name]()], options);
      assert.equal(world().sh('cat ../app.loaded'), 'new');
      assert.deepEqual(await undo(), [0, 'old\nold']);
    });

  it('is repeated by undo if it failed', async () => {
    await world().plays([configure('broken\n'), loaders.restarted()], options);
    assert.equal(world().sh('cat ../app.loaded'), 'broken');
    assert.deepEqual(await undo(), [0, 'old\nold']);
  });

  it('is not repeated by a second undo', async () => {
    await world().change([configure(), loaders.restarted()], options);
    await undo();
    world().sh('echo untouched >../app.loaded');
    assert.deepEqual(await undo(), [0, 'old\nuntouched']);
  });

  it('keeps the earlier files together if one has no copy', async () => {
    const key = file({ path: world().at('app/key'), content: 'hunter-1', secret: true, mode: '0600' });
    await world().change([configure(), key, loaders.restarted()], options);
    assert.deepEqual(await undo(), [2, 'new\nnew']);
  });

  const token = () => file({ path: world().at('token'), content: 'hunter-1', secret: true, mode: '0600' });

  it('is repeated although a file in another directory has no copy', async () => {
    await world().change([configure(), token(), loaders.restarted()], options);
    assert.deepEqual(await undo(), [2, 'old\nold']);
  });

  it('cancels such a partial rollback if the service fails', async () => {
    world().sh('echo broken >app/conf');
    await world().change([configure(), token(), loaders.restarted()], options);
    assert.deepEqual(await undo(), [2, 'new\nnew']);
  });

  it('is repeated as stop, edit and start', async () => {
    const set = (state: 'stopped' | 'started') => service({ name: 'app', state });
    await world().plays([set('stopped'), configure(), set('started')], options);
    assert.deepEqual(await undo(), [0, 'old\nold']);
  });

  it('is repeated although an earlier command fails', async () => {
    const test = command({ run: sh`grep -q new app/conf`, cwd: world().root, changedWhen: false });
    await world().change([configure(), test, loaders.restarted()], options);
    assert.deepEqual(await undo(), [2, 'old\nold']);
  });

  async function undoWithFailingReload() {
    const run = sh`test ! -e blocked; cp app/conf ../app.loaded`;
    await world().change([configure(), command({ run, cwd: world().root, changedWhen: false })], options);
    world().sh('touch blocked');
    return world().undo({}, options);
  }

  it('counts as remaining if it is a command that fails in undo', async () => {
    const { exitCode, events } = await undoWithFailingReload();
    assert.equal(exitCode, 2);
    assert.match(events.find((event) => event.type === 'report')?.text ?? '', /1 restored, 1 remaining/);
  });

  it('is retried by the next undo if it is a command that failed', async () => {
    await undoWithFailingReload();
    world().sh('rm blocked');
    assert.deepEqual(await undo(), [0, 'old\nold']);
  });

  it('counts as not covered if it is a command that tests a file that undo removed', async () => {
    const path = world().at('added');
    const test = command({ run: sh`test -f ${path}`, changedWhen: false });
    await world().change([file({ path, content: '' }), test], options);
    const { exitCode, events } = await world().undo({}, options);
    assert.equal(exitCode, 0);
    assert.match(events.find((event) => event.type === 'report')?.text ?? '', /0 remaining, 1 not covered/);
  });

  it('gets no record if it is a command in a run without changes', async () => {
    await world().change([loaders.command()], options);
    assert.match((await world().undo({}, options)).said, /no records of a run/);
  });

  it("runs with a warning if confirmed can't repeat it", async () => {
    const guarded = command({
      run: sh`touch ran`,
      cwd: world().root,
      unless: sh`test -e ran`,
      changedWhen: false,
    });
    const { said } = await world().change(confirmed({ tasks: [configure(), guarded] }));
    assert.match(said, /can't repeat "command touch ran"/);
    assert.equal(world().sh('ls ran'), 'ran');
  });

  it('is announced in the plan if it mixes old and new files', async () => {
    await world().change([configure(), token(), loaders.restarted()], options);
    assert.match((await world().undo({}, { ...options, check: true })).said, /mix of old and new files/);
  });
});
