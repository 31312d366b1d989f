import assert from 'node:assert/strict';
import { check } from '../../../lib/tasks/commands/check.ts';
import { sh } from '../../../lib/util/sh.ts';
import { Site } from '../site.ts';
import { action, convergeOn, ThingHost, thing } from '../things.ts';

/** The applies of `broken` fail as often as this. */
const failing = (times: number) => {
  let count = 0;
  return new ThingHost({}, ({ id, code }) => {
    if (id !== 'apply' || !code.includes('broken')) return undefined;
    count += 1;
    return count <= times ? { code: 1, stderr: `failure ${count}` } : undefined;
  });
};

describe('ignoreFailure', () => {
  const tasks = [action({ name: 'broken' }, { ignoreFailure: true }), thing({ name: 'x', value: 'new' })];

  it('continues with the next task and keeps the error', async () => {
    const { ok, summary, results } = await convergeOn(failing(1), tasks);
    assert.equal(ok, true);
    assert.deepEqual(summary, ['broken ignored', 'x changed']);
    assert.equal(results[0]?.error?.why, 'failure 1');
  });

  it('runs the handlers of the task, because it may have changed a part', async () => {
    const notify = { name: 'restart', script: sh`do restart` };
    const task = thing({ name: 'broken', value: 'new' }, { ignoreFailure: true, notify });
    assert.deepEqual((await convergeOn(failing(1), [task])).summary, ['broken ignored', 'restart changed']);
  });

  it('leaves the run successful, and is counted apart, also in check mode', async () => {
    const isTrue = check(
      { that: 'x is new', probe: sh`get x`, holds: () => 'it is old' },
      { ignoreFailure: true },
    );
    for (const mode of [false, true]) {
      const { exitCode, hosts } = await new Site().run([{ tasks: [isTrue] }], { check: mode });
      assert.equal(exitCode, 0);
      assert.deepEqual([hosts.h1?.ignored, hosts.h1?.failed], [1, 0]);
    }
  });

  it('does not ignore a lost connection', async () => {
    const site = new Site((_, { id }) => (id === 'apply' ? 'LOSE' : undefined));
    assert.equal((await site.run([{ tasks }])).exitCode, 4);
  });
});

describe('retry', () => {
  const task = (attempts: number, delay?: number) =>
    thing(
      { name: 'broken', value: 'new' },
      { retry: { attempts, ...(delay === undefined ? {} : { delay }) } },
    );

  it('tries again until the task succeeds, and shows why', async () => {
    const started = performance.now();
    const { summary, warnings } = await convergeOn(failing(2), [task(3, 0.05)]);
    assert.deepEqual(summary, ['broken changed']);
    assert.deepEqual(warnings, [
      '"broken" failed: the change failed with exit code 1; attempt 2 of 3 begins in 0.05 s',
      '"broken" failed: the change failed with exit code 1; attempt 3 of 3 begins in 0.05 s',
    ]);
    assert(performance.now() - started >= 100);
  });

  it('fails after the last attempt, with its error', async () => {
    const { ok, results } = await convergeOn(failing(9), [task(2)]);
    assert.equal(ok, false);
    assert.equal(results[0]?.error?.why, 'failure 2');
  });

  it('reads a condition again', async () => {
    let probeSets = 0;
    const host = new ThingHost({}, ({ code }) => {
      if (code === 'get x') probeSets += 1;
      return code === 'get x' ? `${probeSets}\n` : undefined;
    });
    const condition = check(
      { that: 'x is 5', probe: sh`get x`, holds: ({ stdout }) => stdout === '5' || `x is ${stdout}` },
      { retry: { attempts: 9 } },
    );
    assert.deepEqual((await convergeOn(host, [condition])).summary, ['check that x is 5 ok']);
  });

  it('tries again until the output of the change is as wanted', async () => {
    let count = 0;
    const host = new ThingHost({}, ({ id }) => {
      if (id !== 'apply') return undefined;
      count += 1;
      return `${count} of 3\n`;
    });
    const until = ({ stdout }: { readonly stdout: string }) => stdout === '3 of 3' || `only ${stdout}`;
    const build = (attempts: number) => action({ name: 'build' }, { retry: { attempts, until } });
    assert.deepEqual((await convergeOn(host, [build(3)])).summary, ['build changed']);
    assert.equal(count, 3);
    count = 0;
    const { results } = await convergeOn(host, [build(2)]);
    assert.equal(results[0]?.error?.what, 'the condition of retry.until is false');
    assert.equal(results[0]?.error?.why, 'only 2 of 3');
  });

  it('tries once in check mode', async () => {
    const unread = thing({ name: 'x', value: 'new' }, { retry: { attempts: 3, delay: 60 } });
    const host = new ThingHost({}, ({ code }) => (code === 'get x' ? { code: 1 } : undefined));
    assert.deepEqual((await convergeOn(host, [unread], { check: true })).summary, ['x failed']);
  });

  it('ends its delay when the run is interrupted', async () => {
    const controller = new AbortController();
    const site = new Site((_, { id }) => (id === 'apply' ? { code: 1 } : undefined));
    const running = site.run([{ tasks: [task(2, 60)] }], {
      signal: controller.signal,
      onEvent: ({ type }) => void (type === 'warning' && controller.abort()),
    });
    assert.equal((await running).exitCode, 130);
  });

  it('refuses numbers that make no sense', () => {
    assert.throws(() => task(0), /retry\.attempts .* whole number above 0, not 0/);
    assert.throws(() => task(1, -1), /retry\.delay .* 0 or more, not -1/);
    const until = 'done' as never;
    assert.throws(
      () => action({ name: 'a' }, { retry: { attempts: 2, until } }),
      /retry\.until .* must be a function/,
    );
    assert.throws(() => action({ name: 'a' }, { timeLimit: 0 }), /timeLimit .* above 0, not 0/);
  });
});
