import type { HostView } from '../../../lib/index.ts';
import { haproxySettings } from '../settings/haproxy.ts';
import { joinSettings } from '../settings/rabbitmq/join.ts';

/** The address at which proxies and clients reach a broker. */
export function clientAddress(broker: Pick<HostView, 'address' | 'setting'>): string {
  return (
    broker.setting(haproxySettings, 'haproxy_backend_address') ??
    broker.setting(joinSettings, 'rabbit_cluster_address') ??
    broker.address
  );
}
