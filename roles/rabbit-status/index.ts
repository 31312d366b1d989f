import { defineRole, type HostView, step, type Task } from '../../lib/index.ts';
import { connectionInfo } from '../domain/client-test/connection-info.ts';
import { clusterAddresses } from '../domain/cluster-address/resolve.ts';
import { askStatsPages, statsPageUrl } from '../domain/haproxy/facts/stats.ts';
import { virtualAddresses } from '../domain/keepalived/instances.ts';
import { underwayOn } from '../domain/migration/progress/unfinished.ts';
import { askDeadLetters } from '../domain/rabbitmq/dead-letters/topology.ts';
import { askChecklist } from '../domain/rabbitmq/health/checklist.ts';
import { healthOf } from '../domain/rabbitmq/health/gates.ts';
import { askHealthAnswer } from '../domain/rabbitmq/health/health.ts';
import { askLocation } from '../domain/rabbitmq/location/fact.ts';
import { viewsOf } from '../domain/rabbitmq/membership/cluster-faults.ts';
import { clustersOf, foundingCluster } from '../domain/rabbitmq/membership/clusters.ts';
import { foundingOf } from '../domain/rabbitmq/membership/founding.ts';
import { ordered } from '../domain/rabbitmq/membership/founding-node.ts';
import { peersOf } from '../domain/rabbitmq/network/peer-faults.ts';
import { askPeers } from '../domain/rabbitmq/network/peers.ts';
import { askPrivatePorts } from '../domain/rabbitmq/network/private-ports.ts';
import { askFileSettings } from '../domain/rabbitmq/node/foreign-settings.ts';
import { askBroker, askDisk, type Live, type Snapshot } from '../domain/rabbitmq/node/snapshot.ts';
import { wantedMembers } from '../domain/rabbitmq/policies/intent.ts';
import { statesFrom } from '../domain/rabbitmq/states/read.ts';
import { withFormerPrefix } from '../domain/removed-variables.ts';
import { CLUSTER_ROLE } from '../domain/self-contained-steps.ts';
import { hasFastFailover } from '../domain/settings/failover.ts';
import { verdict } from '../domain/verdict.ts';
import { askAdmission } from './admission.ts';
import { askUnready } from './boot.ts';
import { clientsOf } from './clients.ts';
import { connectionFaults } from './connections.ts';
import { askDetails } from './details.ts';
import { foreignSettingProblems } from './foreign-settings.ts';
import { networkdNotes, vrrpOf } from './keepalived.ts';
import { askOutOfService, drainedHosts, withUnreachable } from './out-of-service.ts';
import { pathsOf } from './paths.ts';
import { proxyCheckNotes } from './proxy-checks.ts';
import { askBrokerHost } from './questions.ts';
import { renderStatus } from './render.ts';
import type { Seen } from './seen.ts';
import { withUnready } from './states.ts';
import { type Status, statusOf } from './status.ts';
import { missingServers } from './unfinished.ts';
import { wantedPlugins } from './unlike.ts';
import { deletedPolicies, unlistedNotes } from './unlisted.ts';
import { askUpdates } from './updates.ts';
import { vars } from './vars.ts';
import { disksIfDown } from './waiting.ts';
import { askWatchdog, watchdogFindings } from './watchdog.ts';

/** Shows the cluster, its proxies and its virtual IPs on one screen. Changes nothing. */
export const rabbitStatus = defineRole({
  name: 'rabbit-status',
  ...CLUSTER_ROLE,
  removedVars: withFormerPrefix('status_', { prefix: 'rabbit_status_', vars }),
  description: 'Shows the cluster on one screen: nodes, alarms, queues, proxies, virtual IPs.',
  prefix: 'rabbit_status_',
  vars,
  steps: [
    step('read the cluster', async (context) => {
      const { playHosts, query } = context;
      const own = context.hosts[0]?.vars;
      const proxies = context.group(own?.rabbit_status_proxies ?? 'proxies');
      const clients =
        own?.rabbit_status_clients === undefined
          ? [...playHosts, ...proxies]
          : context.group(own.rabbit_status_clients);
      const [unready, updates, outOfService, addressed, networkd, privatePorts, vrrp, fileSettings] =
        await Promise.all([
          query(playHosts, askUnready),
          query([...playHosts, ...proxies], askUpdates),
          query([...playHosts, ...proxies], askOutOfService),
          clusterAddresses(context, [...playHosts, ...proxies], 'ssh'),
          networkdNotes(context, proxies),
          query(playHosts, askPrivatePorts),
          vrrpOf(context, proxies),
          query(playHosts, askFileSettings),
        ]);
      const isInService = ({ name }: HostView) => !drainedHosts(outOfService).includes(name);
      const ready = playHosts.filter(({ name }) => !unready.get(name));
      const greetings = pathsOf(context, proxies.map(addressed).filter(isInService), clients);
      const [health, answers, disks, fronts, checklists, admissions, paths, migration, logins] =
        await Promise.all([
          healthOf({ query, playHosts: ready }),
          query(ready, askBroker),
          query(
            playHosts.filter((host) => !ready.includes(host)),
            askDisk,
          ),
          askStatsPages(context, proxies),
          query(ready, askChecklist),
          query(ready.filter(isInService), askAdmission),
          greetings,
          underwayOn(context, ready),
          clientsOf(
            context,
            { brokers: ready, proxies, without: playHosts.filter((host) => !ready.includes(host)) },
            greetings,
          ),
        ]);
      const snapshots = new Map([...answers, ...disks]);
      const certificate = health.values().find((view) => view.certificate !== null)?.certificate ?? null;
      const asked = performance.now();
      const hosts = await context.query(context.playHosts, askBrokerHost(certificate));
      const took = performance.now() - asked;
      // Separately: a closed port takes seconds, which would hide a difference between the clocks.
      const peers = peersOf(context.playHosts, snapshots, false);
      const connections = await context.query(
        context.playHosts.filter(({ name }) => snapshots.has(name)),
        askPeers(peers),
      );
      const reach = ({ name }: HostView) => health.get(name)?.up.length ?? 0;
      const running = ready
        .filter(({ name }) => health.get(name)?.running)
        .sort((a, b) => reach(b) - reach(a));
      const stopped = playHosts.filter((host) => hosts.has(host.name) && !running.includes(host));
      const [states, [deadLetters], [details], locations, stoppedDisks, retried, watchdogs] =
        await Promise.all([
          statesFrom(context, playHosts, withUnready(ordered(playHosts, snapshots), unready, health)),
          query(running.slice(0, 1), askDeadLetters).then((each) => each.values()),
          query(running.slice(0, 1), askDetails).then((each) => each.values()),
          query(stopped, askLocation()),
          disksIfDown(context, { health, unready }),
          query(
            ready.filter(({ name }) => answers.get(name)?.live?.running && !health.has(name)),
            askHealthAnswer,
          ),
          query(
            ready.filter(({ name }) => answers.get(name)?.live),
            askWatchdog,
          ),
        ]);
      const brokers = playHosts.map(({ name }) => name);
      const live = membersOf(ordered(context.playHosts, snapshots));
      const seen: Seen = {
        connect: connectionInfo(playHosts, proxies, addressed),
        updates,
        networkd,
        vrrp,
        privatePorts,
        foreignSettings: foreignSettingProblems(playHosts, fileSettings),
        disks: stoppedDisks,
        queryErrors: new Map(
          [...retried].flatMap(([host, answer]) => (answer.state === 'failed' ? [[host, answer.why]] : [])),
        ),
        unlisted: unlistedNotes(playHosts, live[0]),
        deletedPolicies: deletedPolicies(playHosts, live[0]),
        proxyChecks: proxyCheckNotes(context, proxies, live[0]),
        outOfService: withUnreachable(outOfService, { brokers, health, details }),
        deadLetters,
        details,
        brokers,
        proxies: proxies.map(({ name }) => name),
        health: ordered(context.playHosts, health),
        hosts,
        took,
        connections: await connectionFaults(context, connections, peers, snapshots),
        states,
        checklists,
        plugins: wantedPlugins(context),
        fronts,
        missingServers: await missingServers(context, proxies, fronts),
        policies: snapshots.values().find(({ live }) => live?.policies)?.live?.policies ?? [],
        live,
        pages: new Map(
          proxies.flatMap((proxy) => {
            const url = statsPageUrl(proxy, addressed(proxy).address);
            return url === undefined ? [] : [[proxy.name, url] as const];
          }),
        ),
        vips: virtualAddresses(proxies),
        addresses: new Map([...connections].map(([host, { addresses }]) => [host, addresses])),
        unready,
        unmounted: new Map(
          [...locations].flatMap(([host, { unmounted }]) => (unmounted[0] ? [[host, unmounted[0]]] : [])),
        ),
        admissions,
        watchdogs: watchdogFindings(playHosts, proxies.map(addressed), watchdogs),
        paths,
        clients: logins,
        migration,
        isFast: playHosts.some(hasFastFailover),
        broker: playHosts[0],
        wantedMembers: wantedMembers(playHosts),
        accepted: own?.rabbit_status_accept ?? [],
        wantsLimits: own?.rabbit_status_queue_limits ?? false,
      };
      const status = statusOf(seen);
      context.report({ title: 'STATUS', text: renderStatus(status), data: status, isOutcome: true });
      const [first] = context.hosts;
      return ({ name }) => (name === first?.name ? [healthCheck(status)] : []);
    }),
  ],
});

/** Fails if the cluster has problems, so that the exit code shows it. */
function healthCheck({ wrong, causes = [] }: Status): Task {
  const next = [...new Set(causes.flatMap((cause) => cause.next || []))].join('\n');
  return verdict({ that: 'the cluster is healthy', ...(next && { next }) }, wrong);
}

/** The state of the first cluster's members. Standalone brokers have other metadata and are left out. */
function membersOf(nodes: ReadonlyMap<string, Snapshot>): readonly Live[] {
  const founding = foundingOf([]);
  const hosts = foundingCluster(clustersOf(nodes, founding), founding)?.hosts ?? [];
  return viewsOf(hosts, nodes);
}
