import assert from 'node:assert/strict';
import { featuresWith } from '../../../lib/features/index.ts';
import type { Gate, GateContext } from '../../../lib/model/flow/gate.ts';
import type { RunEvent } from '../../../lib/model/results/events.ts';
import { type BatchedPlay, BatchLoop, warnOfStop } from '../../../lib/run/schedule/batch-loop.ts';
import { checkGates } from '../../../lib/run/schedule/gates.ts';
import { PlayError } from '../../../lib/util/errors.ts';
import { inventory } from '../site.ts';

type Named = { readonly name: string };

/** Each host is a letter. */
interface Given {
  readonly play?: BatchedPlay<Named>['play'];
  readonly failing?: string;
  readonly unreachable?: string;
  readonly unfinished?: string;
  readonly removed?: string;
  /** The moment at which a gate does not hold. */
  readonly closed?: string;
}

/** Rolls over the batches `ab`, `c` and `d`. */
async function batchedPlay({
  play = {},
  failing = '',
  unreachable = '',
  unfinished = '',
  removed = '',
  closed,
}: Given) {
  const batches = ['ab', 'c', 'd'].map((word) => [...word].map((name) => ({ name })));
  const word = (hosts: readonly Named[]) => hosts.map(({ name }) => name).join('');
  const [log, events, gone]: [string[], RunEvent[], Set<string>] = [[], [], new Set(removed)];
  const maxFailed = play.maxFailed === undefined ? undefined : Number(play.maxFailed);
  const goesOn = await new BatchLoop<Named>(
    { name: 'p', hosts: batches.flat(), batches, maxFailed, play },
    {
      emit: (event) => void events.push(event),
      async gates(moment, next, waits = true) {
        log.push(`${moment}(${word(next)}${waits ? '' : 'once'})`);
        return moment !== closed;
      },
      async batch(hosts, { later, mayFail }) {
        log.push(`${later ? 'then ' : ''}${word(hosts)}${mayFail ?? ''}`);
        return {
          failed: [...word(hosts)].filter((name) => (failing + unreachable).includes(name)),
          unfinished: [...unfinished],
        };
      },
      undo: async (hosts) => void log.push(`undo(${word(hosts)})`),
      wasReached: (host) => !unreachable.includes(host),
    },
    gone,
  ).run(() => []);
  return { log: log.join(' '), goesOn, removed: [...gone].sort().join(''), events };
}

describe('the rules of batches', () => {
  const ALL = 'before(ab) ab between(c) then c between(d) then d';
  const FIRST = 'before(ab) ab undo(ab)';
  const fatal = { anyErrorsFatal: true };
  /** What is given, what happens, whether later plays start, and the hosts that they must not use. */
  const CASES: readonly (readonly [Given, string, boolean, string])[] = [
    [{ play: fatal }, `${ALL} after()`, true, ''],
    [{ removed: 'ab' }, 'before(c) c between(d) then d after()', true, 'ab'],
    [{ removed: 'abcd' }, '', true, 'abcd'],
    [{ removed: 'ab', play: { always: true } }, `${ALL} after()`, true, 'ab'],
    [{ closed: 'before' }, 'before(ab)', false, 'abcd'],
    [{ closed: 'between' }, 'before(ab) ab between(c)', false, 'cd'],
    [{ closed: 'after' }, `${ALL} after()`, false, ''],
    [{ failing: 'a' }, FIRST, true, 'acd'],
    [{ failing: 'a', play: { always: true } }, FIRST, true, 'acd'],
    [{ failing: 'c' }, 'before(ab) ab between(c) then c undo(c)', true, 'cd'],
    [{ failing: 'd' }, `${ALL} undo(d) after(once)`, true, 'd'],
    [{ failing: 'a', unreachable: 'b', play: fatal }, FIRST, false, 'abcd'],
    [{ unreachable: 'a', play: fatal }, FIRST, true, 'acd'],
    [{ failing: 'd', play: fatal }, `${ALL} undo(d) after(once)`, false, 'd'],
    [{ failing: 'a', play: { maxFailed: 0 } }, 'before(ab) ab0 undo(ab)', false, 'acd'],
    [
      { failing: 'ac', play: { maxFailed: 1 } },
      'before(ab) ab1 undo(ab) between(c) then c0 undo(c)',
      false,
      'acd',
    ],
    [
      { failing: 'a', unreachable: 'c', play: { maxFailed: 2, ...fatal, allow: ['change-after-failure'] } },
      'before(ab) ab2 undo(ab) between(c) then c1 undo(c) between(d) then d0 after(once)',
      false,
      'ac',
    ],
  ];
  for (const [given, ...expected] of CASES)
    it(`hold for ${JSON.stringify(given)}`, async () => {
      const { log, goesOn, removed } = await batchedPlay(given);
      assert.deepEqual([log, goesOn, removed], expected);
    });

  it('report the hosts of the play, and those that it has left', async () => {
    const end = { type: 'play-end', play: 'p' };
    const stop = (text: string) => ({
      type: 'warning',
      code: 'play-stopped',
      text: `play "p" stops: ${text}`,
    });
    assert.deepEqual((await batchedPlay({ removed: 'ab' })).events, [
      { type: 'play', play: 'p', hosts: ['c', 'd'] },
      end,
    ]);
    assert.deepEqual((await batchedPlay({ failing: 'ab', removed: 'cd' })).events.slice(1), [
      stop('a, b failed'),
      end,
    ]);
    assert.deepEqual(
      (await batchedPlay({ failing: 'a', unfinished: 'b', play: { maxFailed: 0 } })).events.slice(1),
      [
        stop('a failed, but maxFailed is 0; hosts not finished: b; hosts not changed: c, d'),
        { ...end, unfinished: ['b'], unstarted: ['c', 'd'] },
      ],
    );
  });

  it('warn only of plays that will not start', () => {
    const texts: string[] = [];
    const always = { name: 'last', play: { always: true } };
    for (const waiting of [[always], [{ name: 'q', play: {} }, always]])
      warnOfStop('p', waiting, (event) => void texts.push(event.type === 'warning' ? event.text : ''));
    assert.match(texts.join('|'), /^[^|]*not started: q$/);
  });
});

describe('the check of gates', () => {
  /** A second question ends the check, which could otherwise wait for ever. */
  function askedOnce({ check = () => ['no'], ...rest }: Partial<Gate>): Gate {
    const checks = [check];
    const again = () => Promise.reject(new PlayError({ kind: 'aborted', what: 'asked again' }));
    return { name: 'g', ...rest, check: (context) => (checks.pop() ?? again)(context) };
  }

  async function checked(
    gates: readonly Partial<Gate>[],
    given: Partial<GateContext> = {},
    signal = new AbortController().signal,
  ) {
    const reasons: (readonly string[])[] = [];
    const holds = await checkGates(
      'p',
      gates.map(askedOnce),
      { moment: 'before', check: false, ...given } as GateContext,
      {
        branch: '',
        hooks: featuresWith(),
        emit: (event) => void (event.type === 'gate' && reasons.push(event.reasons)),
        options: { inventory, signal },
      },
    );
    return [holds, reasons];
  }
  const throwing = (error: Error) => ({ check: () => Promise.reject(error) });

  it('fails if one of them does not hold', async () => {
    assert.deepEqual(await checked([{ check: () => [] }, {}]), [false, [[], ['no']]]);
    assert.deepEqual(await checked([{ check: () => [] }, { at: ['after'] }]), [true, [[]]]);
  });

  it('leaves a gate without moments out of the preflight', async () =>
    assert.deepEqual(await checked([{}], { moment: 'preflight' }), [true, []]));

  it('asks once if a gate holds, has no time limit, or is in check mode', async () => {
    for (const [first, within, check] of [
      [[], 60, false],
      [['no'], 0, false],
      [['no'], 60, true],
    ] as const) {
      const gate = { within, check: () => first };
      assert.deepEqual(await checked([gate], { check }), [first.length === 0, [first]]);
    }
  });

  it('takes an error as a reason, but not an interrupt', async () => {
    const error = new PlayError({ kind: 'failed', what: 'what', why: 'why', next: 'next' });
    assert.deepEqual(await checked([throwing(error)]), [false, [['what: why; next']]]);
    assert.deepEqual(await checked([throwing(new Error('what'))]), [false, [['what']]]);
    await assert.rejects(
      checked([throwing(new PlayError({ kind: 'aborted', what: 'interrupted' }))]),
      /interrupted/,
    );
    await assert.rejects(checked([{}], {}, AbortSignal.abort(new Error('interrupted'))), /interrupted/);
  });
});
