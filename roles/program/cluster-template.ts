// What `ts-play init --template rabbitmq` writes.

import { randomBytes } from 'node:crypto';
import { isIP } from 'node:net';
import { stringify } from 'yaml';
import type { Answers, TemplateContent, TemplateMaker } from '../../lib/cli/shipped.ts';
import { CURRENT } from '../domain/build/current.ts';
import { isReserved, isVip, subnetOf } from '../domain/keepalived/addresses.ts';
import { NEWEST_KNOWN, NEWEST_TESTED } from '../domain/rabbitmq/capabilities.ts';
import { knownSeries } from '../domain/rabbitmq/rules/upgrade-path.ts';
import { FAST } from '../domain/settings/failover.ts';
import { joinSettings } from '../domain/settings/rabbitmq/join.ts';

const GROUPS = ['brokers', 'proxies', 'spares'];
const NAME = /^\w[\w.-]*$/;

const PLAYBOOK = `// RabbitMQ behind HAProxy and Keepalived. To change the plays, copy node_modules/ts-play/playbooks/site.ts over this file.
export { default } from 'ts-play/playbooks/site';
`;

const NO_PROXIES = `# No HAProxy or Keepalived: clients or your load balancer connect to port 5672 of the brokers.
# node_modules/ts-play/docs/rabbitmq/proxies.md has the health check and timeouts for a load balancer.
proxies:
  hosts: {}`;

export const clusterTemplate: TemplateMaker = { mistakeIn, contentOf };

interface GivenHost {
  readonly name: string;
  readonly address: string | undefined;
}

/** Parses `NAME,ADDRESS,NAME=ADDRESS`. */
function hostsIn(text = ''): readonly GivenHost[] {
  return text
    .split(/[\s,]+/)
    .filter(Boolean)
    .map((host) => {
      const [name = '', ...rest] = host.split('=');
      return { name, address: rest.length === 0 ? undefined : rest.join('=') };
    });
}

function allHosts(answers: Answers): readonly GivenHost[] {
  return GROUPS.flatMap((group) => hostsIn(answers[group]));
}

function mistakeIn(option: string, answers: Answers): string | undefined {
  const text = answers[option] ?? '';
  if (option === 'user')
    return /^\w[\w.@\\$-]*$/.test(text) ? undefined : `${JSON.stringify(text)} is not the name of a user`;
  if (option === 'install')
    return ['source', 'package'].includes(text)
      ? undefined
      : `${JSON.stringify(text)} is neither source nor package`;
  if (option === 'rabbitmq')
    return ['distribution', 'upstream', ...knownSeries()].includes(text)
      ? undefined
      : `${JSON.stringify(text)} is neither distribution nor upstream, nor one of the series ${knownSeries().join(', ')}`;
  if (option === 'names')
    return ['short', 'long'].includes(text) ? undefined : `${JSON.stringify(text)} is neither short nor long`;
  if (option === 'data')
    return new RegExp(joinSettings.vars.properties.rabbit_data_dir.pattern).test(text)
      ? undefined
      : `${JSON.stringify(text)} is not an absolute path of letters, digits, dots, hyphens and underscores`;
  if (option === 'vip') {
    if (!isVip(text)) return `${JSON.stringify(text)} is not an IPv4 address with an optional prefix`;
    if (isReserved(text)) return `${text} is the network or broadcast address of its subnet`;
    return ownedVip(allHosts(answers), text);
  }
  const hosts = hostsIn(text);
  if (hosts.length === 0) return 'no host is named';
  return (
    hosts.map((host) => malformed(host) ?? contradiction(host, option, answers)).find(Boolean) ??
    ownedVip(hosts, answers['vip'])
  );
}

function ownedVip(hosts: readonly GivenHost[], vip = ''): string | undefined {
  const owner = hosts.find(({ name, address = name }) => address === vip.split('/')[0]);
  return owner && `${vip} is the address of the host ${owner.name}, but the virtual IP must be unused`;
}

function malformed({ name, address = name }: GivenHost): string | undefined {
  if ([...GROUPS, 'all', 'ungrouped'].includes(name)) return `${name} is the name of a group`;
  if (!NAME.test(name)) return `${JSON.stringify(name)} is neither a host name nor an IPv4 address`;
  if (isIP(address) !== 0 || (NAME.test(address) && !/^[\d.]+$/.test(address))) return undefined;
  return `${JSON.stringify(address)} is neither a host name nor an IP address`;
}

function contradiction({ name, address }: GivenHost, group: string, answers: Answers): string | undefined {
  const times = (each: string) => hostsIn(answers[each]).filter((host) => host.name === name).length;
  if (times(group) > 1) return `${name} is named twice`;
  if (times('spares') > 0 && times('brokers') > 0) return `${name} can't be both a broker and a spare host`;
  for (const other of allHosts(answers)) {
    if (other.name !== name && (other.address ?? other.name) === (address ?? name))
      return `${name} and ${other.name} have the same address`;
    if (other.name === name && address && other.address && other.address !== address)
      return `${name} has two addresses, ${address} and ${other.address}`;
  }
  return undefined;
}

function contentOf(answers: Answers): TemplateContent {
  const password = () => randomBytes(16).toString('hex');
  return {
    inventory: inventoryOf(answers),
    playbook: PLAYBOOK,
    passwords: {
      rabbit_admin_password: password(),
      haproxy_stats_password: password(),
      // VRRP allows eight characters.
      keepalived_auth_pass: randomBytes(6).toString('base64url'),
    },
  };
}

function inventoryOf(answers: Answers): string {
  const { user, data, names, vip = '', install = 'source', rabbitmq = 'distribution' } = answers;
  const series = knownSeries().includes(rabbitmq) ? rabbitmq : NEWEST_TESTED;
  const scalar = (text: string) => stringify(text, { version: '1.1', directives: false }).trimEnd();
  const members = (group: string) =>
    hostsIn(answers[group])
      .map(({ name }) => `\n    ${scalar(name)}:`)
      .join('');
  // Apart from the groups, so that a host keeps its address when it leaves one.
  const addresses = new Set(
    allHosts(answers).flatMap(({ name, address }) =>
      address === undefined ? [] : [`\n    ${scalar(name)}: { ansible_host: ${scalar(address)} }`],
    ),
  );
  // A virtual IP with the prefix 32 has no subnet.
  const network = vip === '' || vip.endsWith('/32') ? undefined : subnetOf(vip);
  const ifNetwork = network === undefined ? '# ' : '';
  const proxies = `# HAProxy and Keepalived.
proxies:
  vars:
    # Clients connect to this address, on port 5673. One proxy has it at a time.
    keepalived_vips: [${vip}]
    # The proxies send VRRP directly to each other, because many networks drop multicast.
    ${ifNetwork}keepalived_unicast: true
    # If systemd-networkd manages the interface, it keeps the virtual IP when it restarts.
    keepalived_networkd_keep_addresses: true
    # The statistics and metrics listen only in rabbit_cluster_network and on 127.0.0.1.
    ${ifNetwork}haproxy_private_ports: true
    # source: download from upstream and compile. package: take the distribution's.
    haproxy_install: ${install}
    keepalived_install: ${install}
    # Only members of the cluster get clients. HAProxy logs in on port 15672 of the brokers, or else on port 5672.
    haproxy_check: member
    # Connections from before a reload of HAProxy also leave a broker that fails.
    haproxy_reload_failover: true
    # After a pause of a proxy, as in a snapshot of its VM, idle consumers reconnect at once.
    haproxy_pause_failover: true
    # HAProxy then drops a silent broker within 3 s, before clients reconnect through the other proxy.
    haproxy_check_inter: 750
    # The versions to compile. They change only when you change them.
    haproxy_version: ${CURRENT.haproxy}
    keepalived_version: ${CURRENT.keepalived}
  hosts:${members('proxies')}`;
  return `# node_modules/ts-play/inventory/example.yml shows more settings.
all:
  vars:
    # The SSH login: root, or a user with sudo.
    ${user === undefined ? '# ansible_user: ops' : `ansible_user: ${scalar(user)}`}
    # The hosts reach each other in this subnet instead of at their SSH addresses. rabbit_cluster_address overrides it for a host.
    ${ifNetwork}rabbit_cluster_network: ${network ?? '10.0.0.0/24'}
    # The brokers get each other's addresses in /etc/hosts. Without this, their names must resolve to those addresses.
    ${ifNetwork}rabbit_hosts_entries: true
    # Erlang distribution, epmd, the management UI and the metrics listen only in that subnet. This needs both lines above.
    ${ifNetwork}rabbit_config_private_ports: true
    # fast: clients work again seconds after a host goes silent. But a broker that only stalls for ${FAST.tickTime} s, as in a
    # snapshot of its VM, counts as lost, too. standard: the others wait a minute for it.
    rabbit_failover: fast
    # Clients are disconnected from a broker or proxy that can no longer serve them, so that they reconnect to another one.
    rabbit_client_failover: true
    # The brokers drop the connections of a proxy that does not answer for 10 s. all: also of clients that connect directly.
    rabbit_watchdog_peers: proxies
    # RabbitMQ and Erlang from RabbitMQ's own repositories. Without it: the distribution's, but the Red Hat family has none.
    # ${NEWEST_TESTED} is the newest series that ts-play has been tested with. The current series, ${NEWEST_KNOWN}, is untested.
    ${rabbitmq === 'distribution' ? '# ' : ''}rabbit_source: { upstream: true, series: '${series}' }
    # A new broker starts only after it has its configuration, so that it needs no restart.
    rabbit_defer_start: true
    # unattended-upgrades and needrestart leave the brokers and proxies alone. status.ts lists their pending updates.
    rabbit_automatic_updates: exclude
    # RabbitMQ's production checklist: metrics on port 15692, all stable feature flags, and a disk reserve of 60 % of the memory.
    rabbit_plugins: [rabbitmq_management, rabbitmq_prometheus]
    rabbit_entities_feature_flags: [all]
    rabbit_config_disk_reserve: 0.6
    # Choose these two before the first run: a data directory on a mounted disk, and node names such as rabbit@mq1.example.com.
    ${data === undefined ? '# ' : ''}rabbit_data_dir: ${data ?? '/srv/rabbitmq'}
    ${names === 'long' ? '' : '# '}rabbit_long_names: true
    # On RabbitMQ 4, the type of queues that clients declare without one. Choose it before the first run.
    # quorum: replicated, but queues with x-expires, x-max-priority or x-queue-mode need x-queue-type: classic.
    # keep: RabbitMQ's default, classic queues with only one copy.
    ha_policy_default_queue_type: quorum
    # -1: a quorum queue redelivers a requeued message without limit, even one that always crashes its consumer. With a limit,
    # such as RabbitMQ 4's default of 20, the queue then drops the message, unless it has a dead-letter exchange.
    ha_policy_delivery_limit: -1
    # Quorum queues keep each dead letter until its target has it, so retry queues lose nothing. The cost: a full quorum
    # queue rejects new messages instead of dropping old ones, and dead letters that match no binding stay in their queue.
    ha_policy_dead_letter_strategy: at-least-once
    # site.ts removes only the resources that an inventory with this name has created. Do not change it.
    rabbit_leftovers_owner: project-${randomBytes(4).toString('hex')}
    # The brokers' administrator. The password is in group_vars/all/vault.yml.
    rabbit_admin_user: admin${addresses.size === 0 ? '' : `\n  hosts:${[...addresses].join('')}`}

# The nodes of the RabbitMQ cluster.
# For maintenance of a broker or proxy: \`ts-play drain.ts --node HOST\`, then \`ts-play undrain.ts --node HOST\`.
brokers:
  hosts:${members('brokers')}

${answers['proxies'] === undefined ? NO_PROXIES : proxies}

# Unused, until \`ts-play scale-out.ts --node HOST\` makes one a broker.
spares:
  hosts:${members('spares')}
`;
}
