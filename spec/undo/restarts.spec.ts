import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { command, confirmed, file, secret, service, sh } from '../../lib/index.ts';
import { eachWorld, rewriting } from './world.ts';

/** A service that copies `conf` to `loaded` when it starts or reloads, and fails if that says `broken`. */
const systemctl = (root: string) => `#!/bin/sh
cd ${root}
state=active; ! grep -q broken loaded || state=failed
case " $* " in
  *' is-active '*revert*) exit 3 ;;
  *' is-active '*) echo $state ;;
  *' is-enabled '*) echo enabled ;;
  *' show '*) for row in LoadState=loaded ActiveState=$state SubState=running UnitFileState=enabled Type=notify NeedDaemonReload=no; do
    case $* in *[\\ ,=]\${row%=*}*) echo $row ;; esac; done ;;
  *'start '*) cp conf loaded; ! grep -q broken loaded ;;
esac`;

describe('a restart by a task', function () {
  this.timeout('1m');
  const world = eachWorld();
  beforeEach(() => {
    world().sh('mkdir ../bin; echo old | tee conf loaded key');
    writeFileSync(`${world().top}/bin/systemctl`, systemctl(world().root), { mode: 0o755 });
  });
  const options = {
    connect: async () =>
      rewriting(world(), [
        ['PATH=/usr/local/sbin:', `PATH=${world().top}/bin:/usr/local/sbin:`],
        ['[ -w /etc/systemd/system ]', 'false'],
        ['/run/systemd/system', world().top],
        ['setsid sh "$run/revert"', 'echo 0 >"$run/pid"'],
        ['logger -t', ':'],
      ]),
  };
  const configure = (content = 'new\n') => file({ path: world().at('conf'), content });
  const loaders = {
    restarted: () => service({ name: 'ts-play-spec', state: 'restarted' }),
    reloaded: () => service({ name: 'ts-play-spec', state: 'reloaded' }),
    command: () => command({ run: sh`cp conf loaded`, cwd: world().root, changedWhen: false }),
  };
  const undo = async () => [(await world().undo({}, options)).exitCode, world().sh('cat conf loaded')];

  for (const [name, load] of Object.entries(loaders))
    it(`is repeated when confirmed reverts: ${name}`, async () => {
      const failing = file({ path: world().at('missing/f'), content: '' });
      const { said } = await world().play(confirmed({ tasks: [configure(), load(), failing] }), options);
      assert.match(said, /missing.*has reverted the changes: /s);
      assert.equal(world().sh('cat conf loaded'), 'old\nold');
    });

  for (const name of ['restarted', 'reloaded'] as const)
    it(`is repeated by undo: ${name}`, async () => {
      await world().plays([configure(), loaders[name]()], options);
      assert.equal(world().sh('cat loaded'), 'new');
      assert.deepEqual(await undo(), [0, 'old\nold']);
    });

  it('is repeated by undo if it failed', async () => {
    await world().plays([configure('broken\n'), loaders.restarted()], options);
    assert.equal(world().sh('cat loaded'), 'broken');
    assert.deepEqual(await undo(), [0, 'old\nold']);
  });

  it('is not repeated by a second undo', async () => {
    await world().change([configure(), loaders.restarted()], options);
    await undo();
    world().sh('echo untouched >loaded');
    assert.deepEqual(await undo(), [0, 'old\nuntouched']);
  });

  it('keeps the earlier files together if one has no copy', async () => {
    const key = file({ path: world().at('key'), content: secret('hunter-1') });
    await world().change([configure(), key, loaders.restarted()], options);
    assert.deepEqual(await undo(), [2, 'new\nnew']);
  });

  it('is named by undo if it is a command', async () => {
    await world().plays([configure(), loaders.command()], options);
    assert.match((await world().undo({}, options)).said, /"command cp conf loaded": .* run it again/);
  });

  it('gets no record if it is a command in a run without changes', async () => {
    await world().change([loaders.command()], options);
    assert.match((await world().undo({}, options)).said, /no records of a run/);
  });

  it("is rejected if confirmed can't repeat it", () => {
    const guarded = command({ run: sh`:`, unless: sh`true`, changedWhen: false });
    assert.throws(() => confirmed({ tasks: [guarded] }), /can't repeat "command :"/);
  });
});
