import { isDeepStrictEqual } from 'node:util';
import { listensOn } from '../haproxy/facts/greeting.ts';
import { serverName } from '../haproxy/names.ts';
import { virtualAddresses } from '../keepalived/instances.ts';
import type { Relation, SharedSetting, Side } from './model.ts';
import {
  bothWays,
  clusterMembers,
  countRunningBrokers,
  partnerProxies,
  proxyAndBroker,
  sameProxy,
} from './relations.ts';
import { acceptsNode, cookie, nodeTls, tickTime } from './sides/brokers.ts';
import { allows, openBrokerPorts, openClientPorts } from './sides/firewalls.ts';
import {
  bindAddresses,
  clientPorts,
  destinations,
  healthPorts,
  nonlocalBind,
  usedPluginPorts,
} from './sides/haproxy.ts';
import {
  advertInterval,
  checkedPort,
  hasUnfinishedChange,
  preemption,
  unicastPeers,
  unicastSource,
  usesUnicast,
  usesVipInterface,
  virtualIps,
  virtualRouters,
  vrrpPassword,
} from './sides/keepalived.ts';
import { servedLinks, usedLink } from './sides/links.ts';
import { mqttPlugin, pluginPorts } from './sides/plugins.ts';

/** Checks that the sides of a row fit its comparison. */
const row = <A, B>(setting: SharedSetting<A, B>): SharedSetting => setting;

/** A setting that must have the same value on both hosts. */
function equal<V>(name: string, between: Relation, side: Side<V>, otherwise: string): SharedSetting {
  return { name, between, sides: [side, side], agree: (a, b) => isDeepStrictEqual(a, b), otherwise };
}

const WILDCARDS: readonly string[] = ['*', '0.0.0.0', '::'];
const SPLIT_BRAIN = 'several hosts would take the same virtual IP';
const BROKERS_DOWN = 'HAProxy would mark these brokers as down';
const PARTITION = 'these brokers could not connect to each other again';

/** Every setting that two hosts or two roles share. A run must not make the two sides of a row disagree. */
export const SHARED_SETTINGS: readonly SharedSetting[] = [
  equal('the Erlang cookie (erlang_cookie)', clusterMembers, cookie, PARTITION),
  equal(
    'the tick time (rabbit_failover, net_ticktime)',
    clusterMembers,
    tickTime,
    'these brokers would drop their connections to each other',
  ),
  row({
    name: 'TLS between nodes (rabbit_config_tls_inter_node, rabbit_config_tls_ca)',
    between: clusterMembers,
    sides: [nodeTls, nodeTls],
    agree: (a, b) => acceptsNode(a, b) && acceptsNode(b, a),
    otherwise: PARTITION,
  }),
  row({
    name: 'the MQTT plugin (haproxy_mqtt_port, rabbit_plugins, rabbit_entities_plugins)',
    between: bothWays(clusterMembers),
    sides: [mqttPlugin, mqttPlugin],
    agree: (own, peer) => own !== 'new' || peer !== 'off',
    majority: { counts: (state) => state !== 'off', total: countRunningBrokers },
    otherwise:
      'MQTT clients could not log in: before RabbitMQ 3.12, a majority of the brokers must run the plugin',
    isValidatedElsewhere: true,
  }),

  row({
    name: 'the AMQP listener (haproxy_backend_address, haproxy_backend_port, haproxy_proxy_protocol)',
    between: proxyAndBroker,
    sides: [usedLink, servedLinks],
    agree: (link, served) => served.includes(link),
    otherwise: BROKERS_DOWN,
    isValidatedElsewhere: true,
  }),
  row({
    name: 'the plugins behind the proxies (MQTT, STOMP, streams, management UI)',
    between: proxyAndBroker,
    sides: [usedPluginPorts, pluginPorts],
    agree: (used, open) => used.every((port) => open.some((each) => isDeepStrictEqual(each, port))),
    otherwise: 'clients of these plugins could not connect',
    isValidatedElsewhere: true,
  }),
  row({
    name: 'the open ports (rabbit_firewall)',
    between: proxyAndBroker,
    sides: [destinations, openBrokerPorts],
    agree: (used, open, [, broker]) =>
      used.every(({ server, port }) => server !== serverName(broker.name) || allows(open, port)),
    otherwise: BROKERS_DOWN,
  }),

  row({
    name: 'the health port (haproxy_health_port, keepalived_check_port)',
    between: sameProxy,
    sides: [checkedPort, healthPorts],
    agree: (checked, open) => open.includes(checked),
    otherwise: 'Keepalived would release the virtual IPs',
  }),
  row({
    name: 'the addresses for clients (keepalived_vips, haproxy_front_addresses)',
    between: sameProxy,
    sides: [virtualIps, bindAddresses],
    agree(vips, bound, [proxy]) {
      // The inventory may reserve some virtual IPs for other services.
      const reserved = virtualAddresses([proxy]).filter((vip) => !listensOn(proxy, vip));
      return (
        bound.some((each) => WILDCARDS.includes(each)) ||
        vips.every((vip) => [...bound, ...reserved].includes(vip))
      );
    },
    otherwise: 'HAProxy would not listen on a virtual IP',
  }),
  row({
    name: 'ip_nonlocal_bind (haproxy_front_addresses)',
    between: sameProxy,
    sides: [bindAddresses, nonlocalBind],
    agree: (bound, isOn, [proxy]) => isOn || !virtualAddresses([proxy]).some((vip) => bound.includes(vip)),
    otherwise: 'HAProxy could not restart on the standby',
  }),
  row({
    name: 'the open ports (rabbit_firewall)',
    between: sameProxy,
    sides: [clientPorts, openClientPorts],
    agree: (fronts, open) => fronts.every(({ port }) => allows(open, port)),
    otherwise: 'the firewall would block clients',
  }),

  equal(
    'the ports for clients (haproxy_front_port, haproxy_tls_port and the ports of plugins)',
    partnerProxies,
    clientPorts,
    'clients would lose a port in a failover',
  ),
  equal('the VRRP password (keepalived_auth_pass)', partnerProxies, vrrpPassword, SPLIT_BRAIN),
  equal(
    'the virtual routers (keepalived_vips, keepalived_virtual_router_id, keepalived_instances)',
    partnerProxies,
    virtualRouters,
    `${SPLIT_BRAIN}, or it could not fail over`,
  ),
  equal('the advertisement interval (keepalived_advert_int)', partnerProxies, advertInterval, SPLIT_BRAIN),
  equal(
    'preemption (keepalived_preempt)',
    partnerProxies,
    preemption,
    'a proxy without brokers could keep the virtual IPs',
  ),
  equal(
    'the settings of an interrupted change',
    partnerProxies,
    hasUnfinishedChange,
    'several hosts might take the same virtual IP',
  ),
  equal('the interface of VRRP', partnerProxies, usesVipInterface, SPLIT_BRAIN),
  equal('unicast (keepalived_unicast)', partnerProxies, usesUnicast, SPLIT_BRAIN),
  row({
    name: 'the unicast peers (keepalived_unicast)',
    between: bothWays(partnerProxies),
    sides: [unicastPeers, unicastSource],
    agree: (peers, source) => peers === 'all' || peers.includes(source),
    otherwise: SPLIT_BRAIN,
  }),
];
