import assert from 'node:assert/strict';
import { runsTable } from '../../lib/cli/commands/journal/runs.ts';
import type { HostRecap, RunEvent } from '../../lib/model/results/events.ts';
import type { TaskEvent } from '../../lib/report/state.ts';
import { describeChanges } from '../../lib/report/text/changes.ts';
import { fold, widthOf } from '../../lib/report/text/fold.ts';
import { hostList } from '../../lib/report/text/host-list.ts';
import { painter } from '../../lib/report/text/paint.ts';
import {
  adHocReporter,
  driftReporter,
  htmlReport,
  liveReporter,
  plainReporter,
  type Reporter,
  type ReporterOptions,
} from '../../roles/program/reporters.ts';
import { FakeTerminal } from '../support/fake-terminal.ts';
import { NO_TASKS } from '../support/recorded-events.ts';

type Results = readonly (Pick<TaskEvent, 'task' | 'status'> & Partial<TaskEvent>)[];

const nameOf = (index: number) => `web${String(index).padStart(3, '0')}.prod.example.org`;

function runOf(
  count: number,
  resultsOf: (index: number, host: string) => Results,
  name = nameOf,
): RunEvent[] {
  const hosts = Array.from({ length: count }, (_, index) => name(index));
  const counts: Record<string, HostRecap> = {};
  const events = hosts.flatMap((host, index): RunEvent[] => {
    const of = { play: 'p', role: 'app', host };
    const results = resultsOf(index, host);
    const n = (wanted: string) => results.filter(({ status }) => status === wanted).length;
    counts[host] = {
      ...NO_TASKS,
      changed: n('changed'),
      unknown: n('unknown'),
      failed: n('failed'),
      roundTrips: 2 + (index % 2),
    };
    return [
      ...results.map(
        (each): RunEvent => ({
          type: 'task',
          id: host + each.task,
          ...of,
          changes: [],
          durationMs: 1,
          ...each,
        }),
      ),
      { type: 'role-end', ...of, ok: n('failed') === 0 },
    ];
  });
  return [
    { type: 'run', playbook: 'site', check: false, plays: [{ play: 'p', hosts }] },
    { type: 'play', play: 'p', hosts },
    ...events,
    { type: 'play-end', play: 'p' },
    { type: 'recap', exitCode: 0, durationMs: 1, hosts: counts },
  ];
}

async function shown(
  make: (options: Partial<ReporterOptions>) => Reporter,
  events: readonly RunEvent[],
  options: Partial<ReporterOptions> = {},
): Promise<string> {
  const stdout = new FakeTerminal({ isTTY: make !== plainReporter });
  const reporter = make({ stdout, stderr: stdout, colour: false, diff: true, ...options });
  for (const event of events) reporter.onEvent(event);
  await reporter.end();
  // What stays after the live view has shown the cursor again.
  return stdout.text.split('\u001b[?25h').at(-1) ?? '';
}

const tooWide = (text: string) => text.split('\n').filter((line) => line.length > 80);
const recapOf = async (events: readonly RunEvent[], options = {}) =>
  (await shown(plainReporter, events, options)).split('RECAP\n')[1] ?? '';
const motd = {
  task: 'file /etc/motd',
  status: 'changed',
  changes: [{ what: 'content' }],
  diff: '-old\n+hello',
} as const;
const failed = (why: string) =>
  ({
    task: 'migrate',
    status: 'failed',
    error: { kind: 'failed', what: 'the change failed with exit code 3', why },
  }) as const;

describe('the views of 100 hosts @ci', () => {
  const events = runOf(100, (index, host) => [
    motd,
    ...(index % 40 === 7 ? [failed(`${host}: table exists`)] : index === 50 ? [failed('disk full')] : []),
  ]);

  it('fit a screen, and end with each cause and its hosts', async () => {
    const text = await shown(liveReporter, events);
    assert.deepEqual(tooWide(text), []);
    assert.ok(text.trim().split('\n').length <= 25, text);
    assert.match(text, /changed: app \| file \/etc\/motd — content\n +on all 100 hosts\n/);
    assert.match(text, /^web000\S+ and 95 more +0 +1 +0 +2-3$/m);
    assert.match(
      text,
      /web007\S+, web047\S+, web087\S+:\n.*exit code 3\n +why: <host>: table exists\n +web050\S+:.*\n? +why: disk full\n$/s,
    );
  });

  it('show an equal diff once', async () => {
    for (const make of [liveReporter, plainReporter, driftReporter])
      for (const run of [events, runOf(2, () => [motd])])
        assert.equal((await shown(make, run)).match(/\+hello/g)?.length, 1);
    const own = runOf(12, (index) => [{ ...motd, diff: `+line ${index % 2}` }]);
    assert.deepEqual((await shown(liveReporter, own)).match(/\+line \d/g), ['+line 0', '+line 1']);
  });

  it('list every host with -v', async () => {
    assert.equal((await recapOf(events, { verbosity: 1 })).match(/^web\d+\S+ +0 +1 /gm)?.length, 100);
  });

  it('stay short if all hosts differ', async () => {
    const tasks = (count: number) =>
      Array.from({ length: count }, (_, at) => ({ ...motd, task: `file ${at}` }));
    const run = runOf(100, (index) => [...tasks(1 + (index % 20)), failed(`process ${index} was killed`)]);
    assert.match(
      await recapOf(run),
      /^host .*\nweb000\S+ and 99 more +0 +1-20 +1 .*\n\n100 hosts, 100 failed.*\n {2}100 hosts \(web000\S+ to web099\S+\):\n.*\n.*was killed\n$/,
    );
    assert.match(await shown(liveReporter, run, { diff: false }), /… and 8 more/);
  });

  it('end with a gate that does not hold, and with the interrupted tasks', async () => {
    const interrupted = Array.from({ length: 100 }, (_, at) => ({
      id: `${at}`,
      play: 'p',
      role: 'app',
      task: 'build',
      host: nameOf(at),
    }));
    const text = await recapOf([
      { type: 'gate', play: 'p', gate: 'calm', moment: 'between', reasons: ['a storm'], durationMs: 1 },
      { type: 'recap', exitCode: 130, durationMs: 1, hosts: {}, interrupted },
    ]);
    assert.match(
      text,
      /gate "calm" does not hold\n +why: a storm\n.*\n {2}100 hosts \(.*\) \| app \| build\n/,
    );
  });

  it('have a recap of 80 columns with names of any length', async () => {
    for (const length of [8, 12, 23, 45, 70, 120])
      for (const count of [3, 100]) {
        const run = runOf(
          count,
          (index) => [motd, failed(`${index % 2} ${'long '.repeat(60)}`)],
          (index) => String(index).padStart(length, 'h'),
        );
        assert.deepEqual(tooWide(await recapOf(run)), []);
      }
  });
});

describe('a headline @ci', () => {
  it('counts unknown tasks in every view', async () => {
    const events = runOf(1, () => [{ task: 'script', status: 'unknown', reason: 'it runs every time' }]).map(
      (event) => (event.type === 'run' ? { ...event, check: true } : event),
    );
    const start = {
      program: '1',
      started: '2026-01-01T00:00:00.000Z',
      folder: '/',
      args: [],
      playbook: 'site',
      inventory: [],
      check: true,
    };
    const recorded = events.map((event) => ({ at: 0, event }));
    for (const make of [liveReporter, plainReporter, driftReporter, adHocReporter])
      assert.match(await shown(make, events), /^1 host[,:] .*1 (task )?unknown/m);
    assert.match(
      htmlReport({ start, events: recorded }),
      /<title>site: 1 task unknown<.*class="result good">1 task unknown</s,
    );
    assert.match(runsTable([{ id: 1, start, last: recorded.at(-1) } as never]), /ok, 1 unknown/);
  });
});

describe('the texts of views @ci', () => {
  it('are broken between words, whatever their colours and characters', () => {
    assert.equal(fold('  one two three four', 12), '  one two\n      three\n      four');
    const text = `${painter(true)('red', 'x'.repeat(50))} ${'漢'.repeat(30)}\tend`;
    const folded = fold(text, 20);
    assert.ok(folded.split('\n').every((line) => widthOf(line) <= 20));
    assert.deepEqual(['サーバー', '「・。」', 'Ａ！', 'ｻｰﾊ'].map(widthOf), [8, 8, 4, 3]);
    assert.equal(folded.replaceAll(/\s/g, ''), text.replaceAll(/\s/g, ''));
  });

  it('name a range only of hosts that are all in it', () => {
    const hosts = ['w1', 'w2', 'w3', 'w5', 'w6', 'w10', 'w8', 'w9', 'x11'];
    assert.equal(hostList(hosts, 33), '9 hosts (w1 to w3, w5, w6, w8 to w10, x11)');
    assert.equal(hostList(hosts, 12), '9 hosts (w1 to w3, w5, …)');
  });

  it('say why a guarded command runs', () => {
    const goals = { creates: '/a exists', removes: '/b does not exist', unless: 'its guard holds' };
    assert.equal(
      describeChanges(Object.entries(goals).map(([what, to]) => ({ what, from: 'not done', to }))),
      'run: /a is missing, run: /b exists, run: its "unless" does not hold',
    );
  });
});
