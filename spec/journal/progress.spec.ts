import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { Progress } from '../../lib/journal/progress.ts';
import { parallel } from '../../lib/model/flow/parallel.ts';
import type { Play } from '../../lib/model/play.ts';
import type { RunOptions } from '../../lib/run/options.ts';
import { role, Site } from '../run/site.ts';
import { action } from '../run/things.ts';

const roleOf = (name: string) => role(name, () => () => [action({ name })])();

/** Runs plays in which an action fails on a host, and then again without what was finished. */
async function twice(
  plays: readonly Partial<Play>[],
  failing: readonly [string, string],
  options?: RunOptions,
) {
  const [badHost, badTask] = failing;
  const first = new Site((host, { code }) =>
    host === badHost && code.includes(`do ${badTask}`) ? { code: 1 } : undefined,
  );
  await first.run(plays, options);
  const progress = new Progress();
  for (const event of first.events) progress.take(event);
  const second = new Site();
  const { exitCode } = await second.run(plays, {
    ...options,
    finished: (play, host, name) => progress.finished(play, host, name),
  });
  assert.equal(exitCode, 0);
  return {
    unfinished: progress.unfinishedHosts,
    done: ['h1', 'h2', 'h3'].map((name) => second.host(name).done.join(' ')),
  };
}

describe('the progress of a run', () => {
  it('has the roles that ended well, so that only the others run again', async () => {
    const plays = [{ roles: [roleOf('a'), roleOf('b')] }, { tasks: [action({ name: 'c' })] }];
    assert.deepEqual(await twice(plays, ['h2', 'b']), { unfinished: ['h2'], done: ['', 'b c', ''] });
  });

  it('counts the uses of a role that a play has several times', async () => {
    const again = [{ roles: [roleOf('a'), roleOf('b'), roleOf('a')] }];
    assert.deepEqual((await twice(again, ['h2', 'b'])).done, ['', 'b a', '']);
  });

  it('does not contain the hosts of batches that did not start', async () => {
    const plays = [{ serial: 1, tasks: [action({ name: 'a' })] }];
    assert.deepEqual(await twice(plays, ['h2', 'a']), { unfinished: ['h2', 'h3'], done: ['', 'a', 'a'] });
  });

  it('names the hosts that maxFailed stopped between two roles', async () => {
    const plays = [{ maxFailed: 0, roles: [roleOf('a'), roleOf('b')] }];
    assert.deepEqual(await twice(plays, ['h2', 'a']), {
      unfinished: ['h1', 'h2', 'h3'],
      done: ['b', 'a b', 'b'],
    });
  });

  it('has a role that ended well after its host had failed in another branch', async () => {
    const late = role('b', () => sleep(100, () => [action({ name: 'b' })]))();
    const plays = parallel(
      { name: 'a', hosts: 'all', roles: [roleOf('a')] },
      { name: 'b', hosts: 'all', roles: [late] },
    );
    assert.deepEqual((await twice(plays, ['h2', 'a'])).done, ['', 'a', '']);
  });

  it('does not contain what was undone', async () => {
    const plays = [{ serial: 2, roles: [roleOf('a'), roleOf('b')], undo: [action({ name: 'u' })] }];
    assert.deepEqual(await twice(plays, ['h2', 'b']), {
      unfinished: ['h1', 'h2', 'h3'],
      done: ['a b', 'a b', 'a b'],
    });
  });

  it('names all hosts of a play whose gate did not hold', async () => {
    const site = new Site();
    await site.run([{ gates: [{ name: 'g', check: () => ['no'] }], tasks: [action({ name: 'a' })] }]);
    const progress = new Progress();
    for (const event of site.events) progress.take(event);
    assert.deepEqual(progress.unfinishedHosts, ['h1', 'h2', 'h3']);
  });
});
