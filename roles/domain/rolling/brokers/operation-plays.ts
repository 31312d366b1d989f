import {
  type Gate,
  type Inventory,
  type Lock,
  type Play,
  type PlayHost,
  type RoleUse,
  step,
  type WithUndefined,
} from '../../../../lib/index.ts';
import { keepsDeadLetters } from '../../rabbitmq/dead-letters/gate.ts';
import { healthy, healthyFor, survives } from '../../rabbitmq/health/gates.ts';
import { balanceSteps } from '../../rabbitmq/leaders/steps.ts';
import { restartable } from '../../rabbitmq/node/unpackaged-gates.ts';
import { selfContainedSteps } from '../../self-contained-steps.ts';
import { recoverBroker, recoverForOperation } from './recovery.ts';
import { noHalfSwitch } from './switching.ts';

/**
 * The conditions before the first host and between two hosts. Between two hosts, mirrors have some minutes to catch up,
 * because the restarts make them fall behind. Before the first host they have one minute: a mirror that is missing then
 * is probably missing for good.
 */
const rollingGates: readonly Gate[] = [
  keepsDeadLetters,
  healthyFor('restart-rolling'),
  healthy,
  { ...survives, at: ['before'], within: 60 },
  { ...survives, at: ['between'] },
];

/** The specific parts of one rolling operation, such as a restart or an upgrade. */
export interface Roll {
  /** Runs before the first broker, after the cleanup of an interrupted run. */
  readonly first?: Pick<Play, 'roles' | 'tasks'>;
  /** Additional gates. */
  readonly gates?: readonly Gate[];
  /** Run on one broker at a time. */
  readonly roles: readonly RoleUse[];
  /** Runs after the last broker is back. */
  readonly last: Pick<Play, 'roles' | 'tasks'>;
  /** The inventory group of the proxies. Default `proxies`. */
  readonly proxyGroup?: string;
}

/**
 * A playbook that changes one broker at a time, under the cluster lock. It first puts back into service what an
 * interrupted run left out of it. It continues only while the cluster is healthy. If a broker fails, it is put back
 * into service, also in every HAProxy of the proxy group. At the end, it balances the queue leaders.
 */
export function rollOver(
  { groups }: Pick<Inventory, 'groups'>,
  roll: WithUndefined<Roll>,
): { readonly lock: Lock; readonly plays: readonly Play[] } {
  const { first = {}, gates = [], roles, last, proxyGroup = 'proxies' } = roll as Roll;
  // Any error ends the run, so that the records remain and the next run can continue.
  const all = { hosts: 'brokers', become: true, anyErrorsFatal: true };
  const proxies = groups.get(proxyGroup) ?? [];
  return {
    lock: { name: 'rabbitmq', hosts: 'brokers' },
    plays: [
      {
        name: 'cleanup after an interrupted run',
        ...all,
        ...first,
        roles: [rabbitMend(proxyGroup), ...(first.roles ?? [])],
      },
      {
        name: 'brokers, one at a time',
        ...all,
        serial: 1,
        gates: [...gates, restartable(), noHalfSwitch(proxyGroup), ...rollingGates],
        roles,
        undo: (host: PlayHost) => recoverBroker(host, proxies),
      },
      {
        name: 'end',
        ...all,
        ...last,
        roles: [selfContainedSteps('rabbit-balance', balanceSteps(true)), ...(last.roles ?? [])],
      },
    ],
  };
}

/** Puts back into service what an interrupted run left out of it. */
export function rabbitMend(proxyGroup: string): RoleUse {
  return selfContainedSteps('rabbit-mend', [
    step('put back into service', recoverForOperation(proxyGroup, { restarts: true })),
  ]);
}
