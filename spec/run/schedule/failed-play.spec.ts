import assert from 'node:assert/strict';
import { Progress } from '../../../lib/journal/progress.ts';
import type { Play } from '../../../lib/model/play.ts';
import { Site } from '../site.ts';
import { action, thing } from '../things.ts';

/** What h2 has run after a play whose only host has failed, followed by the codes of the warnings. */
async function outcome(first: Partial<Play> = {}, second: Partial<Play> = {}) {
  const site = new Site((_, { code }) => (code.includes('do migrate') ? { code: 1 } : undefined));
  const plays = [
    { hosts: 'h1', tasks: [action({ name: 'migrate' })], ...first },
    { hosts: 'h2', tasks: [action({ name: 'deploy' })], ...second },
  ];
  assert.equal((await site.run(plays)).exitCode, 2);
  return [...site.host('h2').done, ...site.of('warning').map(({ code }) => code)];
}

describe('a play in which every host has failed', () => {
  it('ends the run, also if it tolerates unreachable hosts', async () => {
    for (const play of [{}, { ignoreUnreachable: true, maxFailed: 1 }])
      assert.deepEqual(await outcome(play), ['failed-play', 'run-stopped']);
  });

  it('causes no warning if later plays have no host left', async () => {
    assert.deepEqual(await outcome({}, { hosts: 'h1' }), []);
  });

  it('lets later plays run with allow or always', async () => {
    assert.deepEqual(await outcome({ allow: ['failed-play'] }), ['deploy']);
    assert.deepEqual(await outcome({}, { always: true }), ['deploy']);
  });

  it('also ends the run if only its first batch has failed, unless maxFailed tolerates that', async () => {
    async function later(more: Partial<Play>) {
      const site = new Site((host, { code }) =>
        host === 'h1' && code.includes('do a') ? { code: 1 } : undefined,
      );
      const plays = [
        { serial: 1, tasks: [action({ name: 'a' })], ...more },
        { hosts: 'h9', tasks: [action({ name: 'later' })] },
      ];
      await site.run(plays);
      const warning = site.of('warning').find(({ code }) => code === 'failed-play');
      return [site.host('h9').done, /^all hosts (.*?) play/.exec(warning?.text ?? '')?.[1]];
    }
    assert.deepEqual(await later({}), [[], 'in a batch of']);
    assert.deepEqual(await later({ hosts: 'h1' }), [[], 'of']);
    for (const more of [{ maxFailed: 1 }, { serial: 2 }])
      assert.deepEqual(await later(more), [['later'], undefined]);
  });

  it('stops neither drift nor a plan, which read all hosts despite failures and gates', async () => {
    const gates = [{ name: 'g', at: ['before'] as const, check: () => ['closed'] }];
    for (const [options, more, expected] of [
      [{ drift: true }, {}, 'h1,h2,h3,h9'],
      [{ drift: true }, { gates, maxFailed: 0 }, 'h1,h2,h3,h9'],
      [{ check: true, basis: true }, {}, 'h1,h2,h3,h9'],
      [{ check: true }, {}, 'h1'],
    ] as const) {
      const site = new Site((host, { code }) =>
        host === 'h1' && code.includes('get a') ? { code: 1 } : undefined,
      );
      const tasks = [thing({ name: 'a', value: 'new' })];
      await site.run(
        [
          { serial: 1, tasks, ...more },
          { hosts: 'h9', tasks },
        ],
        { ...options },
      );
      assert.equal(
        site
          .of('task')
          .map(({ host }) => host)
          .join(),
        expected,
      );
    }
  });

  it('is followed by its cleanup again when the run is resumed', async () => {
    const plays = [
      { name: 'first', hosts: 'h2', always: true, tasks: [action({ name: 'announce' })] },
      { name: 'database', hosts: 'h1', tasks: [action({ name: 'migrate' })] },
      { name: 'other', hosts: 'h2', tasks: [action({ name: 'deploy' })] },
      { name: 'cleanup', hosts: 'h2', always: true, tasks: [action({ name: 'reopen' })] },
    ];
    const failing = new Site((_, { code }) => (code.includes('do migrate') ? { code: 1 } : undefined));
    await failing.run(plays);
    assert.deepEqual([...failing.host('h2').done], ['announce', 'reopen']);
    const progress = new Progress();
    for (const event of failing.events) progress.take(event);
    const repaired = new Site();
    await repaired.run(plays, { finished: (...role) => progress.finished(...role) });
    assert.deepEqual([...repaired.host('h2').done], ['deploy', 'reopen']);
  });

  it('is rejected if it allows a word that is no rule', async () => {
    await assert.rejects(
      outcome({ allow: ['failed-plays' as 'failed-play'] }),
      ({ what, next }: { what: string; next: string }) =>
        /^allow of play/.test(what) && next.includes('failed-play'),
    );
  });
});
