import assert from 'node:assert/strict';
import { differenceOf, predictedBy, unplanned } from '../../../lib/features/plans/compare.ts';
import type { TaskEvent } from '../../../lib/report/state.ts';
import type { Proposal } from '../../../lib/run/options.ts';
import { unifiedDiff } from '../../../lib/util/text/diff.ts';

const ref = { play: 'p', role: 'r', host: 'h', task: 't' };
const [mode, owner] = [
  { what: 'mode', from: '1', to: '2' },
  { what: 'owner', from: 'a', to: 'b' },
];
const basis = { address: 'a', state: 's', script: 'c' };
const task = (more: Partial<TaskEvent> = {}): TaskEvent => ({
  ...{ type: 'task', id: '1', status: 'would change', changes: [mode, owner], basis, durationMs: 0 },
  ...ref,
  ...more,
});

describe('the comparison of a plan with a new prediction @ci', () => {
  it('leaves out the tasks that change nothing', () => {
    const [changed, unknown, failed] = [
      task(),
      task({ status: 'unknown' }),
      task({ status: 'failed', host: 'g' }),
    ];
    const others = [
      task({ status: 'ok' }),
      task({ status: 'skipped' }),
      { type: 'warning', host: 'h', text: '' } as const,
    ];
    assert.deepEqual(
      [...predictedBy([changed, ...others, failed, unknown])],
      [
        ['h', [changed, unknown]],
        ['g', [failed]],
      ],
    );
  });

  it('takes the same tasks in any order, each as often as it was planned', () => {
    const [one, other] = [task(), task({ task: 'u' })];
    assert.equal(differenceOf([one, other], [other, one]), undefined);
    assert.match(differenceOf([one], [one, one])?.why ?? '', /planned: no change; now: mode/);
    assert.match(differenceOf([one, other], [one])?.why ?? '', /^"u": planned: mode.*now: no change/);
  });

  const CASES: readonly (readonly [string, Partial<TaskEvent>, RegExp])[] = [
    ['play', { play: 'q' }, /planned: no change/],
    ['role', { role: 's' }, /planned: no change/],
    ['title', { task: 'u' }, /planned: no change/],
    ['status', { status: 'unknown' }, /planned: mode.*now: unknown$/],
    ['number of changes', { changes: [mode, owner, owner] }, /now: mode.*owner.*owner/],
    ['start of a change', { changes: [mode, { ...owner, from: 'c' }] }, /now: .*owner c → b$/],
    ['end of a change', { changes: [mode, { ...owner, to: 'c' }] }, /now: .*owner a → c$/],
    ['address', { basis: { ...basis, address: 'x' } }, /address/],
    ['state', { basis: { ...basis, state: 'x' } }, /state/],
    ['script', { basis: { ...basis, script: 'x' } }, /script/],
    ['secret', { basis: { ...basis, secrets: { state: 'x' } } }, /secret/],
    ['basis', { basis: undefined }, /address/],
    ['diff', { diff: '+x' }, /the diff/],
  ];
  for (const [what, more, reason] of CASES)
    it(`notices another ${what}`, () => {
      assert.match(differenceOf([task()], [task(more)])?.why ?? '', reason);
      assert.notEqual(differenceOf([task(more)], [task()]), undefined);
    });

  it('takes a diff in which only one run has hidden a secret', () => {
    const [hidden, shown] = [task({ diff: '+a ***' }), task({ diff: '+a b' })];
    assert.deepEqual(
      [differenceOf([hidden], [shown]), differenceOf([shown], [hidden])],
      [undefined, undefined],
    );
  });
});

describe('the comparison of a plan with a change that is about to be made @ci', () => {
  const content = (after: string) => ({ what: 'content', text: { before: 'old\n', after } });
  const [one, two] = [content('one\n'), content('two\n')];
  const texts = task({
    changes: [one, two, mode],
    diff: `${unifiedDiff(one.text)}\n${unifiedDiff(two.text)}`,
  });
  const CASES: readonly (readonly [string, readonly TaskEvent[], Proposal['changes'], RegExp | undefined])[] =
    [
      ['the planned changes', [task()], [mode, owner], undefined],
      ['fewer of them, from another state', [task()], [{ ...owner, from: 'c' }], undefined],
      ['those of a later task with the same title', [task({ changes: [mode] }), task()], [owner], undefined],
      ['anything of an unknown task', [task({ status: 'unknown', changes: [] })], [mode], undefined],
      ['the planned texts', [texts], [one, mode, two], undefined],
      ['no text', [texts], [mode], undefined],
      ['another text', [texts], [one, content('three\n')], /needed: content/],
      ['only another diff', [texts], [one, content('three\n'), mode], /, but with another diff$/],
      ['another value', [task()], [mode, { ...owner, to: 'c' }], /planned: mode.*needed: .*owner a → c$/],
      ['the changes of another task', [task({ task: 'u' })], [mode], /planned: no change; needed: mode/],
    ];
  for (const [what, planned, changes, reason] of CASES)
    it(`${reason ? 'refuses' : 'allows'} ${what}`, () => {
      const why = unplanned(planned, { ...ref, changes, isRescue: false });
      if (reason) assert.match(why ?? '', reason);
      else assert.equal(why, undefined);
    });
});
