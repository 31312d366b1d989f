import type { RunEvent } from '../../lib/index.ts';
import { driftReporter } from '../../lib/report/drift.ts';
import { FakeTerminal } from './fake-terminal.ts';

/** What `ts-play drift` prints to stdout for these events. */
export async function driftReport(events: readonly RunEvent[]): Promise<string> {
  const [stdout, stderr] = [new FakeTerminal({ isTTY: false }), new FakeTerminal({ isTTY: false })];
  const reporter = driftReporter({ stdout, stderr, verbosity: 0, diff: false, colour: false });
  for (const event of events) reporter.onEvent(event);
  await reporter.end();
  return stdout.text;
}
