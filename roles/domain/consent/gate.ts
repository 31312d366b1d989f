// The defaults can cost an existing cluster something that only its operator can judge. One gate asks for all of it.
import type { Gate, GateContext } from '../../../lib/index.ts';
import { proxiesOf } from '../cluster-address/hosts.ts';
import { withHosts } from '../per-host.ts';
import { BROKER_CONFIG, HAPROXY, mayRun, statusOf } from '../role-parts.ts';
import { backendsOf } from '../settings/haproxy.ts';
import { type ClosingPort, closingPorts } from './closing-ports.ts';

const NAME = 'the new defaults interrupt no monitor and no queue';

/**
 * The gate of the brokers, which also speaks for the proxies of the run.
 * @param pausedQueues one sentence for each broker whose restart would interrupt queues
 */
export function brokerConsent(pausedQueues: (context: GateContext) => Promise<readonly string[]>): Gate {
  return {
    name: NAME,
    at: ['preflight'],
    async check(context) {
      const proxies = proxiesOf(context, context.next).filter(
        (proxy) => statusOf(proxy, HAPROXY) === 'selected',
      );
      return reasons(
        ...(await Promise.all([closingPorts(context, context.next, proxies), pausedQueues(context)])),
      );
    },
  };
}

/** For a run that configures no broker. */
export const proxyConsent: Gate = {
  name: NAME,
  at: ['preflight'],
  async check(context) {
    const proxies = context.next.filter(
      (proxy) =>
        mayRun(proxy, HAPROXY) &&
        backendsOf(proxy, context).every((broker) => statusOf(broker, BROKER_CONFIG) !== 'selected'),
    );
    return reasons(await closingPorts(context, [], proxies), []);
  },
};

function reasons(ports: readonly ClosingPort[], queues: readonly string[]): readonly string[] {
  if (ports.length + queues.length === 0) return [];
  const open = (program: ClosingPort['program']) => [
    ...new Set(ports.flatMap((each) => (each.program === program ? `${each.setting}: 0.0.0.0` : []))),
  ];
  const accepting = [
    ...(ports.length > 0 ? ['rabbit_allow_closing_ports: true'] : []),
    ...(queues.length > 0 ? ['rabbit_allow_queue_outage: true'] : []),
  ];
  const keeping = [
    ...(open('RabbitMQ').length > 0 ? [`rabbit_config_settings: { ${open('RabbitMQ').join(', ')} }`] : []),
    ...open('HAProxy'),
  ];
  const block = (lines: readonly string[]) => lines.map((line) => `\n    ${line}`).join('');
  return [
    ...withHosts(
      ports.map(
        ({ host, port, program, loss }) => [host.name, `port ${port} of ${program} ${loss}`] as const,
      ),
    ),
    ...queues,
    `to accept this, set for all hosts, for one run:${block(accepting)}`,
    ...(keeping.length > 0 ? [`to keep the ports open instead, add to the inventory:${block(keeping)}`] : []),
  ];
}
