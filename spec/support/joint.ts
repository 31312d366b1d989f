import assert from 'node:assert/strict';
import type { Task } from '../../lib/model/task.ts';
import type { Reply } from '../../lib/util/shell/reply.ts';
import type { Sandbox } from './sandbox.ts';

/** Runs the joint probe of several tasks of one type. @returns undefined when the answer is invalid */
export async function askJointly(
  sandbox: Sandbox,
  tasks: readonly Task[],
): Promise<readonly Reply[] | undefined> {
  const [first] = tasks;
  const items = tasks.flatMap(({ probe }) => (probe.joint ? [probe.joint.item] : []));
  assert.ok(first?.probe.joint, 'the first task has no joint probe');
  assert.equal(items.length, tasks.length, 'a task has no joint probe');
  const { probe } = first.probe.joint;
  return probe.split(await sandbox.run(probe.script(items)), items);
}

/** A task's result for an answer: the changes, or the reason why they are unknown. */
export function verdict(task: Task, reply: Reply | undefined): unknown {
  assert.ok(reply, `${task.title} has no answer`);
  try {
    return task.assess(reply, []).changes;
  } catch (thrown) {
    return { throws: thrown instanceof Error ? thrown.message : thrown };
  }
}

/** Asserts that each task has the same result with the joint probe as with its own. @returns the results */
export async function sameVerdicts(sandbox: Sandbox, tasks: readonly Task[]): Promise<readonly unknown[]> {
  const together = await askJointly(sandbox, tasks);
  assert.equal(together?.length, tasks.length);
  const alone: unknown[] = [];
  for (const task of tasks) alone.push(verdict(task, await sandbox.run(task.probe.script)));
  assert.deepEqual(
    tasks.map((task, i) => [task.title, verdict(task, together[i])]),
    tasks.map((task, i) => [task.title, alone[i]]),
  );
  return alone;
}
