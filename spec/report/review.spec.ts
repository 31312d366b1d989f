import assert from 'node:assert/strict';
import { stripVTControlCharacters } from 'node:util';
import type { RunEvent } from '../../lib/model/results/events.ts';
import type { Change } from '../../lib/model/task.ts';
import { driftReporter, plainReporter, type ReporterOptions } from '../../lib/report/index.ts';
import { markdownReporter } from '../../lib/report/review/markdown.ts';
import { rollbackLines } from '../../lib/report/review/undo.ts';
import type { TaskEvent } from '../../lib/report/state.ts';
import { painter } from '../../lib/report/text/paint.ts';
import { FakeTerminal } from '../support/fake-terminal.ts';
import { NO_TASKS } from '../support/recorded-events.ts';

type Result = Pick<TaskEvent, 'task'> & Partial<TaskEvent>;

const ADDED = { from: 'absent', to: 'present' } as const;
const REMOVED = { from: 'present', to: 'absent' } as const;
const diffOf = (path: string, hunk: string) =>
  `--- ${path}\tnow\n+++ ${path}\twanted\n@@ -1,1 +1,1 @@\n${hunk}`;
const edit = (hunk: string, path = '/etc/shop.conf'): Result => ({
  task: `file ${path}`,
  changes: [{ what: 'content' }],
  diff: diffOf(path, hunk),
});
const removal = (path: string): Result => ({
  task: `file ${path} absent`,
  changes: [{ what: 'file', ...REMOVED }],
  preview: '  state: absent',
  review: { removes: true },
});
const RELEASE: readonly Result[] = [
  { task: 'directory /srv/releases/2', changes: [{ what: 'directory', ...ADDED }] },
  edit('-port = 80\n+port = 81'),
  removal('/etc/old.conf'),
  {
    task: 'link /srv/current → releases/2',
    changes: [{ what: 'target', from: 'releases/1', to: 'releases/2' }],
    preview: '  to: releases/2',
  },
  {
    task: 'migrate as postgres',
    changes: [{ what: 'run' }],
    preview: '  run: bin/migrate\n  as: postgres',
    review: { irreversible: true },
  },
  { task: 'reload the shop', changes: [{ what: 'pending', to: 'run' }] },
];

function dryRun(
  count: number,
  resultsOf: (host: string) => readonly Result[],
  more: readonly RunEvent[] = [],
  exitCode = 0,
): RunEvent[] {
  const hosts = Array.from({ length: count }, (_, at) => `web${at + 1}`);
  const tasksOf = (host: string) =>
    resultsOf(host).map(
      (each): TaskEvent => ({
        type: 'task',
        id: '',
        play: 'shop',
        role: 'tasks',
        host,
        status: 'would change',
        changes: [],
        durationMs: 1,
        ...each,
      }),
    );
  const countsOf = (host: string) => {
    const count = (wanted: string) => tasksOf(host).filter(({ status }) => status === wanted).length;
    return {
      ...NO_TASKS,
      changed: count('would change'),
      unknown: count('unknown'),
      failed: count('failed'),
    };
  };
  return [
    { type: 'run', playbook: 'site', check: true, plays: [{ play: 'shop', hosts }] },
    { type: 'play', play: 'shop', hosts },
    ...hosts.flatMap(tasksOf),
    ...more,
    {
      type: 'recap',
      exitCode,
      durationMs: 400,
      hosts: Object.fromEntries(hosts.map((host) => [host, countsOf(host)])),
    },
  ];
}

async function shown(
  events: readonly RunEvent[],
  options: Partial<ReporterOptions> = {},
  make: typeof markdownReporter = plainReporter,
  stdout = new FakeTerminal({ isTTY: false }),
): Promise<string> {
  const reporter = make({ stdout, stderr: stdout, verbosity: 0, colour: false, diff: true, ...options });
  for (const event of events) reporter.onEvent(event);
  await reporter.end();
  return stdout.text;
}

describe('the review of a dry run @ci', () => {
  it('has each change once, with its mark and its hosts, and counts them in the last line', async () => {
    assert.equal(
      await shown(dryRun(3, () => RELEASE)),
      `CHECK MODE: no changes will be made

shop on web1, web2, web3
+ add:     directory /srv/releases/2 [all 3 hosts]
~ change:  file /etc/shop.conf — content [all 3 hosts]
    @@ -1,1 +1,1 @@
    -port = 80
    +port = 81
- REMOVE:  file /etc/old.conf [all 3 hosts]
~ change:  link /srv/current → releases/2 — currently releases/1 [all 3 hosts]
> run:     migrate as postgres (NO UNDO) [all 3 hosts]
    run: bin/migrate
    as: postgres
! HANDLER: reload the shop [all 3 hosts]

3 hosts, 3 to add, 6 to change, 3 to remove, 3 to run, 3 handlers, 3 without undo, 0.4 s, nothing was changed
`,
    );
  });

  it('takes no more lines for 300 equal hosts, even if the texts have their names', async () => {
    for (const make of [plainReporter, driftReporter, markdownReporter]) {
      const lines = async (count: number) =>
        (
          await shown(
            dryRun(count, (host) => [...RELEASE, edit(`+name = ${host}`, `/etc/${host}`)]),
            {},
            make,
          )
        ).split('\n').length;
      assert.equal(await lines(300), await lines(3));
    }
  });

  it('names the one host of 300 that has another change, lacks a change, or has another diff', async () => {
    const events = dryRun(300, (host) => [
      edit(host === 'web7' ? '+bind 0.0.0.0' : '+bind 10.0.0.1'),
      ...(host === 'web8' ? [removal('/srv/data')] : []),
      ...(host === 'web9' ? [] : [removal('/tmp/x')]),
    ]);
    const text = await shown(events);
    assert.match(text, /\[only web7\]\n.*\n {4}\+bind 0\.0\.0\.0\n/);
    assert.match(text, /^- REMOVE: +file \/srv\/data \[only web8\]$/m);
    assert.match(text, /^- REMOVE: +file \/tmp\/x \[all except web9\]$/m);
    assert.match(await shown(events, { diff: false }), / content \[all 300 hosts; differs on web7\]\n/);
  });

  it('lists a change twice if it is made twice', async () => {
    const text = await shown(dryRun(2, () => [...RELEASE, ...RELEASE]));
    assert.equal(text.match(/^! HANDLER: .*\[all 2 hosts\]$/gm)?.length, 2);
  });

  it('names every removal of a task with many other changes', async () => {
    const paths = (count: number, name: string, change: object) =>
      Array.from({ length: count }, (_, at) => ({ what: `file ${name}${at}`, ...change }));
    const changes = [...paths(100, 'new', ADDED), ...paths(40, 'old', REMOVED)];
    const text = await shown(dryRun(1, () => [{ task: 'tree /srv', changes }]));
    assert.equal(text.match(/^ {4}- file old\d+$/gm)?.length, 40);
    assert.match(text, /^- REMOVE: +tree \/srv\n.*^\+ add: +tree \/srv .*, 40 to remove,/ms);
  });

  for (const [change, expected] of [
    [{ what: 'package nginx', ...ADDED }, /^\+ add: [^(]*$/],
    [{ what: 'package nginx', from: '1.22', to: 'absent' }, /^- REMOVE: .*nginx[^(]*$/],
    [{ what: 'database', ...REMOVED }, /^- REMOVE: [^(]*$/],
    [{ what: 'volume data', to: 'deleted' }, /^- REMOVE: .*volume data[^(]*$/],
    [{ what: 'link', from: 'a directory', to: '/x' }, /^- REMOVE: .*a directory → \/x$/],
    [{ what: 'restarted', from: 'active', to: 'restarted' }, /^! RESTART: [^(]*$/],
    [{ what: 'service web', to: 'recreated: it has a new image' }, /^! RESTART: [^(]*$/],
    [{ what: 'running', from: 'active', to: 'stopped' }, /^! STOP: [^(]*$/],
    [{ what: 'reboot' }, /^! REBOOT: [^(]*$/],
    [{ what: 'unless', from: 'not done', to: 'done' }, /^> run: [^(]*$/],
    [{ what: 'group', from: 'root', to: 'adm' }, /^~ change: [^(]*$/],
    [{ what: 'running value', from: 'bbr', to: 'none' }, /^~ change: [^(]*$/],
  ] satisfies [Change, RegExp][])
    it(`classifies ${JSON.stringify(change)} under any title`, async () => {
      const text = await shown(dryRun(1, () => [{ task: 'tidy up', changes: [change] }]));
      assert.match(text.split('\n')[3] ?? '', expected);
    });

  it('keeps unknown tasks, failures and warnings', async () => {
    const error = { kind: 'failed', what: 'no space', next: 'clean up' } as const;
    const events = dryRun(
      2,
      (host) => [
        {
          task: 'user ann absent',
          status: 'unknown',
          reason: 'no getent',
          review: { removes: true },
          auxiliary: true,
        },
        ...(host === 'web2' ? [{ task: 'build', status: 'failed', error } as const] : []),
      ],
      ['web1', 'web2'].map((host) => ({ type: 'warning', host, text: 'old key' })),
      2,
    );
    for (const make of [plainReporter, markdownReporter]) {
      const text = await shown(events, {}, make);
      assert.match(text, /^\? unknown: user ann absent — no getent \(MAY REMOVE\) \[all 2 hosts\]$/m);
      assert.match(text, /^✖ failed: +build — no space \[only web2\]\n +next: clean up$/m);
      assert.match(text, /^warning: web1, web2: old key$/m);
      assert.match(text, /2 hosts, 1 failed, 2 unknown, 1 warning, /);
    }
  });

  it('says that nothing would change only after a complete check', async () => {
    assert.match(
      await shown(dryRun(1, () => [])),
      /\n1 host, nothing would change, 0\.4 s, nothing was changed\n$/,
    );
    assert.match(await shown(dryRun(1, () => [], [], 130)), /\n1 host, check incomplete, /);
  });

  it('fits a narrow terminal, and says the same with colors', async () => {
    const narrow = (colour: boolean) =>
      shown(
        dryRun(3, () => RELEASE),
        { colour },
        plainReporter,
        new FakeTerminal({ columns: 40 }),
      );
    const [plain, painted] = [await narrow(false), await narrow(true)];
    assert.deepEqual(
      plain.split('\n').filter((line) => line.length > 40),
      [],
    );
    assert.equal(stripVTControlCharacters(painted), plain);
    for (const text of ['[32m+ add:', '[33m~ change:', '[31m- REMOVE:'])
      assert.ok(painted.includes(text), text);
  });
});

describe('a dry run as Markdown @ci', () => {
  const markdown = (results: readonly Result[]) =>
    shown(
      dryRun(2, () => results),
      {},
      markdownReporter,
    );

  it("keeps users' text within code", async () => {
    const odd = '</code></summary></details> @all ```` **x** \u001b[2J\u202e';
    const text = await markdown([{ ...edit(`+\`\`\`\n+${odd}`), task: `${odd}\n\`\`\`\n# title` }]);
    const outside = text
      .replaceAll(/^(`{3,})diff\n(?:(?!\1).*\n)*\1$/gm, '')
      .replace(/<code>[^<>@`*\n]*<\/code>/, '');
    assert.match(outside, /^\*\*2 hosts, [\w ,.]+\*\*\s+<details><summary><\/summary>\s+<\/details>\n$/);
    assert.ok(text.includes('\n+```\n+</code></summary></details> @all ```` **x** \\u202e\n'), text);
  });

  it('leaves out diffs and then plain changes to fit a comment, but no removal', async () => {
    for (const [count, omitted] of [
      [100, /Left out: \d+ diffs\./],
      [3000, /Left out: \d+ lines of the list and 3000 diffs\./],
    ] as const) {
      const edits = Array.from({ length: count }, (_, at) => edit(`+${'é'.repeat(900)}`, `/etc/${at}`));
      const text = await markdown([...edits, removal('/srv/data')]);
      assert.ok(Buffer.byteLength(text) < 65_536);
      assert.match(text, omitted);
      assert.match(text, /^- REMOVE: +file \/srv\/data /m);
    }
  });
});

describe('the review of a rollback @ci', () => {
  const lines = (changes: readonly Change[], verbosity = 0) =>
    rollbackLines(
      ['a', 'b'].map((host) => ({
        host,
        changes,
        handlers: [],
        refused: host === 'b' ? ['/k: it has changed'] : [],
        lost: [],
      })),
      { paint: painter(false), verbosity, diff: false },
    );

  it('has one line for each path, with only what differs', () => {
    assert.deepEqual(
      lines([
        { what: '/new', from: 'file', to: 'absent' },
        { what: '/old', from: 'absent', to: 'file 1002:1002 0644, old content' },
        { what: '/key', from: 'file 0:0 0644', to: 'file 0:0 0600, old content' },
        { what: 'state of shop', from: 'active', to: 'inactive' },
      ]),
      [
        'rollback on a, b',
        '- REMOVE:  file /new [all 2 hosts]',
        '+ restore: file /old [all 2 hosts]',
        '~ restore: /key — old content, mode 0644 → 0600 [all 2 hosts]',
        '~ restore: state of shop — active → inactive [all 2 hosts]',
        '! KEEP:    /k: it has changed [only b]',
      ],
    );
  });

  it('counts the contents of a large directory, and lists them with -v', () => {
    const files = Array.from({ length: 50 }, (_, at) => ({
      what: `/clone/${at}`,
      from: 'file',
      to: 'absent',
    }));
    const changes = [...files, { what: '/clone', from: 'directory', to: 'absent' }];
    assert.equal(lines(changes)[1], '- REMOVE:  directory /clone — with 50 paths in it [all 2 hosts]');
    assert.equal(lines(changes, 1).length, 53);
  });
});
