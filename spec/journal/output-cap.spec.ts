import assert from 'node:assert/strict';
import { OutputCap } from '../../lib/journal/output-cap.ts';
import type { RunEvent } from '../../lib/model/results/events.ts';
import { LIMITS } from '../../lib/util/limits.ts';

/** What is recorded of tasks that print the same lines. The last task is interrupted. */
function recorded(lines: readonly string[], tasks = 1): readonly string[] {
  const kept: string[] = [];
  const cap = new OutputCap(({ event }) => kept.push(event.type === 'output' ? event.line : event.type));
  const take = (event: RunEvent) => cap.take({ at: 0, event });
  for (let id = 1; id <= tasks; id += 1) {
    const ref = { id: String(id), play: 'p', role: 'r', host: 'h', task: 't' };
    for (const line of lines) take({ type: 'output', stream: 'stdout', line, ...ref });
    if (id < tasks) take({ type: 'task', status: 'changed', changes: [], durationMs: 0, ...ref });
  }
  take({ type: 'recap', exitCode: 130, durationMs: 0, hosts: {} });
  return kept;
}

const numbers = (length: number) => Array.from({ length }, (_, index) => String(index));

describe('recorded output', () => {
  it('is complete up to the limit', () => {
    assert.deepEqual(recorded(numbers(2000)), [...numbers(2000), 'recap']);
  });

  it('has the head, the number of missing lines and the tail, before the result', () => {
    const lines = numbers(5000);
    const kept = [...lines.slice(0, 1000), '(3000 lines are left out)', ...lines.slice(-1000)];
    assert.deepEqual(recorded(lines, 2), [...kept, 'task', ...kept, 'recap']);
  });

  it('has both ends of long lines, and fewer of them', () => {
    const kept = recorded(Array(100).fill(`a${'.'.repeat(LIMITS.outputLine + 5)}z`));
    assert.match(kept[0] ?? '', /^a\.+ \(7 characters are left out\) \.+z$/);
    assert.ok(kept.join('').length <= 2 * LIMITS.outputSize);
  });

  it('has only the last lines of a task after the limit of the run', () => {
    const lines = numbers(2000);
    const last = ['task', '(1990 lines are left out)', ...lines.slice(-10), 'recap'];
    assert.deepEqual(recorded(lines, 60).slice(-13), last);
  });
});
