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

async function shown(events: readonly RunEvent[], counts: Partial<HostRecap>, options = {}, others = {}) {
  const [stdout, stderr] = [new FakeTerminal({ isTTY: false }), new FakeTerminal({ isTTY: false })];
  const reporter = driftReporter({ stdout, stderr, verbosity: 0, diff: false, colour: false, ...options });
  for (const event of events) reporter.onEvent(event);
  reporter.onEvent({
    type: 'recap',
    exitCode: 0,
    durationMs: 2000,
    hosts: { a: { ...NO_TASKS, ...counts }, ...others },
  });
  await reporter.end();
  return { stdout: stdout.text, stderr: stderr.text };
}

describe('the report of drift @ci', () => {
  it('lists converged tasks only if it is verbose', async () => {
    const events = [task('motd', { status: 'ok' })];
    assert.equal((await shown(events, { ok: 1 })).stdout, '1 host, no drift, 2.0 s\n');
    assert.match((await shown(events, { ok: 1 }, { verbosity: 1 })).stdout, /^p on a\nr:\n· ok: +motd\n/);
  });

  it('has what would change, its diff on request, and what is unknown', async () => {
    const changes = [{ what: 'mode', from: '0600', to: '0644' }];
    const events = [
      task('motd', { status: 'would change', changes, diff: '-old\n+new\n' }),
      task('reload', { status: 'unknown', reason: 'it is a script' }),
    ];
    const { stdout } = await shown(events, { changed: 1, unknown: 1 });
    assert.match(
      stdout,
      /^p on a\nr:\n~ change: +motd — .*0644\n\? unknown: reload — it is a script\n\n1 host, 1 with drift/,
    );
    assert.match((await shown(events, { changed: 1 }, { diff: true })).stdout, /-old\n\s*\+new/);
  });

  it('lists a restart only if no edit in its role explains it, and under the host that needs it', async () => {
    const restart = [
      task('drain', { status: 'unknown', followUpFor: 'b', auxiliary: true, role: 'proxy' }),
      task('restart', { status: 'would change', followUpFor: 'b' }),
    ];
    const edit = (role: string) => task('conf', { status: 'would change', host: 'b', role });
    const text = async (events: readonly RunEvent[], edits: number, options = {}) =>
      (await shown(events, { changed: 1, unknown: 1 }, options, { b: { ...NO_TASKS, changed: edits } }))
        .stdout;
    const end = (count: number) => `\n2 hosts, 1 with drift, ${count} to change, 2.0 s\n`;
    assert.equal(await text([edit('r'), ...restart], 1), `p on b\nr:\n~ change:  conf\n${end(1)}`);
    assert.equal(await text(restart, 0), `p on b\nr:\n~ change:  restart\n${end(1)}`);
    assert.equal(
      await text([edit('other'), ...restart], 1),
      `p on b\nother:\n~ change:  conf\nr:\n~ change:  restart\n${end(2)}`,
    );
    assert.match(await text(restart.slice(0, 1), 0), /^p on b\nproxy:\n\? unknown: drain\n/);
    assert.match(
      await text([edit('r'), ...restart], 1, { verbosity: 1 }),
      /^(?=.*unknown: drain)(?=.*change: +restart)/s,
    );
  });

  it('does not call a host with a failure free of drift', async () => {
    const events: RunEvent[] = [
      task('motd', { status: 'failed', error: ERROR }),
      { type: 'host-failed', play: 'p', host: 'a', error: ERROR },
    ];
    const { stdout } = await shown(events, { failed: 2 });
    assert.match(stdout, /motd — it broke\n.*failed: +it broke \[a\]\n.*1 host, 1 failed, 2\.0 s\n$/s);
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
