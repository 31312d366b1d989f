import { defineTask, type Step, type StepBody, service, sh, type Task } from '../../lib/index.ts';
import { brokerNeeds } from '../domain/firewall/broker.ts';
import { protectionTasks } from '../domain/firewall/step.ts';
import { servicePlugins } from '../domain/haproxy/services.ts';
import { resolveHostNames } from '../domain/host-names/names.ts';
import { madeInCluster, recordedPlugins } from '../domain/ownership/in-cluster.ts';
import { ableToBoot } from '../domain/rabbitmq/boot/able-to-boot.ts';
import { definitionsFirst } from '../domain/rabbitmq/entities/definitions-saved.ts';
import { seriesPin } from '../domain/rabbitmq/install/series-pin.ts';
import { namesSource } from '../domain/rabbitmq/install/source.ts';
import { installation } from '../domain/rabbitmq/install/tasks.ts';
import { locationTasks } from '../domain/rabbitmq/location/index.ts';
import { classify, startsLast } from '../domain/rabbitmq/membership/classify.ts';
import { clusterStep, firstHostOr } from '../domain/rabbitmq/membership/cluster-step.ts';
import { type Founding, foundingOf } from '../domain/rabbitmq/membership/founding.ts';
import {
  brokersOf,
  chooseFounder,
  founderView,
  foundingHost,
  preferredHosts,
} from '../domain/rabbitmq/membership/founding-node.ts';
import { BROKER_SERVICE } from '../domain/rabbitmq/node/commands.ts';
import { askBroker, isAlone, isRunning, type Snapshot } from '../domain/rabbitmq/node/snapshot.ts';
import { unpackagedText } from '../domain/rabbitmq/node/unpackaged.ts';
import { sentenceOf } from '../domain/rabbitmq/states/explain.ts';
import { statesOf } from '../domain/rabbitmq/states/state.ts';
import { hasPassword } from '../domain/rabbitmq/users/password.ts';
import { unknownSeriesWarnings } from '../domain/rabbitmq/versions/capabilities.ts';
import { BROKER_CONFIG, COOKIE, statusOf } from '../domain/role-parts.ts';
import type { Vars } from '../domain/settings/rabbitmq/join.ts';
import { hasPrivatePorts } from '../domain/settings/rabbitmq/listeners.ts';
import { administratorOf, guestConnections, guestsOf } from './administrator.ts';
import { application } from './application.ts';
import { recordedName } from './cluster-name.ts';
import {
  candidates,
  refuseConflict,
  refuseDuplicateNames,
  refuseSecondCluster,
  refuseWithoutFounder,
  warnAboutUnavailable,
} from './founding.ts';
import { possibleType } from './join.ts';
import { limitOf } from './limit.ts';
import { member } from './membership.ts';
import { brokerUser, guestTasks } from './user.ts';

const placeholder = defineTask<Record<string, never>, Snapshot>({
  name: 'rabbit-first-start',
  title: () => "the cluster's other tasks, on all hosts",
  fact: () => askBroker,
  diff: () => [],
  apply: () => sh`:`,
});

/**
 * For check mode. The cluster's steps choose their tasks by what the brokers answer, so a plan can't list them for a broker
 * that has yet to be installed, started or joined.
 */
const afterFirstStart = (): Task => ({ ...placeholder({}), ...{ standsForUnlisted: true } });

export const openPorts: Step<Vars> = (context) => protectionTasks(context, brokerNeeds);

/** With private ports, the role rabbit-config has already written the entries. */
export const hostNames: Step<Vars> = (context) =>
  context.hosts.every((host) => hasPrivatePorts(host) && statusOf(host, BROKER_CONFIG) === 'selected')
    ? () => []
    : resolveHostNames(context);

/** The broker's packages, unless it was installed in another way, and its limit of open files. */
export const install: Step<Vars> = async (context) => {
  const [nodes, packages, limits, location] = await Promise.all([
    brokersOf(context),
    installation(
      context,
      ({ vars }) => vars.rabbit_packages,
      ({ vars }) => vars.rabbit_install,
    ),
    Promise.all(context.hosts.map(async (host) => [host.name, await limitOf(host, context)] as const)),
    locationTasks(
      context,
      context.hosts.filter((host) => statusOf(host, COOKIE) !== 'selected'),
    ),
  ]);
  return (host) => [
    ...location(host.name),
    ...(host.vars.rabbit_install && !nodes.get(host.name)?.foreign
      ? [...packages(host), seriesPin({ isPinned: isPinned(host.vars) })]
      : []),
    ...(new Map(limits).get(host.name) ?? []),
  ];
};

/** A version or source in the inventory puts the packages on hold, which is stricter than the pin. */
function isPinned({ rabbit_pin_series, rabbit_version, rabbit_source }: Vars): boolean {
  return rabbit_pin_series && rabbit_version === undefined && !namesSource(rabbit_source);
}

/** Starts the brokers. One that can only start after the others is left to {@link join}. */
export const start: Step<Vars> = async (context) => {
  const { hosts, playHosts, check, warn } = context;
  const [repair, nodes] = await Promise.all([ableToBoot(context), brokersOf(context)]);
  const founding = foundingOf(playHosts);
  refuseDuplicateNames(nodes);
  refuseConflict(nodes, founding);
  if (check) warnAboutUnavailable(nodes, hosts, warn);
  const founder = chooseFounder(nodes, founding)?.node;
  return ({ name, vars }) => {
    const node = nodes.get(name);
    const isLast = node !== undefined && founder !== undefined && startsLast(node, founderView(founder));
    const isNew = node !== undefined && isAlone(node) && (!isRunning(node) || nodes.size > 1);
    const runsByHand = node?.foreign && node.unit !== 'active';
    const managesService = vars.rabbit_service !== 'keep';
    if (node?.foreign && (vars.rabbit_install || (runsByHand && managesService)))
      warn(
        `${name}: the broker ${unpackagedText(node.foreign)}, so no other is installed or started. To prevent that also while it is stopped, set rabbit_install: false, erlang_install: false and rabbit_service: keep`,
      );
    const unit = service({ name: BROKER_SERVICE, ...(!isLast && { state: 'started' }), enabled: true });
    return [
      ...repair(name),
      ...(managesService && !runsByHand ? [unit] : []),
      ...(isLast ? [] : [application({ predicting: check })]),
      ...(check && isNew ? [afterFirstStart()] : []),
    ];
  };
};

/** Chooses the founding node, and joins the others to it one at a time. */
export const join: StepBody<Vars> = async (context) => {
  const { hosts, playHosts, check, warn } = context;
  const answers = await brokersOf(context);
  const founding = foundingOf(playHosts);
  for (const text of unknownSeriesWarnings([...answers.values()].flatMap(({ live }) => live?.version ?? [])))
    warn(text);
  // Checked again: brokers that were stopped before can only now report their data.
  refuseConflict(answers, founding);
  const nodes = candidates(answers, hosts);
  refuseWithoutFounder(answers, nodes, founding);
  const chosen = chooseFounder(nodes, founding);
  if (chosen === undefined) return;
  const { node: founder } = chosen;
  refuseSecondCluster(founder, answers, await preferredHosts(context), warn);
  context.handOff(foundingHost, chosen.host);
  for (const [host, broker] of statesOf([...answers.keys()], answers))
    if (broker.state === 'alarmed' || broker.state === 'maintenance') warn(sentenceOf(host, broker));
  if (founder.live?.partitions.length)
    warn(`${founder.node} sees a network partition: ${founder.live.partitions.join(', ')}`);
  return ({ name, vars }) => {
    const node = nodes.get(name);
    const nodeType = possibleType(vars.rabbit_node_type, founder);
    if (nodeType !== vars.rabbit_node_type)
      warn(`${name} becomes a disc node: the cluster keeps its metadata in Khepri, which has no ram nodes`);
    const want = {
      founder: founderView(founder),
      nodeType,
      allowDataLoss: vars.rabbit_allow_data_loss.includes(name),
      harmlessUsers: ['guest', vars.rabbit_admin_user],
      host: name,
      started: check && !(node && startsLast(node, founderView(founder))),
    };
    return [
      ...(node && losesData(node, founder, name, founding) ? definitionsFirst(context, [name]) : []),
      member(want, { oneAtATime: 'rabbit-join' }),
    ];
  };
};

/** Whether the broker has data that the run is allowed to destroy. */
function losesData(node: Snapshot, founder: Snapshot, host: string, founding: Founding): boolean {
  const { standing } = classify(node, founderView(founder), founding.harmless(host));
  return standing === 'data' && isRunning(node) && founding.givenUp.includes(host);
}

export const enablePlugins: Step<Vars> = (context) => (host) => [
  recordedPlugins(host, [...new Set([...host.vars.rabbit_plugins, ...servicePlugins(host, context)])]),
];

/** The name of the cluster and its administrator. The user guest is removed. */
export const nameAndUsers = clusterStep<Vars>(
  'set the name and the users',
  async ({ host, live, nodes }, { playHosts, query, received, warn }) => {
    const { vars } = host;
    const admin = live?.users?.find(({ name }) => name === vars.rabbit_admin_user);
    if (admin && !hasPassword(admin, vars.rabbit_admin_password))
      await (await import('../domain/rabbitmq/entities/open-connections.ts')).warnOfOpenConnections(
        { query, warn },
        host,
        [admin.name],
      );
    const now = guestsOf([{ live }]);
    const guests = now?.length === 0 ? await received(guestConnections, () => []) : now;
    return [
      ...(vars.rabbit_cluster_name === undefined ? [] : [recordedName(host, vars.rabbit_cluster_name)]),
      madeInCluster(
        host,
        brokerUser({
          name: vars.rabbit_admin_user,
          password: vars.rabbit_admin_password,
          update: administratorOf(nodes, playHosts)?.update ?? false,
          permissions: vars.rabbit_admin_permissions,
        }),
        { what: 'user', name: vars.rabbit_admin_user },
      ),
      ...guestTasks(vars, guests, warn),
    ];
  },
  {
    among: ({ hosts, playHosts }) =>
      playHosts.flatMap(({ name }) => hosts.filter((host) => host.name === name)),
    ifNoneRuns: firstHostOr(
      "no member of the cluster runs: check mode can't predict changes of its name and users",
    ),
  },
);
