import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { reportPage } from '../../../lib/extras/html-report/page.ts';
import type { RunEvent, TaskRef } from '../../../lib/model/results/events.ts';
import type { RecordedRun } from '../../../lib/model/results/recorded-run.ts';
import type { PageData } from '../../../lib/report/record/page-data.ts';
import { recordOf } from '../../../lib/report/record/record.ts';
import { largeRun } from '../../support/large-run.ts';
import {
  checkRun,
  convergedRun,
  failingRun,
  firstRun,
  interruptedRun,
  unreachableRun,
} from '../../support/recorded-events.ts';
import { recorded, START, timed } from '../../support/recorded-run.ts';

const CODE = { script: 'let script;', style: 'a{}' };
const HOSTILE = `</script><script>alert(1)</script><img src=x onerror="alert(2)"> <!-- & ' "`;

function pageOf(run: RecordedRun): string {
  return reportPage(run, CODE);
}

/** The results inside a page, as its script reads them. */
function dataIn(page: string): PageData {
  const [, text = ''] = /<script type="application\/json" id="data">(.*?)<\/script>/s.exec(page) ?? [];
  return JSON.parse(text) as PageData;
}

/** The text of a page without markup. */
function textOf(page: string): string {
  return page
    .slice(page.indexOf('<body>'), page.indexOf('<script'))
    .replaceAll(/<[^>]*>/g, ' ')
    .replaceAll(/\s+/g, ' ');
}

describe('the page of a run @ci', () => {
  it('shows the result first', () => {
    const results = [convergedRun, firstRun, checkRun, failingRun, unreachableRun, interruptedRun].map(
      (events) => /<p class="result (.*?)">(.*?)</.exec(pageOf(recorded(...events)))?.slice(1),
    );
    assert.deepEqual(results, [
      ['good', 'nothing changed'],
      ['good', '5 tasks changed'],
      ['good', '2 tasks would change, 1 task unknown'],
      ['bad', '2 hosts failed'],
      ['bad', '2 hosts unreachable'],
      ['bad', 'interrupted'],
    ]);
  });

  it('shows the first failure with the end of its output, and the same error of other hosts once', () => {
    const text = textOf(pageOf(largeRun(100, 20)));
    assert.match(
      text,
      /First failure: web068 &mdash; app: file \S+part-15.conf the script failed with exit code 1/,
    );
    assert.match(text, /at site.ts:12:5 next nginx -t Output nginx: \[emerg\] unknown directive/);
    assert.match(text, /The same error on web018/);
    assert.doesNotMatch(text, /other error/);
  });

  it('shows why a gate stopped a run without a failed host', () => {
    const gate: RunEvent = {
      type: 'gate',
      play: 'web',
      gate: 'the database answers',
      moment: 'before',
      reasons: ['db1 is in recovery'],
      durationMs: 3,
    };
    const recap: RunEvent = { type: 'recap', exitCode: 2, durationMs: 5, hosts: {} };
    const text = textOf(pageOf(recorded(...firstRun.slice(0, 2), gate, recap)));
    assert.match(text, /stopped by an error/);
    assert.match(text, /First failure: gate of play web the database answers why db1 is in recovery/);
  });

  it('says that a run without a recap has no end', () => {
    assert.match(textOf(pageOf(recorded(...firstRun.slice(0, -1)))), /unfinished: the run was killed/);
  });

  it('treats everything that a host has printed as text', () => {
    const ref: TaskRef = { id: '1', play: HOSTILE, role: HOSTILE, host: HOSTILE, task: HOSTILE };
    const error = { kind: 'failed', what: HOSTILE, where: HOSTILE, why: HOSTILE, next: HOSTILE } as const;
    const page = pageOf(
      recorded(
        { type: 'run', playbook: HOSTILE, check: false, plays: [{ play: HOSTILE, hosts: [HOSTILE] }] },
        { type: 'warning', text: HOSTILE },
        { type: 'report', play: HOSTILE, role: HOSTILE, title: HOSTILE, text: HOSTILE, data: {} },
        { type: 'output', ...ref, stream: 'stdout', line: `${HOSTILE} printed` },
        { type: 'task', ...ref, status: 'failed', changes: [], diff: HOSTILE, error, durationMs: 1 },
      ),
    );
    assert.deepEqual(page.match(/<script[^>]*>/g), [
      '<script type="application/json" id="data">',
      '<script>',
    ]);
    assert.doesNotMatch(page, /<img|<!--/);
    const { details, hosts } = dataIn(page);
    assert.deepEqual(hosts, [HOSTILE]);
    assert.equal(details[0]?.output, `${HOSTILE} printed`);
  });

  it('allows only its own script and style, and nothing from elsewhere', () => {
    const page = pageOf(recorded(...convergedRun));
    const hash = (code: string) => `&#39;sha256-${createHash('sha256').update(code).digest('base64')}&#39;`;
    assert.match(page, /default-src &#39;none&#39;;/);
    assert.ok(page.includes(`script-src ${hash(CODE.script)};`));
    assert.ok(page.includes(`style-src ${hash(CODE.style)};`));
  });

  it('has the counts of each host for browsers without JavaScript', () => {
    const [, table = ''] = /<noscript>(.*?)<\/noscript>/s.exec(pageOf(recorded(...unreachableRun))) ?? [];
    assert.match(table, /<th scope="row">hadoop001<\/th><td>3<\/td>/);
  });

  it('stores 50,000 results in less than 2 MB', () => {
    const page = pageOf(largeRun(500, 100));
    assert.ok(page.length < 2_000_000, `${page.length}`);
    const { results, details } = dataIn(page);
    assert.equal(results.length, 49_960);
    assert.ok(details.length < 10, 'equal changes are stored once');
  });
});

describe('the record of a run @ci', () => {
  const ref: TaskRef = { id: '1', play: 'p', role: 'r', host: 'h', task: 't' };

  it('has the times of tasks from the beginning of the run', () => {
    const { data, start } = recordOf(
      timed([
        { at: 0, event: { type: 'play', play: 'p', hosts: ['h'] } },
        { at: 7000, event: { type: 'task', ...ref, status: 'changed', changes: [], durationMs: 4000 } },
      ]),
    );
    assert.deepEqual(start, START);
    assert.equal(data.durationMs, 7000);
    assert.deepEqual(data.results[0]?.slice(3, 6), ['changed', 3000, 4000]);
  });

  it('marks a task as interrupted if the run ended while it was applied', () => {
    const { data } = recordOf(
      timed([
        { at: 0, event: { type: 'play', play: 'p', hosts: ['h'] } },
        { at: 1000, event: { type: 'applying', ...ref } },
        { at: 2000, event: { type: 'output', ...ref, stream: 'stdout', line: 'half' } },
        {
          at: 9000,
          event: { type: 'recap', exitCode: 130, durationMs: 9000, hosts: {}, interrupted: [ref] },
        },
      ]),
    );
    assert.deepEqual(data.results[0]?.slice(3, 6), ['interrupted', 1000, 8000]);
    assert.equal(data.details[0]?.output, 'half');
  });

  it('keeps the first and the last 1,000 lines of a task, and says how many are missing', () => {
    const lines = Array.from(
      { length: 2500 },
      (_, index): RunEvent => ({ type: 'output', ...ref, stream: 'stdout', line: `line ${index}` }),
    );
    const { data } = recordOf(
      recorded(...lines, { type: 'task', ...ref, status: 'ok', changes: [], durationMs: 1 }),
    );
    const output = data.details[0]?.output?.split('\n') ?? [];
    assert.deepEqual(output.slice(999, 1002), ['line 999', '(500 lines are left out)', 'line 1500']);
    assert.equal(output.at(-1), 'line 2499');
  });

  it('names the hosts of equal warnings together', () => {
    const warning = { type: 'warning', text: 'old kernel' } as const;
    const { warnings } = recordOf(recorded({ ...warning, host: 'a' }, { ...warning, host: 'b' }));
    assert.deepEqual(warnings, ['a, b: old kernel']);
  });
});
