import assert from 'node:assert/strict';
import type { Task } from '../../../../lib/index.ts';

/** What the task that starts a job sends to the broker. */
export function jobOf(task: Task | undefined): { data: Record<string, unknown>; interrupts: boolean } {
  const script = task?.assess({ code: 0, stdout: '', stderr: '' }, []).apply().script;
  const [, encoded] = (script && /rabbit_json:decode\(base64:decode\("([^"]+)"/.exec(script.reveal())) ?? [];
  assert.ok(encoded, 'the task starts no job');
  return JSON.parse(Buffer.from(encoded, 'base64').toString())[0];
}
