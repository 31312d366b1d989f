import type { Task } from '../../model/task.ts';

/** The task types that the shipped roles have gained, with their first version. No other task may depend on their changes. */
const ADDED_TASKS: readonly { role: string; type: string; since: string }[] = [
  { role: 'rabbit-join', type: 'rabbit-series-pin', since: '0.2.1' },
  { role: 'keepalived-build', type: 'proxies-recorded', since: '0.2.1' },
];

/** Whether a shipped role did not have the task in this version of ts-play. */
export function isAddedAfter(version: string, role: string, { type }: Task): boolean {
  const added = ADDED_TASKS.find((each) => each.role === role && each.type === type);
  return added !== undefined && version.localeCompare(added.since, 'en', { numeric: true }) < 0;
}
