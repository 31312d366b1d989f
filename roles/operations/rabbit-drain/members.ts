import type { HostView, StepContext, Task } from '../../../lib/index.ts';
import { askHealth } from '../../domain/rabbitmq/facts/health.ts';
import { memberFaults } from '../../domain/rabbitmq/rules/raft.ts';
import { membersComplete, membersReady } from '../../domain/rabbitmq/tasks/members-complete.ts';
import { membersRunning } from '../../domain/rabbitmq/tasks/members-running.ts';
import { policySettings } from '../../domain/settings/rabbitmq/policy.ts';

/** With Khepri, a broker on a new data disk rejoins its cluster by itself, but not all of its Raft members start. */
export async function repairMembers(
  host: HostView,
  { query, check }: Pick<StepContext<unknown>, 'query' | 'check'>,
): Promise<readonly Task[]> {
  if (host.setting(policySettings, 'ha_policy_members') === 'keep') return [];
  const health = (await query([host], askHealth)).get(host.name);
  if (!health?.running) return [];
  if (!memberFaults(health).some(({ node, fault }) => node === health.node && fault === 'stopped')) return [];
  return [
    membersRunning({}, { timeLimit: 1800 }),
    membersComplete({}, { timeLimit: 1800 }),
    ...(check ? [] : [membersReady(health.node)]),
  ];
}
