import assert from 'node:assert/strict';
import { linesByTask } from '../../../lib/report/live/by-task.ts';
import type { DrawContext } from '../../../lib/report/live/host-lines.ts';
import type { TaskEvent } from '../../../lib/report/state.ts';
import { painter } from '../../../lib/report/text/paint.ts';

describe('a failed task in the view of many hosts', () => {
  function shown(builtAt?: string): string {
    const task: TaskEvent = {
      type: 'task',
      id: '1',
      play: 'p',
      role: 'tasks',
      host: 'h1',
      task: 'migrate',
      status: 'failed',
      changes: [],
      durationMs: 1,
      error: { kind: 'failed', what: 'exit code 1', where: 'task "migrate"', builtAt },
    };
    const context = { paint: painter(false) } as unknown as DrawContext;
    return linesByTask([task], 12, context, false).join('\n');
  }

  it('shows its file and line', () => {
    assert.match(shown('/p/site.mjs:3'), /at: .*\/p\/site\.mjs:3/);
  });

  it('does not repeat its title as its place', () => {
    assert.doesNotMatch(shown(), /at:/);
  });
});
