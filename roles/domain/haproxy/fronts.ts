import type { HostView } from '../../../lib/index.ts';
import { type HaproxyVars, haproxySettings } from '../settings/haproxy.ts';
import { SERVICES, type Service } from './names.ts';

type PortVariable = `haproxy_${Service}_${'' | 'tls_'}port` | 'haproxy_front_port' | 'haproxy_tls_port';

/** A port of a proxy for clients. All have the same addresses. */
export interface Front {
  readonly protocol: 'amqp' | Service;
  readonly port: number;
  /** Whether HAProxy ends TLS there. */
  readonly tls: boolean;
  readonly variable: PortVariable;
}

/** Every port that a proxy can have for clients. */
export const POSSIBLE_FRONTS: readonly Omit<Front, 'port'>[] = [
  { protocol: 'amqp', tls: false, variable: 'haproxy_front_port' },
  { protocol: 'amqp', tls: true, variable: 'haproxy_tls_port' },
  ...SERVICES.flatMap((protocol) => [
    { protocol, tls: false, variable: `haproxy_${protocol}_port` as const },
    { protocol, tls: true, variable: `haproxy_${protocol}_tls_port` as const },
  ]),
];

/** All ports that a proxy has for clients, those for AMQP first. */
export function frontsOf(proxy: Pick<HostView, 'setting'>): readonly Front[] {
  const isTlsOnly = proxy.setting(haproxySettings, 'haproxy_tls_only');
  return fronts((variable) => proxy.setting(haproxySettings, variable), isTlsOnly);
}

/** The same from the variables of the role. */
export function frontsIn(vars: HaproxyVars): readonly Front[] {
  return fronts((variable) => vars[variable], vars.haproxy_tls_only);
}

/** The services that have one of these ports. */
export function servicesOf(all: readonly Front[]): readonly Service[] {
  return SERVICES.filter((service) => all.some(({ protocol }) => protocol === service));
}

function fronts(
  portOf: (variable: PortVariable) => number | undefined,
  isTlsOnly: boolean,
): readonly Front[] {
  return POSSIBLE_FRONTS.flatMap((each) => {
    const port = isTlsOnly && each.variable === 'haproxy_front_port' ? undefined : portOf(each.variable);
    return port === undefined ? [] : [{ ...each, port }];
  });
}
