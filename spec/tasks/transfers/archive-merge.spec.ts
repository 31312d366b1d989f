import assert from 'node:assert/strict';
import {
  type ArchiveWant,
  archive,
  command,
  definePlaybook,
  directory,
  file,
  sh,
  type Task,
} from '../../../lib/index.ts';
import { isSharedDirectory } from '../../../lib/tasks/transfers/archive/want.ts';
import { eachWorld, IS_ROOT, itWithBusyBox, rewriting, withBusyBox } from '../../features/undo/world.ts';

describe('the members of an archive @full', () => {
  const world = eachWorld();
  const pack = (name: string, files: string, want: Partial<ArchiveWant> = {}): Task => {
    world().sh(
      `mkdir -p ../${name}/bin; cd ../${name}; for f in ${files}; do case $f in */*) mkdir -p "\${f%/*}" ;; esac; echo ${name} >$f; done; tar -cf ../${name}.tar .`,
    );
    return archive({
      source: { onHost: `${world().top}/${name}.tar` },
      to: world().at('opt'),
      merge: true,
      ...want,
    });
  };
  const statuses = async (tasks: readonly Task[], check = false): Promise<string> => {
    const { events } = await world().change(tasks, { check });
    return events.flatMap((event) => (event.type === 'task' ? event.status : [])).join();
  };
  const read = (names: string): string => world().sh(`cd opt; cat ${names} | xargs`).trim();

  it('are merged by default only in shared directories @ci', () => {
    const shared = [
      '/opt/',
      '/usr/local',
      '/usr/local/bin',
      '/tmp',
      '/root',
      '/home/ann',
      '/home/ann/.local/bin',
    ];
    const dedicated = ['/opt/app', '/usr/local/go', '/home/ann/app', '/var/www/shop'];
    assert.deepEqual([...shared, ...dedicated].filter(isSharedDirectory), shared);
  });

  it('share a directory with the members of another archive @ci', async () => {
    const tasks = [
      directory({ path: world().at('opt') }),
      pack('go', 'bin/go LICENSE'),
      pack('jq', 'bin/jq LICENSE'),
    ];
    assert.equal(await statuses(tasks, true), 'would change,would change,would change');
    assert.deepEqual([await statuses(tasks), await statuses(tasks)], ['changed,changed,changed', 'ok,ok,ok']);
    assert.equal(read('bin/go bin/jq'), 'go jq');
  });

  it('are upgraded, rolled back and downgraded without touching other files @ci', async () => {
    world().sh('mkdir -p opt/bin; echo other >opt/bin/other');
    const [v1, v2] = [pack('v1', 'bin/go'), pack('v2', 'bin/go bin/fmt')];
    await world().change([v1]);
    const before = world().state();
    await world().change([v2]);
    assert.equal(read('bin/go bin/fmt bin/other'), 'v2 v2 other');
    assert.equal((await world().undo()).exitCode, 0);
    assert.equal(world().state(), before);
    assert.deepEqual(
      [await statuses([v1]), await statuses([v2]), await statuses([v1])],
      ['ok', 'changed', 'changed'],
    );
    assert.equal(read('bin/go'), 'v1');
  });

  const tree = (): string =>
    world().sh(`cd opt; find . -mindepth 1 ! -name '.ts-play*' | cut -c3- | sort | tr '\\n' ' '`);

  for (const shell of ['sh', 'BusyBox'])
    (shell === 'sh' ? it : itWithBusyBox)(
      `are removed if only the previous archive had them, unless they were modified (${shell})${shell === 'sh' ? ' @ci' : ''}`,
      async () => {
        const options = shell === 'sh' ? {} : { connect: async () => withBusyBox(world()) };
        world().sh('mkdir -p ../v1; ln -s old ../v1/link');
        await world().change(
          [pack('v1', String.raw`bin/go bin/fmt old 'a\b *' edited lib/x/y data/old type`, { series: 'go' })],
          options,
        );
        world().sh('cd opt; echo v9 >edited; touch -r old edited; touch data/new');
        const [before, v2] = [world().state(), pack('v2', 'bin/go bin/fmt type/file', { series: 'go' })];
        const { events } = await world().change([v2], { ...options, check: true });
        assert.match(JSON.stringify(events), /"from":"unmodified obsolete members[^"]*","to":"removed"/);
        await world().change([v2], options);
        assert.equal(tree(), 'bin bin/fmt bin/go data data/new edited type type/file');
        assert.equal((await world().undo({}, options)).exitCode, 0);
        assert.equal(world().state(), before);
      },
    );

  it('are removed by the next archive of the same series, and by no other series', async () => {
    await world().change([pack('v1', 'app-v1/run', { series: 'app' })]);
    const { said } = await world().change([pack('v2', 'other/run', { series: 'other' })]);
    assert.doesNotMatch(said, /keeps files/);
    const { events } = await world().change([pack('v3', 'app-v3/run', { series: 'app' })]);
    assert.match(JSON.stringify(events), /"what":"obsolete member","from":"app-v1","to":"removed"/);
    assert.doesNotMatch(JSON.stringify(events.filter(({ type }) => type === 'task')), /only if obsolete/);
    assert.equal(tree(), 'app-v3 app-v3/run bin other other/run');
  });

  it('stay with a warning if the same list extracts another application', async () => {
    await world().change([pack('helm', 'helm LICENSE README.md')]);
    const { said } = await world().change([pack('k9s-1', 'k9s lib old LICENSE README.md')]);
    assert.match(said, /keeps files of an earlier archive.*: helm\. .*series/);
    await world().change([pack('k9s-2', 'k9s lib LICENSE README.md', { series: 'k9s' })]);
    assert.equal(tree(), 'LICENSE README.md bin helm k9s lib');
  });

  it('are removed if the first archive of a series has another name and overwrites half of them', async () => {
    await world().change([pack('a', 'index only-a')]);
    await world().change([pack('b', 'index only-b', { series: 'site' })]);
    assert.equal(tree(), 'bin index only-b');
  });

  it('stay with a warning if a patch overwrites an archive of 0.2.1', async () => {
    await world().change([pack('app', 'index a b')]);
    world().sh(`cd opt; sed -i '2s/2/1/; 3,$ { /^[.]/!d; }' .ts-play-archive.*`);
    const { said } = await world().change([pack('hotfix', 'a')], { playbookName: 'hotfix.ts' });
    assert.match(said, /keeps files of an earlier archive.*: b, index\./);
    assert.equal(tree(), 'a b bin index');
  });

  it('stay if another task manages them', async () => {
    await world().change([pack('v1', 'index main etc/conf old')]);
    await world().change([
      file({ path: world().at('opt/etc/conf'), content: 'v1\n' }),
      pack('v2', 'index main', { series: 'app' }),
    ]);
    assert.equal(tree(), 'bin etc etc/conf index main');
  });

  it('are not removed by another task of the list, even if tags exclude their own task', async () => {
    const tagged = (task: Task) => ({ ...task, options: { tags: ['go'] } });
    const jq = pack('jq', 'bin/jq LICENSE');
    await world().change([jq]);
    await world().change([tagged(pack('go1', 'bin/go bin/fmt old LICENSE')), jq], { tags: ['go'] });
    await world().change([pack('go2', 'bin/go bin/fmt', { series: 'go' }), jq]);
    assert.equal(tree(), 'LICENSE bin bin/fmt bin/go bin/jq');
  });

  it('are not removed by another task after their own task has left the list', async () => {
    await world().change([pack('go1', 'bin/go'), pack('jq', 'bin/jq')]);
    await world().change([pack('go2', 'bin/go')]);
    assert.equal(tree(), 'bin bin/go bin/jq');
  });

  it('are not removed by an overlay in another play, even if both plays have the same name', async () => {
    const tasks = [pack('base', 'index base'), pack('overlay', 'index overlay')];
    await world().plays(tasks);
    assert.equal(tree(), 'base bin index overlay');
    world().sh('rm -r opt');
    await world().run(
      definePlaybook({ plays: tasks.map((task) => ({ name: 'p', hosts: 'all', tasks: [task] })) }),
    );
    assert.equal(tree(), 'base bin index overlay');
  });

  it('are removed if a stamp of 0.2.1 lists them, and the new archive overwrites that archive', async () => {
    const v1 = pack('v1', 'bin/go bin/fmt old edited');
    await world().change([v1]);
    world().sh(`cd opt; sed -i '2s/2/1/; 3,$ { /^[.]/!d; }' .ts-play-archive.*; touch -d tomorrow edited`);
    await world().change([pack('jq', 'bin/jq')], { playbookName: 'jq.ts' });
    await world().change([pack('v2', 'bin/go bin/fmt new', { series: 'go' })]);
    assert.equal(tree(), 'bin bin/fmt bin/go bin/jq edited new');
  });

  it('are removed from a home directory that 0.2.0 has filled', async () => {
    const to = '/home/ts-play-spec';
    const options = { undo: false, connect: async () => rewriting(world(), [[to, world().at('opt')]]) };
    const release = (name: string, want: Partial<ArchiveWant>) => {
      const task = pack(name, `bin/go ${name}/x`, { to, merge: undefined, ...want });
      world().sh(`tar --mtime=@1 -C ../${name} -cf ../${name}.tar .`);
      return task;
    };
    await world().change([release('v1', { merge: false })], options);
    world().sh('echo mine >opt/mine');
    await world().change([release('v2', { series: 'go' })], options);
    assert.equal(tree(), 'bin bin/go mine v2 v2/x');
  });

  it('are not removed outside of the directory, whatever the stamp says', async () => {
    await world().change([pack('v1', 'index old')]);
    world().sh(`cd opt; mv old ..; sed -i 's|[.]/old$|./../old|' .ts-play-archive.*`);
    await world().change([pack('v2', 'index new', { series: 'app' })]);
    assert.equal(world().sh('cat old'), 'v1');
  });

  it('cause a warning when they are restored, unless the task has `restore`', async () => {
    await world().change([pack('v1', 'bin/go install')]);
    const outcomes = [];
    for (const restore of [undefined, true, false]) {
      world().sh('rm opt/install');
      const { said } = await world().change([
        archive({ source: { onHost: `${world().top}/v1.tar` }, to: world().at('opt'), merge: true, restore }),
      ]);
      outcomes.push([/install.*restore: false/.test(said), tree().includes('install')]);
    }
    assert.deepEqual(outcomes, [
      [true, true],
      [false, true],
      [false, false],
    ]);
  });

  it('make the dry run of a task unknown if they replace its file or directory', async () => {
    const local = [
      directory({ path: world().at('opt/etc') }),
      file({ path: world().at('opt/etc/local'), content: 'x' }),
    ];
    await world().change([pack('v1', 'bin/go', { merge: false }), ...local]);
    const tasks = [pack('v2', 'bin/go', { merge: false }), ...local];
    assert.equal(await statuses(tasks, true), 'would change,unknown,unknown');
    assert.equal(await statuses(tasks), 'changed,changed,changed');
  });

  it('get their owner in an existing directory, unlike other files', async function () {
    if (!IS_ROOT) this.skip();
    world().sh('mkdir -p opt/bin; touch opt/bin/other');
    await world().change([pack('go', 'bin/go', { owner: '65534' })]);
    assert.equal(world().sh('cd opt; stat -c %u . bin bin/go bin/other | xargs'), '0 65534 65534 0');
  });

  it('can have more names than the output of a change holds', async () => {
    for (const version of ['v1', 'v2']) await world().change([pack(version, '$(seq -f %0200g 400)')]);
    assert.equal(world().sh('cat opt/0* | uniq').trim(), 'v2');
  });

  it('never replace a directory with a file', async () => {
    world().sh('mkdir -p opt/bin/go');
    const before = world().state();
    assert.match((await world().play([pack('v1', 'a bin/go')])).said, /bin\/go has another file type/);
    assert.equal(world().state(), before);
  });

  for (const merge of [true, false])
    it(`are restored if they are missing, unless a task removes them (merge: ${merge})`, async () => {
      const task = pack('v1', 'bin/go conf example', { merge });
      const tasks = [task, file({ path: world().at('opt/example'), state: 'absent' })];
      assert.deepEqual([await statuses(tasks), await statuses(tasks)], ['changed,changed', 'ok,ok']);
      world().sh('cd opt; rm bin/go; echo edited >conf; echo data >data');
      assert.deepEqual([await statuses([task], true), await statuses([task])], ['would change', 'changed']);
      assert.equal(read('bin/go conf data'), 'v1 edited data');
    });

  it('stay recorded if another archive is unpacked while their directory is missing', async () => {
    const task = pack('v1', 'bin/go conf', { merge: false });
    await world().change([task]);
    world().sh('mv opt away');
    await world().change([pack('v2', 'tool', { merge: false, to: world().at('other') })]);
    world().sh('mv away opt; rm opt/bin/go');
    assert.equal(await statuses([task]), 'changed');
  });

  it('lose their record if their directory is missing and the record is older than a day', async () => {
    const records = `${world().top}/records`;
    const unpack = (name: string) =>
      world().change([pack(name, 'tool', { merge: false, to: world().at(name) })], {
        connect: async () => rewriting(world(), [['/var/lib/ts-play/transfers.1', records]]),
      });
    for (const name of ['kept', 'removed']) await unpack(name);
    world().sh(`rm -r removed; touch -d '2 days ago' ${records}/*`);
    await unpack('new');
    assert.equal(world().sh(`head -qn 1 ${records}/* | sed 's|.*/||' | sort -u | xargs`).trim(), 'kept new');
  });

  it('are not restored if a command moves or deletes them', async () => {
    const cwd = world().at('opt');
    const tasks = [
      pack('v1', 'bin/go conf.sample install.php a.md', { merge: false }),
      command({ run: sh`mv conf.sample conf`, cwd, removes: 'conf.sample' }),
      command({ run: sh`rm ${cwd}/install.php *.md; touch installed`, cwd, creates: 'installed' }),
    ];
    await world().change(tasks);
    world().sh('echo edited >opt/conf');
    assert.equal(await statuses(tasks), 'ok,ok,ok');
    world().sh('rm opt/bin/go');
    assert.equal(await statuses(tasks), 'changed,ok,ok');
    assert.deepEqual(
      [read('bin/go conf'), world().sh('ls opt | xargs')],
      ['v1 edited', 'bin conf installed'],
    );
  });

  it('are restored if a wildcard deletes files in another directory', async () => {
    const cleanup = command({ run: sh`rm -f /nonexistent/*.md`, unless: sh`true` });
    const tasks = [pack('v1', 'bin/go a.md', { merge: false }), cleanup];
    await world().change(tasks);
    world().sh('rm opt/a.md');
    assert.equal(await statuses(tasks), 'changed,ok');
    assert.equal(read('a.md'), 'v1');
  });

  it('make the dry run of a command that removes a member an estimate', async () => {
    const removals = ['other', 'opt/install.php']
      .map(world().at, world())
      .map((path) => command({ run: sh`rm ${path}`, removes: path }));
    const { events } = await world().change([pack('v1', 'install.php'), ...removals], { check: true });
    assert.deepEqual(
      events.flatMap((event) => (event.type === 'task' ? event.dependsOn !== undefined : [])),
      [false, false, true],
    );
  });
});
