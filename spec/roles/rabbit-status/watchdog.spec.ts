import assert from 'node:assert/strict';
import type { HostView } from '../../../lib/index.ts';
import { type Watchdog, watchdogFindings } from '../../../roles/rabbit-status/watchdog.ts';

const OPTIONS = { partitions: true, peers: ['10.0.0.1'] };
const HEALTHY: Watchdog = {
  scripts: ['watchdog'],
  processes: ['watchdog'],
  options: OPTIONS,
  broken: [],
  recent: [],
};
const ENDED = { processes: [], options: null };

function findings(answer: Partial<Watchdog>, vars: Record<string, unknown> = { rabbit_watchdog: true }) {
  const host = {
    name: 'a',
    address: '10.0.0.1',
    setting: (_: unknown, name: string) => vars[name],
  } as unknown as HostView;
  const { problems, notes } = watchdogFindings([host], [host], new Map([['a', { ...HEALTHY, ...answer }]]));
  return [...problems.map(({ text }) => `PROBLEM ${text}`), ...notes].join('\n');
}

describe('the watchdog in the status', () => {
  it('is not mentioned if it runs or is turned off', () => {
    assert.equal(findings({}), '');
    assert.equal(findings(ENDED, { rabbit_watchdog: false }), '');
  });

  it('is a problem if it does not run', () => {
    const missing = 'PROBLEM the watchdog of a is missing';
    assert.equal(findings(ENDED), missing);
    assert.equal(findings({ ...ENDED, scripts: ['rejoin'] }), missing);
    assert.equal(findings({ ...ENDED, scripts: [] }), missing);
    assert.match(findings({ options: { ...OPTIONS, clients: false } }), /^PROBLEM .* lacks most of its jobs/);
  });

  it('is a problem if a job is broken', () =>
    assert.equal(findings({ broken: ['why'] }), 'PROBLEM the watchdog of a is broken: why'));

  it('is only a note if it is from an earlier release, or lacks a proxy', () => {
    const both = ['rejoin', 'clients'] as const;
    assert.match(
      findings({ scripts: both, processes: both, options: null }),
      /^the watchdog of a is from an earlier/,
    );
    assert.match(
      findings({ options: { ...OPTIONS, peers: [] } }),
      /^the watchdog of a does not know the proxy a/,
    );
  });

  it("shows the last week's actions, oldest first", () => {
    const recent = [0, 6, 8].map((days) => ({
      time: Math.floor(Date.now() / 1000) - days * 86_400,
      text: `${days} days`,
    }));
    assert.match(findings({ recent }), /^the watchdog of a, \S+Z: 6 days\n.*: 0 days$/);
  });
});
