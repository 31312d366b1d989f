import { defineOperation, type Play, type RoleUse, type VarsOf } from '../../../lib/index.ts';
import { noBlockers } from '../../domain/migration/report/gate.ts';
import { healthyFor } from '../../domain/rabbitmq/health/gates.ts';
import { noDrainedHosts } from '../../domain/rabbitmq/maintenance/drained.ts';
import { CLUSTER_ROLE, selfContainedSteps } from '../../domain/self-contained-steps.ts';
import { canMigrate } from './gates.ts';
import { params } from './params.ts';
import { finish, finishEarlier, migrate, prepare, report } from './steps.ts';

/** Replaces durable classic queues with quorum queues. It runs after the report of {@link migrationPlays}. */
export const rabbitMigrate = defineOperation({
  name: 'rabbit-migrate',
  ...CLUSTER_ROLE,
  description: 'Replaces durable classic queues with quorum queues, one virtual host at a time.',
  params,
  steps: (given) => (given.open ? [finish(given)] : [prepare, migrate, finish(given)]),
});

/**
 * The plays of a migration in place: the rest of an earlier run, the report, and the migration.
 * @param beforeReport roles that say which policies the inventory sets afterwards
 * @internal A part of `ts-play/playbooks/migrate-queues`.
 */
export function migrationPlays(
  given: VarsOf<typeof params>,
  beforeReport: readonly RoleUse[] = [],
): readonly Play[] {
  const brokers = { hosts: 'brokers', become: true, anyErrorsFatal: true };
  const reporting: Play = {
    ...brokers,
    name: 'report',
    gates: [{ ...healthyFor('migrate-queues'), within: 20 }, noDrainedHosts(({ playHosts }) => playHosts)],
    roles: [...beforeReport, selfContainedSteps('report', [report(given)])],
  };
  return [
    {
      ...brokers,
      name: 'unfinished work',
      gates: [canMigrate],
      roles: [selfContainedSteps('continue', [finishEarlier(given)])],
    },
    ...(given.open ? [] : [reporting]),
    { ...brokers, name: 'migrate', gates: given.open ? [] : [noBlockers], roles: [rabbitMigrate(given)] },
  ];
}
