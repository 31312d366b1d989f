import assert from 'node:assert/strict';
import { emptyResult, resultWarnings, unsharedResult } from '../../../lib/features/mistakes/results.ts';
import { action, command, flushHandlers, sh, type Task } from '../../../lib/index.ts';
import { isWithoutOutput, withResult } from '../../../lib/model/flow/with-result.ts';
import { watchedResult } from '../../../lib/run/schedule/continuations.ts';
import { Site } from '../site.ts';

describe('the warnings about follow-up tasks', () => {
  const task = (options = {}) => action({ title: 't', run: sh`:` }, options);
  const result = { changed: false, failed: false, stdout: '', stderr: '', code: 0 } as Parameters<
    typeof watchedResult
  >[0];

  it('name a user or a host that is not inherited', () => {
    for (const [source, next, expected, read = ''] of [
      [{ as: 'ann' }, {}, 'as'],
      [{ as: 'root' }, {}, ''],
      [{}, {}, ''],
      [{ as: 'ann' }, { as: 'bob' }, ''],
      [{ as: 'ann' }, { on: 'db' }, ''],
      [{ on: 'db' }, {}, 'on'],
      [{ on: 'db' }, { on: 'db' }, ''],
      [{ on: 'db' }, {}, '', 'stdout'],
      [{ on: 'db' }, {}, '', 'stderr'],
      [{ on: 'db' }, {}, '', 'data'],
    ] as const)
      assert.equal(
        resultWarnings(task(source), new Set([read]), [task(next)])
          .map((text) => /inherit (\w+)/.exec(text)?.[1])
          .join(),
        expected,
      );
  });

  it('ignore tasks that change nothing', () => {
    const tasks = [flushHandlers(), ...['requirement', 'handler'].map((type) => ({ ...task(), type }))];
    assert.deepEqual(resultWarnings(task({ as: 'ann' }), new Set(), tasks), []);
    assert.equal(unsharedResult(task({ once: true }), [...tasks, task({ once: true })]), undefined);
  });

  it('name the empty output of a skipped command, unless the function has checked for a change', () => {
    const guarded = command({ run: sh`:`, creates: '/f' });
    assert.deepEqual(
      [{}, { changed: true }, { failed: true }, { stdout: 'x' }].map((more) =>
        isWithoutOutput(guarded, { ...result, ...more }),
      ),
      [true, false, false, false],
    );
    for (const other of [{ always: true }, { type: 'file' }])
      assert.ok(!isWithoutOutput({ ...guarded, ...other }, result));
    const reads = new Set<string>();
    const watched = watchedResult(result, reads);
    const warns = (['code', 'stdout', 'changed'] as const).map((name) => {
      assert.equal(watched[name], result[name]);
      return emptyResult(guarded, reads, [task()]) !== undefined;
    });
    assert.deepEqual(warns, [false, true, false]);
    assert.equal(Object.assign(watched, { stdout: 'edited' }).stdout, 'edited');
  });

  it('appear in a run, depending on what the function reads', async () => {
    const codes = async (source: Task, name: 'stdout' | 'code') => {
      const site = new Site((_, { code }) => (code.includes('/made') ? 'asked' : undefined));
      const { exitCode } = await site.run([
        {
          hosts: 'h1',
          tasks: withResult(source, (found) => [
            action({ title: 'next', run: sh`echo ${String(found[name])}` }),
          ]),
        },
      ]);
      return [exitCode, ...site.of('warning').map(({ code }) => code)].join();
    };
    assert.equal(await codes(task({ on: 'h9' }), 'code'), '0,task-result');
    assert.equal(await codes(task({ on: 'h9' }), 'stdout'), '0');
    assert.equal(await codes(task({ once: true }), 'code'), '0');
    assert.equal(await codes(command({ run: sh`:`, creates: '/made' }), 'stdout'), '2');
  });
});
