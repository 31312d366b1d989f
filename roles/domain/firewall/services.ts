import type { HostView } from '../../../lib/index.ts';
import type { Service } from '../haproxy/names.ts';
import { proxiesFor, serviceLink, servicesBehind } from '../haproxy/services.ts';
import { isListed } from '../settings/rabbitmq/listeners.ts';
import { type Context, forAdmins, forClients, type Opening, othersOf, type Sender } from './needs.ts';
import { managesFirewall } from './step.ts';

interface Others {
  readonly peers: readonly Sender[];
  /** The proxies that ask the management API for the broker's health. */
  readonly checking: readonly Sender[];
}

/** The ports of a broker's plugins that proxies connect to, and who may reach them. */
export function servedPorts(
  host: HostView,
  context: Pick<Context, 'group'>,
  { peers, checking }: Others,
): { readonly ports: readonly number[]; readonly openings: readonly Opening[] } {
  const served = servicesBehind(host, context).flatMap((service) => {
    const link = serviceLink(service, host);
    return link === undefined ? [] : { service, port: link.port };
  });
  const openings = served.flatMap(({ service, port }) => {
    const senders = othersOf(host, proxiesFor(service, host, context));
    if (!managesFirewall(host)) return { port, senders, neededBy: 'the proxies' };
    if (service === 'management') return forAdmins(host, [port], [...senders, ...checking]);
    return hasDirectClients(host, service)
      ? forClients(host, [port], [...peers, ...senders])
      : { port, senders };
  });
  return { ports: served.map(({ port }) => port), openings };
}

/** Clients of streams connect to the brokers that they are told, unless they are set up for a load balancer. */
function hasDirectClients(host: HostView, service: Service): boolean {
  return service === 'stream' || isListed(host, service);
}
