import { failedError } from '../domain/errors.ts';
import { CHECK_USER } from '../domain/haproxy/check-user.ts';
import {
  type Cluster,
  clustersOf,
  foundingCluster,
  undecided,
} from '../domain/rabbitmq/membership/clusters.ts';
import { foundingOf } from '../domain/rabbitmq/membership/founding.ts';
import { isRunning, type Live } from '../domain/rabbitmq/node/snapshot.ts';
import { silentText } from '../domain/rabbitmq/node/unpackaged.ts';
import { FAILOVER_FILE } from '../domain/settings/failover.ts';
import { joinSettings } from '../domain/settings/rabbitmq/join.ts';
import { chooseAdministrator } from './administrator.ts';
import { expressEntities } from './entities/express.ts';
import { connectionOf, hostVars } from './hosts.ts';
import { notesOf } from './notes.ts';
import { backendAddresses } from './proxies/addresses.ts';
import { proxiesOf } from './proxies/group.ts';
import { linesOf } from './proxies/values.ts';
import { type Adopted, few, groupOf, type Line } from './render.ts';
import type { Seen } from './seen.ts';

const UNREAD = 'its virtual hosts, users and queues, which could not be read';

/**
 * The inventory with which `site.ts` restarts no broker. Its notes list what that run changes.
 * @throws PlayError `failed` if there is no running cluster, or if it is not clear which one is meant
 */
export function adopt(seen: Seen): Adopted {
  const { cluster, source, live } = sourceOf(seen);
  const backendAddress = backendAddresses(seen);
  const brokers = cluster.hosts.map((name) => ({
    name,
    from: `${seen.brokers.get(name)?.node}${isRunningOn(name, seen) ? '' : ', not running'}`,
    vars: [...connectionOf(name, seen), ...backendAddress(name), ...hostVars(name, seen)],
  }));
  const size = cluster.members.length === 1 ? 'one node' : `${cluster.members.length} nodes`;
  const login = (host: string) => (cluster.hosts.includes(host) ? [] : connectionOf(host, seen));
  const failover = failoverOf(seen, source);
  const proxies = proxiesOf(seen, login, failover);
  // No list of entities is needed for these users.
  const managed = ['guest', chooseAdministrator(live).name, CHECK_USER];
  const entities = seen.contents ? expressEntities(seen.contents, managed) : { lines: [], rest: [UNREAD] };
  return {
    title: [
      `The cluster ${live.clusterName ?? live.node}: RabbitMQ ${live.version ?? '?'} on ${size}, as ts-play found it.`,
      /* verbatim */ 'With the password filled in, this shows what site.ts would change: ts-play site.ts -i FILE --check',
    ],
    groups: [
      groupOf('brokers', brokers, [
        ...clusterVars(live, source),
        ...failover,
        keptFiles(seen, cluster),
        ...entities.lines,
      ]),
      proxies.group,
    ],
    notes: notesOf(seen, cluster, live, { entities: entities.rest, proxies: proxies.rest }),
  };
}

/**
 * The cluster that the inventory is about, and the host whose broker describes it.
 * @throws PlayError `failed` as in {@link adopt}
 */
export function sourceOf(seen: Pick<Seen, 'brokers'>) {
  const founding = foundingOf([]);
  const clusters = clustersOf(seen.brokers, founding);
  refuseSeveral(undecided(clusters, founding));
  const cluster = foundingCluster(clusters, founding);
  const source = cluster?.hosts.find((host) => isRunningOn(host, seen));
  const live = seen.brokers.get(source ?? '')?.live;
  if (cluster === undefined || source === undefined || !live) {
    for (const [host, { foreign: unpackaged, live: answer }] of seen.brokers)
      if (unpackaged && !answer) throw failedError(`the broker of ${host} ${silentText(unpackaged)}`);
    throw failedError('no host has a running broker, so there is nothing to read', {
      next: 'start the cluster, then run this again',
    });
  }
  return { cluster, source, live };
}

function isRunningOn(host: string, { brokers }: Pick<Seen, 'brokers'>): boolean {
  const node = brokers.get(host);
  return node !== undefined && isRunning(node);
}

function refuseSeveral(rivals: readonly Cluster[]): void {
  if (rivals.length === 0) return;
  throw failedError(`these hosts belong to ${rivals.length} different clusters`, {
    why: rivals.map(({ hosts, what }) => `${hosts.join(', ')}: ${what}`).join('\n'),
    next: `write one inventory for each cluster, with only its hosts: ${rivals.map(({ hosts }) => `-i '${hosts.join()},'`).join(' or ')}`,
  });
}

/** Variables of the whole cluster. Each keeps something that `site.ts` would change by default. */
function clusterVars(live: Live, source: string): readonly Line[] {
  const { name, from, exists, without } = chooseAdministrator(live);
  const count = live.policies?.length ?? 0;
  return [
    ...(live.clusterName === null
      ? []
      : [{ name: 'rabbit_cluster_name', value: live.clusterName, from: `the name that ${source} reports` }]),
    { name: 'rabbit_admin_user', value: name, from },
    {
      name: 'rabbit_admin_password',
      value: null,
      from: `FILL IN ${passwordFor(name, exists)}`,
    },
    ...(exists && without.length > 0
      ? [
          {
            name: 'rabbit_admin_permissions',
            value: 'keep',
            from: `${name} does not have all permissions on ${few(without)}`,
          },
        ]
      : []),
    ...(live.users?.some((user) => user.name === 'guest')
      ? [{ name: 'rabbit_guest', value: 'keep', from: 'the user guest exists' }]
      : []),
    {
      name: 'rabbit_config_partition_handling',
      value: 'keep',
      from: `${source} runs with ${live.partitionHandling ?? 'the default'}`,
    },
    {
      name: 'ha_policy_mode',
      value: 'keep',
      from:
        count === 0
          ? 'there are no policies'
          : `there ${count === 1 ? 'is one policy' : `are ${count} policies`}`,
    },
    ...(live.made
      ? [{ name: 'rabbit_leftovers_keep', value: true, from: 'ts-play made things for another inventory' }]
      : []),
  ];
}

/** The failover and the watchdog's seconds that the cluster has. */
function failoverOf({ installations }: Seen, host: string): readonly Line[] {
  const from = installations.get(host)?.read.find((path) => path.endsWith(`/${FAILOVER_FILE}`));
  const [script = '', ...words] = installations.get(host)?.watchdog ?? [];
  const timers = words
    .map((word) => word.split('='))
    .map(([timer, seconds]) => [`rabbit_watchdog_${timer}_seconds`, seconds]);
  return [
    from === undefined
      ? {
          name: 'rabbit_failover',
          value: 'standard',
          from: 'delete this line for fast failover, with a rolling restart',
        }
      : { name: 'rabbit_failover', value: 'fast', from },
    ...linesOf(Object.fromEntries(timers), joinSettings.vars, script),
  ];
}

/** Without this line, `site.ts` would replace the files, and restart the brokers. */
function keptFiles({ installations }: Seen, { hosts }: Cluster): Line {
  const written = hosts.flatMap((host) => installations.get(host)?.written ?? []);
  return {
    name: 'rabbit_config_keep',
    value: [...new Set(['/etc/rabbitmq/rabbitmq.conf', ...written])],
    from: 'delete this line for private ports and a disk reserve, with a rolling restart',
  };
}

function passwordFor(user: string, exists: boolean): string {
  if (!exists) return `a password for ${user}, which site.ts creates`;
  // The role rabbit-join replaces the publicly known password of a new broker without a question.
  if (user === 'guest')
    return 'the current password of guest; site.ts replaces the default one if you write another';
  return `the current password of ${user}; ts-play does not change it`;
}
