import {
  defineOperation,
  type GivenParams,
  type HostView,
  type Inventory,
  type Lock,
  type Play,
  packageLists,
  type Task,
  type WithUndefined,
} from '../../../lib/index.ts';
import { bookkeeping, putBack } from '../../domain/markers/out-of-service.ts';
import { keepalived } from '../../domain/rolling/brokers/components.ts';
import { rollOver } from '../../domain/rolling/brokers/operation-plays.ts';
import { CLUSTER_ROLE } from '../../domain/self-contained-steps.ts';
import { proxyGates } from '../support/proxy-gates.ts';
import { cycleRecord, haproxy } from './components.ts';
import { params } from './params.ts';
import { type Job, rebootSteps } from './steps.ts';

const operationWith = (own: Pick<Job, 'tasks' | 'reboot'>) =>
  defineOperation({
    name: 'rabbit-reboot',
    ...CLUSTER_ROLE,
    description: 'Updates and reboots brokers and proxies one at a time, draining each one first.',
    params,
    gates: ({ proxy_group }) => proxyGates(proxy_group),
    steps: (given) => rebootSteps({ ...given, ...own }),
  });

/** Drains, updates and reboots one host. {@link rebootRolling} makes the plays around them. */
export const rabbitReboot = operationWith({});

/** The parameters of {@link rabbitReboot}, and tasks of your own. */
export interface RebootRoll extends GivenParams<typeof params> {
  /** Run on every host while it is drained: after the updates, and before the reboot. Its broker runs, in maintenance mode. */
  readonly tasks?: readonly Task[] | ((host: HostView) => readonly Task[]);
  /** With `false`, no host reboots, even if it needs to. Default `true`. */
  readonly reboot?: boolean;
}

/**
 * A playbook that drains, updates and reboots one host at a time. Your tasks run before the reboot, and the host
 * returns to service after it. The group `brokers` goes first, then the remaining proxies. It has the lock, the gates
 * and the cleanup of a rolling restart.
 */
export function rebootRolling(
  { groups }: Pick<Inventory, 'groups'>,
  { tasks, reboot, ...given }: WithUndefined<RebootRoll> = {},
): { readonly lock: Lock; readonly plays: readonly Play[] } {
  const roles = [operationWith({ tasks: typeof tasks === 'object' ? () => tasks : tasks, reboot })(given)];
  const { default: usual } = params.properties.proxy_group;
  const { proxy_group: proxyGroup = usual } = given;
  if (proxyGroup !== usual && !groups.has(proxyGroup))
    throw new Error(`proxy_group is ${proxyGroup}, which is not a group of the inventory`);
  if (given.always && reboot === false)
    throw new Error('always reboots every host: remove either always or reboot: false');
  const proxies = groups.get(proxyGroup) ?? [];
  const common = { become: true, anyErrorsFatal: true };
  const all = { ...common, hosts: proxies.length > 0 ? `brokers:${proxyGroup}` : 'brokers' };
  const proxyBack = [putBack(haproxy), putBack(keepalived)];
  const { lock, plays } = rollOver({ groups }, { roles, last: {}, proxyGroup });
  const onlyProxies: Play = {
    name: 'proxies, one at a time',
    ...common,
    hosts: `${proxyGroup}:!brokers`,
    serial: 1,
    roles,
    undo: proxyBack,
    allow: ['failed-play'],
  };
  return {
    lock,
    plays: [
      ...plays.slice(0, 1),
      { name: 'cleanup of the proxies', ...all, tasks: proxyBack },
      ...(given.upgrade ? [{ name: 'package lists', ...all, tasks: [packageLists({ maxAge: 0 })] }] : []),
      ...plays.slice(1),
      ...(proxies.some((name) => !groups.get('brokers')?.includes(name)) ? [onlyProxies] : []),
      {
        name: 'records',
        ...all,
        tasks: [bookkeeping(putBack(cycleRecord(), { title: 'remove the record of the turn' }))],
      },
    ],
  };
}
