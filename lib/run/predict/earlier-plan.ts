import type { Assessment, Task } from '../../model/task.ts';

/** The types of which earlier releases predicted more than their claims. */
const PREDICTED = ['line', 'user', 'group'];

/**
 * Predicts like an earlier ts-play, so that its plan still applies. That knew no resources, and no marks of packages, which can
 * wait for the next run.
 */
export function forEarlierPlan(task: Task, found: Assessment): Assessment {
  const assessment = PREDICTED.includes(task.type) ? found : { ...found, leaves: () => [] };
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
