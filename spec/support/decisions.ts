// Tables of what task types decide, from the output of their probes. No script runs.
import assert from 'node:assert/strict';
import type { Assessment, Pending, Task } from '../../lib/model/task.ts';
import { describeChange } from '../../lib/run/converge/outcome.ts';

/** @param earlier tasks whose changes check mode has only predicted */
export function assessed(task: Task, stdout: string, earlier: readonly Task[] = []): Assessment {
  const pending = earlier.map((each): Pending => ({ ...each, task: each.title }));
  return task.assess({ code: 0, stdout, stderr: '' }, pending);
}

/** A title, arguments, the output of the probe, the changes in words or the error, and earlier tasks. */
export type Decision<Want> = readonly [string, Want, string, string | RegExp, (() => readonly Task[])?];

/** One test for each case. */
export function decides<Want>(make: (want: Want) => Task, cases: readonly Decision<NoInfer<Want>>[]): void {
  for (const [title, want, stdout, expected, earlier] of cases)
    it(title, () => {
      const decide = () => assessed(make(want), stdout, earlier?.()).changes.map(describeChange).join('; ');
      if (expected instanceof RegExp) assert.throws(decide, expected);
      else assert.equal(decide(), expected);
    });
}

/** The script that makes a task's changes. */
export function scriptOf(task: Task, stdout: string): string {
  return assessed(task, stdout).apply().script.reveal();
}

/** The line that a probe prints for an existing path. */
export function entry(kind: 'file' | 'directory' | 'pipe', mode: number, uid = 0, gid = uid): string {
  const bits = { file: 0o100000, directory: 0o040000, pipe: 0o010000 }[kind] | mode;
  return `9:${bits.toString(16)}:${uid}:${gid}:UNKNOWN:UNKNOWN`;
}
