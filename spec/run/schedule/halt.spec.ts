import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { block, flushHandlers, playSteps, sh } from '../../../lib/index.ts';
import type { Play } from '../../../lib/model/play.ts';
import { names, role, Site } from '../site.ts';
import { action } from '../things.ts';

const act = (name: string, options = {}) => action({ name }, options);
const done = (site: Site) => names.map((name) => site.host(name).done.join());
const count = (site: Site, code: string) => site.of('warning').filter((each) => each.code === code).length;
async function until(holds: () => boolean): Promise<void> {
  for (let tries = 0; tries < 2000 && !holds(); tries += 1) await sleep(1);
}

describe('a failure in a play with anyErrorsFatal', () => {
  /** The action `check` fails on h1 while it is running on the other hosts. */
  async function run(play: Partial<Play>, later: readonly Partial<Play>[] = []) {
    let begun = 0;
    const site: Site = new Site(async (host, { code }) => {
      if (host === 'h1' && code.includes('do slow')) await until(() => site.host('h3').done.includes('slow'));
      if (!code.includes('do check')) return undefined;
      begun += 1;
      await until(() =>
        host === 'h1' ? begun === (play.serial ?? 3) : site.of('task').some(({ error }) => error),
      );
      return host === 'h1' ? { code: 1 } : undefined;
    });
    const { hosts } = await site.run([{ anyErrorsFatal: true, ...play }, ...later]);
    return { site, done: done(site), outcomes: names.map((name) => hosts[name]?.outcome) };
  }
  const tasks = [act('check'), act('deploy')];

  it('stops the other hosts after their current task, and reports them as unfinished', async () => {
    const { site, done, outcomes } = await run({ tasks });
    assert.deepEqual(
      [done, outcomes],
      [
        ['', 'check', 'check'],
        ['failed', 'unfinished', 'unfinished'],
      ],
    );
    assert.match(site.of('task').findLast(({ host }) => host === 'h2')?.reason ?? '', /^h1 has failed/);
    assert.ok(!site.of('role-end').some(({ ok }) => ok));
  });

  it('lets the other hosts finish with the declaration', async () => {
    const allow = ['change-after-failure'] as const;
    const steps = tasks.map((task) => () => () => [task]);
    for (const play of [{ tasks, allow }, { roles: [playSteps('r', steps, { allow })] }]) {
      const { site, done } = await run(play);
      assert.deepEqual([done[1], count(site, 'change-after-failure')], ['check,deploy', 0]);
    }
  });

  it('starts no later step, handler or batch', async () => {
    const notify = { name: 'restart', script: sh`do restart` };
    const roles = [role('first', () => () => [act('check')])()];
    for (const play of [
      { roles, tasks: [act('deploy')] },
      { roles, tasks: [act('deploy')], strategy: 'free' as const },
      { tasks: [act('check', { notify })] },
    ]) {
      const { done, outcomes } = await run(play);
      assert.deepEqual([done[1], outcomes[1]], ['check', 'unfinished']);
    }
    assert.deepEqual((await run({ tasks, serial: 1, maxFailed: 1 })).done, ['', '', '']);
  });

  it('does not announce a later role, unless the play lets the hosts finish', async () => {
    for (const [anyErrorsFatal, expected] of [
      [true, false],
      [false, true],
    ] as const) {
      const roles = ['check', 'deploy'].map((name) => role(name, () => () => [act(name)])());
      const { site } = await run({ anyErrorsFatal, roles });
      assert.equal(
        site.of('role').some(({ role }) => role === 'deploy'),
        expected,
      );
    }
  });

  it('runs the cleanup of the blocks that a host has entered, undo, and plays with always', async () => {
    const notify = { name: 'restart', script: sh`do restart` };
    const own = [
      ...block({ tasks, always: [act('slow', { notify }), flushHandlers()] }),
      ...block({ tasks: [act('other')], always: [act('never')] }),
    ];
    const { done } = await run({ tasks: own, undo: [act('undo')] }, [{ always: true, tasks: [act('end')] }]);
    assert.deepEqual(done.slice(0, 2), ['slow,restart,undo,end', 'check,slow,restart,undo,end']);
  });

  it('rolls back an interrupted block, and does not continue after its rescue', async () => {
    const own = [...block({ tasks, rescue: [act('revert')] }), act('commit')];
    assert.equal((await run({ tasks: ({ name }) => (name === 'h1' ? tasks : own) })).done[1], 'check,revert');
  });

  it('does not count if it is ignored or rescued, or if the host was never reached', async () => {
    for (const first of [
      [act('check', { ignoreFailure: true })],
      block({ tasks: [act('check')], rescue: [act('r')] }),
    ])
      assert.equal((await run({ tasks: [...first, act('deploy')] })).done[1], 'check,deploy');
    const site = new Site(undefined, ['h1']);
    await site.run([{ anyErrorsFatal: true, tasks }]);
    assert.equal(done(site)[1], 'check,deploy');
  });
});

describe('a failed task with oneAtATime', () => {
  const turn = (name: string, options = {}) => act(name, { oneAtATime: 'app', ...options });
  /** The first restart fails. */
  async function run(plays: readonly Partial<Play>[]) {
    let restarts = 0;
    const site = new Site((_, { code }) =>
      code.includes('do restart') && ++restarts === 1 ? { code: 1 } : undefined,
    );
    const { exitCode } = await site.run(plays);
    return { site, found: [restarts, exitCode, count(site, 'failed-turn')] };
  }

  for (const [title, play, expected] of [
    ['holds the other hosts', { tasks: [turn('restart')] }, [1, 2, 0]],
    ['holds later batches', { tasks: [turn('restart')], serial: 1, maxFailed: 2 }, [1, 2, 0]],
    ['holds no host with the declaration', { tasks: [turn('restart')], allow: ['failed-turn'] }, [3, 2, 0]],
    ['holds no host with ignoreFailure', { tasks: [turn('restart', { ignoreFailure: true })] }, [3, 0, 0]],
    [
      'holds no host if its retry succeeds',
      { tasks: [turn('restart', { retry: { attempts: 2, delay: 0.01 } })] },
      [4, 0, 0],
    ],
  ] as const)
    it(title, async () => {
      const { site, found } = await run([play]);
      assert.deepEqual(found, expected);
      assert.ok(count(site, 'retry') <= 1);
    });

  it('does not hold cleanup with the same lock', async () => {
    const tasks = block({ tasks: [turn('restart')], always: [turn('start')] });
    const { site } = await run([
      { tasks, undo: [turn('undo')] },
      { always: true, tasks: [turn('end')] },
    ]);
    assert.deepEqual(
      done(site),
      names.map(() => 'start,undo,end'),
    );
  });
});
