import type { GateContext, HostView } from '../../lib/index.ts';
import { askDeployedHaproxy } from '../domain/haproxy/facts/deployed.ts';
import { brokerListeners, isClash } from '../domain/routes/listener-table.ts';

/** Why brokers could not open a port that the HAProxy on their host is about to release. The brokers restart before HAProxy changes. */
export async function portsInUse(
  context: Pick<GateContext, 'query' | 'group'>,
  brokers: readonly HostView[],
): Promise<readonly string[]> {
  const deployed = await context.query(brokers, askDeployedHaproxy);
  return brokers.flatMap((broker) => {
    const { isRunning = false, fronts = [], addresses = [] } = deployed.get(broker.name) ?? {};
    return (isRunning ? brokerListeners(broker, context) : []).flatMap((listener) =>
      fronts
        .filter(({ port }) => addresses.some((address) => isClash({ address, port }, listener)))
        .map(
          ({ port, variable }) =>
            `${listener.owner} needs port ${port} of ${broker.name}, which HAProxy still uses for ${variable}. First change HAProxy, in a run with the broker's previous settings or with --role haproxy-build; then run site.ts with the new settings`,
        ),
    );
  });
}
