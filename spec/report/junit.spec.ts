import assert from 'node:assert/strict';
import type { TaskRef } from '../../lib/model/results/events.ts';
import { junitReport } from '../../lib/report/junit.ts';
import { failingRun, unreachableRun } from '../support/recorded-events.ts';
import { recorded } from '../support/recorded-run.ts';

const ref: TaskRef = { id: '1', play: 'p', role: 'r', host: 'h', task: 't' };

describe('a JUnit report @ci', () => {
  it('has a test case for each task, and counts them', () => {
    const text = junitReport(recorded(...failingRun));
    const cases = text.match(/<testcase /g) ?? [];
    assert.match(
      text,
      new RegExp(`^<\\?xml [^\\n]*\\n<testsuites name="site.ts" tests="${cases.length}" failures="2" `),
    );
    assert.match(
      text,
      /<testcase classname="haproxy-build" name="hadoop002: source haproxy[^>]*><failure message=/,
    );
  });

  it('has an error for each unreachable host', () => {
    assert.match(junitReport(recorded(...unreachableRun)), /<testsuite name="connections" [^>]*errors="2"/);
  });

  it('has an error for a gate that did not hold', () => {
    const gate = { type: 'gate', play: 'p', gate: 'quorum', moment: 'before', durationMs: 1 } as const;
    assert.match(
      junitReport(recorded({ ...gate, reasons: ['no majority'] })),
      /<testcase classname="run" name="gate of play p" time="0"><error message="quorum">no majority<\/error>/,
    );
  });

  it('escapes what hosts print, and leaves out what XML does not allow', () => {
    const line = '</failure>]]> & "\u0001\ud800 \u{1f600}';
    const text = junitReport(
      recorded(
        { type: 'output', ...ref, stream: 'stdout', line },
        { type: 'task', ...ref, status: 'changed', changes: [], durationMs: 1500 },
      ),
    );
    assert.ok(text.includes('time="1.5"><system-out>&lt;/failure&gt;]]&gt; &amp; &quot;'), text);
    assert.doesNotMatch(text, /\p{Surrogate}|(?!\n)\p{Cc}/u);
  });

  it('gives equal tasks different names, because CI servers show only one of each name', () => {
    const task = { type: 'task', ...ref, status: 'ok', changes: [], durationMs: 0 } as const;
    assert.match(junitReport(recorded(task, task)), /name="h: t"[\s\S]*name="h: t \(2\)"/);
  });
});
