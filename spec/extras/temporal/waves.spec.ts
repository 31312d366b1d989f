import assert from 'node:assert/strict';
import { setImmediate as turn } from 'node:timers/promises';
import type { PartResult } from '../../../lib/extras/temporal/protocol.ts';
import type * as Real from '../../../lib/extras/temporal/workflow/waves.ts';
import { Continued, loadWithFakes, reset, server } from './support/fake-workflow.ts';

const { Waves } = await loadWithFakes<typeof Real>(
  new URL('../../../lib/extras/temporal/workflow/waves.ts', import.meta.url),
);

function wavesFrom(progress: Partial<Real.Progress> = {}, forks = 1000): Real.Waves {
  const outline = {
    ticket: 't',
    hosts: [...'abcd'],
    queues: [],
    zones: [],
    plays: [],
    forks,
    isCheck: false,
  };
  return new Waves({ request: { playbook: 'p', inventory: [] } }, { outline, ...progress });
}

/** A job for each word, with a host for each letter. */
const jobs = (words: string, queue = 'q'): Real.Job[] =>
  words
    .split(' ')
    .map((word) => ({ queue, hosts: [...word], work: { kind: 'steps', play: 0, hosts: [...word] } }));
const started = () =>
  server.started.map(({ part: { work } }) => ('hosts' in work ? work.hosts.join('') : '')).join(' ');
const warning = (text: string) => ({ type: 'warning', text }) as const;

/** Ends the n-th part, and lets the workflow react. */
async function end(nth: number, result: Partial<PartResult> | Error = {}): Promise<void> {
  const part = server.started[nth];
  assert.ok(part, `part ${nth} has not started`);
  if (result instanceof Error) part.fail(result);
  else part.end(result);
  await turn();
}

/** Runs a wave, and ends its parts in order. @returns its result or its error */
async function ended(
  waves: Real.Waves,
  all: readonly Real.Job[],
  results: readonly (Partial<PartResult> | Error)[],
  mayFail?: number,
) {
  const first = server.started.length;
  const wave = waves.run('play', all, mayFail).catch((thrown: Error) => thrown);
  for (const [at, result] of results.entries()) await end(first + at, result);
  const result = await Promise.race([wave, turn()]);
  assert.ok(result, 'the wave has not ended');
  return result;
}

describe('the waves of a workflow @ci', () => {
  const FINE = { failed: [], unfinished: [] };
  const UNSET = { hasReached: false, tie: undefined, isOver: undefined };
  beforeEach(reset);

  it('keep the highest exit code and the first mistake', async () => {
    const waves = wavesFrom();
    assert.equal(waves.exitCode, 0);
    await ended(waves, jobs('a b c'), [{ exitCode: 2 }, { exitCode: 4, mistake: 'one' }, { mistake: 'two' }]);
    await ended(waves, jobs('a'), [{}]);
    assert.deepEqual([waves.exitCode, waves.mistake], [4, 'one']);
  });

  const RESULTS: readonly (readonly [string, readonly Partial<PartResult>[], Partial<Real.WaveResult>])[] = [
    [
      'failed hosts',
      [{ failed: ['a'] }, { failed: ['c'], unreached: ['c'] }],
      { failed: ['a', 'c'], hasReached: true },
    ],
    [
      'a lost host among unreachable ones',
      [{ failed: ['a', 'b'], unreached: ['a'] }, {}],
      { failed: ['a', 'b'], hasReached: true },
    ],
    [
      'unreachable hosts',
      [{ failed: ['a'], unreached: ['a'], unfinished: ['b'] }, {}],
      { failed: ['a'], unfinished: ['b'] },
    ],
    ['unfinished hosts', [{ unfinished: ['a'] }, { unfinished: ['c'] }], { unfinished: ['a', 'c'] }],
    ['the first tie', [{ tie: 'one' }, { tie: 'two' }], { tie: 'one' }],
    ['the end of the run', [{ isOver: true }, {}], { isOver: true }],
  ];
  for (const [what, results, expected] of RESULTS)
    it(`report ${what}, and only for that wave`, async () => {
      const waves = wavesFrom();
      assert.deepEqual(await ended(waves, jobs('ab c'), results), { ...FINE, ...UNSET, ...expected });
      assert.deepEqual(await ended(waves, jobs('d'), [{}]), FINE);
    });

  it('give each part its number, the drift of its hosts, and the events since the last one', async () => {
    const waves = wavesFrom();
    await ended(waves, jobs('ac'), [{ drifted: ['a', 'c'] }]);
    waves.emit(warning('w'));
    const work = { kind: 'span', play: 0, end: 1, removed: [], reached: [], isOver: false } as const;
    await ended(waves, [...jobs('ab'), { queue: 'dmz', hosts: ['b'], work }], [{}, {}]);
    assert.deepEqual(
      server.started.map(({ queue, part }) => [queue, part.number, part.drifted, part.share, part.events]),
      [
        ['q', 1, [], 1, []],
        ['q', 2, ['a'], 2, [warning('w')]],
        ['dmz', 3, ['a', 'c'], 2, []],
      ],
    );
    assert.equal(server.started[2]?.summary, 'play: 2 of 2');
  });

  it('start the other slices after the slice with once', async () => {
    const wave = wavesFrom().run(
      'play',
      jobs('a b c').map((job, at) => ({ ...job, isFirst: at === 0 })),
    );
    assert.equal(started(), 'a');
    await end(0);
    assert.equal(started(), 'a b c');
    for (const at of [1, 2]) await end(at);
    assert.deepEqual(await wave, FINE);
  });

  it('start at most 50 parts of each queue', async () => {
    const wave = wavesFrom({}, 1).run('play', [...jobs(`${'a '.repeat(119)}a`), ...jobs('b', 'dmz')]);
    assert.deepEqual([server.started.length, server.started[0]?.part.share], [51, 100]);
    for (let at = 0; at < 121; at += 1) await end(at);
    assert.deepEqual(await wave, FINE);
  });

  it('start no more hosts than a local run could lose, and none after too many failures', async () => {
    const wave = wavesFrom({}, 2).run('play', jobs('ab c d e f g'), 1);
    assert.equal(started(), 'ab c');
    await end(1, { failed: ['c'] });
    assert.equal(started(), 'ab c');
    await end(0);
    assert.equal(started(), 'ab c d e');
    await end(2, { failed: ['d'], unfinished: ['x'] });
    await end(3);
    assert.deepEqual(
      server.started.map(({ part: { work } }) => 'mayFail' in work && work.mayFail),
      [1, 1, 0, 0],
    );
    assert.deepEqual(await wave, {
      ...UNSET,
      hasReached: true,
      failed: ['c', 'd'],
      unfinished: ['x', 'f', 'g'],
    });
  });

  it('start nothing after an error, and throw it when the other parts have ended', async () => {
    const broken = new Error('broken');
    assert.equal(await ended(wavesFrom({}, 2), jobs('a b c'), [broken, new Error('later')], 0), broken);
    assert.equal(started(), 'a b');
  });

  it('start nothing after a cancellation', async () => {
    const wave = ended(wavesFrom({}, 1), jobs('a b'), [{}], 0);
    server.isCancelled = true;
    assert.deepEqual([await wave, started()], [new Error('cancelled'), 'a']);
  });

  describe('with a full history', () => {
    it('continue in a new one with all that they know, and repeat no part and no event', async () => {
      const first = wavesFrom({}, 2);
      const tags = { known: ['web'], hasSeenTasks: true };
      const failure = await ended(first, jobs('cd'), [
        { failed: ['d'], unreached: ['d'], exitCode: 4, mistake: 'm', tags },
      ]);
      const wave = ended(
        first,
        jobs('a b c'),
        [{ drifted: ['a'] }, { unreached: ['b'], unfinished: ['b'] }],
        0,
      );
      server.isFull = true;
      first.emit(warning('kept'));
      const continued = await wave;
      assert.ok(continued instanceof Continued);

      reset();
      server.isFull = true;
      const next = wavesFrom(structuredClone(continued.progress));
      assert.deepEqual(
        [
          next.exitCode,
          next.mistake,
          next.tags.known,
          next.tags.hasSeenTasks,
          [...next.reached],
          [...next.drifted],
        ],
        [4, 'm', ['web'], true, ['a', 'c'], ['a']],
      );
      assert.deepEqual(await ended(next, jobs('cd'), []), failure);
      next.emit(warning('repeated'));
      assert.deepEqual(await ended(next, jobs('a b c'), [{}], 0), { ...FINE, ...UNSET, unfinished: ['b'] });
      next.emit(warning('new'));
      server.isFull = false;
      await ended(next, jobs('d'), [{}]);
      assert.equal(started(), 'c d');
      assert.deepEqual(
        server.started.map(({ part }) => [part.number, part.events]),
        [
          [4, [warning('kept')]],
          [5, [warning('new')]],
        ],
      );
    });

    it('throw the error of a running part instead', async () => {
      const wave = ended(wavesFrom({}, 2), jobs('a b c'), [{}, new Error('broken')], 0);
      server.isFull = true;
      assert.deepEqual(await wave, new Error('broken'));
    });

    it('end a wave whose parts have all started', async () => {
      const wave = ended(wavesFrom(), jobs('a b'), [{}, {}]);
      server.isFull = true;
      assert.deepEqual(await wave, FINE);
    });
  });
});
