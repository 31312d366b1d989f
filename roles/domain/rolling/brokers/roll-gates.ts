import type { Gate } from '../../../../lib/index.ts';
import { keepsDeadLetters } from '../../rabbitmq/dead-letters/gate.ts';
import { healthy, healthyNow, survives } from '../../rabbitmq/gates/cluster.ts';

/**
 * The conditions before the first host and between two hosts. Between two hosts, mirrors have some minutes to catch up,
 * because the restarts make them fall behind. Before the first host they have one minute: a mirror that is missing then
 * is probably missing for good.
 */
export const rollGates: readonly Gate[] = [
  keepsDeadLetters,
  healthyNow,
  healthy,
  { ...survives, at: ['before'], within: 60 },
  { ...survives, at: ['between'] },
];
