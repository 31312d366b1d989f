import assert from 'node:assert/strict';
import { block, type Play, type RunOptions, action as script, sh, type Task } from '../../../lib/index.ts';
import { Site } from '../site.ts';
import { action, thing } from '../things.ts';

describe('the event of a task', () => {
  const write = (name: string, value = 'new', options = {}) => thing({ name, value }, options);
  async function events(
    tasks: readonly Task[],
    options: Partial<RunOptions> = {},
    later: Partial<Play>[] = [],
  ) {
    const site = new Site();
    await site.run([{ hosts: 'h1', tasks }, ...later], options);
    return site.of('task');
  }
  const having = (key: string, all: readonly { readonly task: string }[]) =>
    all.flatMap((event) => (key in event ? event.task : []));

  it('has only the fields that apply', async () => {
    for (const options of [{}, { check: true }, { check: true, diff: true }]) {
      const [event] = await events([write('a', 'old')], options);
      assert.deepEqual(
        Object.keys(event ?? {})
          .sort()
          .join(' '),
        'changes durationMs host id play role status task type',
      );
    }
  });

  it('marks tasks with once, and the changes of a handler with tasks', async () => {
    const notify = { name: 'restart', tasks: [write('same', 'old'), action({ name: 'drain' })] };
    const all = await events([write('a', 'new', { notify }), write('b', 'new', { once: true })]);
    assert.deepEqual([having('once', all), having('inHandler', all).sort()], [['b'], ['drain', 'restart']]);
  });

  describe('has a preview of its script', () => {
    const run = (title: string, options = {}) => script({ title, run: sh`do ${title}` }, options);
    const tasks = [
      write('same', 'old'),
      ...block({ tasks: [run('main')], rescue: [run('rescue')] }),
      run('other', { tags: ['other'] }),
    ];
    const REVIEW = { check: true, diff: true, skipTags: ['other'] };
    const previews = async (options: Partial<RunOptions>) =>
      having('preview', await events(tasks, { ...REVIEW, ...options }));

    it('if it is selected and may run', async () => {
      assert.deepEqual(await previews({}), ['main', 'rescue']);
    });

    it('as the option says, and only in a dry run with diffs', async () => {
      assert.deepEqual(await previews({ diffScripts: true }), ['main', 'rescue']);
      for (const options of [{ diffScripts: false }, { diff: false }, { check: false }])
        assert.deepEqual(await previews(options), []);
    });
  });

  it('identifies a changed state only if a play with always may revert it', async () => {
    const notify = { name: 'restart', script: sh`do restart` };
    const tasks = [
      write('a', 'new', { notify }),
      write('b'),
      write('a', 'new', { on: 'h2' }),
      write('c', 'old'),
      action({ name: 'x' }),
    ];
    assert.deepEqual(having('stateId', await events(tasks)), []);
    const revert = { hosts: 'h1', always: true, tasks: [write('a', 'old', { title: 'revert' })] };
    const all = await events(tasks, {}, [revert]);
    const ids = new Map(all.map(({ task, stateId }) => [task, stateId]));
    assert.equal(ids.get('revert'), ids.get('a'));
    assert.equal(new Set(['a', 'b', 'a (on h2)'].map((title) => ids.get(title))).size, 3);
    assert.deepEqual([ids.get('a')?.length, ids.get('c'), ids.get('x')], [12, undefined, undefined]);
  });
});
