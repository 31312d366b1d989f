import assert from 'node:assert/strict';
import { file, type RunOptions, withResult } from '../../../lib/index.ts';
import { World } from '../../features/undo/world.ts';

describe('withResult in a run with tags', () => {
  let world: World;
  beforeEach(() => {
    world = new World();
  });
  afterEach(() => world.remove());

  async function warnings(options: Partial<RunOptions>): Promise<readonly string[]> {
    const write = (title: string, ...tags: string[]) =>
      file({ path: world.at(title), content: '', mode: '0644' }, { title, tags });
    const tasks = [
      write('other', 'config'),
      ...withResult(write('first', 'install'), () => [write('a', 'config')]),
      ...withResult(write('second', 'install', 'slow'), () => [write('b', 'config')]),
    ];
    const { events } = await world.change(tasks, options);
    return events.flatMap((event) => (event.type === 'warning' ? `${event.code}: ${event.text}` : []));
  }

  it('warns once about all tasks that --tags has left out, and succeeds', async () => {
    const [text = '', ...more] = await warnings({ tags: ['config'] });
    assert.match(text, /^unseen-follow-up: --tags has left out "first", "second" with/);
    assert.deepEqual(more, []);
  });

  it('does not name a task that --skip-tags excludes with its follow-up tasks', async () => {
    assert.match((await warnings({ tags: ['config'], skipTags: ['slow'] })).join(), /left out "first" with/);
  });

  it('is silent if the tags select the tasks, or only skip some', async () => {
    for (const options of [
      { tags: ['install'] },
      { skipTags: ['install'] },
      { tags: ['untagged', 'install'] },
    ])
      assert.deepEqual(await warnings(options), []);
  });
});
