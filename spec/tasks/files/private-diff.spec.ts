import assert from 'node:assert/strict';
import { file, line, type Task, tree } from '../../../lib/index.ts';
import { eachWorld } from '../../undo/world.ts';

describe('the diff of an existing file', () => {
  const world = eachWorld();
  const path = () => world().at('target/conf');
  const tasks = {
    file: () => file({ path: path(), content: 'new\n' }),
    line: () => line({ path: path(), match: '^o', line: 'new' }),
    tree: () => tree({ source: world().at('source'), path: world().at('target') }),
  };

  async function changedLines(mode: string, task: () => Task): Promise<readonly string[]> {
    world().sh(
      `mkdir source target; echo new >source/conf; echo old >target/conf; chmod ${mode} target/conf`,
    );
    const { events } = await world().change([task()], { diff: true, check: true });
    return events.flatMap((event) => (event.type === 'task' && event.diff?.split('\n').slice(3)) || []);
  }

  for (const [name, task] of Object.entries(tasks)) {
    it(`hides the lines that ${name} removes from a private file`, async () => {
      assert.deepEqual(await changedLines('640', task), ['-***', '+new']);
    });

    it(`shows the lines that ${name} removes from a world-readable file`, async () => {
      assert.deepEqual(await changedLines('644', task), ['-old', '+new']);
    });
  }

  it('shows the lines of a private file that the task filters itself', async () => {
    const task = () => file({ path: path(), content: 'new\n', shown: (text) => text });
    assert.deepEqual(await changedLines('600', task), ['-old', '+new']);
  });
});
