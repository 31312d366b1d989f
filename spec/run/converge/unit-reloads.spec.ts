import assert from 'node:assert/strict';
import { join } from 'node:path';
import {
  action,
  block,
  daemonReload,
  defineRole,
  directory,
  file,
  flushHandlers,
  iniSetting,
  link,
  type Play,
  parseInventory,
  restart,
  run,
  service,
  sh,
  type Task,
  withResult,
} from '../../../lib/index.ts';
import { rewriting, World } from '../../features/undo/world.ts';

const UNITS = '/etc/systemd/system';

describe('a task that changes a unit file @ci', () => {
  let world: World;
  beforeEach(() => {
    world = new World();
    // This systemd has loaded `job.service` as it was at the last reload.
    const systemctl = `#!/bin/sh
cd ${world.top}
case $* in
  *daemon-reload) [ ! -e broken ] || { echo no bus >&2; exit 1; }; echo "reload $(cat units/job.service units/*.d/* 2>/dev/null)" >>log ;;
  is-enabled*) echo disabled ;;
  'show -p ActiveState '*) echo ActiveState=active ;;
  *) printf 'LoadState=loaded\\nActiveState=active\\n'; [ -s log ] || echo NeedDaemonReload=yes ;;
esac`;
    world.sh(
      sh`cd ${world.top}; mkdir bin units; : >log; printf %s ${systemctl} >bin/systemctl; chmod +x bin/*`.reveal(),
    );
  });
  afterEach(() => world.remove());

  /** @returns the reloads, with the text that each has loaded, and the warnings and errors */
  async function reloads(tasks: readonly Task[], play: Partial<Play> = { tasks }): Promise<string> {
    const { top } = world;
    const warnings: string[] = [];
    const { errors } = await run(
      { plays: [{ name: 'units', hosts: 'all', ...play }] },
      {
        inventory: parseInventory('all: { hosts: { h: } }', 'hosts.yml'),
        connect: async () =>
          rewriting(world, [
            [UNITS, join(top, 'units')],
            ['/run/systemd/system', top],
            ['LC_ALL=C PATH=', `LC_ALL=C PATH=${top}/bin:`],
          ]),
        onEvent: (event) => void (event.type === 'warning' && warnings.push(event.text)),
      },
    );
    return [
      world.sh(`cd ${top}; cat log; : >log`),
      ...warnings,
      ...errors.map(({ kind, what }) => `${kind}: ${what}`),
    ].join('');
  }
  const job = { path: `${UNITS}/job.service`, content: 'new' };

  it('reloads systemd once for several files, and not again without a change', async () => {
    const tasks = [file({ path: `${UNITS}/job.timer`, content: '' }), file(job)];
    assert.equal(await reloads(tasks), 'reload new');
    assert.equal(await reloads(tasks), '');
  });

  it('reloads it after a drop-in or a removal, but not after a new directory', async () => {
    assert.equal(await reloads([directory({ path: `${job.path}.d` })]), '');
    const path = `${job.path}.d/nice.conf`;
    assert.equal(await reloads([iniSetting({ path, key: 'Nice', value: 3 })]), 'reload Nice = 3');
    assert.match(await reloads([file({ path, state: 'absent' })]), /^reload ?$/);
  });

  it('reloads it after edits that share a write', async () => {
    world.sh(`echo A=0 >${world.top}/units/job.service`);
    const tasks = ['A', 'B'].map((key) => iniSetting({ path: job.path, key, value: 1, separator: '=' }));
    assert.equal(await reloads(tasks), 'reload A=1\nB=1');
  });

  it('reloads it although a service task for another unit follows', async () => {
    // With an entry in the log, the other unit needs no reload.
    world.sh(`echo earlier >${world.top}/log`);
    const tasks = [file(job), service({ name: 'other', state: 'started' })];
    assert.equal(await reloads(tasks), 'earlier\nreload new');
  });

  it('reloads it although the next task fails', async () => {
    const invalid = file({ path: `${UNITS}/other`, content: '', validate: () => sh`false` });
    assert.match(await reloads([file(job), invalid]), /^reload newfailed: the change failed/);
  });

  it('reloads it if a failure prevents the service task or handler that would, and before a rescue', async () => {
    const invalid = file({ path: `${world.top}/other`, content: '', validate: () => sh`false` });
    const started = service({ name: 'job', state: 'started' });
    assert.match(await reloads([file(job), invalid, started]), /^reload newfailed: the change failed/);
    const rescue = [action({ title: 'restart', run: sh`echo restart >>${world.top}/log` })];
    const tasks = [file({ ...job, content: 'a' }), invalid, started];
    assert.equal(await reloads(block({ tasks, rescue })), 'reload a\nrestart');
    const notifying = file({ ...job, content: 'b' }, { notify: daemonReload });
    assert.match(await reloads([notifying, invalid]), /^reload bfailed: the change failed/);
  });

  it('reloads it although a task for the template follows, which does not read the file', async () => {
    const tasks = [
      file({ path: `${UNITS}/job@.service`, content: '' }),
      service({ name: 'job@', enabled: false }),
    ];
    assert.match(await reloads(tasks), /^reload/);
  });

  it('leaves the reload to its handler, to a later service task, or to a self-contained role', async () => {
    assert.equal(await reloads([file({ ...job, content: 'a' }, { notify: daemonReload })]), 'reload a');
    assert.equal(await reloads([file(job), service({ name: 'job', state: 'started' })]), 'reload new');
    const tasks = [file({ ...job, content: 'b' })];
    assert.equal(await reloads([], { roles: [defineRole({ name: 'r', selfContained: true, tasks })()] }), '');
  });

  it('reloads it before a script, although a handler or a later service task would', async () => {
    const script = sh`echo restart >>${world.top}/log`;
    const restarted = action({ title: 'restart', run: script });
    const lists = [
      withResult(file({ ...job, content: 'a' }), () => [restarted]),
      [file({ ...job, content: 'b' }, { notify: { name: 'custom', script } }), flushHandlers()],
      [file({ ...job, content: 'c' }, { notify: daemonReload }), restarted],
    ];
    for (const tasks of lists)
      assert.match(
        await reloads([...tasks, service({ name: 'job', state: 'started' })]),
        /^reload .\nrestart/,
      );
  });

  it('leaves the reload to a service task that follows other files', async () => {
    const tasks = [
      file(job, { notify: restart('job') }),
      link({ path: `${world.top}/current`, to: world.top }),
      action({ title: 'excluded', run: sh`:` }, { tags: ['never'] }),
      file({ path: `${world.top}/seen`, content: '', validate: () => sh`[ ! -s ${world.top}/log ]` }),
      service({ name: 'job', state: 'started' }),
    ];
    assert.match(await reloads(tasks), /^reload new/);
    assert.match(world.sh(`ls ${world.top}`), /seen/);
  });

  it('fails the host if the reload fails', async () => {
    world.sh(`: >${world.top}/broken`);
    assert.match(await reloads([file(job)]), /^failed: systemd could not be reloaded .*no bus/);
  });

  it('leaves a failed reload pending, so that the next run does not succeed without it', async () => {
    world.sh(`: >${world.top}/broken`);
    await reloads([file(job)]);
    world.sh(`rm ${world.top}/broken`);
    assert.match(await reloads([file(job)]), /^failed: the handler "daemon-reload" .* is pending/);
  });

  it('accepts a failed reload that is allowed, also in the next run', async () => {
    world.sh(`: >${world.top}/broken`);
    const tasks = [file(job)];
    assert.equal(await reloads(tasks, { tasks, allow: ['daemon-reload-failed'] }), '');
    assert.equal(await reloads(tasks), '');
  });
});
