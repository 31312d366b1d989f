import type { Task } from '../../../../lib/index.ts';

/** Throws the error of the task with which a restore refuses, and fails if more than one host has it. */
export function throwRefusal(tasks: readonly Task[]): void {
  const refusals = tasks.filter(({ title }) => title.endsWith('the definitions can be restored'));
  if (refusals.length > 0 && tasks.length > 1) throw new Error('a refusal is not the only task');
  refusals[0]?.assess({ code: 0, stdout: '', stderr: '' }, []);
}
