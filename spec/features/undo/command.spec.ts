import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { action, definePlaybook, file, sh } from '../../../lib/index.ts';
import { runRequest, undoRun } from '../../../lib/request/index.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { eachWorld, rewriting } from './world.ts';

describe('ts-play undo @full', () => {
  const world = eachWorld();
  const inventory = () => join(world().top, 'hosts.yml');
  beforeEach(() => {
    world().sh('echo old >f');
    writeFileSync(inventory(), 'all: { hosts: { here: { ansible_connection: local } } }');
  });
  const journal = () => join(world().top, 'runs');

  function write(content: string, more = {}) {
    const tasks = [file({ path: world().at('f'), content })];
    const playbook = definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks }] });
    const request = { playbook: 'site', inventory: inventory(), journal: journal(), undo: world().store };
    return runRequest({ ...request, ...more }, { playbook });
  }

  function command(...args: readonly string[]) {
    const { status, stdout, stderr } = spawnSync(
      process.execPath,
      [join(packageRoot, 'lib/bin.mjs'), 'undo', ...args],
      {
        env: { ...process.env, TS_PLAY_JOURNAL: journal(), TS_PLAY_UNDO: world().store },
        encoding: 'utf8',
      },
    );
    return `${status} ${stdout}${stderr}`;
  }

  it('takes the hosts from the journal, and changes nothing without consent @ci', async () => {
    await write('new');
    assert.match(command(), /^1 [\s\S]*~ restore: \S+\/f — old content[\s\S]*add --yes/);
    assert.match(command('1', '--check'), /^0 rollback on here\n~ restore: \S+\/f — old content\n/);
    assert.equal(world().sh('cat f'), 'new');
    assert.match(command('--yes', '--limit', 'here'), /^0 /);
    assert.equal(world().sh('cat f'), 'old');
  });

  it('needs a limit if a changed host has left the inventory', async () => {
    const list = (hosts: string) =>
      writeFileSync(inventory(), `all: { vars: { ansible_connection: local }, hosts: { ${hosts} } }`);
    list('f: , gone: ');
    await runRequest(
      { playbook: 'site', inventory: inventory(), journal: journal(), undo: world().store },
      {
        playbook: definePlaybook({
          plays: [
            {
              name: 'p',
              hosts: 'all',
              tasks: ({ name }) => [file({ path: world().at(name), content: 'new' })],
            },
          ],
        }),
      },
    );
    list('f: ');
    assert.match(command('--yes'), /^1 .*no longer lists: gone.*--limit all/s);
    assert.equal(world().sh('cat f'), 'new');
    assert.match(command('--yes', '--limit', 'all'), /^0 .*warning: .*no longer lists: gone/s);
    assert.equal(world().sh('cat f'), 'old');
  });

  it('names the run and a newer run in its first line', async () => {
    await write('one');
    await write('two', { journal: false });
    const run = 'site, run by \\S+@\\S+ at 20\\S+ \\(\\w{12}\\)';
    assert.match(command('--check'), new RegExp(`^undo: ${run}\\nCHECK MODE`, 'm'));
    assert.match(
      command('1', '--check'),
      new RegExp(`undo: ${run}; a newer run exists: ${run}\\nCHECK MODE`),
    );
  });

  it('ends with the trash and the counts @ci', async () => {
    await write('new');
    const output = command('--yes');
    const [, trash] =
      /files are in (.*)\nundo: 1 restored, 0 remaining\n$/.exec(output) ?? assert.fail(output);
    assert.equal(world().sh(`cat ${trash}/files$PWD/f`), 'new');
  });

  it('passes --serial on, and shows only the result of the rollback', async () => {
    await write('new');
    assert.match(command('--serial', '0'), /^1 serial of undo must be/);
    assert.match(
      command('--serial', '1', '--yes'),
      /^0 rollback on here\n~ restored: \S+\/f — old content\n\nundo: /,
    );
    await assert.rejects(undoRun(1, { journal: journal() }, { serial: 0 }), /serial of undo must be/);
  });

  it('rolls back a play with serial on one host at a time, and stops at a failure', async () => {
    writeFileSync(inventory(), 'all: { hosts: { a: , b: }, vars: { ansible_connection: local } }');
    const { top } = world();
    const notify = { name: 'restart', script: sh`[ ! -e ${top}/broken ]` };
    const tasks = ({ name }: { readonly name: string }) => [
      file({ path: world().at(name), content: '' }, { notify }),
    ];
    const request = { journal: journal(), undo: `${top}/HOST` };
    const connect = async ({ name }: { readonly name: string }) =>
      rewriting(world(), [
        [request.undo, `${top}/store-${name}`],
        ['/var/lib/ts-play/owed', `${top}/owed-${name}`],
      ]);
    const playbook = definePlaybook({ plays: [{ name: 'p', hosts: 'all', serial: 1, tasks }] });
    await runRequest({ ...request, playbook: 'site', inventory: inventory() }, { playbook, connect });
    world().sh('touch ../broken');
    const { exitCode } = await undoRun(1, request, { connect });
    assert.deepEqual([exitCode, world().sh('ls')], [2, 'b\nf']);
  });

  it('counts a remaining change once', async () => {
    await write('new');
    world().sh('echo edited >f');
    assert.match(command('--yes'), /\nundo: 0 restored, 1 remaining; 1 host failed\n$/);
  });

  const failing = (files: Readonly<Record<string, string>>) => {
    const tasks = [
      ...Object.entries(files).map(([name, content]) => file({ path: world().at(name), content })),
      action({ title: 'restart', run: sh`:` }),
      action({ title: 'test', run: sh`false` }),
    ];
    const request = { playbook: 'site', inventory: inventory(), journal: journal(), undo: world().store };
    return runRequest(request, { playbook: { plays: [{ name: 'p', hosts: 'all', tasks }] } });
  };
  for (const [title, second, number, expected] of [
    ['includes the failed run before a retry', { f: 'one' }, undefined, 'f:old'],
    ['includes the failed run before a retry that got further', { f: 'one', g: 'two' }, undefined, 'f:old'],
    ['includes the failed run before a retry with other contents', { f: 'two' }, undefined, 'f:old'],
    ['leaves a failed run with other tasks', { g: 'two' }, undefined, 'f:one'],
    ['leaves the failed run if the retry is named', { f: 'one', g: 'two' }, 2, 'f:one'],
  ] as const)
    it(title, async () => {
      await failing({ f: 'one' });
      await failing(second);
      await undoRun(number, { journal: journal() });
      assert.equal(world().sh('grep -r .'), expected);
    });

  it('leaves a failed run that ended more than an hour before the retry', async () => {
    await failing({ f: 'one' });
    world().sh(`sed -i '1s/"started":"[0-9]*/"started":"2020/' ../runs/1.ndjson`);
    await failing({ f: 'one', g: 'two' });
    await undoRun(undefined, { journal: journal() });
    assert.equal(world().sh('grep -r .'), 'f:one');
  });

  it('means the last run that has changed something, and no older one', async () => {
    for (const content of ['one', 'two', 'two']) await write(content);
    await write('three', { check: true });
    const undo = (run?: number) => undoRun(run, { journal: journal() });
    for (const _ of [1, 2]) assert.deepEqual([(await undo()).exitCode, world().sh('cat f')], [0, 'one']);
    await assert.rejects(undo(3), /run 3 has no undo records/);
    await assert.rejects(undo(4), /run 4 has no undo records/);
    assert.deepEqual([(await undo(1)).exitCode, world().sh('cat f')], [0, 'old']);
    await write('four', { undo: false });
    await assert.rejects(undo(), /5, has no undo records/);
  });

  it('with an inventory, skips later runs of other inventories', async () => {
    const production = join(world().top, 'production.yml');
    writeFileSync(production, 'all: { hosts: { here: { ansible_connection: local } } }');
    const tasks = [file({ path: world().at('production'), content: 'deployed' })];
    await write('new');
    await runRequest(
      { playbook: 'site', inventory: production, journal: journal(), undo: world().store },
      { playbook: definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks }] }) },
    );
    await undoRun(undefined, { inventory: inventory(), journal: journal() });
    assert.equal(world().sh('grep -r . | sort'), 'f:old\nproduction:deployed');
  });

  it('rolls back all records that one journal names', async () => {
    for (const content of ['one', 'two', 'three']) await write(content);
    world().sh('cd ../runs; grep -h applying 2.ndjson 3.ndjson >>1.ndjson');
    assert.deepEqual([(await undoRun(1, { journal: journal() })).exitCode, world().sh('cat f')], [0, 'old']);
  });

  it('counts an attempt without records as remaining', async () => {
    await failing({ f: 'one' });
    world().sh('rm -r ../store');
    await failing({ f: 'one', g: 'two' });
    assert.match(command('--yes'), /its records have expired.*1 restored, 1 remaining/s);
  });

  it('does not print "0 remaining" if a handler fails', async () => {
    const path = world().at('f');
    await world().change([
      file(
        { path, content: 'new' },
        { notify: { name: 'load', script: sh`grep new ${path} || ! mkdir ${path}.once` } },
      ),
    ]);
    assert.match(command('--yes', '-i', inventory()), /\nundo: 1 restored; 1 host failed\n$/);
    assert.match(command('--yes', '-i', inventory()), /0 remaining\n$/);
  });

  it('does not fail for a build command on the controller', async () => {
    const { store, top } = world();
    const plays = [
      { name: 'build', hosts: 'localhost', tasks: [action({ title: 'build', run: sh`:` })] },
      { name: 'deploy', hosts: 'here', tasks: [file({ path: world().at('f'), content: 'new' })] },
    ];
    const connect = async ({ name }: { readonly name: string }) =>
      rewriting(world(), [[store, `${top}/${name}`]]);
    await runRequest(
      { playbook: 'site', inventory: inventory(), journal: journal(), undo: store },
      { playbook: { plays }, connect },
    );
    const { exitCode } = await undoRun(undefined, { journal: journal() }, { connect });
    assert.deepEqual([exitCode, world().sh('cat f')], [0, 'old']);
  });

  it('needs no journal @ci', async () => {
    assert.deepEqual((await write('new', { journal: false })).errors, []);
    const changes = { inventory: inventory(), journal: false, undo: world().store } as const;
    assert.equal((await undoRun('0123456789ab', changes)).exitCode, 2);
    const { exitCode, errors } = await undoRun(undefined, changes);
    assert.deepEqual([errors, exitCode, world().sh('cat f')], [[], 0, 'old']);
  });
});
