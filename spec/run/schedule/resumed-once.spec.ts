import assert from 'node:assert/strict';
import { Progress } from '../../../lib/journal/progress.ts';
import type { Play } from '../../../lib/model/play.ts';
import { Site } from '../site.ts';
import { action } from '../things.ts';

describe('a resumed task with once', () => {
  /** Runs the plays while a task fails on h1 or h2, as a continuation of an earlier run. */
  async function attempt(
    failing: readonly string[],
    earlier?: Site,
    more: Partial<Play> = {},
  ): Promise<Site> {
    const progress = new Progress();
    for (const event of earlier?.events ?? []) progress.take(event);
    const site = new Site((_, { code }) =>
      failing.some((name) => code.includes(`do ${name}`)) ? { code: 1 } : undefined,
    );
    const plays: Partial<Play>[] = [
      { name: 'prepare', hosts: 'h1,h2', tasks: ({ name }) => [action({ name: `prepare-${name}` })] },
      {
        name: 'deploy',
        hosts: 'h1,h2',
        tasks: [action({ name: 'migrate' }, { once: true }), action({ name: 'deploy' })],
        ...more,
      },
    ];
    await site.run(plays, { finished: (...role) => progress.finished(...role) });
    return site;
  }

  it('is not repeated by a new first host, also after a second failure', async () => {
    const first = await attempt(['prepare-h1']);
    assert.deepEqual([...first.host('h2').done], ['prepare-h2', 'migrate', 'deploy']);
    const second = await attempt(['deploy'], first);
    assert.deepEqual([...second.host('h1').done], ['prepare-h1']);
    const third = await attempt([], second);
    assert.deepEqual([...third.host('h1').done], ['deploy']);
    assert.deepEqual(
      third.of('recap').map(({ exitCode }) => exitCode),
      [0],
    );
  });

  it('is repeated if it has failed', async () => {
    const resumed = await attempt([], await attempt(['migrate']));
    assert.deepEqual([...resumed.host('h1').done], ['migrate', 'deploy']);
  });

  it("is repeated after the play's undo tasks", async () => {
    const failed = await attempt(['test-h2'], undefined, {
      tasks: ({ name }) => [action({ name: 'migrate' }, { once: true }), action({ name: `test-${name}` })],
      maxFailed: 0,
      undo: () => [action({ name: 'revert' })],
    });
    assert.ok([...failed.host('h1').done].includes('revert'));
    assert.deepEqual([...(await attempt([], failed)).host('h1').done], ['migrate', 'deploy']);
  });
});
