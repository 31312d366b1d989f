import { defineFact, type GateContext, type HostView } from '../../lib/index.ts';
import { few } from '../domain/few.ts';
import { fieldsOf } from '../domain/fields.ts';
import { askHealth, queueTitle } from '../domain/rabbitmq/health/health.ts';
import { pausedBy } from '../domain/rabbitmq/health/safety.ts';
import { printSettings } from '../domain/rabbitmq/node/config-files.ts';
import { askBroker, type Live } from '../domain/rabbitmq/node/snapshot.ts';
import { FAST, hasFastFailover } from '../domain/settings/failover.ts';
import { isGiven } from '../domain/settings/given.ts';
import { joinSettings } from '../domain/settings/rabbitmq/join.ts';
import {
  DISTRIBUTION_KEY,
  hasPrivateNodePorts,
  hasPrivatePorts,
  privateKeys,
} from '../domain/settings/rabbitmq/listeners.ts';
import { gainingReserve } from './disk-limit.ts';

const MANAGEMENT_KEY = 'management.tcp.ip';

const askDefaultKeys = defineFact({
  name: 'default keys in the configuration',
  script: printSettings(DISTRIBUTION_KEY, MANAGEMENT_KEY),
  parse: ({ stdout }) => fieldsOf(stdout),
});

/**
 * The unreplicated queues of the brokers that restart because they lack a default. The operator has not asked for that restart,
 * unlike one for a changed variable.
 */
export async function pausedQueues({ next, query }: GateContext): Promise<readonly string[]> {
  const hosts = next.filter(({ setting }) => !setting(joinSettings, 'rabbit_allow_queue_outage'));
  const [nodes, keys, gaining] = await Promise.all([
    query(hosts, askBroker),
    query(hosts, askDefaultKeys),
    gainingReserve(hosts, query),
  ]);
  const restarting = hosts.filter((host) => {
    const live = nodes.get(host.name)?.live;
    if (!live?.running || live.queues === 0) return false;
    const lacksKey = defaultKeys(host).some((key) => !keys.get(host.name)?.has(key));
    return lacksKey || gaining.includes(host.name) || gainsFastFailover(host, live);
  });
  return [...(await query(restarting, askHealth))].flatMap(([name, view]) => {
    const paused = view ? pausedBy(view, [view.node]).map(queueTitle) : [];
    return paused.length === 0
      ? []
      : `${name} must restart for the new defaults, and its unreplicated queues are unavailable meanwhile: ${few(paused)}`;
  });
}

function defaultKeys(host: HostView): readonly string[] {
  return [
    ...(hasPrivateNodePorts(host) ? [DISTRIBUTION_KEY] : []),
    ...(hasPrivatePorts(host) && privateKeys(host).includes(MANAGEMENT_KEY) ? [MANAGEMENT_KEY] : []),
  ];
}

/** A smaller cluster gains it because the operator adds a broker. */
function gainsFastFailover(host: HostView, { tickTime, members }: Live): boolean {
  const isDefault = hasFastFailover(host) && !isGiven(host, 'rabbit_failover');
  return isDefault && (tickTime ?? FAST.tickTime) !== FAST.tickTime && (members?.length ?? 0) >= 3;
}
