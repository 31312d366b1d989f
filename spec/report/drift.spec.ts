import assert from 'node:assert/strict';
import type { HostRecap, RunEvent, Status } from '../../lib/model/results/events.ts';
import { driftReporter } from '../../lib/report/drift.ts';
import { FakeTerminal } from '../support/fake-terminal.ts';
import { NO_TASKS } from '../support/recorded-events.ts';

const ERROR = { kind: 'failed', what: 'it broke' } as const;
const task = (name: string, end: { status: Status } & Record<string, unknown>) =>
  ({
    type: 'task',
    id: '1',
    play: 'p',
    role: 'r',
    host: 'a',
    task: name,
    changes: [],
    durationMs: 1,
    ...end,
  }) as RunEvent;

async function shown(events: readonly RunEvent[], counts: Partial<HostRecap>, options = {}) {
  const [stdout, stderr] = [new FakeTerminal({ isTTY: false }), new FakeTerminal({ isTTY: false })];
  const reporter = driftReporter({ stdout, stderr, verbosity: 0, diff: false, colour: false, ...options });
  for (const event of events) reporter.onEvent(event);
  reporter.onEvent({
    type: 'recap',
    exitCode: 0,
    durationMs: 2000,
    hosts: { a: { ...NO_TASKS, ...counts } },
  });
  await reporter.end();
  return { stdout: stdout.text, stderr: stderr.text };
}

describe('the report of drift @ci', () => {
  it('lists converged tasks only if it is verbose', async () => {
    const events = [task('motd', { status: 'ok' })];
    assert.equal((await shown(events, { ok: 1 })).stdout, '1 host, no drift, 2.0 s\n');
    assert.match((await shown(events, { ok: 1 }, { verbosity: 1 })).stdout, /^a\n {2}motd: ok\n/);
  });

  it('has what would change, its diff on request, and what is unknown', async () => {
    const changes = [{ what: 'mode', from: '0600', to: '0644' }];
    const events = [
      task('motd', { status: 'would change', changes, diff: '-old\n+new\n' }),
      task('reload', { status: 'unknown', reason: 'it is a script' }),
    ];
    const { stdout } = await shown(events, { changed: 1, unknown: 1 });
    assert.match(stdout, /^a\n {2}motd: .*0644\n {2}reload: unknown: it is a script\n1 host, 1 with drift/);
    assert.match((await shown(events, { changed: 1 }, { diff: true })).stdout, /-old\n\s*\+new/);
  });

  it('does not call a host with a failure free of drift', async () => {
    const events: RunEvent[] = [
      task('motd', { status: 'failed', error: ERROR }),
      { type: 'host-failed', play: 'p', host: 'a', error: ERROR },
    ];
    const { stdout } = await shown(events, { failed: 2 });
    assert.match(stdout, /motd: it broke\n.*failed: it broke\n.*1 host, 1 failed, 2\.0 s\n$/s);
  });

  it('writes gates that do not hold, and warnings, to stderr', async () => {
    const gate = { type: 'gate', play: 'p', moment: 'preflight', durationMs: 1 } as const;
    const events: RunEvent[] = [
      { ...gate, gate: 'names', reasons: [] },
      { ...gate, gate: 'quorum', reasons: ['b is down'] },
      { type: 'warning', host: 'a', text: 'old key' },
    ];
    assert.equal(
      (await shown(events, {})).stderr,
      'gate quorum of play p does not hold\n  b is down\nwarning: a: old key\n',
    );
  });
});
