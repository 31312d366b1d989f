import { action, defineFact, type HostView, lines, sh, type Task } from '../../../lib/index.ts';
import { withClusterAddresses } from '../../domain/cluster-address/resolve.ts';
import { failedError } from '../../domain/errors.ts';
import { askGreetings, type Endpoint, missingGreeting } from '../../domain/haproxy/facts/greeting.ts';
import { frontsOf, servicesOf } from '../../domain/haproxy/fronts.ts';
import { clientAddress, serverName } from '../../domain/haproxy/names.ts';
import { serviceLink } from '../../domain/haproxy/services.ts';
import { askFunction } from '../../domain/haproxy/socket.ts';
import {
  type Admission,
  askAdmission,
  clientsHeld,
  runningBackends,
} from '../../domain/haproxy/tasks/held.ts';
import { haproxySettings } from '../../domain/settings/haproxy.ts';
import { NEW, PROXIES } from './inventory.ts';
import { CONTINUE_OR_BACK, type Reading } from './stage.ts';

const askRunning = defineFact<Admission | undefined>({
  ...askAdmission,
  parse: (reply) => (reply.code === 0 ? askAdmission.parse(reply) : undefined),
});

/** `unknown` if no server is ready, as when all are drained. */
type Side = 'old' | 'new' | 'unknown';

/** The cluster to which each running HAProxy sends clients. */
export async function sidesOf({ query, group }: Reading): Promise<ReadonlyMap<string, Side>> {
  const green = group(NEW).map(({ name }) => serverName(name));
  const sideOf = ({ servers }: Admission): Side => {
    if (servers.length === 0) return 'unknown';
    return servers.some((name) => green.includes(name)) ? 'new' : 'old';
  };
  return new Map(
    [...(await query(group(PROXIES), askRunning))].flatMap(([proxy, running]) =>
      running ? [[proxy, sideOf(running)] as const] : [],
    ),
  );
}

/** Ends the sessions to these brokers, as a failover would. New connections wait. */
export function holdClients(brokers: readonly HostView[]): readonly Task[] {
  const ends = brokers.map(
    ({ name }) =>
      sh`for each in $backends; do ask shutdown sessions server "$each"/${serverName(name)} >/dev/null; done`,
  );
  const run = lines(askFunction, sh`backends=$( ${runningBackends} )`, ...ends);
  return [clientsHeld({}), action({ title: 'end the sessions', run })];
}

/** @throws PlayError unless each proxy gets an AMQP greeting from each new broker */
export async function refuseUnreachable({ query, group }: Reading): Promise<void> {
  const brokers = await withClusterAddresses({ query, group }, group(NEW));
  const found = await Promise.all(
    group(PROXIES).map(async (proxy) => {
      const port = proxy.setting(haproxySettings, 'haproxy_backend_port');
      const endpoints = brokers.flatMap((broker): readonly Endpoint[] => {
        const address = clientAddress(broker);
        const links = servicesOf(frontsOf(proxy)).flatMap((service) => serviceLink(service, broker) ?? []);
        return [
          { address, port, speaks: 'amqp' },
          ...links.map((link) => ({ address, port: link.port, speaks: 'tcp' as const })),
        ];
      });
      const answers = await query([proxy], { ...askGreetings(endpoints), fresh: true });
      return endpoints.flatMap((endpoint) =>
        missingGreeting(endpoint, answers) ? `${proxy.name} to ${endpoint.address}:${endpoint.port}` : [],
      );
    }),
  );
  if (found.flat().length === 0) return;
  throw failedError(`the proxies don't reach the new brokers: ${found.flat().join(', ')}`, {
    next: `open that port to the proxies, and ${CONTINUE_OR_BACK}`,
  });
}
