// The selection of runs, the approval and the reports of undo, with journals and records as data.
import assert from 'node:assert/strict';
import {
  type Attempt,
  attemptsOf,
  hasFailed,
  type Journal,
} from '../../../lib/features/undo/restore/attempts.ts';
import type { UndoOptions, UndoProposal } from '../../../lib/features/undo/restore/options.ts';
import type { Records } from '../../../lib/features/undo/restore/read.ts';
import { type Context, loadAccounts, runsToUndo } from '../../../lib/features/undo/restore/recorded-runs.ts';
import { Rollback } from '../../../lib/features/undo/restore/rollback.ts';
import type { StoredRun } from '../../../lib/features/undo/store/format.ts';
import { handlerTasks, NEEDS_PLAYBOOK } from '../../../lib/model/flow/task-handler.ts';
import { notified } from '../../../lib/model/handler.ts';
import { RECORDS_UPDATE } from '../../../lib/model/results/events.ts';
import { action } from '../../../lib/tasks/commands/action.ts';
import { asRun } from '../../../lib/util/as-run.ts';
import { sh } from '../../../lib/util/sh.ts';
import { type Edit, fileAt, planFor, valueIs } from './records.ts';

const time = (minute: number) => new Date(minute * 60_000).toISOString();

describe('the attempts of a deployment @ci', () => {
  /** A run that starts in the minute of its number, and takes one minute. */
  function journal(
    number: number,
    {
      tasks = 'a:changed',
      exitCode = 2,
      hasRecords = true,
      host = { outcome: 'failed' } as object,
      start = {},
    } = {},
  ): Journal {
    const events = [
      { type: 'applying', ...(hasRecords && { record: { id: `r${number}`, host: 'h' } }) },
      ...tasks
        .split(' ')
        .map((each) => each.split(':'))
        .map(([task, status]) => ({ type: 'task', host: 'h', task: task?.replaceAll('_', ' '), status })),
      {
        type: 'recap',
        exitCode,
        hosts: { h: host, down: { outcome: 'unreachable', unreachable: 1 }, fine: { outcome: 'ok' } },
      },
    ];
    return {
      file: `/runs/${number}.jsonl`,
      start: { playbook: 'site', started: time(number), ...start },
      events: events.map((event) => ({ event, at: event.type === 'recap' ? 60_000 : 0 })),
    } as unknown as Journal;
  }
  async function* stream(runs: readonly Journal[]) {
    yield* runs;
  }
  const both = journal(3, { tasks: 'a:ok b:changed' });
  const cases: Record<string, readonly [Journal, Journal[], string, boolean?]> = {
    'include retries up to a successful run': [
      journal(4),
      [journal(3), journal(2, { exitCode: 0 }), journal(1)],
      '4 selected,3 retried',
    ],
    'include a run that ended an hour before': [journal(62), [journal(1)], '62 selected,1 retried'],
    'exclude an older run': [journal(63), [journal(1)], '63 selected'],
    'exclude another playbook': [journal(2), [journal(1, { start: { playbook: 'other' } })], '2 selected'],
    'exclude a run whose changes were not repeated': [
      journal(2),
      [journal(1, { tasks: 'b:changed' })],
      '2 selected',
    ],
    'include a run whose failed task was replaced': [
      both,
      [journal(1, { tasks: 'a:changed c:failed' })],
      '3 selected,1 retried',
    ],
    'include a run whose removals by pruned do not recur': [
      journal(2),
      [journal(1, { tasks: `a:changed b:changed ${RECORDS_UPDATE.replaceAll(' ', '_')}:changed` })],
      '2 selected,1 retried',
    ],
    'include only resumed runs if the run is named': [
      journal(4, { start: { request: { resume: 2 } } }),
      [journal(3), journal(2), journal(1)],
      '4 selected,2 resumed',
      true,
    ],
    'end at changes without records': [
      journal(3),
      [journal(2, { hasRecords: false }), journal(1)],
      '3 selected',
    ],
    'skip runs without changes': [
      journal(4),
      [0, 2].map((exitCode) => journal(2, { tasks: 'a:ok', hasRecords: false, exitCode })).concat(journal(1)),
      '4 selected,1 retried',
    ],
    'include one previous run if nothing changed': [
      journal(3, { tasks: 'a:failed' }),
      [2, 1].map((n) => journal(n, { exitCode: 0 })),
      '3 selected,2 previous',
    ],
    'leave a run whose correct task has changed': [
      both,
      [journal(1, { tasks: 'a:changed b:ok' })],
      '3 selected 1',
    ],
    'leave a run whose finished host has a new change': [
      both,
      [journal(1, { host: { outcome: 'changed' } })],
      '3 selected 1',
    ],
    'include a run whose finished host repeats a change': [
      journal(2),
      [journal(1, { host: { outcome: 'changed' } })],
      '2 selected,1 retried',
    ],
  };
  for (const [title, [selected, earlier, expected, isNamed = false]] of Object.entries(cases))
    it(title, async () => {
      const found = await attemptsOf(selected, stream(earlier), isNamed);
      assert.equal(
        found.map(({ number, relation, leaves = '' }) => `${number} ${relation} ${leaves}`.trim()).join(),
        expected,
      );
      assert.deepEqual(found[0]?.failedHosts, ['h', 'down']);
    });

  it('are foreign only after a failed run of another playbook', async () => {
    const start = (playbook: string) => ({ folder: process.cwd(), playbook });
    const isForeign = async (earlier: string, playbook: string, more: Parameters<typeof journal>[1] = {}) => {
      const latest = journal(2, { tasks: 'b:failed', start: start(playbook), ...more });
      // No host has finished, unless the test says so.
      const recap = latest.events.at(-1)?.event;
      if (recap?.type === 'recap') Reflect.deleteProperty(recap.hosts, 'fine');
      const selected = { ...journal(1, { tasks: 'a:changed c:changed', start: start(earlier) }), latest };
      return (await attemptsOf(selected, stream([]), false))[0]?.isForeign;
    };
    const finished = (outcome: string) => ({ host: { outcome }, hasRecords: false });
    const foreign = [
      isForeign('gone', 'two'),
      isForeign('gone', 'two', finished('ok')),
      isForeign('gone', 'two', { exitCode: 4, ...finished('unreachable') }),
      isForeign('package.json', 'two', { tasks: 'a:ok b:failed' }),
    ];
    const others = [
      isForeign('gone', './gone'),
      isForeign('gone', 'two', { exitCode: 0, ...finished('ok') }),
      isForeign('gone', 'two', { exitCode: 4, ...finished('changed') }),
      isForeign('gone', 'two', { tasks: 'a:ok b:failed' }),
      isForeign('gone', 'two', { tasks: 'a:failed' }),
    ];
    assert.deepEqual(await Promise.all([...foreign, ...others]), [
      ...foreign.map(() => true),
      ...others.map(() => false),
    ]);
  });

  it('count a killed run as failed, and an unreachable host only after a change', () => {
    const runs = [{}, { unreachable: 1 }, { failed: 1 }].map((host) => journal(1, { exitCode: 4, host }));
    assert.deepEqual([...runs, { ...journal(1), events: [] }].map(hasFailed), [false, true, true, true]);
  });
});

const NEW: Edit = ['', fileAt('/f', 1)];
const NOTHING: Edit = ['', ''];

function recordsOf(number: number, edit = NEW, run: Partial<StoredRun> = {}, files: string[] = []): Records {
  return {
    run: { version: 3, id: `r${number}`, playbook: 'site', who: 'me', since: time(number), ...run },
    entries: planFor([edit], '').history.entries,
    files,
    isComplete: true,
  };
}

const attempt = (number: number, relation: Attempt['relation'] = 'selected', hosts = ['a']): Attempt => ({
  number,
  relation,
  failedHosts: ['b'],
  places: hosts.map((host) => ({ host, id: `r${number}` })),
});

/** Hosts with these records. */
function fleet(
  hosts: Record<string, readonly Records[]>,
  { check = true, now = fileAt('/f', 1), hasRoots = false, markers = '', excluded = [] as string[] } = {},
) {
  const [warnings, reports]: [string[], string[]] = [[], []];
  const query: Context['query'] = async (asked, fact) => {
    const answer = (name: string): unknown => {
      const known: Record<string, () => unknown> = {
        'recorded runs': () => ({
          directory: '/store',
          identity: name,
          hasRoots,
          runs: hosts[name]?.map(({ run }) => ({ ...run, began: Date.parse(run.since) })),
        }),
        'records of a run': () => hosts[name]?.find(({ run }) => String(fact.script).includes(`/${run.id} `)),
        'state of what a run has changed': () => planFor([], now).current,
      };
      return known[fact.name]?.() ?? fact.parse({ code: 0, stdout: markers, stderr: '' });
    };
    return new Map(asked.map(({ name }) => [name, answer(name) as never]));
  };
  const context: Context = {
    check,
    query,
    hosts: Object.keys(hosts).map((name) => ({ name })),
    group: (name) =>
      name === 'all' ? [...Object.keys(hosts), ...excluded].map((name) => ({ name }) as never) : [],
    warn: (text) => void warnings.push(text),
    report: ({ title, text }) => void reports.push(`${title} ${text}`),
  };
  async function undo(options: UndoOptions = {}, attempts: readonly Attempt[] = []) {
    const rollback = new Rollback(options, attempts);
    await rollback.prepare(0, context);
    const tasks = await rollback.tasks(0, context);
    return { tasks, reports, said: warnings.splice(0).join('\n'), urgency: [...rollback.urgency.values()] };
  }
  return { context, warnings, undo };
}

describe('the runs that undo selects @ci', () => {
  const key: Edit = ['', fileAt('/root/.ssh/k', 1) + fileAt('/g', 1)];
  const firewall: Edit = [valueIs('on'), valueIs('off'), { values: [{ key: 'k', name: 'rules of ufw' }] }];
  const cases: Record<string, readonly [Edit, Records, Attempt['relation'] | undefined, string]> = {
    'end at the newest change': [NEW, recordsOf(1), undefined, 'r2'],
    'pass a run without an effect': [
      [
        '',
        '',
        {
          repeats: [
            { name: 'c', isCommand: true },
            { name: 'v', completesValues: true },
          ],
        },
      ],
      recordsOf(1),
      undefined,
      'r2 r1',
    ],
    'end at a restart': [
      ['', '', { repeats: [{ name: 'c', isCommand: true }, { name: 'r' }] }],
      recordsOf(1),
      undefined,
      'r2',
    ],
    'end at a command': [['', '', { lost: ['make'] }], recordsOf(1), undefined, 'r2'],
    'end at an unrecorded file': [['', '', { unrecorded: ['f'] }], recordsOf(1), undefined, 'r2'],
    'include the previous run if nothing changed': [NOTHING, recordsOf(1), 'previous', 'r2 r1'],
    'exclude the previous run after a change': [NEW, recordsOf(1), 'previous', 'r2'],
    'include a retried run without changes': [NEW, recordsOf(1, NOTHING), 'retried', 'r2 r1'],
    'exclude a run that was rolled back alone': [
      NEW,
      recordsOf(1, NEW, {}, ['/store/r1/undone-r1']),
      'retried',
      'r2',
    ],
    'include a run that was rolled back with its retry': [
      NEW,
      recordsOf(1, NEW, {}, ['/store/r1/undone-r2']),
      'retried',
      'r2 r1',
    ],
    'exclude a key that the retry did not touch': [NEW, recordsOf(1, key), 'retried', 'r2 undo 1'],
    'exclude a firewall that the retry did not touch': [NEW, recordsOf(1, firewall), 'retried', 'r2 undo 1'],
    'include a key that the retry changed too': [key, recordsOf(1, key), 'retried', 'r2 r1'],
    'include a key if the retry changed nothing': [NOTHING, recordsOf(1, key), 'retried', 'r2 r1'],
    'always include a resumed run': [NEW, recordsOf(1, key, {}, ['/store/r1/undone-r1']), 'resumed', 'r2 r1'],
  };
  for (const [title, [edit, earlier, relation, expected]] of Object.entries(cases))
    it(title, async () => {
      const { context, warnings } = fleet({ a: [earlier, recordsOf(2, edit)], b: [] });
      const accounts = await loadAccounts(context, undefined, relation ? ['r2', 'r1'] : []);
      const runs = runsToUndo(
        accounts,
        relation ? [attempt(2), attempt(2, 'resumed'), attempt(1, relation)] : [],
        undefined,
        context.warn,
      );
      assert.equal(
        [...runs.map(({ id }) => id), ...warnings.map((text) => text.split('ts-play ')[1])].join(' '),
        expected,
      );
    });

  it('must have records', async () => {
    await assert.rejects(fleet({ a: [] }).undo(), {
      kind: 'failed',
      what: /of a run$/,
      why: /expire/,
      next: undefined,
    });
    await assert.rejects(fleet({ a: [] }, { hasRoots: true }).undo(), { next: /add -b$/ });
    await assert.rejects(fleet({ a: [recordsOf(1), recordsOf(2)] }, { hasRoots: true }).undo({ id: 'x' }), {
      what: /the run x$/,
      why: /\nsite, run by me .*\(r2\)\n.*\(r1\)$/,
      next: /undo x -b/,
    });
  });

  it('are followed by a hint at a recent run of the same playbook if they changed no file', async () => {
    const said = async (
      earlier: Records,
      options = {},
      edit: Edit = ['', '', { repeats: [{ name: 'r' }] }],
    ) => (await fleet({ a: [earlier, recordsOf(62, edit)], b: [recordsOf(62, NOTHING)] }).undo(options)).said;
    assert.match(await said(recordsOf(2)), /ts-play undo r2$/);
    assert.deepEqual(
      [
        await said(recordsOf(1)),
        await said(recordsOf(2, NEW, { playbook: 'x' })),
        await said(recordsOf(2), { id: 'r62' }),
        await said(recordsOf(2), {}, NEW),
      ],
      ['', '', '', ''],
    );
  });

  it('stop if they are foreign, and name their number or their records', () =>
    asRun(async () => {
      const undo = (playbook: string, attempts: readonly Attempt[] = []) =>
        fleet({ a: [recordsOf(1, NEW, { playbook }), recordsOf(2, NOTHING)] }).undo({}, attempts);
      const foreign = [{ ...attempt(1), isForeign: true }];
      await assert.rejects(undo('one', foreign), { kind: 'failed', next: /: ts-play undo 1$/ });
      await assert.rejects(undo('one', [attempt(2), { ...attempt(1, 'previous'), isForeign: true }]), {
        next: /undo 1$/,
      });
      await assert.rejects(undo('one'), { next: /: ts-play undo r1$/ });
      assert.equal((await undo('one', [attempt(1)])).said, '');
      assert.match((await undo('/checkout/site')).said, /earlier run/);
    }));

  it('are announced if they precede the selected run', async () => {
    for (const attempts of [[], [attempt(2), attempt(1, 'retried')]])
      assert.equal(
        (await fleet({ a: [recordsOf(1), recordsOf(2, NOTHING)] }).undo({}, attempts)).said,
        `undo includes the earlier run of site at ${time(1)}`,
      );
  });
});

describe('the preparation of a rollback @ci', () => {
  it("skips gates only with force, and only the user's own", async () => {
    const undo = (isOwnGuard: boolean, force: boolean) =>
      fleet({ a: [recordsOf(1, NEW, { guard: 'gates', isOwnGuard })] }).undo({ force });
    await assert.rejects(undo(true, false), { kind: 'failed', next: /--force/ });
    await assert.rejects(undo(false, true), { next: /again$/ });
    assert.equal((await undo(true, true)).said, 'undo skips gates of site');
  });

  it('does not restore several hosts of a rolling play at once', async () => {
    const a = [recordsOf(1, NEW, { isRolling: true })];
    await assert.rejects(fleet({ a, b: a }).undo(), { next: /--serial 1/ });
    assert.equal((await fleet({ a, b: a }).undo({ serial: 1 })).said + (await fleet({ a }).undo()).said, '');
  });

  it('warns once if it repeats a restart with old and new files', async () => {
    const edits: Edit[] = [NEW, ['', fileAt('/d/g', 1)], ['', '', { repeats: [{ name: 'r', script: ':' }] }]];
    const a = [{ ...recordsOf(1), entries: planFor(edits, '').history.entries }];
    const said = async (content: number) =>
      (
        await fleet({ a }, { check: false, now: NEW[1] + fileAt('/d/g', content) }).undo({
          approve: () => true,
        })
      ).said;
    assert.deepEqual(
      [await said(2), await said(1)],
      ['a: undo repeats a restart with a mix of old and new files', ''],
    );
  });

  it('keeps a new file if another user has removed a file without a copy', async () => {
    const said = async (removal: Edit) => {
      const rollback = new Rollback({}, []);
      const { context, warnings } = fleet({ a: [recordsOf(1)] });
      await rollback.load(1, fleet({ a: [recordsOf(1, removal)] }).context);
      await rollback.prepare(0, context);
      await rollback.tasks(0, context);
      return warnings.join();
    };
    assert.match(await said([fileAt('/old', 2), '']), /would keep \/f: it may replace \/old/);
    assert.equal(await said([fileAt('/old', 2), fileAt('/old', 3)]), '');
  });

  it('warns that format 1 cannot exclude an alias', async () => {
    const a = [recordsOf(1, NEW, { version: 1 })];
    assert.match((await fleet({ a }, { excluded: ['b'] }).undo()).said, /name no hosts/);
    assert.equal((await fleet({ a }).undo()).said, '');
  });

  it('ranks hosts by their failed and pending handlers', async () => {
    const a = [recordsOf(1)];
    for (const [markers, expected] of [
      ['', [0, 1]],
      ['pending\nturn:lock:a', [3, 2]],
    ] as const)
      assert.deepEqual(
        (await fleet({ a, b: a }, { markers }).undo({ serial: 1 }, [attempt(1)])).urgency,
        expected,
      );
  });

  it('asks only before real changes, and has no tasks without approval', async () => {
    const asked: UndoProposal[] = [];
    const approve = (proposals: readonly UndoProposal[]) => {
      asked.push(...proposals);
      return false;
    };
    const hosts = {
      a: [recordsOf(1, ['', NEW[1], { lost: ['make'], handlers: [{ name: 'n', script: ':' }] }])],
      b: [recordsOf(1, NOTHING)],
    };
    await fleet(hosts).undo({ approve });
    await fleet(hosts, { check: false, now: '' }).undo({ approve });
    assert.equal(asked.length, 0);
    assert.deepEqual([...(await fleet(hosts, { check: false }).undo({ approve })).tasks.values()], [[], []]);
    assert.deepEqual(asked[0], {
      host: 'a',
      run: { id: 'r1', playbook: 'site', who: 'me', since: time(1) },
      changes: [{ what: '/f', from: 'file', to: 'absent' }],
      handlers: ['n'],
      refused: [],
      lost: ['make'],
    });
  });

  it('fails a host without records only if the journal says that it changed', async () => {
    const { undo } = fleet({ a: [recordsOf(1)], b: [], c: [] });
    const { tasks, said } = await undo({ id: 'r1' }, [attempt(1, 'selected', ['a', 'b'])]);
    assert.deepEqual([tasks.get('b')?.length, tasks.get('c'), said], [1, [], '']);
    assert.match((await undo({ id: 'r1' })).said, /^b has no records.*\nc has no records/);
  });

  it('predicts what stays, including expired attempts', async () => {
    const attempts = [
      attempt(4),
      attempt(3, 'retried'),
      attempt(2, 'retried', ['b']),
      attempt(1, 'previous'),
    ];
    const { said, reports } = await fleet({
      a: [recordsOf(4, ['', fileAt('/f', 2), { lost: ['make'] }])],
    }).undo({}, attempts);
    assert.match(said, /roll back make\n.*would keep \/f/);
    assert.deepEqual(reports, ['undo a: 0 to restore, 2 remaining, 1 not covered by undo']);
  });

  it('gives the timer more time if the hosts take turns', async () => {
    for (const [isRolling, oneAtATime, within, expected] of [
      [false, undefined, undefined, [60, undefined]],
      [true, undefined, undefined, [120, 'n']],
      [false, 'x', undefined, [120, 'x']],
      [true, 'x', 9, [9, 'x']],
    ] as const) {
      const a = [
        recordsOf(
          1,
          [
            '',
            NEW[1],
            { count: 3, isConfirmed: true, handlers: [{ name: 'n', script: ':', timeLimit: 5, oneAtATime }] },
          ],
          { isRolling },
        ),
      ];
      const { tasks, reports } = await fleet({ a, b: a }, { check: false }).undo({ within, serial: 2 });
      const task = tasks.get('a')?.find(({ title }) => title === 'undo t0 and 2 more');
      assert.ok(task);
      const [handler] = notified(task);
      assert.deepEqual(
        [task.confirmed?.of.within, handler?.oneAtATime, handler?.timeLimit, reports],
        [...expected, 5, []],
      );
    }
  });
});

describe('the rollback of a handler with tasks @ci', () => {
  const procedures = { search: async () => {}, tasksOf: () => [action({ title: 'drain', run: sh`:` })] };
  const notifying = (about = {}, handler = {}) => [
    recordsOf(1, ['', NEW[1], { handlers: [{ name: 'n', script: NEEDS_PLAYBOOK, ...handler }], ...about }]),
  ];
  async function handlers(a: readonly Records[]) {
    const { context } = fleet({ a }, { check: false });
    const rollback = new Rollback({}, [], procedures);
    await rollback.prepare(0, context);
    const task = (await rollback.tasks(0, context)).get('a')?.find(({ title }) => title === 'undo t0');
    return (task ? notified(task) : []).map((each) => [
      each.oneAtATime,
      ...(handlerTasks(each) ?? []).map(({ title, isAuxiliary }) => (isAuxiliary ? 'auxiliary' : title)),
    ]);
  }

  it('runs the tasks of the playbook on one host at a time, and then records their success', async () => {
    assert.deepEqual(await handlers(notifying()), [['n', 'drain', 'auxiliary']]);
    assert.deepEqual(await handlers(notifying({}, { oneAtATime: 'app' })), [['app', 'drain', 'auxiliary']]);
  });

  it('does not replace a stored script', async () => {
    assert.deepEqual(await handlers(notifying({}, { script: ':' })), [[undefined]]);
  });

  it('does not begin without the playbook', async () => {
    await assert.rejects(fleet({ a: notifying() }).undo(), {
      kind: 'failed',
      what: /handler "n" on a/,
      why: /journal/,
    });
  });

  it('does not begin if a timer must protect the login', async () => {
    await assert.rejects(handlers(notifying({ isConfirmed: true })), { why: /may affect logins/ });
  });

  it('does not begin if two hosts are one machine', async () => {
    const { context } = fleet({ a: notifying(), b: notifying() });
    const query: Context['query'] = (hosts, fact) =>
      context
        .query(
          hosts.map(() => ({ name: 'a' })),
          fact,
        )
        .then((found) => new Map(hosts.map(({ name }) => [name, found.get('a') as never])));
    await assert.rejects(new Rollback({}, [], procedures).prepare(0, { ...context, query }), {
      why: /a is the same machine/,
    });
  });
});

describe('a run with only changes that undo does not cover @ci', () => {
  /** The hosts whose last task fails. */
  async function failing(hosts: Record<string, readonly Records[]>) {
    const { tasks } = await fleet(hosts, { check: false, now: '' }).undo();
    return [...tasks].flatMap(([host, own]) => {
      try {
        own.at(-1)?.assess({ code: 0, stdout: '', stderr: '' }, []);
        return [];
      } catch (thrown) {
        assert.match(String(thrown), /undo restored nothing/);
        return host;
      }
    });
  }
  const build = [recordsOf(1, ['', '', { lost: ['make'] }])];

  it('fails a host, but not the controller that has built for other hosts', async () => {
    assert.deepEqual(await failing({ localhost: build, a: build }), ['a']);
    assert.deepEqual(await failing({ localhost: build }), ['localhost']);
  });
});
