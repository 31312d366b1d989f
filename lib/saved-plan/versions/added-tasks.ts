import type { RunEvent, TaskRef } from '../../model/results/events.ts';
import type { Task } from '../../model/task.ts';

/** The task types that the shipped roles have gained, with their first version. No other task may depend on their changes. */
const ADDED_TASKS: readonly { role: string; type: string; since: string }[] = [
  { role: 'rabbit-join', type: 'rabbit-series-pin', since: '0.2.1' },
  { role: 'keepalived-build', type: 'proxies-recorded', since: '0.2.1' },
];

/** Whether a shipped role did not have the task in this version of ts-play. */
export function isAddedAfter(version: string, role: string, { type }: Task): boolean {
  const added = ADDED_TASKS.find((each) => each.role === role && each.type === type);
  return added !== undefined && isBefore(version, added.since);
}

/** By role, the handlers that before 0.2.2 also ran for a service that the same step had just started. */
const DROPPED_HANDLERS: Readonly<Record<string, readonly string[]>> = {
  'haproxy-build': ['reload haproxy', 'restart haproxy', 'load the certificate into haproxy'],
  'keepalived-build': ['reload keepalived', 'restart keepalived'],
};

/** Whether a plan of this version of ts-play may have this task although it is no longer needed. */
export function isDroppedAfter(
  version: string,
  { host, role, task }: TaskRef,
  plan: readonly RunEvent[],
): boolean {
  if (DROPPED_HANDLERS[role]?.includes(task) && isBefore(version, '0.2.2')) return true;
  // Before 0.4.0, `pruned` notified the handlers of a unit whose file it deleted.
  const unit = /^re(?:start|load) (.+)/.exec(task)?.[1];
  const removals = ['', '.service'].map((suffix) => `file /etc/systemd/system/${unit}${suffix} absent`);
  const isRemoval = (event: RunEvent) =>
    event.type === 'task' && event.host === host && removals.includes(event.task);
  return isBefore(version, '0.4.0') && plan.some(isRemoval);
}

function isBefore(version: string, other: string): boolean {
  return version.localeCompare(other, 'en', { numeric: true }) < 0;
}
