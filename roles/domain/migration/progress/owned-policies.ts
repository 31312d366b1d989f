import { defineHandoff } from '../../../../lib/index.ts';
import type { Policy } from '../../rabbitmq/node/snapshot.ts';

/** The policies that the inventory manages, as they are after a migration in place. */
export const ownedPolicies = defineHandoff<readonly Policy[]>({
  name: 'policies after the migration',
  from: 'policiesAfterMigration of the role ha-policy',
  scope: 'play',
});
