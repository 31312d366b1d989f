import type { Gate, GateContext, HostView } from '../../lib/index.ts';
import { readPem } from '../domain/certificates/pem.ts';
import { askCertificates, BROKER_CERTIFICATE, droppedNamesReason } from '../domain/certificates/renewal.ts';
import { askDeployedHaproxy } from '../domain/haproxy/facts/deployed.ts';
import { PEM } from '../domain/haproxy/paths.ts';
import { BROKER_CONFIG, HAPROXY, isLeftOut, mayRun } from '../domain/role-parts.ts';
import { askListeners, wantedListeners } from '../domain/routes/listeners.ts';
import { keepsDeployedNames } from '../domain/settings/clients.ts';
import { backendsOf, haproxySettings, managesHaproxy } from '../domain/settings/haproxy.ts';
import { configSettings } from '../domain/settings/rabbitmq/config.ts';
import { wantedPem } from './certificate.ts';

/** Rejects a switch from TLS on a proxy to passthrough, or back, after which the virtual IP's certificate would lack a name. */
export const keepsNamesInSwitch: Gate = {
  name: 'the virtual IP keeps the names of its certificate',
  at: ['preflight'],
  async check(context) {
    const reasons = context.next
      .filter((proxy) => managesHaproxy(proxy) && mayRun(proxy, HAPROXY) && keepsDeployedNames(proxy))
      .flatMap((proxy) => [toPassthrough(proxy, context), fromPassthrough(proxy, context)]);
    return [...new Set((await Promise.all(reasons)).flat())];
  },
};

async function toPassthrough(proxy: HostView, context: GateContext): Promise<readonly string[]> {
  const port = proxy.setting(haproxySettings, 'haproxy_backend_port');
  const brokers = backendsOf(proxy, context).filter((each) => wantedListeners(each).tlsPorts.includes(port));
  const deployed = brokers.length > 0 && (await certificateAt(proxy, PEM, context));
  if (!deployed) return [];
  const reasons = brokers.map(async (broker) => {
    const path = broker.setting(configSettings, 'rabbit_config_tls_certificate');
    const served =
      path === undefined || isLeftOut(broker, BROKER_CONFIG)
        ? {
            origin: `${BROKER_CERTIFICATE} on ${broker.name}`,
            text: await certificateAt(broker, BROKER_CERTIFICATE, context),
          }
        : readPem('rabbit_config_tls_certificate', path);
    return droppedNamesReason(deployed, served) ?? [];
  });
  return (await Promise.all(reasons)).flat();
}

async function fromPassthrough(proxy: HostView, context: GateContext): Promise<readonly string[]> {
  const [wanted] = wantedPem(proxy);
  if (wanted === undefined || (await certificateAt(proxy, PEM, context))) return [];
  const haproxy = (await context.query([proxy], askDeployedHaproxy)).get(proxy.name);
  if (haproxy === undefined) return [];
  const reasons = backendsOf(proxy, context).map(async (broker) => {
    const running = (await context.query([broker], askListeners)).get(broker.name);
    const { tlsPorts } = running ?? wantedListeners(broker);
    if (!haproxy.destinations.some(({ port }) => tlsPorts.includes(port))) return [];
    return droppedNamesReason(await certificateAt(broker, BROKER_CERTIFICATE, context), wanted) ?? [];
  });
  return (await Promise.all(reasons)).flat();
}

async function certificateAt(host: HostView, path: string, { query }: GateContext): Promise<string> {
  return (await query([host], askCertificates([path]))).get(host.name) ?? '';
}
