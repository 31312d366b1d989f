import assert from 'node:assert/strict';
import type { Outcomes } from '../../../lib/extras/temporal/protocol.ts';
import { type Attempt, handedOver } from '../../../lib/extras/temporal/worker/attempt.ts';
import { atMostOnce } from '../../../lib/extras/temporal/worker/once.ts';
import { action, command, file, sh, type Task } from '../../../lib/index.ts';
import type { Status } from '../../../lib/model/results/events.ts';
import { PlayError } from '../../../lib/util/errors.ts';

const dump = (options = {}) => action({ title: 'dump', run: sh`:` }, options);
const state = () => file({ path: '/a', content: '' });
const PLACE = { play: 'p', role: 'r', host: 'h', branch: '' };

interface Given {
  readonly isCheck?: boolean;
  /** The server has given the activity to another attempt. */
  readonly isReplaced?: boolean;
  readonly late?: (attempt: number) => Promise<Outcomes | undefined>;
}

/** The third attempt of an activity. `log` has what it did, in order. */
function attemptAfter(
  left: Outcomes,
  { isCheck = false, isReplaced = false, late = async () => undefined }: Given = {},
) {
  const outcomes = structuredClone(left);
  const log: string[] = [];
  const attempt = {
    checkpoint: { outcomes },
    number: 3,
    fence: async () => void log.push('fence'),
    save: async () => {
      log.push(`save ${Object.values(outcomes['h'] ?? {})}`);
      return !isReplaced;
    },
  } as unknown as Attempt;
  const stepAt = atMostOnce(attempt, isCheck, late);
  const step = stepAt(PLACE);
  const run = (task: Task, end: Status | Error = 'changed', inStep = step, isFinished = false) =>
    inStep.task(
      task,
      async () => {
        log.push('work');
        if (end instanceof Error) throw end;
        return { status: end, changes: [] };
      },
      isFinished,
    );
  return { outcomes, log, stepAt, step, run };
}

/** What an attempt leaves that has ended so in its first task. */
async function leftBy(task: Task, end: Status | Error): Promise<Outcomes> {
  const { run, outcomes } = attemptAfter({});
  await run(task, end).catch(() => {});
  return outcomes;
}

describe('tasks that run at most once on Temporal @ci', () => {
  const lost = new Error('lost');

  for (const [title, task, end, given, log] of [
    [
      'stores an action before and after it runs',
      dump,
      'changed',
      {},
      'fence; save begun 3; work; save changed',
    ],
    ['stores nothing of an action in check mode', dump, 'would change', { isCheck: true }, 'work'],
    ['stores nothing of a task with a state', state, 'changed', {}, 'work'],
    ['stores the failure of a task with a state', state, 'failed', {}, 'work; save failed'],
  ] as const)
    it(title, async () => {
      const attempt = attemptAfter({}, given);
      assert.equal((await attempt.run(task(), end)).status, end);
      assert.equal(attempt.log.join('; '), log);
    });

  it('repeats the result of an action, but not the action', async () => {
    for (const [status, changes] of [
      ['changed', [{ what: 'run' }]],
      ['ok', []],
      ['skipped', []],
    ] as const) {
      const { run, log } = attemptAfter(await leftBy(dump(), status));
      assert.deepEqual([await run(dump()), log], [{ status, changes }, []]);
    }
  });

  it('does not repeat a task that has failed', async () => {
    const { run, log } = attemptAfter(await leftBy(state(), 'failed'));
    const { status, changes, error } = await run(state());
    assert.deepEqual(
      [status, changes, error?.kind, error?.where.task, log],
      ['failed', [], 'failed', state().title, []],
    );
    assert.match(error?.what ?? '', /has failed on a worker/);
  });

  it('asks the workflow for the outcome of an action that has begun, and stores the answer', async () => {
    const done = await leftBy(dump(), 'ok');
    const late = async (attempt: number) => (attempt === 3 ? done : undefined);
    const { run, log } = attemptAfter(await leftBy(dump(), lost), { late });
    assert.deepEqual([(await run(dump())).status, log], ['ok', ['save ok']]);
  });

  it('does not begin an action that the server has not confirmed, and leaves it to the next attempt', async () => {
    const first = attemptAfter({}, { isReplaced: true });
    await assert.rejects(first.run(dump()), handedOver());
    assert.ok(!first.log.includes('work'));
    const next = attemptAfter(first.outcomes);
    await next.run(dump());
    assert.ok(next.log.includes('work'));
  });

  const notify = () => ({ name: 'h', script: sh`:` });
  const evaluated = (options = {}) => command({ run: sh`:`, changedWhen: () => true }, options);
  for (const [title, task, thrown, stored] of [
    ['an action that the fence has stopped', dump, handedOver(), 'unsent'],
    ['such an action with a handler', () => dump({ notify: notify() }), handedOver(), 'unsent'],
    ['such an action with a judge', evaluated, handedOver(), 'unsent'],
    ['such an action with both', () => evaluated({ notify: notify() }), handedOver(), 'begun 3'],
    ['such an action with retries', () => dump({ retry: { attempts: 2 } }), handedOver(), 'begun 3'],
    ['an interrupted action', dump, new PlayError({ kind: 'aborted', what: 'interrupted' }), 'begun 3'],
    ['a task with a state', state, handedOver(), ''],
  ] as const)
    it(`stores "${stored}" for ${title}`, async () => {
      const { run, outcomes } = attemptAfter({});
      await assert.rejects(run(task(), thrown), thrown);
      assert.equal(Object.values(outcomes['h'] ?? {}).join(), stored);
    });

  it('stores nothing of a task that had finished', async () => {
    const { run, log, step } = attemptAfter({});
    await run(dump(), 'changed', step, true);
    assert.deepEqual(log, ['work']);
  });

  it('tells equal tasks of a step and of later steps apart, whatever other hosts do', async () => {
    const first = attemptAfter({});
    await first.run(dump(), 'ok');
    await first.run(dump(), 'changed');
    await first.run(dump(), 'failed', first.stepAt(PLACE));
    const { run, stepAt, log } = attemptAfter(first.outcomes);
    const other = stepAt({ ...PLACE, host: 'constructor' });
    assert.equal((await run(dump(), 'failed', stepAt(PLACE))).status, 'failed');
    assert.deepEqual([(await run(dump())).status, (await run(dump())).status, log], ['ok', 'changed', []]);
    assert.equal((await run(state(), 'changed', other)).status, 'changed');
  });

  it('runs an action with once on no second host, if other hosts have failed than before', async () => {
    const left = await leftBy(dump({ once: true }), 'changed');
    const changesOf = async (task: Task, branch = '') => {
      const { run, stepAt, log } = attemptAfter(left);
      const { changes } = await run(task, 'changed', stepAt({ ...PLACE, host: 'back', branch }));
      return [log.includes('work'), ...changes.map(({ what }) => what)];
    };
    assert.deepEqual(await changesOf(dump({ once: true })), [false, 'has run on h']);
    assert.deepEqual(await changesOf(dump()), [true]);
    assert.deepEqual(await changesOf(dump({ once: true }), '/1'), [true]);
  });

  it('runs an action with once on no second host if its title depends on the host', async () => {
    const [first = dump(), second = dump()] = ['h', 'back'].map((title) => dump({ once: true, title }));
    const { run, stepAt, log } = attemptAfter(await leftBy(first, 'changed'));
    const { changes } = await run(second, 'changed', stepAt({ ...PLACE, host: 'back' }));
    assert.deepEqual([log, changes], [[], [{ what: 'has run on h' }]]);
  });

  it('runs an action with once in a later play of the same name', async () => {
    const { run, stepAt, log } = attemptAfter(await leftBy(dump({ once: true }), 'changed'));
    await run(dump({ once: true }));
    await run(dump({ once: true }), 'changed', stepAt({ ...PLACE, host: 'other' }));
    assert.ok(log.includes('work'));
  });

  it('keeps the names under which earlier workers have stored outcomes', async () => {
    assert.deepEqual(await leftBy(dump(), 'ok'), { h: { '65215e3ef6': 'ok' } });
  });

  it('is behind until it has come to each stored task of the host', async () => {
    const { run, step, stepAt } = attemptAfter(await leftBy(dump(), 'ok'));
    assert.deepEqual([step.isBehind(), stepAt({ ...PLACE, host: 'other' }).isBehind()], [true, false]);
    await run(dump());
    assert.equal(step.isBehind(), false);
  });
});
