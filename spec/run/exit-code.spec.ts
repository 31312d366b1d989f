import assert from 'node:assert/strict';
import type { RunEvent, Status } from '../../lib/model/results/events.ts';
import { conclude, type Findings } from '../../lib/run/conclude.ts';
import { TagBook, type TagOptions } from '../../lib/run/prepare/steps/tag-book.ts';
import { Tally } from '../../lib/run/tally.ts';

describe('the tally of a run', () => {
  const ref = (id: string, host = 'h') => ({ id, play: 'p', role: 'r', host, task: 't' });
  const task = (status: Status, id = '1'): RunEvent => ({
    type: 'task',
    ...ref(id),
    status,
    changes: [],
    durationMs: 0,
  });
  const gate = (...reasons: string[]): RunEvent => ({
    type: 'gate',
    play: 'p',
    gate: 'g',
    moment: 'before',
    reasons,
    durationMs: 0,
  });
  const hostFailed = (kind: 'failed' | 'aborted'): RunEvent => ({
    type: 'host-failed',
    play: 'p',
    host: 'h',
    error: { kind, what: 'x' },
  });
  const unreachable: RunEvent = {
    type: 'unreachable',
    host: 'far',
    error: { kind: 'unreachable', what: 'x' },
  };

  function tallied(events: readonly RunEvent[]): Tally {
    const tally = new Tally();
    tally.listen({ type: 'run', playbook: 'b', check: false, plays: [{ play: 'p', hosts: ['idle'] }] });
    events.forEach(tally.listen);
    return tally;
  }

  for (const [title, events, exitCode, hasDrift] of [
    ['tasks that are ok or skipped', [task('ok'), task('skipped'), gate()], 0, false],
    ['a predicted change', [task('would change')], 0, true],
    ['an unknown task', [task('unknown')], 0, true],
    ['ignored and rescued failures', [task('ignored'), task('rescued')], 0, true],
    ['a failed task', [task('failed'), task('ok')], 2, false],
    ['a failed step', [hostFailed('failed')], 2, false],
    ['an interrupted step', [hostFailed('aborted')], 0, false],
    ['a gate that once did not hold', [gate('no'), gate()], 2, false],
    ['an unreachable host beside a failed one', [unreachable, task('failed')], 4, false],
  ] as const)
    it(`gives ${exitCode} and ${hasDrift ? '' : 'no '}drift for ${title}`, () => {
      const tally = tallied(events);
      assert.deepEqual([tally.exitCode, tally.drifted.length > 0], [exitCode, hasDrift]);
    });

  it('counts for every host of the run', () => {
    const none = {
      ok: 0,
      changed: 0,
      unknown: 0,
      failed: 0,
      ignored: 0,
      rescued: 0,
      unreachable: 0,
      skipped: 0,
    };
    assert.deepEqual(
      tallied([task('would change'), task('changed'), task('ok')]).recap(({ length }) => length),
      { idle: { ...none, roundTrips: 4 }, h: { ...none, ok: 1, changed: 2, roundTrips: 1 } },
    );
  });

  it('knows the changes that have begun and not ended', () => {
    const begun = ['1', '2', '3'].map((id): RunEvent => ({ type: 'applying', ...ref(id) }));
    assert.deepEqual(tallied([...begun, task('changed'), { type: 'applied', ...ref('2') }]).inProgress, [
      ref('3'),
    ]);
  });
});

describe('the end of a run', () => {
  function book(options: TagOptions, hasSeenTasks = true): TagBook {
    const tags = new TagBook(options);
    tags.merge({ known: ['web'], hasSeenTasks });
    return tags;
  }
  const CASES: readonly (readonly [string, Partial<Findings>, number, RegExp])[] = [
    ['nothing special', {}, 0, /^$/],
    ['drift', { hasDrift: true }, 2, /^$/],
    ['no known tag', { tags: book({ tags: ['x'] }), hasDrift: true }, 1, /^--tags: .*"x"; .*web$/],
    ['one unknown tag', { tags: book({ tags: ['x', 'web'] }) }, 0, /^--tags: .*"x"/],
    ['tags, if no host has come to a task', { tags: book({ tags: ['x'] }, false) }, 0, /^$/],
    ['no task to start at', { mistake: 'no such task' }, 1, /^no such task$/],
    ['that, and unreachable hosts', { mistake: 'no such task', exitCode: 4 }, 4, /^no such task$/],
  ];
  for (const [title, findings, exitCode, warning] of CASES)
    it(`gives ${exitCode} for ${title}`, () => {
      const events: RunEvent[] = [];
      const all = { exitCode: 0, hasDrift: false, tags: book({}), mistake: undefined, ...findings };
      assert.equal(
        conclude(all, (event) => void events.push(event)),
        exitCode,
      );
      assert.match(
        events.map((event) => (event.type === 'warning' ? `${event.text}` : '?')).join('\n'),
        warning,
      );
    });
});
