import type { Assessment, Task } from '../../model/task.ts';

/** The plan of an earlier ts-play has no marks of packages. They can wait for the next run, so that the plan still applies. */
export function forEarlierPlan(task: Task, assessment: Assessment): Assessment {
  if (task.type !== 'package') return assessment;
  return {
    ...assessment,
    changes: assessment.changes.filter(({ what }) => !what.startsWith('mark of ')),
    consequences() {
      const fact = assessment.consequences?.();
      return fact && { ...fact, parse: (reply) => forEarlierPlan(task, fact.parse(reply)) };
    },
  };
}
