import assert from 'node:assert/strict';
import { withEarlierRuns } from '../../../lib/features/resume/earlier-runs.ts';
import {
  block,
  type GateContext,
  playSteps,
  type RunOptions,
  action as script,
  secret,
  sh,
  withResult,
} from '../../../lib/index.ts';
import { Progress } from '../../../lib/journal/progress.ts';
import type { Play } from '../../../lib/model/play.ts';
import type { Task } from '../../../lib/model/task.ts';
import { type Override, role, Site } from '../site.ts';
import { action, thing } from '../things.ts';

const act = (name: string, options = {}) => action({ name }, options);
const set = (value: string, options = {}) => thing({ name: 't', value }, options);

describe('what a resumed run says about the tasks that it skips', () => {
  const hashKey = () => 'key';
  for (const [title, tasks, isRecorded, named] of [
    ['nothing if they are the same', [act('a'), set('1')], true, ''],
    ['a state with another value', [act('a'), set('2')], true, '"t"'],
    ['a new action', [act('a'), act('b')], true, '"b"'],
    ['nothing about a rescue', block({ tasks: [act('a')], rescue: [act('b')] }), true, ''],
    ['only states if the journal has no identities', [act('b'), set('2')], false, '"t"'],
    ['a state that cannot be read', [thing({ name: 'lost', value: '1' })], true, '"lost"'],
  ] as const)
    it(`names ${title}`, async () => {
      const first = new Site();
      await first.run([{ hosts: 'h1', tasks: [act('a'), set('1')] }], { hashKey });
      const progress = new Progress();
      for (const event of first.events) progress.take(event);
      const site = new Site((_, { code }) => (code.includes('get lost') ? { code: 1 } : undefined));
      site.host('h1').values.set('t', '1');
      await site.run([{ hosts: 'h1', tasks }], {
        hashKey,
        finished: (...of) => progress.finished(...of),
        made: (...of) => (isRecorded ? progress.made(...of) : undefined),
      });
      const names = site.of('host-failed').map(({ error }) => /since: (.*)/.exec(error.what)?.[1]);
      assert.deepEqual(
        [names.join(), site.host('h1').done, site.host('h1').values.get('t')],
        [named, [], '1'],
      );
    });
});

describe('a resumed run with a task that it skips', () => {
  async function named(before: readonly Task[], after: readonly Task[], hosts = 'h1', override?: Override) {
    const hashKey = () => 'key';
    const first = new Site();
    await first.run([{ hosts, tasks: before }], { hashKey });
    const resumed = new Progress();
    for (const event of first.events) resumed.take(event);
    const site = new Site(override);
    const options: Partial<RunOptions> = {
      hashKey,
      limit: hosts.slice(-2),
      finished: (...of) => resumed.finished(...of),
      made: (...of) => resumed.made(...of),
    };
    await site.run([{ hosts, tasks: after }], withEarlierRuns(options, { resumed }));
    return site
      .of('host-failed')
      .map(
        ({ host, error: { what, why } }) =>
          `${why?.split(' ').at(-1)} ${host} ${/since: (.*)/.exec(what)?.[1]}`,
      );
  }

  it('notices a new value of its secret', async () => {
    const login = (password: string) => [script({ title: 'login', run: sh`do ${secret(password)}` })];
    assert.deepEqual(await named(login('hunter-1'), login('hunter-1')), []);
    assert.deepEqual(await named(login('hunter-1'), login('hunter-2')), ['resume-skips-change h1 "login"']);
  });

  it('notices another user', async () => {
    assert.equal((await named([act('a')], [act('a', { as: 'ann' })])).length, 1);
  });

  it('does not miss a task with once on a host that has not run it', async () => {
    const tasks = [act('migrate', { once: true }), act('a')];
    assert.deepEqual(await named(tasks, tasks, 'h1,h2'), []);
    assert.deepEqual(await named(tasks, [act('other', { once: true }), act('a')]), [
      'resume-skips-change h1 "other"',
    ]);
  });

  it('names it if its probe does not answer', async () => {
    const hanging: Override = (_, { code }) => (code.includes('get t') ? 'HANG' : undefined);
    assert.deepEqual(await named([set('old')], [set('old')], 'h1', hanging), ['resume-skips-change h1 "t"']);
  });
});

describe('a task that reverts the task of an earlier play', () => {
  async function warnings(second: Partial<Play>, options: Partial<RunOptions> = {}) {
    const site = new Site((_, { code }) => (code.includes('do bad') ? { code: 1 } : undefined));
    await site.run(
      [
        { hosts: 'h1', tasks: [set('1')] },
        { hosts: 'h1', ...second },
      ],
      options,
    );
    return site.of('warning').map(({ code, host }) => `${code} ${host}`);
  }

  it('causes a warning', async () =>
    assert.deepEqual(await warnings({ tasks: [set('2')] }), ['task-order h1']));

  it('causes none in a rollback, or in a self-contained role', async () => {
    const roles = [playSteps('r', [() => () => [set('2')]], { selfContained: true })];
    assert.deepEqual(
      [
        await warnings({ tasks: [act('bad')], undo: [set('2')] }),
        await warnings({ tasks: [set('2')] }, { playbookName: 'undo' }),
        await warnings({ roles }),
      ].flat(),
      [],
    );
  });
});

describe('the events of a step', () => {
  it('announce each task once, without barriers, and end a role after its last step', async () => {
    const site = new Site();
    const steps = [[act('a', { once: true })], withResult(act('b'), () => [act('c', { on: 'h9' })])];
    await site.run([{ roles: [role('r', ...steps.map((tasks) => () => () => tasks))()] }]);
    const seen = site.events.flatMap((event) => {
      if (!('host' in event) || event.host !== 'h2') return [];
      if (event.type === 'role') return `[${event.tasks}]`;
      return event.type === 'task' ? event.task : event.type === 'role-end' ? `end ${event.ok}` : [];
    });
    assert.deepEqual(seen, ['[]', '[b]', 'b', '[c]', 'c (on h9)', 'end true']);
    assert.equal(new Set(site.of('task').map(({ id }) => id)).size, 7);
  });

  it('mark an auxiliary task only while it succeeds', async () => {
    const site = new Site((_, { code }) => (code.includes('do b') ? { code: 3 } : undefined));
    const tasks = ['a', 'b'].map((name): Task => ({ ...act(name), isAuxiliary: true }));
    await site.run([{ hosts: 'h1', tasks }]);
    assert.deepEqual(
      site.of('task').map(({ auxiliary, code }) => [auxiliary, code]),
      [
        [true, 0],
        [undefined, 3],
      ],
    );
  });

  it('identify a changed state by its target, not by its value or title', async () => {
    const site = new Site();
    await site.run([
      { hosts: 'h1', tasks: [set('1', { notify: { name: 'h', script: sh`do h` } }), act('a')] },
      { hosts: 'h2', always: true, tasks: [set('2', { on: 'h1', title: 'other' }), set('2')] },
    ]);
    const [first, action, handler, delegated, own] = site.of('task').map(({ stateId }) => stateId);
    assert.deepEqual([action, handler, delegated], [undefined, '', first]);
    assert.notEqual(own, first);
  });
});

describe("a preflight gate learns whether the user's tasks precede it", () => {
  const contained = playSteps('contained', [() => () => []], { selfContained: true });
  const cases: readonly (readonly [string, Partial<Play>, Partial<Play>, boolean])[] = [
    ['self-contained roles', { roles: [contained] }, { roles: [contained] }, false],
    ['the later tasks of its own play', { roles: [contained] }, { tasks: [act('a')] }, false],
    ['the tasks of an earlier play', { tasks: [act('a')] }, {}, true],
    ['preTasks', { roles: [contained] }, { preTasks: [act('a')] }, true],
    ['an ordinary role', { roles: [role('r', () => () => [])()] }, {}, true],
  ];
  for (const [title, earlier, own, expected] of cases)
    it(`${expected ? 'counts' : 'ignores'} ${title}`, async () => {
      const seen: unknown[] = [];
      const check = ({ followsOwnTasks }: GateContext) => {
        seen.push(followsOwnTasks?.());
        return [];
      };
      await new Site().run([earlier, { ...own, gates: [{ name: 'g', at: ['preflight'], check }] }]);
      assert.deepEqual(seen, [expected]);
    });
});
