import { frontsIn } from '../haproxy/fronts.ts';
import { askProxyNetworks, vrrpAddresses } from '../keepalived/vrrp-network.ts';
import { type HaproxyVars, haproxySettings } from '../settings/haproxy.ts';
import { isLocal } from '../settings/rabbitmq/listeners.ts';
import { varsOf } from '../vars-of.ts';
import { forAdmins, forClients, type NeedsOf, othersOf } from './needs.ts';

export const haproxyNeeds: NeedsOf = (host, { playHosts, group }) => {
  const vars = varsOf<HaproxyVars>(host, haproxySettings);
  const ports = (bind: string | undefined, ...all: readonly (number | undefined)[]) =>
    isLocal(bind ?? '') ? [] : all.flatMap((port) => port ?? []);
  const fronts = isLocal(vars.haproxy_front_bind) ? [] : frontsIn(vars);
  const front = fronts.flatMap(({ protocol, port }) => (protocol === 'management' ? [] : port));
  const management = fronts.flatMap(({ protocol, port }) => (protocol === 'management' ? port : []));
  const monitor = [
    ...ports(vars.haproxy_stats_bind, vars.haproxy_stats_port),
    ...ports(vars.haproxy_metrics_bind, vars.haproxy_metrics_port),
  ];
  // The playbooks test the path of clients from these hosts.
  const cluster = othersOf(host, [...playHosts, ...group(vars.haproxy_backend_group)]);
  return {
    openings: [
      ...forClients(host, front, cluster).map((each) => ({ ...each, neededBy: 'clients' })),
      ...forAdmins(host, management, cluster),
      ...forAdmins(host, monitor),
    ],
    // No label would do: a port has only one, and the brokers' port needs theirs.
    selinux: { booleans: ['haproxy_connect_any'] },
  };
};

export const keepalivedNeeds: NeedsOf = async (host, context) => {
  const { playHosts } = context;
  const inVipSubnet = vrrpAddresses(playHosts, await askProxyNetworks(context, playHosts));
  const peers = playHosts.filter(({ name }) => name !== host.name);
  const senders = inVipSubnet
    ? peers.map((peer) => ({ host: peer.name, names: inVipSubnet(peer) }))
    : othersOf(host, playHosts);
  return {
    // Not exclusive: keepalived_extra_config may have instances with other peers.
    openings: [{ protocol: 'vrrp', senders, neededBy: 'the other proxies' }],
    // The check script connects to the health port.
    selinux: { booleans: ['keepalived_connect_any'] },
  };
};
