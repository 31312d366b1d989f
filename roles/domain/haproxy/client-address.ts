import type { HostView } from '../../../lib/index.ts';
import { haproxySettings } from '../settings/haproxy.ts';

/** The address at which proxies and clients reach a broker. */
export function clientAddress(broker: Pick<HostView, 'address' | 'setting'>): string {
  return broker.setting(haproxySettings, 'haproxy_backend_address') ?? broker.address;
}
