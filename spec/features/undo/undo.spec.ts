import assert from 'node:assert/strict';
import type { UndoProposal } from '../../../lib/adhoc/index.ts';
import {
  action,
  archive,
  cron,
  defineRole,
  directory,
  file,
  type Gate,
  parseInventory,
  type RunOptions,
  secret,
  sh,
} from '../../../lib/index.ts';
import { counter } from './counter.ts';
import { eachWorld, rewriting } from './world.ts';

describe('undo @full', () => {
  const world = eachWorld();
  const write = (name: string, content = 'new\n') => file({ path: world().at(name), content });
  const logging = () => ({ name: 'log', script: sh`cat ${world().at('f')} >>${world().top}/log` });

  it('shows its changes, puts them back in reverse order, runs the handlers, and then finds nothing to do @ci', async () => {
    world().sh('echo old >f; echo 1 >../counter');
    const first = world().state();
    await world().change([
      file({ path: world().at('f'), content: 'new\n' }, { notify: logging() }),
      directory({ path: world().at('d/e') }),
      counter(`${world().top}/counter`, '2'),
      action({ title: 'migrate', run: sh`:` }),
    ]);
    const changed = world().state();
    const shown: UndoProposal[] = [];
    await world().undo({ approve: (all) => shown.push(...all) < 0 });
    assert.equal((await world().undo({}, { check: true })).exitCode, 0);
    assert.equal(world().state(), changed);
    assert.deepEqual(
      shown.map(({ changes, handlers, lost }) => [changes.map(({ what }) => what), handlers, lost]),
      [[['the counter', ...['d/e', 'd', 'f'].map((name) => world().at(name))], ['log'], ['"migrate"']]],
    );
    for (const approve of [() => true, () => assert.fail('it has asked again')]) {
      const { exitCode, said } = await world().undo({ approve });
      assert.deepEqual([exitCode, said], [0, `here: undo can't roll back "migrate"`]);
      assert.equal(world().state(), first);
      assert.equal(world().sh('cat ../log ../counter'), 'new\nold\n1');
    }
  });

  it('refuses what has changed since, and takes back the rest @ci', async () => {
    world().sh('echo old | tee f g >/dev/null; echo 1 >../counter');
    await world().change([
      write('f'),
      write('g'),
      directory({ path: world().at('d') }),
      counter(`${world().top}/counter`, '2'),
    ]);
    world().sh('echo mine >f; touch d/data; echo 3 >../counter');
    assert.match((await world().undo({}, { check: true })).said, /would keep .*\/f: it has changed/);
    const { exitCode, said } = await world().undo();
    assert.equal(exitCode, 2);
    assert.match(
      said,
      /\/f: it has changed since the run\n.*counter: it has changed since the run\n.*\/d: it contains data/,
    );
    assert.equal(world().sh('cat f g ../counter; ls d'), 'mine\nold\n3\ndata');
  });

  it('refuses what has changed while it has asked', async () => {
    world().sh('echo old >f');
    await world().change([write('f')]);
    const { exitCode } = await world().undo({ approve: () => world().sh('echo mine >f') === '' });
    assert.deepEqual([exitCode, world().sh('cat f')], [2, 'mine']);
  });

  it('writes nothing through a directory that has become a link @ci', async () => {
    world().sh('mkdir d other; echo old >d/f');
    await world().change([file({ path: world().at('d/f'), state: 'absent' })]);
    world().sh('rmdir d; ln -s other d');
    assert.match((await world().undo()).said, /is a link now/);
    assert.equal(world().sh('ls other'), '');
  });

  it('takes back one run after the other, also a failed one, and keeps hard links', async () => {
    world().sh('echo 0 >f; ln f g');
    const one = await world().change([write('f', '1\n')]);
    const two = await world().play([write('f', '2\n'), action({ title: 'fail', run: sh`false` })]);
    assert.equal((await world().undo({ id: one.id })).exitCode, 2);
    for (const { id } of [two, one]) assert.equal((await world().undo({ id })).exitCode, 0);
    assert.equal(world().sh('cat f g; stat -c %h f'), '0\n0\n2');
    assert.match((await world().undo({ id: 'abc' })).said, /no records of the run abc\nthey have:/);
  });

  it('refuses a damaged copy, a change that was cut off, and records of a later format @ci', async () => {
    world().sh('echo old >f');
    await world().change([write('f')]);
    world().sh('echo bad >"$(find ../store -name f)"');
    assert.match((await world().undo()).said, /its copy is damaged/);
    world().sh('rm ../store/*/*.after');
    assert.match((await world().undo()).said, /its task was interrupted/);
    world().sh(`sed -i 's/"version":4/"version":5/' ../store/*/run`);
    assert.match((await world().undo()).said, /have format 5/);
    assert.equal(world().sh('cat f'), 'new');
  });

  it('keeps a file that another program has made during a recursive change of the mode', async () => {
    world().sh('mkdir -m 755 d; touch d/old');
    const busy = `-exec install -m 700 /dev/null ${world().at('d/data')} \\; -exec chmod `;
    await world().change([directory({ path: world().at('d'), mode: '0700', recurse: true })], {
      connect: async () => rewriting(world(), [['-exec chmod ', busy]]),
    });
    assert.equal((await world().undo()).exitCode, 0);
    assert.equal(world().sh('stat -c %a d d/data'), '755\n700');
  });

  it('refuses the whole run of a playbook with gates or a lock', async () => {
    const inventory = await parseInventory(
      'all: { hosts: { here: { ansible_connection: local, ansible_become: false } } }',
      'hosts.yml',
    );
    const gates: readonly Gate[] = [{ name: 'well', check: () => [] }];
    const play = (content: string) => ({ name: 'p', hosts: 'all', tasks: [write('f', content)] });
    const roles = [defineRole({ name: 'r', gates, tasks: [] })()];
    for (const [content, playbook, guard] of [
      ['1', { plays: [{ ...play('1'), gates }] }, /with gates/],
      ['2', { plays: [play('2'), { name: 'q', hosts: 'all', roles }] }, /with gates/],
      ['3', { plays: [play('3')], lock: { name: 'undo-spec', hosts: 'all' } }, /with the lock undo-/],
    ] as const) {
      const { id } = await world().run(playbook, { inventory });
      const { exitCode, said } = await world().undo({ id });
      assert.deepEqual([exitCode, world().sh('cat f')], [2, content]);
      assert.match(said, guard);
    }
  });

  it('does without gates or a lock with force, unless the playbook has a self-contained role', async () => {
    const gates: readonly Gate[] = [{ name: 'well', check: () => [] }];
    const roles = [defineRole({ name: 'r', selfContained: true, tasks: [] })()];
    for (const [name, more, code] of [
      ['own', {}, 0],
      ['shipped', { roles }, 2],
    ] as const) {
      const { id } = await world().run({
        plays: [{ name, hosts: 'all', gates, tasks: [write(name)], ...more }],
      });
      assert.equal((await world().undo({ id, force: true })).exitCode, code);
    }
    assert.equal(world().sh('ls'), 'shipped');
  });

  it('leaves the files of a handler together if one has no copy, and takes back the others', async () => {
    world().sh('echo old | tee f key other >/dev/null; chmod 600 key');
    const notify = logging();
    await world().change([
      file({ path: world().at('f'), content: 'new\n' }, { notify }),
      file({ path: world().at('other'), content: 'new\n' }, { notify: { name: 'other', script: sh`:` } }),
      file({ path: world().at('key'), content: 'hunter-1', secret: true }, { notify }),
    ]);
    const { exitCode, said } = await world().undo();
    assert.match(said, /\/f: "log" needs it together with .*\/key/);
    assert.deepEqual([exitCode, world().sh('cat f other ../log')], [2, 'new\nold\nnew']);
    assert.equal((await world().undo({ force: true })).exitCode, 2);
    assert.equal(world().sh('cat f ../log'), 'old\nnew\nold');
  });

  it('lets an archive be deployed again, and still protects a member that was edited since', async () => {
    world().sh(`mkdir -p s/lib; echo same | tee s/conf 's/lib/a b' >s/lib/c; ln -s conf s/link
for v in 1 2; do echo $v >s/version; tar --mtime=2020-01-0$v -cf ../$v.tar -C s .; done`);
    const unpack = (version: number) =>
      archive({ source: { path: `${world().top}/${version}.tar` }, to: world().at('app') });
    for (const version of [1, 2]) await world().change([unpack(version)]);
    assert.equal((await world().undo()).exitCode, 0);
    await world().change([unpack(2)]);
    assert.equal(world().sh('cat app/version; echo edit >app/lib/c'), '2');
    await world().undo();
    assert.equal(
      world().sh('cat app/version; find app/lib -type f -newermt "2020-01-01 12:00"'),
      '1\napp/lib/c',
    );
  });

  it('brings back hard links, names those that it cannot, and writes through no new one', async () => {
    world().sh(`mkdir d s; echo 1 >d/a; ln d/a d/b; echo 2 >d/c; ln d/c outside
echo 3 >s/x; echo 44 >s/y; tar -cf ../one.tar -C s .; ln -f s/x s/y; echo 555 >s/x; tar -cf ../two.tar -C s .`);
    const unpack = (name: string) =>
      archive({ source: { path: `${world().top}/${name}.tar` }, to: world().at('app') });
    await world().change([unpack('one')], { undo: false });
    await world().change([
      directory({ path: world().at('d'), state: 'absent', recurse: true }),
      unpack('two'),
    ]);
    const { exitCode, said } = await world().undo();
    assert.deepEqual(
      [exitCode, said.match(/hard links of \S+/g)],
      [0, [`hard links of ${world().at('d/c')}:`]],
    );
    assert.equal(world().sh('[ d/a -ef d/b ]; cat d/b app/x app/y'), '1\n3\n44');
  });

  it('runs the handlers of a rolling play on one host at a time, and stops at a failure', async () => {
    const inventory = await parseInventory(
      'all: { vars: { ansible_connection: local }, hosts: { a: {}, b: {} } }',
      'hosts.yml',
    );
    const { top } = world();
    const store = `${top}/HOST`;
    const options: Partial<RunOptions> = {
      inventory,
      undo: store,
      connect: async ({ name }) =>
        rewriting(world(), [
          [store, `${top}/store-${name}`],
          ['/var/lib/ts-play/owed', `${top}/owed-${name}`],
        ]),
    };
    const notify = { name: 'restart', script: sh`echo ran >>${top}/log; [ ! -e ${top}/broken ]` };
    const tasks = ({ name }: { readonly name: string }) => [
      file({ path: world().at(name), content: '' }, { notify }),
    ];
    await world().run({ plays: [{ name: 'p', hosts: 'all', serial: 1, tasks }] }, options);
    world().sh('rm ../log; touch ../broken');
    assert.match((await world().undo({ store }, options)).said, /changed its hosts in turns/);
    assert.equal(world().sh('ls | wc -l'), '2');
    assert.equal((await world().undo({ store, serial: 2 }, options)).exitCode, 2);
    assert.equal(world().sh('ls; cat ../log'), 'ran');
  });

  it('fails if it covers none of the changes', async () => {
    await world().change([action({ title: 'migrate', run: sh`:` })]);
    const { exitCode, said } = await world().undo();
    assert.equal(exitCode, 2);
    assert.match(said, /undo restored nothing/);
  });

  it('runs the handlers of several plays in the order of the run', async () => {
    const notifying = (name: string) =>
      file(
        { path: world().at(name), content: '' },
        { notify: { name, script: sh`echo ${name} >>${world().top}/log` } },
      );
    await world().plays([notifying('build'), notifying('restart')]);
    await world().undo();
    assert.equal(world().sh('xargs <../log'), 'build restart build restart');
  });

  it('leaves no handler pending that failed in the run', async () => {
    world().sh('echo old >f');
    const path = world().at('f');
    await world().play([
      file({ path, content: 'bad' }, { notify: { name: 'load', script: sh`grep old ${path}` } }),
    ]);
    await world().undo();
    assert.equal(world().sh('ls ../owed'), '');
  });

  it('leaves its failed handler, and the later handlers, pending for the playbook', async () => {
    world().sh('echo old >f');
    const notify = [{ name: 'drain', script: sh`test ! -e ${world().top}/broken` }, logging()];
    const configure = (content: string) => [file({ path: world().at('f'), content }, { notify })];
    await world().change(configure('new\n'));
    world().sh('touch ../broken');
    assert.equal((await world().undo()).exitCode, 2);
    world().sh('rm ../broken');
    await world().play(configure('old\n'));
    await world().play(configure('old\n'));
    assert.equal(world().sh('xargs <../log'), 'new old');
  });

  it('removes the backup file of the run, and no other', async () => {
    world().sh('echo old | tee f f.20200101-000000~');
    await world().change([file({ path: world().at('f'), content: 'new', backup: true })]);
    await world().undo();
    assert.equal(world().sh('ls | xargs'), 'f f.20200101-000000~');
  });

  it('keeps the last ten trash directories for 30 days', async () => {
    world().sh(
      `for n in $(seq 10 21) 40; do d=../store/trash-abcdefabcd$n; mkdir -p $d; touch -d "$n days ago" $d/done; done`,
    );
    await world().change([write('f')]);
    assert.equal(
      world().sh('ls ../store | sed -n s/trash-abcdefabcd//p | xargs'),
      '10 11 12 13 14 15 16 17 18 19',
    );
  });

  describe('records', () => {
    it('restore a rotated private key @ci', async () => {
      world().sh(`echo '-----BEGIN PRIVATE KEY----- hunter-0' >key; chmod 600 key`);
      const first = world().state();
      await world().change([file({ path: world().at('key'), content: secret('hunter-1') })]);
      assert.deepEqual([(await world().undo()).said, world().state()], ['', first]);
    });

    it('restore a crontab with a secret without printing it @ci', async () => {
      world().sh(`mkdir ../bin; echo TOKEN=hunter-0 >table; cat >../bin/crontab <<END; chmod +x ../bin/crontab
#!/bin/sh
case \\$* in *-l) cat $PWD/table ;; *) cat >$PWD/table ;; esac
END`);
      const connect = async () =>
        rewriting(world(), [['LC_ALL=C PATH=', `LC_ALL=C PATH=${world().top}/bin:`]]);
      await world().change([cron({ name: 'a', schedule: '@daily', run: 'true' })], { connect });
      const { events } = await world().undo({}, { connect, scripts: true });
      assert.equal(world().sh('cat table'), 'TOKEN=hunter-0');
      assert.doesNotMatch(JSON.stringify(events), /hunter/);
    });

    it('are private, cost a run without changes nothing, and can be switched off @ci', async () => {
      await world().change([write('f')], { undo: false });
      const off = await world().change([write('f')], { undo: false });
      assert.equal((await world().change([write('f')])).roundTrips, off.roundTrips);
      assert.equal(world().sh('ls ..'), 'root');
      assert.match((await world().undo()).said, /no records of a run/);
      await world().change([write('g')]);
      assert.equal(world().sh('stat -c %a ../store ../store/*'), '700\n700');
    });

    it('stay within their number, age and size', async () => {
      world().sh(`mkdir ../store; cd ../store
for n in 10 11 12 13 14 15 16 17 18 19 20 40; do
  d=abcdefabcd$n; mkdir $d; touch $d/kept; echo 9 >$d/used; touch -d "$n days ago" $d/run
done
mkdir abcdefabcd01; touch abcdefabcd01/run; truncate -s 17M ../root/large`);
      const { id } = await world().change([write('large')]);
      assert.equal(
        world().sh(`ls ../store | grep -v ${id} | cut -c 11- | xargs`),
        '01 10 11 12 13 14 15 16 17 18',
      );
      assert.match((await world().undo({ id })).said, /large: no copy was kept/);
      world().sh(
        'cd ../store; echo 196600 >abcdefabcd10/used; touch -d "31 days ago" */run; touch abcdefabcd1[01]/run',
      );
      await world().change([write('f')]);
      assert.equal(world().sh('ls ../store | wc -l'), '2');
    });

    it('are neither written nor read where other users can write', async () => {
      await world().change([write('f')]);
      for (const [open, close] of [
        ['g+w ../store', 'g-w ../store'],
        ['o+w ..', '+t ..'],
      ]) {
        world().sh(`chmod ${open}`);
        await world().change([write('g', open)]);
        assert.match((await world().undo()).said, /other users can write/);
        world().sh(`chmod ${close}`);
      }
      assert.equal((await world().undo()).exitCode, 0);
      assert.equal(world().sh('ls'), 'g');
    });

    it('leave the other things in their folder alone', async () => {
      world().sh(`mkdir ../store; cd ../store; mkdir db certificates job
touch db/run certificates/run; touch -d '40 days ago' job/done`);
      await world().change([write('f')]);
      assert.equal(world().sh('cd ../store; ls db/* certificates/* job/* | wc -l'), '3');
    });

    it('keep no copy for a task with secret: true, which says so @ci', async () => {
      world().sh('echo hunter-0 >f');
      const { said } = await world().change([
        file({ path: world().at('f'), state: 'absent', secret: true }),
        file({ path: world().at('g'), content: 'hunter-1', secret: true }),
      ]);
      assert.equal(
        said,
        `undo will not be able to restore ${world().at('f')}: a task with secret: true keeps no copy`,
      );
      await world().undo({ force: true });
      assert.equal(world().sh('ls'), '');
      assert.equal(world().sh('grep -rl hunter ../store || :'), '');
    });

    it('keep no copy that is beyond the size of a run', async () => {
      world().sh('head -c 300000 /dev/urandom >f');
      const connect = async () => rewriting(world(), [['-le 65536 ]', '-le 200 ]']]);
      await world().change([write('f')], { connect });
      assert.equal(world().sh('find ../store -name f'), '');
    });

    it('never fail a run', async () => {
      world().sh('echo old >f');
      await world().change([write('g')], { undo: world().at('f/store') });
      const connect = async () => rewriting(world(), [['-ge 262144 ]', '-ge 999999999999999 ]']]);
      assert.match(
        (await world().change([write('f')], { connect })).said,
        /not be able to restore some changes/,
      );
      assert.match((await world().undo()).said, /further changes: .* nearly full/);
      assert.equal(world().sh('cat f g'), 'new\nnew');
    });
  });
});
