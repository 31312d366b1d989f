import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseInventory } from '../../../lib/inventory/load.ts';
import { run } from '../../../lib/job/run.ts';
import { block } from '../../../lib/model/flow/block.ts';
import type { Handler, Task } from '../../../lib/model/task.ts';
import { action as shellAction } from '../../../lib/tasks/commands/action.ts';
import { flushHandlers } from '../../../lib/tasks/commands/flush-handlers.ts';
import { sh } from '../../../lib/util/sh.ts';
import { Site } from '../site.ts';
import { action, convergeOn, ThingHost, thing } from '../things.ts';

const a = action({ name: 'a' });
const b = action({ name: 'b' });
const broken = action({ name: 'broken' });
const fix = action({ name: 'fix' });
const tidy = action({ name: 'tidy' });

/** Applies whose script contains `broken` fail. */
const host = (values = {}) =>
  new ThingHost(values, ({ id, code }) =>
    id === 'apply' && code.includes('broken') ? { code: 1, stderr: 'no' } : undefined,
  );
const summaryOf = async (tasks: readonly Task[], setup = {}) =>
  (await convergeOn(host(), tasks, setup)).summary;

describe('a block', () => {
  it('skips its rescue tasks if nothing fails, and runs the tasks after it', async () => {
    const tasks = [...block({ tasks: [a], rescue: [fix], always: [tidy] }), b];
    const { ok, summary, results } = await convergeOn(host(), tasks);
    assert.equal(ok, true);
    assert.deepEqual(summary, ['a changed', 'fix skipped', 'tidy changed', 'b changed']);
    assert.equal(results[1]?.reason, 'no task of its block failed');
  });

  it('continues after a failure that was rescued', async () => {
    const { ok, summary, results } = await convergeOn(host(), [
      ...block({ tasks: [a, broken, b], rescue: [fix], always: [tidy] }),
      b,
    ]);
    assert.equal(ok, true);
    assert.deepEqual(summary, [
      'a changed',
      'broken rescued',
      'b skipped',
      'fix changed',
      'tidy changed',
      'b changed',
    ]);
    assert.equal(results[1]?.error?.why, 'no');
  });

  it('fails after its last tasks if nothing rescues it', async () => {
    const { ok, summary } = await convergeOn(host(), [...block({ tasks: [broken], always: [tidy] }), b]);
    assert.equal(ok, false);
    assert.deepEqual(summary, ['broken failed', 'tidy changed', 'b skipped']);
  });

  it('fails if its rescue or its last task fails', async () => {
    const again = block({ tasks: [broken], rescue: [broken, fix], always: [tidy] });
    assert.deepEqual(await summaryOf([...again, b]), [
      'broken rescued',
      'broken failed',
      'fix skipped',
      'tidy changed',
      'b skipped',
    ]);
    const last = block({ tasks: [a], always: [broken] });
    assert.deepEqual(await summaryOf([...last, b]), ['a changed', 'broken failed', 'b skipped']);
  });

  it('can contain blocks: a failure leaves the inner one, and the outer one rescues it', async () => {
    const inner = block({ tasks: [broken], always: [tidy] });
    assert.deepEqual(await summaryOf([...block({ tasks: [...inner, a], rescue: [fix] }), b]), [
      'broken rescued',
      'tidy changed',
      'a skipped',
      'fix changed',
      'b changed',
    ]);
  });

  it('is probed with all other tasks in one round trip, without its rescue tasks', async () => {
    const value = (name: string) => thing({ name, value: 'new' });
    const settled = host({ x: 'new', y: 'new', z: 'new' });
    const tasks = [...block({ tasks: [value('x')], rescue: [value('r')], always: [value('y')] }), value('z')];
    await convergeOn(settled, tasks);
    assert.deepEqual(
      settled.batches.map((_, index) => settled.sent(index)),
      [['0:get x', '1:get y', '2:get z']],
    );
  });

  it('does not rescue with tasks that the tags exclude', async () => {
    const tasks = [...block({ tasks: [broken], rescue: [fix] }), b];
    const selected = ({ title }: Task) => title !== 'fix';
    assert.deepEqual(await summaryOf(tasks, { selected }), ['broken failed', 'fix skipped', 'b skipped']);
  });

  it('rescues from a handler that fails in it, and runs the handler again', async () => {
    const restart: Handler = { name: 'restart', script: sh`do restart` };
    const conf = (value: string) => thing({ name: 'conf', value }, { notify: restart });
    const web = new ThingHost({ conf: 'good' }, ({ code }, { values }) =>
      code.includes('do restart') && values.get('conf') === 'bad' ? { code: 1 } : undefined,
    );
    const tasks = block({ tasks: [conf('bad'), flushHandlers()], rescue: [conf('good')] });
    const { ok, summary } = await convergeOn(web, tasks);
    assert.equal(ok, true);
    assert.deepEqual(summary, [
      'conf changed',
      'restart rescued',
      'flush handlers skipped',
      'conf changed',
      'restart changed',
    ]);
    assert.deepEqual(web.done, ['restart']);
    assert.equal(web.pending.size, 0);
  });
});

describe('a block in a run', () => {
  const conf = (value: string) => thing({ name: 'conf', value });
  const plays = [{ tasks: block({ tasks: [conf('new'), broken], rescue: [conf('old')] }) }];

  it('can restore what was there before, and the run succeeds', async () => {
    const site = new Site((_, { id, code }) =>
      id === 'apply' && code.includes('broken') ? { code: 1 } : undefined,
    );
    const { exitCode, hosts } = await site.run(plays);
    assert.equal(exitCode, 0);
    assert.equal(site.host('h1').values.get('conf'), 'old');
    const { changed, rescued, failed } = hosts.h1 ?? {};
    assert.deepEqual({ changed, rescued, failed }, { changed: 2, rescued: 1, failed: 0 });
  });

  it('runs tasks on other hosts after the connection was lost; the host stays unreachable', async () => {
    const site = new Site((name, { id, code }) =>
      name === 'h1' && id === 'apply' && code.includes('do a') ? 'LOSE' : undefined,
    );
    const elsewhere = action({ name: 'drain' }, { on: 'h9' });
    const { exitCode, tasks, hosts } = await site.run([
      { hosts: 'h1', tasks: [...block({ tasks: [a, b], rescue: [fix, elsewhere], always: [tidy] }), b] },
    ]);
    assert.equal(exitCode, 4);
    assert.deepEqual(
      tasks.map(({ task, status }) => `${task} ${status}`),
      ['drain (on h9) changed'],
    );
    assert.deepEqual(site.host('h9').done, ['drain']);
    assert.equal(hosts.h1?.unreachable, 1);
  });

  it('works in a real shell', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'ts-play-blocks-'));
    const log = join(folder, 'log');
    const write = (word: string, code = 0) =>
      shellAction({ title: word, run: sh`echo ${word} >>${log}; exit ${String(code)}` });
    try {
      const tasks = block({ tasks: [write('new', 3)], rescue: [write('old')], always: [write('end')] });
      const { exitCode } = await run(
        { plays: [{ name: 'p', hosts: 'me', tasks }] },
        { inventory: parseInventory('all: {hosts: {me: {ansible_connection: local}}}', 'hosts.yml') },
      );
      assert.equal(exitCode, 0);
      assert.equal(readFileSync(log, 'utf8'), 'new\nold\nend\n');
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
