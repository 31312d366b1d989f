import type { Shell } from '../../host/session.ts';
import type { Assessment, Task } from '../../model/task.ts';

/**
 * Adds the further changes that those of a task would cause, if its type can ask the host for them.
 * @throws Error in check mode, if the answer says that the change would fail; a run finds that out by itself
 */
export async function withConsequences(
  task: Task,
  assessment: Assessment,
  shell: Shell,
  isCheck: boolean,
): Promise<Assessment> {
  const fact = assessment.changes.length > 0 ? assessment.consequences?.() : undefined;
  if (fact === undefined) return assessment;
  const { as = fact.as, timeLimit = 600 } = task.options;
  const [answer] = await shell.ask([{ script: fact.script, as }], { seconds: timeLimit });
  if (typeof answer !== 'object') throw new Error(`the ${fact.name} did not finish`);
  try {
    return fact.parse(answer);
  } catch (thrown) {
    if (isCheck) throw thrown;
    return assessment;
  }
}
