// What the scheduler passes to the steps, tasks and gates of a run.
import assert from 'node:assert/strict';
import { earlierTurns } from '../../../lib/features/turns/earlier-turns.ts';
import { defineFact, PlayError, sh } from '../../../lib/index.ts';
import { onceBarrier } from '../../../lib/model/flow/once.ts';
import { withResult } from '../../../lib/model/flow/with-result.ts';
import { playbookNote } from '../../../lib/model/handler-notes.ts';
import type { Play } from '../../../lib/model/play.ts';
import { sectionsOf } from '../../../lib/run/schedule/branches.ts';
import { withFirstHost } from '../../../lib/run/schedule/first-host.ts';
import { simulateSleep } from '../../support/simulated-clock.ts';
import { role, Site } from '../site.ts';
import { action, thing } from '../things.ts';

const set = (name: string, value = 'new', options = {}) => thing({ name, value }, options);
const failingOnH1 = () =>
  new Site((host, { code }) => (host === 'h1' && code.includes('do bad') ? { code: 1 } : undefined));

describe('the tasks of a step', () => {
  it('tell why they are skipped', async () => {
    const site = new Site();
    await site.run([{ hosts: 'h1', tasks: [set('a'), set('b')] }], { startAtTask: 'b' });
    const [skipped, changed] = site.of('task');
    assert.match(skipped?.reason ?? '', /start/);
    assert.deepEqual(changed?.changes, [{ what: 'value', from: 'old', to: 'new' }]);
    for (const key of ['reason', 'basis', 'diff', 'error', 'once', 'stateId', 'selfExplanatory', 'step'])
      assert.ok(!(key in changed), key);
  });

  it('may end a state of preTasks, but not contradict a role', async () => {
    const play = { hosts: 'h1', tasks: [set('a', 'on')] };
    assert.equal((await new Site().run([{ ...play, preTasks: [set('a', 'off')] }])).exitCode, 0);
    const fact = defineFact({ name: 'x', script: sh`get x`, parse: () => 'x' });
    const roles = [
      role('r', async ({ hosts, query }) => {
        await query(hosts, fact);
        return () => [set('a', 'off')];
      })(),
    ];
    assert.equal((await new Site().run([{ ...play, roles }])).exitCode, 2);
  });

  it('may contradict a follow-up task only if it does not recur on a converged host', async () => {
    for (const [source, expected] of [
      [set('s'), 0],
      [set('s', 'old'), 2],
      [action({ name: 's' }), 2],
    ] as const) {
      const tasks = [
        ...withResult(source, () => withResult(action({ name: 'inner' }), () => [set('a', 'off')])),
        set('a', 'on'),
      ];
      assert.equal((await new Site().run([{ hosts: 'h1', tasks }])).exitCode, expected);
    }
  });

  it('name their playbook in the markers of their handlers', async () => {
    const site = new Site();
    await site.run([{ hosts: 'h1', tasks: [set('a', 'new', { notify: { name: 'n', script: sh`do n` } })] }], {
      playbookName: 'site.ts',
    });
    assert.ok(JSON.stringify(site.host('h1').batches).includes(playbookNote('site.ts')));
  });

  it('are not read ahead on their own host if they are delegated or not selected', async () => {
    const site = new Site();
    await site.run(
      [
        {
          hosts: 'h1',
          preTasks: [set('a')],
          tasks: [set('b', 'new', { on: 'h9' }), set('c', 'new', { tags: ['c'] })],
        },
      ],
      { skipTags: ['c'] },
    );
    assert.doesNotMatch(JSON.stringify(site.host('h1').batches), /get [bc]/);
    assert.equal(site.host('h9').values.get('b'), 'new');
  });

  it('tell undo to become a user only if the play differs from the inventory', async () => {
    for (const [keys, expected] of [
      [{}, undefined],
      [{ become: 'ann' }, 'ann'],
      [{ remoteUser: 'bob' }, 'bob'],
    ] as const) {
      const site = new Site();
      await site.run([{ hosts: 'h1', tasks: [set('a')], ...keys }], { undo: '/store' });
      assert.deepEqual(
        site.of('applying').flatMap(({ record }) => (record ? [record.become] : [])),
        [expected],
      );
    }
  });

  it('blame no host if a step or its query is interrupted', async () => {
    const abort = (): never => {
      throw new PlayError({ kind: 'aborted', what: 'interrupted' });
    };
    for (const parse of [abort, () => 'x']) {
      const site = new Site();
      const reader = role('r', async ({ hosts, query }) => {
        await query(hosts, defineFact({ name: 'x', script: sh`get x`, parse }));
        return abort();
      })();
      await site.run([{ roles: [reader] }, { hosts: 'h9', tasks: [set('a')] }]);
      assert.deepEqual([site.of('host-failed'), site.of('task')], [[], []]);
    }
  });

  it('let later plays run while one host is left', async () => {
    const site = failingOnH1();
    await site.run([{ tasks: [action({ name: 'bad' })] }, { tasks: [action({ name: 'later' })] }]);
    assert.deepEqual([site.host('h2').done, site.of('warning')], [['bad', 'later'], []]);
  });
});

describe('the gate after a play', () => {
  simulateSleep();
  for (const [title, open, seconds] of [
    ['waits after a success', () => new Site(), 6],
    ['waits if a host was never reached', () => new Site(undefined, ['h1']), 6],
    ['does not wait after a failure', failingOnH1, 0],
  ] as const)
    it(title, async () => {
      const site = open();
      const gates: Play['gates'] = [{ name: 'g', at: ['after'], within: 6, check: async () => ['closed'] }];
      await site.run([{ gates, tasks: [action({ name: 'bad' })] }]);
      assert.equal(site.of('gate')[0]?.durationMs, seconds * 1000);
    });
});

describe('nested branches', () => {
  it('have different keys at each depth', () => {
    const parallels = [{}, {}];
    const sections = sectionsOf(
      ['00', '01', '1'],
      (item) => [...item].map((branch, depth) => ({ parallel: parallels[depth], branch }) as never),
      {},
    );
    const leaf = (key: string, item: string) => ({ key, sections: [{ items: [item] }] });
    assert.deepEqual(sections, [
      {
        branches: [
          { key: '', sections: [{ branches: [leaf('', '00'), leaf('/1.1', '01')] }] },
          leaf('/0.1', '1'),
        ],
      },
    ]);
  });
});

describe('a handler with oneAtATime after a failed turn on b', () => {
  for (const [title, host, { role = 'r', left = 'ab', failed = '', isRepaired = false }, expected] of [
    ['starts at once on b', 'b', {}, ''],
    ['starts after b has succeeded', 'a', { isRepaired: true }, 'wait false,wake,wait true'],
    ['is held if b does not succeed', 'a', {}, 'wait false,wait false,held'],
    ['is held if b has left the play', 'a', { left: 'a', failed: 'b' }, 'held'],
    ['starts if b is not selected', 'a', { left: 'a' }, ''],
    ['does not wait for another role', 'a', { role: 'other' }, ''],
  ] as [string, string, { role?: string; left?: string; failed?: string; isRepaired?: boolean }, string][])
    it(title, async () => {
      const turn = { lock: 'app', host: 'b', role: 'r', title: 't' };
      const [open, log] = [[turn], [] as string[]];
      const batch = {
        hosts: { left: [], has: (name: string) => left.includes(name), failed: [...failed] },
        running: {},
      };
      const waitFor = (_: string, isOver: () => boolean): void => {
        log.push(`wait ${isOver()}`);
        if (isRepaired) turns.repair(turn);
        log.push(`wait ${isOver()}`);
      };
      const turns = earlierTurns(
        batch as never,
        { ended: new Set(), isWaiting: () => false, wake: () => log.push('wake'), waitFor } as never,
        { open: () => open, repair: () => open.pop() } as never,
      );
      if (await turns.wait({ ...turn, host, role })) log.push('held');
      assert.equal(log.join(), expected);
    });
});

describe('a host that reaches a task with once before the first host', () => {
  it('takes over if that host fails', async () => {
    const barrier = onceBarrier(set('b'));
    const plannedStep = { planned: { roles: [] }, includes: () => true, layOutReading: () => [] };
    for (const [tasks, options, expected] of [
      [[barrier], {}, 'b'],
      [[set('a'), barrier], {}, 'b'],
      [[set('a')], {}, 'a'],
      [[barrier], { startAtTask: 'a' }, 'a'],
    ] as const) {
      const batch = {
        reading() {},
        hosts: { left: [{ name: 'a' }, { name: 'b' }] },
        running: { once: { hosts: {} }, plays: [], options },
      };
      const { first } = await withFirstHost(
        { name: 'b' } as never,
        { plannedStep, first: 'a', tasks: new Map([['b', tasks]]) } as never,
        { batch, builds: { waitFor() {} } } as never,
      );
      assert.equal(first, expected);
    }
  });
});
