import assert from 'node:assert/strict';
import { command, file, sh } from '../../../lib/index.ts';
import { resumeRun, runRequest, undoRun } from '../../../lib/request/index.ts';
import { eachWorld } from './world.ts';

describe('a reload command that first runs after a failed run @ci', () => {
  const world = eachWorld();
  const inventory = { all: { hosts: { here: { ansible_connection: 'local' } } } };
  const settings = () => ({ journal: `${world().top}/runs`, undo: world().store });

  function context() {
    const cwd = world().root;
    const tasks = [
      file({ path: world().at('conf'), content: 'new\n' }),
      command({ run: sh`false`, creates: world().at('repaired') }),
      command({ run: sh`cp conf loaded`, cwd, changedWhen: false }),
      command({ run: sh`test ! -e unhealthy`, cwd, changedWhen: false }),
    ];
    const plays = tasks.map((task, i) => ({ name: `p${i}`, hosts: 'all', tasks: [task] }));
    return { inventory, playbook: { plays } };
  }
  const start = (playbook = 'site') => runRequest({ playbook, inventory: 'hosts', ...settings() }, context());
  const resume = (run: number) => resumeRun(run, settings(), context());
  const backdate = () => world().sh(`sed -i '1s/"started":"[0-9]*/"started":"2020/' ../runs/1.ndjson`);

  async function undo(run?: number) {
    assert.equal(world().sh('cat loaded'), 'new');
    return [(await undoRun(run, settings(), { inventory })).exitCode, world().sh('cat conf loaded')];
  }

  beforeEach(async () => {
    world().sh('echo old | tee conf loaded');
    await start();
    world().sh('touch repaired');
  });

  it('is repeated by undo after a resume, however late', async () => {
    backdate();
    await resume(1);
    assert.deepEqual(await undo(), [0, 'old\nold']);
  });

  it('loads a manual repair again, if the failed run was rolled back before that repair', async () => {
    await undoRun(undefined, settings(), { inventory });
    world().sh('echo hotfix | tee conf loaded');
    await start();
    assert.deepEqual(await undo(), [0, 'hotfix\nhotfix']);
  });

  it('is repeated by undo after a retry', async () => {
    await start();
    assert.deepEqual(await undo(), [0, 'old\nold']);
  });

  it('is repeated if the failed run is named', async () => {
    await start();
    assert.deepEqual(await undo(1), [0, 'old\nold']);
  });

  it('is repeated if it ran in the second of three resumes', async () => {
    backdate();
    world().sh('mv repaired unhealthy');
    await resume(1);
    world().sh('touch repaired');
    await resume(2);
    world().sh('rm unhealthy');
    await resume(3);
    assert.deepEqual(await undo(), [0, 'old\nold']);
  });

  it('is not recorded for another playbook', async () => {
    await start('other');
    assert.deepEqual(await undo(), [0, 'old\nnew']);
  });

  it('is not recorded by a new run more than an hour later', async () => {
    backdate();
    await start();
    assert.deepEqual(await undo(), [0, 'old\nnew']);
  });
});
