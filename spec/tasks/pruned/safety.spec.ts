// A removal that looks like an accident needs consent, and a resource that stays is named.
import assert from 'node:assert/strict';
import { listBlocks, resolveBlock } from '../../../lib/adhoc/pruned-blocks.ts';
import {
  action,
  check,
  definePlay,
  defineTask,
  directory,
  file,
  link,
  type Play,
  parseInventory,
  pruned,
  type RunOptions,
  sh,
  type TaskList,
  unpruned,
  withResult,
} from '../../../lib/index.ts';
import { eachWorld } from '../../features/undo/world.ts';

describe('a pruned block @ci', () => {
  const world = eachWorld();
  const at = (name: string) => world().at(name);
  const ls = () => world().sh('echo $(ls)');
  const write = (name: string, options = {}) => file({ path: at(name), content: `${name}\n` }, options);
  const list = (names: string, name = 'list', options = {}) =>
    pruned({ name, tasks: [...names].map((each) => write(each, options)) });
  const run = (tasks: TaskList, options: Partial<RunOptions> = {}, play: Partial<Play> = {}) =>
    world().run(
      { plays: [{ ...definePlay({ name: 'p', hosts: 'all', tasks }), ...play }] },
      { playbookName: 'site.ts', ...options },
    );
  /** Requires exit code 0 and no warning. */
  async function quiet(...given: Parameters<typeof run>) {
    const played = await run(...given);
    assert.deepEqual([played.exitCode, played.said], [0, '']);
    return played;
  }
  const inventoryOf = (host: string) => parseInventory(`all: { hosts: { ${host}: {} } }`, 'hosts.yml');

  describe('without maxRemoved', () => {
    beforeEach(() => quiet(list('ab')));

    it('fails before its first change, also in a dry run @quick', async () => {
      for (const check of [true, false]) {
        const { exitCode, said } = await run(list('c'), { check });
        assert.match(said, /would remove more than maxRemoved: 1 allows: \S+b, \S+a/);
        assert.deepEqual([exitCode, ls()], [2, 'a b']);
      }
      assert.deepEqual([(await run(list(''))).exitCode, ls()], [2, 'a b']);
    });

    it('accepts the option only with its own name', async () => {
      assert.equal((await run(list('c'), { confirmRemoval: 'other' })).exitCode, 2);
      await quiet(list('c'), { confirmRemoval: ['list'] });
      assert.equal(ls(), 'c');
    });

    it('accepts allow', async () => {
      await quiet(list(''), {}, { allow: ['unconfirmed-removal'] });
      assert.equal(ls(), '');
    });

    it('shows the removals in drift', async () => {
      const { events } = await run(list(''), { drift: true });
      assert.match(JSON.stringify(events), /a absent","status":"would change/);
    });

    it('needs no consent if a resource stays, moves, or the playbook has another name', async () => {
      await quiet(list('ac'), { playbookName: 'renamed.ts' });
      await quiet([list(''), list('a', 'other')]);
      assert.equal(ls(), 'a');
    });
  });

  it('replaces and removes its only resource without consent', async () => {
    for (const names of ['a', 'b', '']) await quiet(list(names));
    assert.equal(ls(), '');
  });

  it('keeps a list that has come back short, also beside a fixed task', async () => {
    const block = (names: string) =>
      pruned({ name: 'list', tasks: [directory({ path: at('d') }), [...names].map((each) => write(each))] });
    await quiet(block('abc'));
    for (const names of ['a', ''])
      assert.deepEqual([(await run(block(names))).exitCode, ls()], [2, 'a b c d']);
  });

  describe('with maxRemoved', () => {
    const limited = (names: string, maxRemoved = 1) =>
      pruned({
        name: 'list',
        maxRemoved,
        tasks: [...names].map((each) => [write(each), link({ path: at(`.${each}`), to: each })]),
      });
    beforeEach(() => quiet(limited('abc')));

    it('removes that many of each kind, even the last', async () => {
      for (const names of ['ab', 'ax', 'x', '']) await quiet(limited(names));
      assert.equal(world().sh('ls -A'), '');
    });

    it('fails beyond it before any change, despite allow @quick', async () => {
      for (const options of [{ check: true }, {}]) {
        const { exitCode, events } = await run(limited('ax'), options, { allow: ['unconfirmed-removal'] });
        assert.match(
          JSON.stringify(events),
          /more than maxRemoved: 1 allows.*and also.*add --confirm-removal list/,
        );
        assert.deepEqual([exitCode, ls()], [2, 'a b c']);
      }
      assert.equal((await run(limited('ab', 0))).exitCode, 2);
    });

    it('shows the removals in drift, and makes them with consent', async () => {
      const { said, events } = await run(limited('a'), { drift: true });
      assert.match(said, /^pruned "list" removes more than maxRemoved[^\n]*$/);
      assert.match(JSON.stringify(events), /b absent","status":"would change/);
      await quiet(limited('a'), { confirmRemoval: 'list' });
      assert.equal(ls(), 'a');
    });

    it('rejects a limit that is no count', () => {
      assert.throws(() => limited('a', -1), /maxRemoved/);
    });
  });

  it("needs consent for another inventory host's resources, but not for a renamed host", async () => {
    await quiet(list('ab'), { inventory: await inventoryOf('production') });
    const { said } = await run(list('ac'), { inventory: await inventoryOf('staging') });
    assert.match(said, /would remove the resources of the inventory host production on this machine: \S+b/);
    assert.equal(ls(), 'a b');
    for (const _ of [1, 2]) await quiet(list('ab'), { inventory: await inventoryOf('renamed') });
    assert.equal(world().sh('ls -A ../ts-play-pruned/list | grep -c origin'), '1');
  });

  it('has the same plan in each checkout of a package without a name', async () => {
    world().sh('for each in one two; do mkdir $each; echo {} >$each/package.json; touch $each/site.ts; done');
    async function hashes(checkout: string) {
      const options = { playbookName: at(`${checkout}/site.ts`), check: true, basis: true };
      const { events } = await quiet(list('a'), options);
      return events.flatMap((event) => (event.type === 'task' && event.basis?.script) || []);
    }
    await quiet(list('ab'));
    const first = await hashes('one');
    assert.deepEqual([first.length, await hashes('two')], [2, first]);
  });

  describe('that its playbook has lost', () => {
    const renamed = () => list('a', 'new');

    it('is named without a round trip, and is drift @quick', async () => {
      await quiet(list('ab'));
      assert.match(
        (await run(renamed())).said,
        /resources of pruned "list".*pruned-blocks here.* --remove list/,
      );
      const { exitCode, roundTrips, said } = await run(renamed(), { drift: true });
      assert.deepEqual([exitCode, roundTrips, said.includes('"list"')], [2, 1, true]);
    });

    it('is listed, and removed without what another block has', async () => {
      await quiet(list('ab'));
      await run(renamed());
      const { events } = await world().run(listBlocks('all'));
      assert.match(JSON.stringify(events), /list \(playbook site, host here\).*\/a \(also in new\).*\/b"/);
      assert.match(
        (await world().run(resolveBlock('all', 'remove', { name: 'lust' }))).said,
        /no block lust/,
      );
      await world().run(resolveBlock('all', 'remove', { name: 'list' }));
      assert.equal(ls(), 'a');
      await quiet(renamed(), { drift: true });
    });

    it('is forgotten without a removal', async () => {
      await quiet(list('ab'));
      await world().run(resolveBlock('all', 'forget', { name: 'list' }));
      await quiet([write('a')], { drift: true });
      assert.equal(ls(), 'a b');
    });

    it('is not named by another playbook, or after it was emptied', async () => {
      await quiet(list('ab'));
      await quiet([write('c')], { playbookName: 'apps.ts' });
      await quiet(list(''), { confirmRemoval: 'list' });
      await quiet([write('c')]);
    });

    it('is named by a run with tags', async () => {
      await quiet(list('ab'));
      assert.match((await run([write('c', { tags: ['c'] })], { tags: ['c'] })).said, /pruned "list"/);
    });

    it('is named by a playbook without a name, but not by another one', async () => {
      for (const playbookName of ['', 'playbook']) {
        await quiet(list('ab'), { playbookName });
        assert.match((await run([write('a')], { playbookName })).said, /pruned "list"/);
        await quiet(list('c', 'other'), { check: true });
      }
    });

    for (const manifest of ['', '{}', '{ "name": "box" }'])
      it(`is named only by its own file, with the package.json '${manifest}'`, async () => {
        const files = ['one/site.ts', 'one/web/site.ts', 'one/apps.ts', 'two/site.ts', 'two/other.ts'];
        world().sh(`mkdir -p one/web two; touch ${files.join(' ')}`);
        if (manifest) world().sh(`echo '${manifest}' >one/package.json; echo {} >two/package.json`);
        const [own = '', ...others] = files.map(at);
        await quiet(list('ab'), { playbookName: own });
        for (const playbookName of others) await quiet([write('a')], { playbookName, drift: true });
        assert.match((await run([write('a')], { playbookName: own })).said, /pruned "list"/);
        // As after 0.4.0 or a saved plan. Two packages without a name then differ only in the paths of their files.
        if (manifest) world().sh(`sed -i 's/,"location":"[^"]*"//' ../ts-play-pruned/list/.origin*`);
        for (const playbookName of others.filter((each) => manifest !== '{}' || each !== at('two/site.ts')))
          await quiet([write('a')], { playbookName, drift: true });
        assert.match((await run([write('a')], { playbookName: own })).said, /pruned "list"/);
      });

    it('belongs to the playbook that has last run it', async () => {
      await quiet(list('ab'));
      const { events } = await quiet(list('ab'), { playbookName: 'dir/apps.ts' });
      assert.doesNotMatch(JSON.stringify(events), /"status":"changed"/);
      await quiet([write('c')]);
      assert.match((await run([write('c')], { playbookName: 'apps.ts' })).said, /pruned "list"/);
    });

    it('is not named while the task stays whose result returns it', async () => {
      const tasks = () => withResult(write('a'), ({ changed }) => [changed && list('b')]);
      for (const _ of [1, 2]) await quiet(tasks());
      assert.match((await run([write('a')])).said, /pruned "list"/);
    });

    it('is named after a run has given its records an origin', async () => {
      await quiet(list('ab'));
      world().sh('rm ../ts-play-pruned/list/.origin*');
      await quiet(list('ab'), { drift: true });
      await quiet(list('ab'));
      assert.match((await run([write('a')])).said, /pruned "list"/);
    });
  });

  describe('in a run with tags', () => {
    const tagged = (names: string) => list(names, 'list', { tags: ['t'] });
    beforeEach(() => quiet(tagged('ab')));

    it('prunes if all of its tasks are selected', async () => {
      await quiet(tagged('a'), { tags: ['t'] });
      assert.equal(ls(), 'a');
    });

    it('counts a prevented removal as drift, and nothing else', async () => {
      const options = { tags: ['other'], drift: true };
      const other = check({ that: 'c', probe: sh`:`, holds: () => true }, { tags: ['other'] });
      await quiet([tagged('ab'), other], options);
      assert.equal((await run([tagged('a'), other], options)).exitCode, 2);
    });
  });

  for (const size of [0, 40])
    it(`fails alone, and before any change, for a record of ${size} bytes`, async () => {
      await quiet(list('ab'));
      world().sh(`truncate -s ${size} $(grep -l '/b"' ../ts-play-pruned/list/*)`);
      const { exitCode, said } = await run([list('x', 'other'), list('ac')]);
      assert.match(said, /is damaged/);
      assert.deepEqual([exitCode, ls()], [2, 'a b x']);
    });

  it('replaces the empty record of a resource that it still lists', async () => {
    await quiet(list('ab'));
    world().sh('truncate -s 0 ../ts-play-pruned/list/*');
    await quiet(list('ab'));
    await quiet(list('a'));
    assert.equal(ls(), 'a');
  });

  it('runs tasks in unpruned, and never removes their resources', async () => {
    const command = action({ title: 't', run: sh`touch ${at('made')}` });
    await quiet(pruned({ name: 'list', tasks: [write('a'), unpruned(command), unpruned([write('b')])] }));
    await quiet(list('a'));
    assert.equal(ls(), 'a b made');
  });

  describe('whose removal fails', () => {
    const flag = defineTask<{ name: string }, boolean>({
      name: 'flag',
      title: ({ name }) => `flag ${name}`,
      resources: ({ name }) => [{ kind: 'flag', id: name, state: 'set' }],
      fact: ({ name }) => ({ name, script: sh`test -e ${at(name)}`, parse: ({ code }) => code === 0 }),
      diff: (isSet) => (isSet ? [] : [{ what: 'flag' }]),
      apply: ({ name }) => sh`touch ${at(name)}`,
      removal: ({ name }) => ({
        script: sh`test ! -e ${at('b')}; rm -f ${at(name)}`,
        exists: (isSet) => isSet,
      }),
    });
    const first = (hasFlag: boolean) =>
      pruned({ name: 'first', tasks: [write('k'), hasFlag && flag({ name: 'f' })] });

    for (const [place, go] of Object.entries({
      step: (hasFlag: boolean, names: string) => run([first(hasFlag), list(names)]),
      play: (hasFlag: boolean, names: string) => run(list(names), {}, { preTasks: first(hasFlag) }),
    })) {
      it(`tries again after a later block of its ${place}`, async () => {
        await go(true, 'abc');
        const { exitCode, said } = await go(false, 'ac');
        assert.match(said, /"flag f absent" failed.*tried again after pruned "list"/);
        assert.deepEqual([exitCode, ls()], [0, 'a c k']);
        assert.doesNotMatch(JSON.stringify((await go(false, 'ac')).events), /"status":"changed"/);
      });

      it(`fails if no later block of its ${place} helps, and keeps its record`, async () => {
        await go(true, 'abc');
        const alone = await go(false, 'abc');
        assert.deepEqual([alone.exitCode, /tried again/.test(alone.said)], [2, false]);
        assert.deepEqual([(await go(false, 'ab')).exitCode, ls()], [2, 'a b f k']);
        const last = await run([list('a'), first(false)], { confirmRemoval: 'list' });
        assert.deepEqual([last.exitCode, ls()], [0, 'a k']);
      });
    }
  });

  it('does not take a custom type for the built-in type with its name', () => {
    for (const name of ['user', 'file', 'service']) {
      const custom = defineTask<{ name: string }, boolean>({
        name,
        title: () => 'database user',
        fact: () => ({ name, script: sh`:`, parse: () => false }),
        diff: () => [],
        apply: () => sh`:`,
      });
      assert.throws(() => pruned({ name: 'list', tasks: [custom({ name: 'app' })] }), /can't remove/);
    }
  });

  it("shows a deleted file's content, but not that of a private or secret file", async () => {
    const secret = file({ path: at('s'), content: 'key=zz-secret\n', secret: true });
    const closed = file({ path: at('p'), content: 'key=zz-private\nzz-word\n', mode: '0600' });
    await quiet(pruned({ name: 'list', tasks: [write('a'), write('b'), secret, closed] }));
    world().sh('echo manual edit >>b');
    const shown = JSON.stringify(
      (await quiet(list('a'), { check: true, diff: true, confirmRemoval: 'list' })).events,
    );
    assert.match(shown, /-manual edit/);
    assert.doesNotMatch(shown, /zz-/);
  });

  for (const length of [30, 120])
    it(`removes ${length} files in few round trips, and undo restores them${length > 30 ? ' @full' : ''}`, async () => {
      const files = Array.from({ length }, (_, n) => write(`d/${n}`));
      await quiet(pruned({ name: 'list', tasks: [write('a'), directory({ path: at('d') }), files] }));
      const before = world().state();
      const { roundTrips } = await quiet(list('a'), { confirmRemoval: 'list' });
      assert.equal(ls(), 'a');
      assert.ok(roundTrips <= 10, `${roundTrips} round trips`);
      await world().undo();
      assert.equal(world().state(), before);
    });
});
