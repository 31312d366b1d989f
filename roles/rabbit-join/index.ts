import { defineRole, type HostView, type RoleHost, service, type Task } from '../../lib/index.ts';
import { brokerNeeds } from '../domain/protection/broker.ts';
import { openFirewalls } from '../domain/protection/gate.ts';
import { managesFirewall, protectionTasks } from '../domain/protection/step.ts';
import { brokersOf } from '../domain/rabbitmq/brokers.ts';
import { foreignText } from '../domain/rabbitmq/facts/foreign.ts';
import { isRunning, type Snapshot } from '../domain/rabbitmq/facts/snapshot.ts';
import { foreignExpected } from '../domain/rabbitmq/gates/foreign.ts';
import { oneCluster } from '../domain/rabbitmq/gates/one-cluster.ts';
import { canInstall } from '../domain/rabbitmq/install/gate.ts';
import { ownUnit } from '../domain/rabbitmq/install/tarball.ts';
import { installation } from '../domain/rabbitmq/install/tasks.ts';
import { restartSteps } from '../domain/rabbitmq/rolling/restart-steps.ts';
import { classify, startsLast } from '../domain/rabbitmq/rules/classify.ts';
import { type Founding, foundingOf } from '../domain/rabbitmq/rules/founding.ts';
import {
  actingHost,
  chooseFounder,
  founderView,
  foundingHost,
  preferredHosts,
} from '../domain/rabbitmq/rules/founding-node.ts';
import { BROKER_SERVICE } from '../domain/rabbitmq/scripts/commands.ts';
import { joinSettings, type Vars } from '../domain/rabbitmq/settings/join.ts';
import { ableToBoot } from '../domain/rabbitmq/tasks/able-to-boot.ts';
import { definitionsFirst } from '../domain/rabbitmq/tasks/definitions-saved.ts';
import { plugins } from '../domain/rabbitmq/tasks/plugins.ts';
import { administratorOf, guestConnections, sameAdministrator } from './administrator.ts';
import { application } from './application.ts';
import { clusterName } from './cluster-name.ts';
import { canConnect } from './connected.ts';
import {
  candidates,
  refuseConflict,
  refuseDuplicateNames,
  refuseSecondCluster,
  refuseWithoutFounder,
  warnAboutUnavailable,
} from './founding.ts';
import { guestTasks } from './guest.ts';
import type { NodeType } from './join.ts';
import { LIMITS, limitTasks } from './limit.ts';
import { lintCluster } from './lint.ts';
import { member } from './membership.ts';
import { askHostsFile, hostsEntry, isAlias, resolves } from './names.ts';
import { possibleType } from './node-type.ts';
import { brokerUser } from './user.ts';
import { validate } from './validate.ts';

/** Starts brokers and joins them to one cluster. */
export const rabbitJoin = defineRole({
  ...joinSettings,
  description:
    'Installs and starts brokers and joins them to one cluster, with an administrator and without guest.',
  validate,
  lint: lintCluster,
  gates: [
    foreignExpected,
    canInstall,
    ownUnit,
    ...oneCluster,
    canConnect,
    sameAdministrator,
    openFirewalls('the brokers', brokerNeeds),
  ],
  steps: [
    async (context) => {
      const { hosts, playHosts, check, warn } = context;
      // In parallel, so that all facts arrive in one round trip.
      const [first, nodes, install, files, protection] = await Promise.all([
        ableToBoot(context),
        brokersOf(context),
        installation(context, ({ vars }) => vars.rabbit_packages),
        context.query(
          hosts.filter(({ vars }) => vars.rabbit_hosts_entries),
          askHostsFile,
        ),
        protectionTasks(context, brokerNeeds),
      ]);
      const founding = foundingOf(playHosts);
      refuseDuplicateNames(nodes);
      refuseConflict(nodes, founding);
      if (check) warnAboutUnavailable(nodes, hosts, warn);
      const founder = chooseFounder(nodes, founding)?.node;
      return (host) => {
        const node = nodes.get(host.name);
        const last = node !== undefined && founder !== undefined && startsLast(node, founderView(founder));
        const byHand = node?.unit === 'active' ? undefined : node?.foreign;
        if (node?.foreign && (host.vars.rabbit_install || (byHand && host.vars.rabbit_service !== 'keep')))
          warn(
            `${host.name}: the broker ${foreignText(node.foreign)}, so no other is installed or started. To prevent that also while it is stopped, set rabbit_install: false, erlang_install: false and rabbit_service: keep`,
          );
        return [
          ...protection(host),
          ...(host.vars.rabbit_install && !node?.foreign ? install(host) : []),
          ...hostTasks(host, playHosts, nodes, files.get(host.name) ?? []),
          ...first(host.name),
          ...startTasks(byHand ? 'keep' : host.vars.rabbit_service, last, check),
        ];
      };
    },
    // When all brokers run: one that starts with the new limit needs no restart.
    ...restartSteps<Vars>(({ vars: own }) =>
      own.rabbit_nofile === undefined ? undefined : { what: 'limit of open files', files: [LIMITS] },
    ),
    async (context) => {
      const { hosts, playHosts, check, warn } = context;
      const order = await preferredHosts(context);
      const answers = await brokersOf(context);
      const founding = foundingOf(playHosts);
      // Checked again: brokers that were stopped before can only now report their data.
      refuseConflict(answers, founding);
      const nodes = candidates(answers, hosts);
      refuseWithoutFounder(answers, nodes, founding);
      const chosen = chooseFounder(nodes, founding);
      if (chosen === undefined) return () => [];
      const { node: founder } = chosen;
      refuseSecondCluster(founder, answers, order, warn);
      context.handOff(foundingHost, chosen.host);
      if (founder.live?.partitions.length)
        warn(`${founder.node} sees a network partition: ${founder.live.partitions.join(', ')}`);
      return (host) => {
        const node = nodes.get(host.name);
        const last = node !== undefined && startsLast(node, founderView(founder));
        const nodeType = possibleType(host.vars.rabbit_node_type, founder);
        if (nodeType !== host.vars.rabbit_node_type)
          warn(
            `${host.name} becomes a disc node: the cluster keeps its metadata in Khepri, which has no ram nodes`,
          );
        const loses = node !== undefined && losesData(node, founder, host.name, founding);
        return [
          ...(loses ? definitionsFirst(context, [host.name]) : []),
          memberTask(host, nodeType, founder, check && !last),
        ];
      };
    },
    async (context) => {
      const { hosts, playHosts, check, warn } = context;
      const nodes = await brokersOf(context);
      const names = playHosts.map(({ name }) => name).filter((name) => hosts.some((h) => h.name === name));
      const founding = foundingOf(playHosts);
      const acting = actingHost(nodes, names, founding) ?? (check ? undefined : names[0]);
      const now = nodes.get(acting ?? '')?.live?.guestConnections ?? [];
      const guests = now.length > 0 ? now : await context.received(guestConnections, () => []);
      if (acting === undefined)
        warn("no member of the cluster runs: check mode can't predict changes of its name and users");
      const update = administratorOf(nodes, playHosts)?.update ?? false;
      return (host) => [
        plugins({ names: host.vars.rabbit_plugins }),
        ...(host.name === acting
          ? [...clusterTasks(host.vars, update), ...guestTasks(host.vars, guests, warn)]
          : []),
      ];
    },
  ],
});

/** Only the firewall rules and port labels of the brokers: for a playbook that changes their number. */
export const rabbitPorts = defineRole({
  ...joinSettings,
  name: 'rabbit-ports',
  description: 'Opens the ports of the brokers to their current peers.',
  appliesTo: managesFirewall,
  steps: [(context) => protectionTasks(context, brokerNeeds)],
});

/** What an installed broker needs before it can run: limits, host names. */
function hostTasks(
  { name, vars: own }: RoleHost<Vars>,
  playHosts: readonly HostView[],
  nodes: ReadonlyMap<string, Snapshot>,
  entries: readonly (readonly string[])[],
): readonly Task[] {
  const peers = playHosts.flatMap((peer) => {
    const node = nodes.get(peer.name)?.node;
    return node === undefined ? [] : [{ ...peer, hostname: node.slice(node.indexOf('@') + 1) }];
  });
  return [
    ...(own.rabbit_nofile === undefined ? [] : limitTasks(own.rabbit_nofile)),
    ...peers.flatMap(({ hostname, address, name: peer }) =>
      own.rabbit_hosts_entries
        ? [
            ...(isAlias(entries, hostname, address) ? [] : [hostsEntry(hostname, address)]),
            ...(peer === name ? [] : [resolves(hostname, address)]),
          ]
        : [resolves(hostname)],
    ),
  ];
}

/** Starts the broker. With `last`, it can only start in the next step, after the others. */
function startTasks(how: Vars['rabbit_service'], last: boolean, predicting: boolean): readonly Task[] {
  if (how === 'keep') return last ? [] : [application({ predicting })];
  if (last) return [service({ name: BROKER_SERVICE, enabled: true })];
  return [service({ name: BROKER_SERVICE, state: 'started', enabled: true }), application({ predicting })];
}

/** Whether the broker has data that the run is allowed to destroy. */
function losesData(node: Snapshot, founder: Snapshot, host: string, founding: Founding): boolean {
  const { standing } = classify(node, founderView(founder), founding.harmless(host));
  return standing === 'data' && isRunning(node) && founding.givenUp.includes(host);
}

function memberTask(
  { name, vars: own }: RoleHost<Vars>,
  nodeType: NodeType,
  founder: Snapshot,
  started: boolean,
): Task {
  return member(
    {
      founder: founderView(founder),
      nodeType,
      allowDataLoss: own.rabbit_allow_data_loss.includes(name),
      harmlessUsers: ['guest', own.rabbit_admin_user],
      host: name,
      started,
    },
    { oneAtATime: 'rabbit-join' },
  );
}

/**
 * Settings of the whole cluster, applied on one of its nodes.
 * @param update whether the password of the administrator may be changed
 */
function clusterTasks(own: Vars, update: boolean): readonly Task[] {
  return [
    ...(own.rabbit_cluster_name === undefined ? [] : [clusterName({ name: own.rabbit_cluster_name })]),
    brokerUser({
      name: own.rabbit_admin_user,
      password: own.rabbit_admin_password,
      update,
      permissions: own.rabbit_admin_permissions,
    }),
  ];
}
