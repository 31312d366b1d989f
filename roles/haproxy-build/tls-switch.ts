import type { Gate, GateContext, HostView } from '../../lib/index.ts';
import type { Pem } from '../domain/certificates/pem.ts';
import {
  askCertificates,
  BROKER_CERTIFICATE,
  BROKER_CHAIN,
  droppedNamesReason,
  newRootReason,
} from '../domain/certificates/renewal.ts';
import { askDeployedHaproxy } from '../domain/haproxy/facts/deployed.ts';
import { PEM } from '../domain/haproxy/paths.ts';
import { BROKER_CONFIG, HAPROXY, isLeftOut, mayRun } from '../domain/role-parts.ts';
import { authoritiesOf, brokerFiles, passedThrough } from '../domain/routes/client-ports.ts';
import { askListeners, wantedListeners } from '../domain/routes/listeners.ts';
import { keepsDeployedNames } from '../domain/settings/clients.ts';
import { backendsOf, managesHaproxy } from '../domain/settings/haproxy.ts';
import { joinSettings } from '../domain/settings/rabbitmq/join.ts';
import { wantedPem } from './certificate.ts';

/** The chain that clients of the virtual IP get now, as PEM, and the one that they will get. */
type Switch = readonly [deployed: string, wanted: Pem];

/** Rejects a switch from TLS on a proxy to passthrough, or back, after which the virtual IP's certificate would lack a name or have a new root. */
export const keepsNamesInSwitch: Gate = {
  name: 'the virtual IP keeps the names and the root of its certificate',
  at: ['preflight'],
  async check(context) {
    const reasons = context.next
      .filter((proxy) => managesHaproxy(proxy) && mayRun(proxy, HAPROXY))
      .filter(
        (proxy) =>
          keepsDeployedNames(proxy) || proxy.setting(joinSettings, 'rabbit_tls_new_root') !== 'allow',
      )
      .map(async (proxy) => {
        const switches = await Promise.all([toPassthrough(proxy, context), fromPassthrough(proxy, context)]);
        const authorities = () => authoritiesOf(backendsOf(proxy, context));
        return switches
          .flat()
          .flatMap(([deployed, wanted]) => [
            keepsDeployedNames(proxy) && droppedNamesReason(deployed, wanted),
            newRootReason(proxy, [deployed], wanted, authorities),
          ]);
      });
    return [...new Set((await Promise.all(reasons)).flat().filter((reason) => typeof reason === 'string'))];
  },
};

async function toPassthrough(proxy: HostView, context: GateContext): Promise<readonly Switch[]> {
  const brokers = passedThrough(proxy, backendsOf(proxy, context));
  const deployed = brokers.length > 0 && (await chainAt(proxy, [PEM], context));
  if (!deployed) return [];
  const switches = brokers.map(async (broker): Promise<Switch> => {
    const files = isLeftOut(broker, BROKER_CONFIG) ? [] : brokerFiles(broker);
    if (files[0]) return [deployed, { ...files[0], text: files.map(({ text }) => text).join('\n') }];
    const text = await chainAt(broker, BROKER_CHAIN, context);
    return [deployed, { origin: `${BROKER_CERTIFICATE} on ${broker.name}`, text }];
  });
  return Promise.all(switches);
}

async function fromPassthrough(proxy: HostView, context: GateContext): Promise<readonly Switch[]> {
  const [wanted] = wantedPem(proxy);
  if (wanted === undefined || (await chainAt(proxy, [PEM], context))) return [];
  const haproxy = (await context.query([proxy], askDeployedHaproxy)).get(proxy.name);
  if (haproxy === undefined) return [];
  const switches = backendsOf(proxy, context).map(async (broker): Promise<Switch[]> => {
    const running = (await context.query([broker], askListeners)).get(broker.name);
    const { tlsPorts } = running ?? wantedListeners(broker);
    if (!haproxy.destinations.some(({ port }) => tlsPorts.includes(port))) return [];
    return [[await chainAt(broker, BROKER_CHAIN, context), wanted]];
  });
  return (await Promise.all(switches)).flat();
}

async function chainAt(host: HostView, paths: readonly string[], { query }: GateContext): Promise<string> {
  return (await query([host], askCertificates(paths))).get(host.name) ?? '';
}
