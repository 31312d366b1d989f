import type { Finding, LintContext, LintUse, RoleHost } from '../../lib/index.ts';
import { endOfLife, type Lifetimes } from '../domain/end-of-life.ts';
import { isGuessable } from '../domain/passwords.ts';
import { wantedBroker, wantedSeries } from '../domain/rabbitmq/install/source.ts';
import { clientTargets } from '../domain/settings/rabbitmq/client-targets.ts';
import { lineOf, partitionHandlingOf } from '../domain/settings/rabbitmq/config.ts';
import type { Vars } from '../domain/settings/rabbitmq/join.ts';
import { hasPrivatePorts } from '../domain/settings/rabbitmq/listeners.ts';

type Use = LintUse<Vars>;

/** Checks the design of each cluster: whether it survives the loss of a node, and who can log in. */
export function lintCluster(uses: readonly Use[], context: LintContext): readonly Finding[] {
  return uses.flatMap((use) => {
    const [first] = use.hosts;
    if (first === undefined) return [];
    return [
      ...size(use, first, context),
      ...partitionsIgnored(use, first, context),
      ...ramNodes(use),
      ...guest(use, first),
      ...guestClients(use, first, context),
      ...use.hosts.flatMap((host) => [
        ...dataLossAllowed(use, host),
        ...lintAccess(use, host),
        ...lintVersion(use, host),
      ]),
    ];
  });
}

/**
 * The ends of community support, from https://www.rabbitmq.com/release-information. The newest series is left out, because there is
 * none to upgrade to.
 */
const LIFETIMES: Lifetimes = {
  program: 'RabbitMQ',
  until: { '4.1': '2026-01', '4.2': '2026-07', '4.3': '2027-01' },
  next: 'upgrade the brokers with upgrade-rolling.ts or blue-green.ts, unless you get fixes from a distribution or under a commercial licence',
};

/** Checks the version that the variables choose. That of the distribution's package is known only to the host. */
function lintVersion(use: LintUse<Vars>, host: RoleHost<Vars>): readonly Finding[] {
  const variable = host.vars.rabbit_version === undefined ? 'rabbit_source' : 'rabbit_version';
  const wanted = wantedBroker(host, host.vars.rabbit_packages[0] ?? '');
  const version = wanted?.version ?? wantedSeries(wanted);
  return version === undefined ? [] : endOfLife(LIFETIMES, version, use.at(host.name, variable));
}

function size(use: Use, first: RoleHost<Vars>, context: LintContext): readonly Finding[] {
  const count = use.hosts.length;
  const hosts = use.hosts.map(({ name }) => name);
  if (count === 1) {
    return [
      {
        ...use.at(first.name, 'ansible_host'),
        severity: 'warning',
        rule: 'one-broker',
        what: `${first.name} is the only broker`,
        why: 'if it is lost, its queues are lost too: this is not highly available',
        next: `use three hosts in the play "${use.play}"`,
      },
    ];
  }
  if (count % 2 === 1) return [];
  const handling = partitionHandlingOf(first);
  if (handling?.value === 'pause_minority') {
    return [
      {
        ...context.at(first.name, handling.variable),
        hosts,
        severity: count === 2 ? 'error' : 'warning',
        rule: 'even-pause-minority',
        what: `pause_minority with ${count} brokers`,
        why:
          count === 2
            ? 'one of two is not a majority: if one broker is lost, the other pauses and serves no clients'
            : `if the network splits into halves, both are a minority and all ${count} brokers pause; they survive no more failures than ${count - 1}`,
        next: `use ${count + 1} brokers, or ${count === 2 ? 'autoheal' : `${count - 1}`}`,
      },
    ];
  }
  return [
    {
      ...use.at(first.name, 'ansible_host'),
      hosts,
      severity: 'hint',
      rule: 'even-brokers',
      what: `the number of brokers is even: ${count}`,
      why: `a majority is ${count / 2 + 1}: they survive no more failures than ${count - 1}, and if the network splits into halves neither has a majority${count === 2 && handling === undefined ? ', so both continue separately' : ''}`,
      next: `use ${count + 1} brokers, unless ${count === 2 ? 'mirrored queues are enough, which exist below RabbitMQ 4.0' : `you need ${count} for their capacity`}`,
    },
  ];
}

function partitionsIgnored(use: Use, first: RoleHost<Vars>, context: LintContext): readonly Finding[] {
  const handling = partitionHandlingOf(first);
  if (use.hosts.length === 1 || handling?.value !== 'ignore') return [];
  return [
    {
      ...context.at(first.name, handling.variable),
      hosts: use.hosts.map(({ name }) => name),
      severity: 'warning',
      rule: 'partition-ignored',
      what: 'the cluster does not recover from a network partition',
      why: 'with ignore, all parts continue separately, and they do not merge when the network is back (below RabbitMQ 4.3, unless the metadata is in Khepri)',
      next: `rabbit_config_partition_handling: ${use.hosts.length > 2 ? 'pause_minority' : 'autoheal'}`,
    },
  ];
}

function ramNodes(use: Use): readonly Finding[] {
  const ram = use.hosts.filter(({ vars }) => vars.rabbit_node_type === 'ram');
  const disc = use.hosts.filter(({ vars }) => vars.rabbit_node_type !== 'ram');
  const [first] = ram;
  if (first === undefined) return [];
  const at = (name: string) => use.at(name, 'rabbit_node_type');
  const findings = ram.map(
    ({ name }): Finding => ({
      ...at(name),
      severity: 'warning',
      rule: 'ram-node',
      what: `${name} is a ram node`,
      why: 'it keeps users, queues and policies only in memory and loads them from another node at each start; ram nodes are deprecated, and with Khepri, the only store since RabbitMQ 4.3, they are disc nodes',
      next: 'rabbit_node_type: disc',
    }),
  );
  const names = disc.map(({ name }) => name).join(', ');
  const hosts = ram.map(({ name }) => name);
  const next = 'set rabbit_node_type: disc for most of the nodes';
  if (disc.length === 1) {
    findings.push({
      ...at(first.name),
      hosts,
      severity: 'error',
      rule: 'single-disc-node',
      what: `${names} is the only disc node`,
      why: 'while it is down, no ram node can start and nothing can be declared; if its disk is lost, all definitions are lost',
      next,
    });
  } else if (ram.length > disc.length) {
    findings.push({
      ...at(first.name),
      hosts,
      severity: 'error',
      rule: 'ram-majority',
      what: `${ram.length} of ${use.hosts.length} nodes are ram nodes`,
      why: `the metadata of the cluster is only on ${names}`,
      next,
    });
  }
  return findings;
}

function guest(use: Use, { name, vars }: RoleHost<Vars>): readonly Finding[] {
  const hosts = use.hosts.map((host) => host.name);
  const isAdmin = vars.rabbit_admin_user === 'guest';
  if (!isAdmin && vars.rabbit_guest !== 'keep') return [];
  return [
    {
      ...use.at(name, isAdmin ? 'rabbit_admin_user' : 'rabbit_guest'),
      hosts,
      severity: isAdmin ? 'error' : 'warning',
      rule: 'guest-left',
      what: isAdmin ? 'guest is the administrator' : 'the user guest is kept',
      why: isAdmin
        ? 'brokers accept guest only from localhost: nobody can log in through a proxy'
        : 'its password is well known, so anybody who can log in to the host of a broker is an administrator',
      next: isAdmin ? 'set rabbit_admin_user to another name' : 'rabbit_guest: remove',
    },
  ];
}

function guestClients(use: Use, first: RoleHost<Vars>, context: LintContext): readonly Finding[] {
  const removed = first.vars.rabbit_guest === 'remove' && first.vars.rabbit_admin_user !== 'guest';
  return clientTargets(context.group('all'))
    .filter(({ user }) => user === 'guest')
    .map(({ host, variable, address, port }) => ({
      ...context.at(host, variable),
      severity: 'error',
      rule: 'guest-client',
      what: `clients of ${address}:${port} log in as guest`,
      why: removed
        ? `the play "${use.play}" removes guest`
        : 'brokers accept guest only from localhost, and a proxy is another host',
      next: 'create a separate user for them',
    }));
}

/** `rabbit_allow_data_loss` is meant for one run. In the inventory it applies to every run. */
function dataLossAllowed(use: Use, { name, vars }: RoleHost<Vars>): readonly Finding[] {
  const place = use.at(name, 'rabbit_allow_data_loss');
  if (!vars.rabbit_allow_data_loss.includes(name) || place.where.file === '-e') return [];
  return [
    {
      ...place,
      severity: 'warning',
      rule: 'data-loss-allowed',
      what: `the data of ${name} may be destroyed in every run`,
      why: 'rabbit_allow_data_loss is set permanently: each time this node is found outside of the cluster, its messages are destroyed',
      next: `set it only for the run that needs it: -e '{"rabbit_allow_data_loss": ["${name}"]}'`,
    },
  ];
}

/** Checks what protects a broker: the administrator's password, and the ports that clients don't need. */
function lintAccess(use: LintUse<Vars>, host: RoleHost<Vars>): readonly Finding[] {
  const { name, vars } = host;
  const findings: Finding[] = [];
  if (isGuessable(vars.rabbit_admin_password.reveal(), vars.rabbit_admin_user)) {
    findings.push({
      ...use.at(name, 'rabbit_admin_password'),
      severity: 'warning',
      rule: 'password-weak',
      what: 'rabbit_admin_password is easy to guess',
      why: 'this user can read and delete every queue, and the broker does not limit login attempts',
      next: 'set it to the output of: openssl rand -hex 16',
    });
  }
  const port = (setting: string) => lineOf(host, setting)?.value;
  const open = (number: string, setting: string, why: string) => {
    const address = lineOf(host, setting)?.value;
    if (address === undefined ? hasPrivatePorts(host) : !['0.0.0.0', '::'].includes(address)) return;
    findings.push({
      // One place for all hosts, so that they share one finding.
      ...use.at(use.hosts[0]?.name ?? name, 'rabbit_config_settings'),
      hosts: [name],
      severity: 'hint',
      rule: 'port-open',
      what: `port ${number} listens on all addresses`,
      why,
      next: `set ${setting} to an address in an internal network, or leave it to ts-play, unless a firewall protects the port`,
    });
  };
  open(
    port('distribution.listener.port_range.min') ?? '25672',
    'distribution.listener.interface',
    'only the other brokers need it, and whoever has the Erlang cookie can run commands through it',
  );
  // With a port for HTTPS, the plugin opens one for HTTP only if that is configured.
  const http = port('management.tcp.port') ?? (port('management.ssl.port') ? undefined : '15672');
  if (http !== undefined && vars.rabbit_plugins.includes('rabbitmq_management'))
    open(http, 'management.tcp.ip', 'the management plugin receives passwords over HTTP');
  return findings;
}
