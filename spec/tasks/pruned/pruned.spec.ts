import assert from 'node:assert/strict';
import { userInfo } from 'node:os';
import {
  action,
  block,
  check,
  definePlaybook,
  defineTask,
  directory,
  fail,
  file,
  line,
  link,
  parseInventory,
  pruned,
  secret,
  sh,
  type Task,
  type TaskList,
  textBlock,
  user,
  withResult,
} from '../../../lib/index.ts';
import { eachWorld } from '../../features/undo/world.ts';

describe('pruned @ci', () => {
  const world = eachWorld();
  const at = (name: string) => world().at(name);
  const ls = () => world().sh('echo $(find . -mindepth 1 | cut -c3- | sort)');
  const write = (name: string, options = {}) => file({ path: at(name), content: name }, options);
  const list = (tasks: TaskList, more = {}) => pruned({ name: 'list', maxRemoved: 9, tasks, ...more });
  const plays = (...lists: TaskList[]) =>
    definePlaybook({ plays: lists.map((tasks, n) => ({ name: `p${n}`, hosts: 'all', tasks })) });

  it('removes in reverse order what a dry run has predicted, and undo restores it', async () => {
    const all = () => list([directory({ path: at('d') }), write('d/a'), link({ path: at('d/l'), to: 'a' })]);
    await world().change(all());
    assert.equal((await world().change(all())).roundTrips, 1);
    const titles = async (options: object) =>
      (await world().play(list([]), options)).events.flatMap((event) =>
        event.type === 'task' && event.status !== 'ok' && !event.auxiliary ? event.task.split(' ')[0] : [],
      );
    for (const options of [{ drift: true }, { check: true }, {}])
      assert.deepEqual(await titles(options), ['link', 'file', 'directory']);
    assert.equal(ls(), '');
    await world().undo();
    assert.equal(ls(), 'd d/a d/l');
    await world().change(list([]));
    assert.equal(ls(), '');
  });

  it('keeps and names what it has not created, and all data', async () => {
    world().sh('echo x >old; echo port=1 >conf');
    const port = (n: number, name: string) => line({ path: at('conf'), match: name, line: `${name}=${n}` });
    for (const n of [2, 3])
      await world().change(
        list([
          write('old'),
          directory({ path: at('d') }),
          link({ path: at('l'), to: 'x' }),
          file({ path: at('db'), content: '', update: false }),
          port(n, 'port'),
          port(n, 'size'),
        ]),
      );
    world().sh('touch d/data; rm l; touch l; echo rows >db');
    const { said } = await world().change(list([]));
    assert.equal(ls(), 'conf d d/data db l old');
    assert.equal(world().sh('cat conf'), 'port=3');
    assert.equal(said.match(/ keeps /g)?.length, 5);
  });

  it('names an account that it has not created, and never removes the login user', async () => {
    await world().change(list([user({ name: userInfo().username })]));
    assert.match((await world().play(list([]), { check: true })).said, /keeps user .* not created/);
    assert.match(
      (await world().play(list([], { adopt: true }), { check: true })).said,
      /nothing is removed, because the run logs in as/,
    );
  });

  it('removes a line whose old value undo has restored', async () => {
    world().sh('echo own >conf');
    for (const n of [1, 2])
      await world().change(list([line({ path: at('conf'), match: '^k=', line: `k=${n}` })]));
    await world().undo();
    assert.equal(world().sh('cat conf'), 'own\nk=1');
    await world().change(list([]));
    assert.equal(world().sh('cat conf'), 'own');
  });

  it('keeps a directory for as long as a later task needs it', async () => {
    await world().change(list([directory({ path: at('d') })]));
    await world().change([...list([]), write('d/a')]);
    assert.equal(ls(), 'd d/a');
    world().sh('rm d/a');
    await world().change(list([]));
    assert.equal(ls(), '');
  });

  it('keeps the resources of another host on the same machine, until that host leaves the inventory', async () => {
    const inventory = parseInventory('all: { hosts: { one: {}, two: {} } }', 'hosts.yml');
    for (const limit of ['one', 'two']) await world().change(list([write(limit)]), { inventory, limit });
    assert.equal(ls(), 'one two');
    await world().change(list([]), { confirmRemoval: 'list' });
    assert.equal(ls(), '');
  });

  it('removes what it has adopted', async () => {
    world().sh('printf old >old');
    await world().change(list([write('old')], { adopt: true }));
    await world().change(list([]));
    assert.equal(ls(), '');
  });

  it('shows no secret of a line that it removes', async () => {
    await world().change(list([line({ path: at('env'), line: secret('zz-hidden'), create: true })]));
    assert.doesNotMatch(
      JSON.stringify((await world().change(list([]), { diff: true, scripts: true })).events),
      /zz-hidden/,
    );
    assert.equal(ls(), '');
  });

  it('repeats the handler of a removal until it has succeeded', async () => {
    const notify = { name: 'reload', script: sh`test ! -e ${at('broken')}; echo ran >>${at('log')}` };
    await world().change(list([write('a', { notify })]));
    world().sh('touch broken');
    assert.equal((await world().play(list([]))).exitCode, 2);
    world().sh('rm broken');
    for (const _ of [1, 2])
      assert.equal((await world().change(list([]), { confirmRemoval: 'list' })).said, '');
    assert.deepEqual([ls(), world().sh('wc -l <log')], ['log', '2']);
  });

  it('fails for a failure inside a pipe of a stored handler', async () => {
    const notify = { name: 'reload', script: sh`cat ${at('a')} | cat` };
    await world().change(list([write('a', { notify })]));
    assert.equal((await world().play(list([]))).exitCode, 2);
  });

  it('asks for a handler with tasks before it removes anything', async () => {
    const notify = { name: 'safe', tasks: [action({ title: 't', run: sh`echo ran >>${at('log')}` })] };
    await world().change(list([write('a', { notify })]));
    assert.match((await world().play(list([]))).said, /needs the handler "safe"/);
    assert.equal(ls(), 'a log');
    await world().change(list([], { handlers: [notify] }));
    assert.deepEqual([ls(), world().sh('wc -l <log')], ['log', '2']);
  });

  const after = (tasks: readonly Task[]) =>
    withResult(check({ that: 'c', probe: sh`:`, holds: () => true }), () => tasks);
  for (const [cause, run] of Object.entries({
    'a skipped tag': () => world().play(list([write('b', { tags: ['b'] })]), { skipTags: ['b'] }),
    'a failure': () => world().play(list([fail('no')])),
    'a rescued failure': () => world().play(list([block({ tasks: [fail('no')], rescue: [write('b')] })])),
    'a move to a later play': () => world().run(plays(list([]), [write('a')])),
    'a move to a later block': () => world().run(plays(list([]), list([write('a')], { name: 'other' }))),
    'a move to a later follow-up task': () => world().play([...list([]), ...after([write('a')])]),
    'a move to an earlier follow-up task': () => world().run(plays(after([write('a')]), list([]))),
    'a move to a function that reads facts': () =>
      world().run(
        definePlaybook({
          plays: [
            {
              name: 'p',
              hosts: 'all',
              preTasks: list([]),
              tasks: async ({ facts }) => [facts.os.id && write('a')],
            },
          ],
        }),
      ),
  }))
    it(`removes nothing because of ${cause}`, async () => {
      await world().change(list([write('a')]));
      world().sh('touch -d @1 a');
      await run();
      assert.equal(world().sh('stat -c %Y a'), '1');
    });

  it('keeps a follow-up task as long as its first task', async () => {
    for (const _ of [1, 2])
      await world().change(list(withResult(write('a'), ({ changed }) => [changed && write('b')])));
    assert.equal(ls(), 'a b');
    await world().change(list([]));
    assert.equal(ls(), '');
  });

  it('removes the resource of a custom type without loading the type', async () => {
    const flag = defineTask<{ name: string }, boolean>({
      name: 'flag',
      title: ({ name }) => `flag ${name}`,
      resources: ({ name }) => [{ kind: 'flag', id: name, state: 'set' }],
      fact: ({ name }) => ({ name, script: sh`test -e ${at(name)}`, parse: ({ code }) => code === 0 }),
      diff: (isSet) => (isSet ? [] : [{ what: 'flag' }]),
      apply: ({ name }) => sh`touch ${at(name)}`,
      removal: ({ name }) => ({ script: sh`rm -f ${at(name)}`, exists: (isSet) => isSet }),
    });
    world().sh('touch old');
    await world().change(list([flag({ name: 'old' }), flag({ name: 'new' })]));
    assert.match(
      JSON.stringify((await world().play(list([]), { drift: true })).events),
      /flag new absent","status":"would/,
    );
    await world().change(list([]));
    assert.equal(ls(), 'old');
  });

  it('rejects what it cannot remove, and a record of a later format', async () => {
    for (const task of [
      action({ title: 't', run: sh`:` }),
      write('a', { on: 'x' }),
      write('a', { once: true }),
    ])
      assert.throws(() => list([task]), /pruned "list" can't remove/);
    await world().change(list([write('a')]));
    world().sh(`sed -i 's/"version":1/"version":4/' ../ts-play-pruned/list/*`);
    assert.match((await world().play(list([]))).said, /from a newer ts-play/);
    assert.equal(ls(), 'a');
  });

  for (let seed = 1; seed <= Number(process.env['TS_PLAY_PRUNE_CASES'] ?? 3); seed += 1)
    it(`ends like a new host after generated history ${seed}`, async () => {
      let state = seed * 7919;
      const random = (count: number) => {
        state = (state * 48271) % 0x7fffffff;
        return state % count;
      };
      const reset = () =>
        world().sh('rm -rf ./* ../ts-play-pruned; echo own >shared; echo own >other; : >loaded');
      const load = sh`cd ${world().root}; ls | grep '^f' >loaded || :`;
      const kill = sh`! rm ${world().top}/fault 2>/dev/null || sh -c 'kill -KILL $PPID'`;
      const notify = {
        name: 'load',
        tasks: [sh`touch ${at('drained')}`, kill, load, sh`rm ${at('drained')}`].map((run, n) =>
          action({ title: `part ${n}`, run }),
        ),
      };
      const generate = () => {
        const lists: Task[][] = [[], [], []];
        for (const n of [1, 2]) {
          const options = { tags: [`t${n}`] };
          for (const tasks of [
            [file({ path: at(`f${n}`), content: `${random(2)}` }, { ...options, notify })],
            [
              directory({ path: at(`d${n}`) }, options),
              ...(random(2) ? [link({ path: at(`d${n}/l`), to: `${random(2)}` }, options)] : []),
            ],
            [line({ path: at('shared'), match: `^key${n}=`, line: `key${n}=${random(2)}` }, options)],
            [textBlock({ path: at(`b${n}`), content: `${random(2)}`, create: true }, options)],
          ])
            lists[random(3)]?.push(...tasks);
        }
        const tagged = check({ that: 'c', probe: sh`:`, holds: () => true }, { tags: ['t1'] });
        return plays(
          ...['one', 'two'].map((name, n) => [
            tagged,
            pruned({ name, maxRemoved: 9, tasks: lists[n] ?? [], handlers: [notify] }),
          ]),
        );
      };
      reset();
      for (let round = 0; round < 4; round += 1) {
        const stop = new AbortController();
        let left = 1 + random(8);
        const interrupt = {
          signal: stop.signal,
          onEvent: ({ type }: { type: string }) => type === 'applying' && --left === 0 && stop.abort(),
        };
        if (random(3) === 0) world().sh('touch ../fault');
        await world().run(generate(), {
          undo: false,
          ...[{}, { tags: ['t1'] }, { skipTags: ['t1'] }, interrupt][random(4)],
        });
      }
      const last = generate();
      const converge = async () => {
        world().sh('rm -f ../fault');
        const { exitCode, said } = await world().run(last, { undo: false });
        assert.equal(exitCode, 0, said);
        assert.equal((await world().run(last, { drift: true })).exitCode, 0);
        world().sh('sort -o shared shared');
        return world().state();
      };
      const reached = await converge();
      reset();
      assert.equal(reached, await converge());
    });
});
