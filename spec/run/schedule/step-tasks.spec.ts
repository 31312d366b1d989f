// How the scheduler gets the tasks of a step, and what it tells about them.
import assert from 'node:assert/strict';
import {
  defineFact,
  defineHandoff,
  definePlay,
  defineRole,
  defineTask,
  type Gate,
  type Play,
  PlayError,
  parseInventory,
  playSteps,
  type RunOptions,
  action as script,
  sh,
  type Task,
  template,
  type WrittenPlay,
  withResult,
} from '../../../lib/index.ts';
import type { CallMode } from '../../../lib/model/call.ts';
import type { Proposal } from '../../../lib/run/options.ts';
import { INPUTS } from '../../../lib/run/predict/basis.ts';
import type { HostWork } from '../../../lib/run/prepare/work.ts';
import { eachWorld } from '../../features/undo/world.ts';
import { othersFirst } from '../../support/latch.ts';
import { names, role, Site } from '../site.ts';
import { action, thing, thingType } from '../things.ts';

const act = (name: string, options = {}) => action({ name }, options);
const set = (name: string, options = {}) => thing({ name, value: 'new' }, options);
const value = defineFact({ name: 'x', script: sh`get x`, parse: ({ stdout }) => stdout.trim() });

/** The action `bad` fails, and `token` prints a text. */
async function run(play: Partial<WrittenPlay>, options: Partial<RunOptions> = {}, ...later: Partial<Play>[]) {
  const site = new Site((_, { code }) =>
    code.includes('do bad') ? { code: 1 } : code.includes('do token') ? 'hunter-22' : undefined,
  );
  const result = await site.run([definePlay({ name: 'p1', hosts: 'h1', ...play }), ...later], options);
  return {
    ...result,
    site,
    events: site.of('task'),
    done: names.map((name) => site.host(name).done.join()).join('|'),
  };
}

describe('the function of a step', () => {
  it('reads its host after the earlier steps, also with the free strategy', async () => {
    const tasks: WrittenPlay['tasks'] = async ({ query }) => [act(await query(value))];
    const { done } = await run({ hosts: 'h1,h2', strategy: 'free', preTasks: [set('x')], tasks });
    assert.equal(done, 'new|new|');
  });

  it('has its queries and its tasks read ahead', async () => {
    const unchanged = (name: string) => [thing({ name, value: 'old' })];
    const tasks: WrittenPlay['tasks'] = async ({ query }) => unchanged(await query(value));
    const { site } = await run({ preTasks: unchanged('a'), tasks });
    assert.deepEqual(
      site
        .host('h1')
        .batches.map(({ parts }) => parts.flatMap(({ code }) => /^get (\w+)/m.exec(code)?.[1] ?? []).sort()),
      [['a', 'x'], ['old']],
    );
  });

  it('is read ahead with the value that a gate has handed on', async () => {
    const name = defineHandoff<string>({ name: 'name', from: 'g', scope: 'play' });
    const gates: Play['gates'] = [
      {
        name: 'g',
        at: ['before'],
        check({ handOff }) {
          handOff(name, 'b');
          return [];
        },
      },
    ];
    const reader = role('r', async ({ received }) => {
      const tasks = [thing({ name: await received(name), value: 'old' })];
      return () => tasks;
    });
    const { hosts } = await run({ gates, preTasks: [thing({ name: 'a', value: 'old' })], roles: [reader()] });
    assert.deepEqual([hosts['h1']?.ok, hosts['h1']?.roundTrips], [2, 1]);
  });

  it('fails only the host on which an unset variable has become text', async () => {
    const inventory = parseInventory('web: { hosts: { h1: { color: red }, h2: } }', 'hosts.yml');
    const paint = (color: unknown) => [script({ title: 'paint', run: sh`do ${`in-${color}`}` })];
    const plays: Partial<WrittenPlay>[] = [
      { tasks: async ({ query, vars }) => ((await query(value)) ? paint(vars['color']) : []) },
      { tasks: ({ vars }) => withResult(set('a'), () => paint(vars['color'])) },
      {
        tasks: ({ vars }) => [
          ...withResult(set('b'), () => []),
          ...withResult(set('a'), () => withResult(set('c'), () => paint(vars['color']))),
        ],
      },
    ];
    for (const play of plays) {
      const { done, errors } = await run({ hosts: 'web', ...play }, { inventory });
      assert.deepEqual([done, errors.map(({ host }) => host)], ['in-red||', ['h2']]);
      assert.match(errors[0]?.what ?? '', /color.* is not set/);
    }
  });

  it('gets a secret result as a secret', async () => {
    let shown = '';
    const source = script({ title: 'token', run: sh`do token`, secret: true });
    await run({
      tasks: withResult(source, ({ stdout }) => {
        shown = `${stdout} ${stdout.reveal()}`;
        return [];
      }),
    });
    assert.equal(shown, '*** hunter-22');
  });

  it('reports as its role', async () => {
    const report = { title: 't', text: 'x', data: 1 };
    const { site } = await run({ roles: [playSteps('r', [(context) => context.report(report)])], tasks: [] });
    assert.deepEqual(site.of('report'), [{ type: 'report', play: 'p1', role: 'r', ...report }]);
  });
});

describe('the approval of a change', () => {
  const notify = { name: 'restart', script: sh`do restart` };

  it('names the tasks from whose result it follows, also for a handler', async () => {
    const asked: Proposal[] = [];
    const tasks = [
      set('a'),
      ...withResult(act('query'), () => [set('b', { notify })]),
      ...withResult(act('other'), () => [set('c')]),
    ];
    await run({ tasks }, { confirm: async (proposal) => asked.push(proposal) > 0 });
    assert.deepEqual(
      asked.map(({ task, follows = [] }) => `${task}:${follows.map((title) => /query|other/.exec(title))}`),
      ['a:', 'query:', 'b:query', 'other:', 'c:other', 'restart:query'],
    );
  });

  it('is awaited unless it is certain, although the changes could share a round trip', async () => {
    const joinable = defineTask({
      ...thingType,
      resources: ({ name }) => [{ kind: 'thing', id: name, state: 'new' }],
      expects: () => () => sh`new`,
    });
    const tasks = ['a', 'b'].map((name) => joinable({ name, value: 'new' }));
    const asked: string[] = [];
    const isCertain = ({ task }: Proposal) => {
      asked.push(task);
      return task === 'a';
    };
    const confirm = Object.assign(async ({ task }: Proposal) => task === 'a', { isCertain });
    const { site } = await run({ tasks }, { confirm });
    assert.deepEqual([asked.includes('b'), [...site.host('h1').values.keys()]], [true, ['a']]);
  });

  it('is refused for a whole host before its login', async () => {
    const refusal = new PlayError({ kind: 'failed', what: 'not in the plan' });
    const refuse = (host: string) => (host === 'h2' ? refusal : undefined);
    const { site, done, errors } = await run({ hosts: 'web', tasks: [act('a')] }, { refuse });
    assert.deepEqual([done, site.connected, errors[0]?.what], ['a||a', ['h1', 'h3'], refusal.what]);
  });

  it('rests on the hashes and the inputs that a plan adds', async () => {
    const basisOf: RunOptions['basisOf'] = ({ host, role, user, task, basis }) => ({
      ...basis,
      script: [host.name, role, user, task.title].join(),
    });
    const options = {
      check: true,
      diff: true,
      basis: true,
      basisOf,
      user: 'ops',
      [INPUTS]: ({ title }: Task) => [title],
    };
    const [event] = (await run({ tasks: [set('a')] }, options)).events;
    assert.deepEqual([event?.basis?.script, event?.inputs], ['h1,tasks,ops,a', ['a']]);
  });
});

describe('the event of a task of a custom type', () => {
  it('has its label and its style', async () => {
    const labelled = defineTask({
      ...thingType,
      label: ({ name }) => `set ${name}`,
      logStyle: { isSelfExplanatory: true },
    });
    const { events } = await run({ tasks: [labelled({ name: 'a', value: 'new' }, { on: 'h9' })] });
    assert.deepEqual(
      [events[0]?.task, events[0]?.label, events[0]?.selfExplanatory],
      ['a (on h9)', 'set a (on h9)', true],
    );
  });

  it('identifies its state by its resource, or else by its title', async () => {
    const { resources: _, ...bare } = thingType;
    const withResource = defineTask({
      ...bare,
      resources: () => [{ kind: 'thing', id: 'same', state: 'x' }],
    });
    const tasks = [withResource, defineTask(bare)].flatMap((type, at) =>
      ['a', 'b'].map((name) => type({ name: name + at, value: 'new' })),
    );
    const { events } = await run({ tasks }, {}, { hosts: 'h1', always: true, tasks: [] });
    const ids = events.map(({ stateId }) => stateId);
    assert.deepEqual(
      ids.map((id) => ids.indexOf(id)),
      [0, 0, 2, 3],
    );
  });

  it('names the earlier tasks that make it an estimate, and then has a preview unless it has resources', async () => {
    const estimated = { ...thingType, dependsOn: () => true };
    const { resources: _, ...bare } = estimated;
    const resources = () => [{ kind: 'thing', id: 'b', state: 'old' }];
    const tasks = [
      set('a'),
      defineTask({ ...bare, resources })({ name: 'b', value: 'old' }),
      defineTask(bare)({ name: 'c', value: 'old' }),
    ];
    const { events } = await run({ tasks }, { check: true, diff: true });
    assert.deepEqual(
      events.slice(1).map(({ status, dependsOn, preview }) => [status, dependsOn, preview !== undefined]),
      [
        ['ok', ['a'], false],
        ['ok', ['a', 'b'], true],
      ],
    );
  });

  it('tells drift which tasks only follow a change', async () => {
    const notify = [{ name: 'restart', script: sh`do restart` }];
    const tasks = [set('a', { notify })];
    const followers = async (options: Partial<RunOptions>) =>
      (await run({ tasks }, options)).events.map(({ followUpFor }) => followUpFor);
    assert.deepEqual(await followers({ drift: true }), [undefined, 'h1']);
    assert.deepEqual(await followers({ check: true }), [undefined, undefined]);
  });

  it('has the line of a failed task, and that of a failed handler', async () => {
    const notify = { name: 'restart', script: sh`do bad` };
    const places = [];
    for (const task of [act('bad'), set('a', { notify })])
      places.push((await run({ tasks: [task] })).events.at(-1)?.error?.builtAt);
    for (const place of places) assert.match(place ?? '', /step-tasks\.spec/);
    assert.equal(new Set(places.map((place) => /spec\.\w+:(\d+)/.exec(place ?? '')?.[1])).size, 2);
  });

  describe('that calls a program', () => {
    const inventory = parseInventory(
      'web: { hosts: { h1: { ansible_user: ops, color: red } } }',
      'hosts.yml',
    );
    async function predict(options = {}, isRemoval = false) {
      const hosts: unknown[] = [];
      const call = {
        group: 'g',
        item: {},
        isLast: false,
        isRemoval,
        data() {},
        script(_: unknown, { host }: CallMode) {
          if (host) hosts.push([host.isController, host.isController || host.login, host.variable('color')]);
          return sh`the-call`;
        },
        read: () => ({
          reply: { code: 0, stdout: '', stderr: '' },
          arguments: { size: 3 },
          changes: [{ what: 'run' }],
          warnings: [],
        }),
      };
      const site = new Site((_, { code }) => (code.includes('the-call') ? 'call= {}\n' : undefined));
      await site.run([{ tasks: [{ ...act('module', options), call }] }], {
        inventory,
        check: true,
        diff: true,
      });
      return { host: hosts[0], event: site.of('task')[0] };
    }

    it('shows the arguments from its answer, and says if it removes something', async () => {
      const [{ event }, { event: removal }] = [await predict(), await predict({}, true)];
      assert.deepEqual(
        [event?.preview, event?.label, removal?.label],
        ['  size: 3\n  as: ops', undefined, 'module (state: absent)'],
      );
    });

    it('tells the program about the host that runs it', async () => {
      assert.deepEqual((await predict()).host, [false, 'ops', 'red']);
      assert.deepEqual((await predict({ on: 'localhost' })).host, [true, true, undefined]);
    });
  });
});

describe('a failure in check mode', () => {
  it('does not stop the other hosts of a play with anyErrorsFatal', async () => {
    const site = new Site(async (host, { code }) => {
      if (host === 'h1') return code.includes('get a') ? { code: 1 } : undefined;
      return void (await othersFirst());
    });
    await site.run([{ anyErrorsFatal: true, preTasks: [set('a')], tasks: [set('b')] }], {
      check: true,
    });
    assert.deepEqual(
      site.of('task').flatMap(({ task, host, status }) => (task === 'b' ? `${host} ${status}` : [])),
      ['h2 would change', 'h3 would change'],
    );
  });
});

describe('the surroundings of a step', () => {
  const world = eachWorld();
  it('list the hosts that have not failed in this play or an earlier one', async () => {
    world().sh(`echo 'left: {{ ansible_play_hosts | join }}' >hosts.j2`);
    const site = new Site((host, { code }) =>
      code.includes(`get ${host}`) ? { code: 1 } : code.includes('/out') ? 'absent' : undefined,
    );
    const read = (name: string) => [thing({ name, value: 'old' })];
    const tasks = [template({ source: world().at('hosts.j2'), path: '/out' })];
    await site.run([{ tasks: read('h1') }, { preTasks: read('h2'), tasks }], { check: true, diff: true });
    assert.match(site.of('task').at(-1)?.diff ?? '', /^\+left: h3$/m);
  });

  it('reject a directory for records that is not absolute, before any change', async () => {
    const before = process.env['TS_PLAY_UNDO'];
    process.env['TS_PLAY_UNDO'] = 'records';
    const { done, errors } = await run({ tasks: [act('a')] }).finally(() => {
      process.env['TS_PLAY_UNDO'] = before;
    });
    assert.equal(done, '||');
    assert.match(errors[0]?.what ?? '', /^TS_PLAY_UNDO must be .*'records'/);
  });

  it('need no login in a play that runs in this process', async () => {
    let writes = 0;
    const inProcess = { diff: () => (writes ? [] : [{ what: 'text' }]), apply: () => void writes++ };
    const [site, task] = [new Site(), { ...set('a'), inProcess }];
    const play = { hosts: 'localhost', inProcess: true, preTasks: [], tasks: [task] };
    const { exitCode } = await site.run([play]);
    assert.deepEqual([exitCode, writes, site.connected], [0, 1, []]);
  });

  it('tell a custom type about its place', async () => {
    const seen: unknown[] = [];
    const placed = defineTask({
      ...thingType,
      withOrigin(state, _, origin) {
        const { target, list } = origin();
        seen[0] = [target, list];
        return state;
      },
    });
    await run({ tasks: [placed({ name: 'a', value: 'old' })] }, { playbookName: 'a/site.ts' });
    assert.deepEqual(seen, [['h1', '["site.ts","p1","tasks",1,"h1"]']]);
  });

  it('of ad hoc work are closed before the next host begins', async () => {
    const inventory = parseInventory('web: { hosts: { h1: , h2: } }', 'hosts.yml');
    const site = new Site();
    const work: HostWork = {
      title: 'work',
      async run({ session, print }) {
        print('stdout', `h1 is ${site.host('h1').closed ? 'closed' : 'open'}`);
        await session();
        return { status: 'ok' };
      },
    };
    const play = { name: 'p', work };
    await site.run([play], { inventory, forks: 1 });
    assert.deepEqual(
      site.of('output').map(({ line }) => line),
      ['h1 is open', 'h1 is closed'],
    );
  });
});

describe('the rules for a gate', () => {
  async function outcome(gate: Partial<Gate>, play: Partial<Play> = {}, ofRole: object = {}) {
    const check: Gate['check'] = ({ group }) => {
      group('typo');
      return [];
    };
    const gates = [{ name: 'g', at: ['before'] as const, check, ...gate }];
    const roles = [
      defineRole({ name: 'r', gates, ...ofRole })(),
      defineRole({ name: 's', allow: ['unknown-group'] })(),
    ];
    const site = new Site();
    await site.run([{ roles, ...play }]);
    return site.of('gate')[0]?.reasons.length;
  }
  const allow = ['unknown-group'] as const;

  it('are relaxed by the gate, its play or its own role, but not by another role', async () => {
    assert.deepEqual(
      [
        await outcome({}),
        await outcome({ allow }),
        await outcome({}, { allow }),
        await outcome({}, {}, { allow }),
      ],
      [1, 0, 0, 0],
    );
  });
});
