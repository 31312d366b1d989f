import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseInventory } from '../../../lib/inventory/load.ts';
import { run } from '../../../lib/job/run.ts';
import { defineHandoff } from '../../../lib/model/flow/handoff.ts';
import { parallel } from '../../../lib/model/flow/parallel.ts';
import type { Play } from '../../../lib/model/play.ts';
import { action as shellAction } from '../../../lib/tasks/commands/action.ts';
import { sh } from '../../../lib/util/sh.ts';
import { othersFirst } from '../../support/latch.ts';
import { role, Site } from '../site.ts';
import { action, thing } from '../things.ts';

const play = (name: string, more: Partial<Play> = {}): Play => ({
  name,
  hosts: 'h1',
  tasks: [action({ name })],
  ...more,
});

/** A site that logs the begin and the end of each apply; `slow` ones take longer. */
function logged(slow: readonly string[] = [], broken: readonly string[] = []) {
  const log: string[] = [];
  const site = new Site(async (host, { id, code }) => {
    if (id !== 'apply') return undefined;
    const what = `${host} ${code.split(' ').at(-1)}`;
    log.push(`${what} begins`);
    await othersFirst(slow.some((word) => what.includes(word)) ? 5 : 1);
    log.push(`${what} ends`);
    return broken.some((word) => what.includes(word)) ? { code: 1 } : undefined;
  });
  return { site, log };
}

describe('parallel', () => {
  it('runs plays side by side, also on the same host, and then the next play', async () => {
    const { site, log } = logged(['a']);
    const { exitCode } = await site.run([...parallel(play('a'), play('b')), play('c')]);
    assert.equal(exitCode, 0);
    assert.deepEqual(log, [
      'h1 a begins',
      'h1 b begins',
      'h1 b ends',
      'h1 a ends',
      'h1 c begins',
      'h1 c ends',
    ]);
  });

  it('runs the plays of a branch one after the other, and can contain further branches', async () => {
    const { site, log } = logged(['a', 'd']);
    await site.run([...parallel(play('a'), [play('b'), ...parallel(play('c'), play('d')), play('e')])]);
    const ends = log.filter((line) => line.endsWith('ends')).map((line) => line.split(' ')[1]);
    assert.deepEqual(ends, ['b', 'c', 'a', 'd', 'e']);
  });

  it('opens no further shell and makes no further round trip if nothing changes', async () => {
    const settled = thing({ name: 'x', value: 'old' });
    const plays = ['a', 'b'].map((name) => play(name, { tasks: [settled] }));
    const cost = async (all: readonly Play[]) => {
      const site = new Site();
      const { hosts } = await site.run(all);
      return { trips: hosts.h1?.roundTrips, commands: site.host('h1').commands.length };
    };
    assert.deepEqual(await cost(parallel(...plays)), await cost(plays));
  });

  it('reads a task again after another branch has changed its host', async () => {
    const site = new Site(async (_, { id, code }) => {
      if (id === 'apply' && code.includes('slow')) await othersFirst();
      return undefined;
    });
    const x = thing({ name: 'x', value: 'new' });
    const slowFirst = [action({ name: 'slow' }), x];
    const { tasks } = await site.run(parallel(play('a', { tasks: slowFirst }), play('b', { tasks: [x] })));
    assert.deepEqual(
      tasks.map(({ play, task, status }) => `${play} ${task} ${status}`),
      ['b x changed', 'a slow changed', 'a x ok'],
    );
  });

  it('continues with a host in the other branches after it failed in one, but not in later plays', async () => {
    const { site } = logged(['b'], ['a']);
    const both = { hosts: 'h1,h2' };
    const { exitCode } = await site.run([
      ...parallel(play('a', { allow: ['failed-play'] }), [play('b', both), play('c', both)]),
      play('d', both),
    ]);
    assert.equal(exitCode, 2);
    assert.deepEqual(site.host('h1').done, ['b', 'c']);
    assert.deepEqual(site.host('h2').done, ['b', 'c', 'd']);
  });

  it('lets running plays end after a fatal failure, and starts no further one except with always', async () => {
    const { site } = logged(['b'], ['a']);
    const { exitCode } = await site.run([
      ...parallel(play('a', { anyErrorsFatal: true }), [
        play('b', { hosts: 'h2' }),
        play('c', { hosts: 'h2' }),
      ]),
      play('d', { hosts: 'h2' }),
      play('e', { hosts: 'h2', always: true }),
    ]);
    assert.equal(exitCode, 2);
    assert.deepEqual(site.host('h2').done, ['b', 'e']);
    assert.deepEqual(
      site.of('warning').map(({ text }) => text),
      ['the run stops after play "a"; plays not started: c, d'],
    );
  });

  it('obeys --forks in all branches together', async () => {
    const { site, log } = logged();
    await site.run(parallel(play('a'), play('b', { hosts: 'h2' })), { forks: 1 });
    assert.deepEqual(
      log.map((line) => line.split(' ')[2]),
      ['begins', 'ends', 'begins', 'ends'],
    );
  });

  it('keeps the turns of tasks with oneAtATime in all branches together', async () => {
    const { site, log } = logged();
    const restart = (name: string, hosts: string) =>
      play(name, { hosts, tasks: [action({ name }, { oneAtATime: 'restart' })] });
    await site.run(parallel(restart('a', 'h1'), restart('b', 'h2')));
    assert.deepEqual(
      log.map((line) => line.split(' ')[2]),
      ['begins', 'ends', 'begins', 'ends'],
    );
  });

  it('hands on values to the plays after it', async () => {
    const found = defineHandoff<string>({ name: 'found', from: 'the search', scope: 'run' });
    const site = new Site();
    const search = role('search', ({ handOff }) => {
      handOff(found, 'f');
      return () => [];
    });
    const use = role('use', async ({ received }) => {
      const name = await received(found);
      return () => [action({ name })];
    });
    await site.run([
      ...parallel(play('a'), play('b', { roles: [search()] })),
      { hosts: 'h2', roles: [use()] },
    ]);
    assert.deepEqual(site.host('h2').done, ['f']);
  });

  it('has a shell for each branch on a real host', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'ts-play-parallel-'));
    // Each task ends only when the other one has begun.
    const meet = (own: string, other: string) =>
      play(own, {
        hosts: 'me',
        tasks: [
          shellAction(
            {
              title: own,
              run: sh`touch ${join(folder, own)}; until [ -e ${join(folder, other)} ]; do sleep 0.1; done`,
            },
            { timeLimit: 30 },
          ),
        ],
      });
    try {
      const { exitCode } = await run(
        { plays: parallel(meet('a', 'b'), meet('b', 'a')) },
        { inventory: parseInventory('all: {hosts: {me: {ansible_connection: local}}}', 'hosts.yml') },
      );
      assert.equal(exitCode, 0);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  it('stops all branches when the run is interrupted', async () => {
    const controller = new AbortController();
    const begun: string[] = [];
    const site = new Site((_, { id, code }) => {
      if (id !== 'apply') return undefined;
      if (begun.push(code.slice(-1)) === 2) setImmediate(() => controller.abort());
      return 'STALL';
    });
    const plays = [...parallel(play('a'), [play('b'), play('c')]), play('d')];
    const { exitCode, interrupted } = await site.run(plays, { signal: controller.signal });
    assert.equal(exitCode, 130);
    assert.deepEqual(begun, ['a', 'b']);
    assert.deepEqual(
      interrupted.map(({ task }) => task),
      ['a', 'b'],
    );
    assert.ok(site.host('h1').closed);
  });

  it('refuses two branches with plays of the same name', () => {
    assert.throws(() => parallel(play('a'), [play('b'), play('a')]), /have a play with the name "a"/);
  });
});
