import { type HaproxyVars, haproxySettings } from '../haproxy/settings.ts';
import { varsOf } from '../vars-of.ts';
import { forAdmins, forClients, isLocal, type NeedsOf, othersOf } from './needs.ts';

export const haproxyNeeds: NeedsOf = (host, { playHosts, group }) => {
  const vars = varsOf<HaproxyVars>(host, haproxySettings);
  const ports = (bind: string, ...all: readonly (number | undefined)[]) =>
    isLocal(bind) ? [] : all.flatMap((port) => port ?? []);
  const front = ports(
    vars.haproxy_front_bind,
    vars.haproxy_tls_only ? undefined : vars.haproxy_front_port,
    vars.haproxy_tls_port,
  );
  // The playbooks test the path of clients from these hosts.
  const cluster = othersOf(host, [...playHosts, ...group(vars.haproxy_backend_group)]);
  return {
    openings: [
      ...forClients(host, front, cluster).map((each) => ({ ...each, neededBy: 'clients' })),
      ...forAdmins(host, [
        ...ports(vars.haproxy_stats_bind, vars.haproxy_stats_port),
        ...ports(vars.haproxy_metrics_bind, vars.haproxy_metrics_port),
      ]),
    ],
    // No label would do: a port has only one, and the brokers' port needs theirs.
    selinux: { booleans: ['haproxy_connect_any'] },
  };
};

export const keepalivedNeeds: NeedsOf = (host, { playHosts }) => ({
  // Not exclusive: keepalived_extra_config may have instances with other peers.
  openings: [{ protocol: 'vrrp', senders: othersOf(host, playHosts), neededBy: 'the other proxies' }],
  // The check script connects to the health port.
  selinux: { booleans: ['keepalived_connect_any'] },
});
