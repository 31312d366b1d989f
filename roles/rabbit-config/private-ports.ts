import { dirname } from 'node:path';
import {
  atomicWrite,
  defineTask,
  line,
  lines,
  type RoleHost,
  type StepContext,
  sh,
} from '../../lib/index.ts';
import { clusterAddresses } from '../domain/cluster-address/resolve.ts';
import { resolveHostNames } from '../domain/host-names/names.ts';
import { askBoundAddress, EPMD_DROP_IN } from '../domain/host-names/private-ports.ts';
import type { Vars } from '../domain/settings/rabbitmq/config.ts';
import { hasPrivatePorts, privateKeys } from '../domain/settings/rabbitmq/listeners.ts';
import { CONF, ENV } from './paths.ts';

/** For `rabbit_config_private_ports`: each host's variables with the bind addresses, and the tasks that precede rabbitmq.conf. */
export async function privatePorts(context: StepContext<Vars>) {
  const hosts = context.hosts.filter(hasPrivatePorts);
  const [addressed, bound, names] = await Promise.all([
    clusterAddresses(context, hosts),
    context.query(context.hosts, askBoundAddress),
    hosts.length > 0 && resolveHostNames(context),
  ]);
  return (host: RoleHost<Vars>) => {
    const { vars, name } = host;
    if (!names || !hasPrivatePorts(host))
      return { vars, tasks: bound.get(name) && !vars.rabbit_config_keep.includes(CONF) ? epmdTasks() : [] };
    const { address } = addressed(host);
    const added = Object.fromEntries(privateKeys(host).map((key) => [key, address]));
    return {
      vars: { ...vars, rabbit_config_settings: { ...added, ...vars.rabbit_config_settings } },
      tasks: [...names(host), ...epmdTasks(address)],
    };
  };
}

/** Debian starts epmd from a socket unit. Elsewhere the broker starts it, with the address in rabbitmq-env.conf. */
function epmdTasks(address?: string) {
  const wanted = address
    ? { line: `ERL_EPMD_ADDRESS=${address}`, create: true }
    : { state: 'absent' as const };
  return [line({ path: ENV, match: '^ERL_EPMD_ADDRESS=', ...wanted }), epmdSocket({ address })];
}

const epmdSocket = defineTask<{ readonly address: string | undefined }, string | undefined>({
  name: 'rabbit-epmd-address',
  title: () => 'listen address of epmd',
  fact: () => askBoundAddress,
  diff: (from = 'all', { address: to = 'all' }) => (from === to ? [] : [{ what: 'address', from, to }]),
  apply: ({ address }) =>
    lines(
      sh`umask 022; mkdir -p ${dirname(EPMD_DROP_IN)}`,
      address ? atomicWrite(EPMD_DROP_IN, dropIn(address), { mode: '0644' }) : sh`rm ${EPMD_DROP_IN}`,
      sh`systemctl is-active -q epmd.socket || { systemctl daemon-reload; exit; }
nodes() { timeout 5 epmd -names | grep '^name ' | grep -vc rabbitmqcli || :; }
before=$(nodes) n=0
systemctl daemon-reload
systemctl stop --job-mode=ignore-dependencies epmd.socket epmd.service
systemctl start epmd.socket || { rm -f ${EPMD_DROP_IN}; systemctl daemon-reload; systemctl start epmd.socket; exit 1; }
# A running broker keeps its connections, and registers again within seconds, or a minute before Erlang 24.
while [ "$(nodes)" -lt "$before" ] && [ $((n += 1)) -lt 70 ]; do sleep 1; done`,
    ),
});

/** With FreeBind, the socket opens before the network is up. */
function dropIn(address: string): string {
  return `# Written by ts-play (rabbit_config_private_ports).\n[Socket]\nListenStream=\nListenStream=${address}:4369\nListenStream=127.0.0.1:4369\nFreeBind=true\n`;
}
