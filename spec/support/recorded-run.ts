import type { RunEvent } from '../../lib/model/results/events.ts';
import type { RecordedEvent, RecordedRun, RunStart } from '../../lib/model/results/recorded-run.ts';

export const START: RunStart = {
  program: '0.1.0',
  started: '2026-03-01T08:00:00.000Z',
  folder: '/srv',
  args: ['site.ts', '-i', 'hosts.yml'],
  playbook: 'site.ts',
  inventory: ['hosts.yml'],
  check: false,
};

/** A run with these events, which happened at the same time. */
export function recorded(...events: readonly RunEvent[]): RecordedRun {
  return timed(events.map((event) => ({ at: 0, event })));
}

/** A run with the times of its events. */
export function timed(events: readonly RecordedEvent[]): RecordedRun {
  const check = events.some(({ event }) => event.type === 'run' && event.check);
  return { start: { ...START, check }, events };
}
