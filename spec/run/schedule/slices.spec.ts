// The parts of a batch that an executor, such as a Temporal worker, controls.

import assert from 'node:assert/strict';
import { checkpointSteps } from '../../../lib/extras/temporal/worker/step-checkpoint.ts';
import { featuresWith } from '../../../lib/features/index.ts';
import { prepareRun } from '../../../lib/features/run.ts';
import { defineFact, parallel, type RunOptions, sh } from '../../../lib/index.ts';
import type { Play } from '../../../lib/model/play.ts';
import type { RunEvent } from '../../../lib/model/results/events.ts';
import type { Feature, Features } from '../../../lib/run/feature.ts';
import { closeRunning, openRunning } from '../../../lib/run/open-running.ts';
import { PlayBatch } from '../../../lib/run/schedule/play-batch.ts';
import { checkPlayGates } from '../../../lib/run/schedule/play-gates.ts';
import { runBatch, selectedTasks } from '../../../lib/run/schedule/play-run.ts';
import { differingTasks } from '../../../lib/run/schedule/read-facts.ts';
import { inNewScope } from '../../../lib/util/run-scope.ts';
import { inventory, role, Site } from '../site.ts';
import { action, thing } from '../things.ts';

describe('a slice of a batch', () => {
  let site: Site;
  function inSlice<T>(
    play: Partial<Play>,
    work: (batch: PlayBatch, features: Features) => Promise<T>,
    { slice = {} as PlayBatch['options'], hooks = {} as Feature, options = {} as Partial<RunOptions> } = {},
  ) {
    site = new Site((_, { code }) => (/(?:do|get) bad/.test(code) ? { code: 1 } : undefined));
    return inNewScope(async () => {
      const prepared = await prepareRun(
        { plays: [{ name: 'p', hosts: 'h1', ...play }] },
        { inventory, connect: async ({ name }) => site.host(name), ...options },
      );
      const features = featuresWith(hooks);
      const listener = (event: RunEvent) => void site.events.push(event);
      const running = openRunning(prepared, features, listener, new AbortController().signal);
      const [planned] = running.plays;
      assert.ok(planned);
      return work(new PlayBatch(planned, planned.hosts, running, slice), features).finally(() =>
        closeRunning(running, features, false),
      );
    });
  }
  const done = () => site.host('h1').done.join();
  const roles = [...'abc'].map((name) =>
    role(name, async () => () => [action({ name }, { tags: [name] })])(),
  );

  it('runs only its own steps', async () => {
    assert.deepEqual(await inSlice({ roles }, runBatch, { slice: { steps: [1, 2] } }), {
      failed: [],
      unfinished: [],
    });
    assert.equal(done(), 'b');
  });

  it('lists the selected tasks without running them', async () => {
    const steps = await inSlice({ roles }, selectedTasks, { options: { skipTags: ['b'] } });
    assert.deepEqual([steps.flat().map(({ title }) => title), done()], [['a', 'c'], '']);
  });

  it('finds conflicts with the selected tasks of steps that ran elsewhere', async () => {
    const fact = defineFact({ name: 'x', script: sh`get x`, parse: () => 'x' });
    const setting = (value: string) =>
      role(value, async ({ hosts, query }) => {
        await query(hosts, fact);
        return () => [thing({ name: 'x', value }, { tags: [value] })];
      })();
    for (const [skipTags, expected] of [
      [[], ['h1']],
      [['a'], []],
    ] as const) {
      const { failed } = await inSlice({ roles: ['a', 'b'].map(setting) }, runBatch, {
        slice: { steps: [1, 2] },
        options: { skipTags },
      });
      assert.deepEqual(failed, expected);
    }
  });

  it('runs a task with once only if it has the first host', async () => {
    const tasks = [action({ name: 'a' }, { once: true }), action({ name: 'b' })];
    for (const [hasFirst, lacksOnceResults, expected] of [
      [true, true, 'a,b'],
      [false, true, 'b'],
      [false, false, ''],
    ] as const) {
      await inSlice({ tasks }, runBatch, {
        slice: { hasFirst: () => hasFirst, lacksOnceResults },
      });
      assert.equal(done(), expected);
    }
  });

  it('lets the executor replace its result and the verdict of a gate', async () => {
    const [names, seen]: [string[], unknown[]] = [[], []];
    const hooks: Feature = {
      batch: async (_, next) => ({ failed: [], unfinished: (await next()).failed }),
      async gate(gate, place, next) {
        names.push([...place, gate.name].join('\n'), ...(await next({ ...gate, within: 0 }, place)));
        return [];
      },
    };
    assert.deepEqual(await inSlice({ tasks: [action({ name: 'bad' })] }, runBatch, { hooks }), {
      failed: [],
      unfinished: ['h1'],
    });
    const gates: Play['gates'] = [
      {
        name: 'g',
        within: 3,
        async check({ roles, cacheDir, group }) {
          seen.push([roles, cacheDir, group('web').length]);
          return ['closed'];
        },
      },
    ];
    assert.ok(
      await inSlice(
        { roles, gates },
        ({ planned, running }) => checkPlayGates(planned, running, 'before', []),
        { hooks, options: { cacheDir: '/cache' } },
      ),
    );
    assert.deepEqual([names, seen], [['\np\nbefore\ng', 'closed'], [[[...'abc'], '/cache', 3]]]);
  });

  it('tells the executor about each step, its changes and its end', async () => {
    const log: string[] = [];
    const hooks = checkpointSteps(({ play, role, host, branch }, tasks) => {
      log.push(`${play} ${role} ${host} [${branch}] ${tasks.map(({ title }) => title)}`);
      return {
        task: (_, work) => work(),
        applying: ({ title }, apply) => void log.push(`${title}: ${apply?.script}`),
        ended: (isOk) => void log.push(`end ${isOk}`),
      };
    });
    const play = { roles: roles.slice(0, 2), tasks: [action({ name: 'bad' })] };
    await inSlice(play, runBatch, { hooks, options: { skipTags: ['b'] } });
    assert.deepEqual(log, [
      ...['p a h1 [] a', 'a: do a', 'end true'],
      ...['p b h1 [] ', 'end true'],
      ...['p tasks h1 [] bad', 'bad: do bad', 'end false'],
    ]);
    const steps = parallel(...roles.slice(0, 2));
    log.length = 0;
    await inSlice({ roles: steps }, runBatch, { hooks });
    assert.equal(new Set(log.flatMap((line) => /\[.*\]/.exec(line)?.[0] ?? [])).size, 2);
  });

  it("gives the executor the common shell of the play's user or of the login user", async () => {
    const same = await inSlice(
      { roles, become: true },
      async ({ shells, planned: { hosts } }) => {
        const own = await Promise.all(hosts.map((host) => shells.session(host)));
        const common = [false, true].map((isLogin) => shells.forBranch('/1').commonSession('h1', isLogin));
        return (await Promise.all(common)).map((session) => own.includes(session));
      },
      { options: { user: 'ops' } },
    );
    assert.deepEqual(same, [true, false]);
  });

  it('counts an unreadable task as differing', async () => {
    const tasks = [
      thing({ name: 'a', value: 'old' }),
      thing({ name: 'b', value: 'new' }),
      thing({ name: 'bad', value: 'old' }),
    ];
    assert.deepEqual(
      await inSlice({ roles }, (batch) =>
        differingTasks(batch.mode({ role: 'r' }, batch.shells), 'h1', tasks),
      ),
      tasks.slice(1),
    );
  });

  it('tells steps whether the run has changed a host', async () => {
    for (const check of [false, true]) {
      const seen: unknown[] = [];
      const reader = role('r', async ({ hasChanged }) => {
        seen.push(hasChanged?.());
        return () => [];
      })();
      await inSlice({ roles: [...roles, reader] }, runBatch, { options: { check } });
      // The first call is the check before the run.
      assert.deepEqual([seen[1], seen.at(-1)], [false, !check]);
    }
  });
});
