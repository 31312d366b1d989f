import { defineFact, type Gate, type HostView, type Play, sh } from '../../../lib/index.ts';
import { few } from '../../domain/few.ts';
import { frontsOf, servicesOf } from '../../domain/haproxy/fronts.ts';
import { answerOf } from '../../domain/migration/answer.ts';
import { hasReached } from '../../domain/migration/progress/switch.ts';
import { askClusterState, type ClusterState } from '../../domain/migration/report/cluster-state.ts';
import { keptDefaultTypes } from '../../domain/migration/report/default-type.ts';
import { showReport } from '../../domain/migration/report/gate.ts';
import type { Target } from '../../domain/migration/report/model.ts';
import { DEAD_LETTERS } from '../../domain/rabbitmq/dead-letters/names.ts';
import { obstacles } from '../../domain/rabbitmq/health/gates.ts';
import { askHealth } from '../../domain/rabbitmq/health/health.ts';
import { askInstalled } from '../../domain/rabbitmq/install/installed.ts';
import { wantedBroker } from '../../domain/rabbitmq/install/source.ts';
import { noDrainedHosts } from '../../domain/rabbitmq/maintenance/drained.ts';
import type { Policy } from '../../domain/rabbitmq/node/snapshot.ts';
import { deliveryLimitOf } from '../../domain/rabbitmq/policies/delivery-limit.ts';
import { copyPriority, priorityOf } from '../../domain/rabbitmq/policies/intent.ts';
import { OLDEST_MOVABLE } from '../../domain/rabbitmq/versions/upgrade-path.ts';
import { PARTIAL_CLUSTER, selfContainedSteps } from '../../domain/self-contained-steps.ts';
import { haproxySettings, managesHaproxy } from '../../domain/settings/haproxy.ts';
import { configSettings } from '../../domain/settings/rabbitmq/config.ts';
import { copyName, policySettings, type Vars } from '../../domain/settings/rabbitmq/policy.ts';
import { varsOf } from '../../domain/vars-of.ts';
import { compareVersions, plainVersion } from '../../domain/versions.ts';
import { NEW, OLD, PROXIES } from './inventory.ts';
import type { Params } from './params.ts';
import { sidesOf } from './proxies.ts';
import { actorOf, type Context, namesOf, type Reading, stageOf, stepBefore } from './stage.ts';

const OLDEST = { from: OLDEST_MOVABLE, to: '4.0' };
/** The default of RabbitMQ 4, in bytes. */
const MAX_MESSAGE_SIZE = 16 * 1024 * 1024;
const PACKAGE = 'rabbitmq-server';

/** The first play: it changes nothing. A migration that keeps clients waiting already goes on without a report. */
export function reportPlay(params: Params): Play {
  const show = stepBefore('holding', 'report what the migration means', async (context) => {
    const clusterState = await clusterStateOf(context, OLD);
    const target = await targetOf(context, clusterState, params);
    if (target.plugins === undefined)
      context.warn(
        `no new broker answers yet, so the report assumes ${target.version}; the run checks again when they do`,
      );
    showReport(context, clusterState, target);
    for (const { name } of context
      .group(PROXIES)
      .filter((proxy) => namesOldBroker(proxy, context.group(OLD))))
      context.warn(
        `haproxy_extra_config of ${name} names old brokers, and is not switched: change it yourself afterwards`,
      );
  });
  return {
    name: 'report',
    hosts: OLD,
    become: true,
    anyErrorsFatal: true,
    gates: [canBegin, allInService],
    roles: [selfContainedSteps('migration-report', [show])],
  };
}

function namesOldBroker(proxy: HostView, brokers: readonly HostView[]): boolean {
  const words = (proxy.setting(haproxySettings, 'haproxy_extra_config') ?? '').split(/[\s:]+/);
  return brokers.some(({ name, address }) => words.includes(name) || words.includes(address));
}

/** By the acting host of a group. @throws PlayError if its broker does not run */
export const clusterStateOf = (context: Context, group: string): Promise<ClusterState> =>
  answerOf(context, actorOf(context, group), askClusterState);

/** Once clients are waiting, a rejection would only extend their pause. */
const allInService = noDrainedHosts(async (context) =>
  hasReached(await stageOf(context), 'holding') ? [] : context.group(OLD),
);

const canBegin: Gate = {
  name: 'both clusters and the proxies are ready for a switch',
  allow: PARTIAL_CLUSTER,
  at: ['before'],
  async check(context) {
    const { group, query } = context;
    const [progress, old, fresh, sides] = await Promise.all([
      stageOf(context),
      query(group(OLD), askHealth),
      query(group(NEW), askHealth),
      sidesOf(context),
    ]);
    const silent = namesOf(group(NEW)).filter((name) => !fresh.has(name));
    const always = [
      ...silent.map((name) => `${name} does not answer`),
      ...group(PROXIES).flatMap((proxy) => proxyProblem(proxy, sides.has(proxy.name)) ?? []),
    ];
    if (hasReached(progress, 'holding')) return always;
    const views = [...old.values()].flatMap((each) => (each?.running ? [each] : []));
    const from = views[0]?.version ?? OLDEST.from;
    const versions = await Promise.all(
      group(NEW).map((host) => versionOf(context, host, fresh.get(host.name)?.version)),
    );
    // Later on, it may have the messages of this migration.
    const unused = progress === undefined ? group(NEW).filter(({ name }) => fresh.has(name)) : [];
    const clusterStates = await query(unused, askClusterState.certain());
    const used = [...clusterStates].filter(([, each]) => each?.queues.some(({ messages }) => messages > 0));
    return [
      ...always,
      ...namesOf(group(OLD)).flatMap((name) =>
        old.get(name)?.running ? [] : `the broker on ${name} does not run or answer`,
      ),
      ...(views.length > 0 ? await obstacles({ query, playHosts: group(OLD) }, 'blue-green') : []),
      ...(compareVersions(from, OLDEST.from) < 0
        ? [`the old cluster runs ${from}: upgrade it to ${OLDEST.from} first`]
        : []),
      ...namesOf(group(NEW)).flatMap((name, index) => {
        const version = versions[index];
        if (views[0]?.members.includes(fresh.get(name)?.node ?? ''))
          return `${name} is a member of the old cluster`;
        if (version === undefined || compareVersions(version, OLDEST.to) >= 0) return [];
        return `${name} has RabbitMQ ${version}, and the new cluster needs ${OLDEST.to} or later: remove it there, and set rabbit_source in the group green`;
      }),
      ...[...sides].flatMap(([name, side]) =>
        side !== 'new'
          ? []
          : `the proxy ${name} uses the hosts of green already: this inventory may be out of date`,
      ),
      ...namesOf(unused).flatMap((name) =>
        clusterStates.has(name) ? [] : `the broker on ${name} runs, but does not say whether it is unused`,
      ),
      ...(used.length > 0
        ? [`the new cluster must be unused, but queues on ${few(used.map(([name]) => name))} have messages`]
        : []),
    ];
  },
};

function proxyProblem(proxy: HostView, answers: boolean): string | undefined {
  if (!managesHaproxy(proxy))
    return `ts-play can't switch ${proxy.name}, which has haproxy_install: keep; let site.ts take over its HAProxy first`;
  if (proxy.setting(haproxySettings, 'haproxy_backend_group') !== NEW)
    return `haproxy_backend_group of ${proxy.name} must be ${NEW}`;
  return answers
    ? undefined
    : `HAProxy on ${proxy.name} does not answer: start it, or remove the host from the group ${PROXIES} if it is lost`;
}

/** The version that a new broker runs, has installed, or will get. */
async function versionOf({ query }: Reading, host: HostView, running: string | null | undefined) {
  const installed = running ?? (await query([host], askInstalled(PACKAGE))).get(host.name)?.broker?.version;
  const version = installed ?? wantedBroker(host, PACKAGE)?.version;
  return version && plainVersion(version);
}

const askAddresses = defineFact<readonly string[]>({
  name: 'the addresses of the host',
  script: sh`ip -o addr show scope global`,
  parse: ({ stdout }) => [...stdout.matchAll(/ inet6? ([^/ ]+)/g)].flatMap(([, address]) => address ?? []),
});

/** The new cluster as it is, with what the inventory will set there. */
export async function targetOf(context: Context, old: ClusterState, params: Params): Promise<Target> {
  const { group, query } = context;
  const [answers, addresses, progress] = await Promise.all([
    // A new broker may be half built. It gets no definitions before it answers.
    query(group(NEW), askClusterState()),
    query(group(PROXIES), askAddresses),
    stageOf(context),
  ]);
  const clusterStates = [...answers.values()].filter((each) => each !== undefined);
  const [live] = clusterStates;
  const [host] = group(NEW);
  const settings = host?.setting(configSettings, 'rabbit_config_settings') ?? {};
  const permits = Object.entries(settings).flatMap(([key, value]) => {
    const [, feature] = /^deprecated_features\.permit\.(.+)/.exec(key) ?? [];
    return feature === undefined ? [] : [[feature, value === 'true'] as const];
  });
  // With the PROXY protocol, brokers see the addresses of the clients themselves.
  const hidesProxies = group(PROXIES).some((proxy) =>
    proxy.setting(haproxySettings, 'haproxy_proxy_protocol'),
  );
  const version = (host && (await versionOf(context, host, live?.version))) || OLDEST.to;
  return {
    way: 'blue-green',
    version,
    maxMessageSize: Number(settings['max_message_size']) || (live?.maxMessageSize ?? MAX_MESSAGE_SIZE),
    permitted: { ...live?.permitted, ...Object.fromEntries(permits) },
    disks: [
      ...new Map(clusterStates.flatMap(({ disks }) => disks).map((disk) => [disk.node, disk])).values(),
    ],
    plugins: live?.plugins,
    policies: host ? ownPolicies(varsOf<Vars>(host, policySettings), old, version) : [],
    keptDefaultTypes: host && keptDefaultTypes(host, old),
    shortestPause: params.shortest_pause,
    proxies: hidesProxies
      ? undefined
      : [...[...addresses.values()].flat(), ...group(PROXIES).map(({ address }) => address)],
    services: servicesOf(group(PROXIES).flatMap(frontsOf)),
    classic: [...new Set([...params.classic, ...(progress?.details.classic ?? [])])],
    accept: params.accept,
  };
}

/** What the role ha-policy sets on RabbitMQ 4, as far as it decides about messages: its policy, and its copies. */
function ownPolicies(vars: Vars, old: ClusterState, version: string): readonly Policy[] {
  if (vars.ha_policy_mode === 'keep') return [];
  const more = Object.fromEntries(
    Object.entries(vars.ha_policy_definition).filter(
      ([key]) => !/^(ha-|queue-(mode|version|master))/.test(key),
    ),
  );
  const limit = deliveryLimitOf(vars, version);
  const main: Policy = {
    vhost: vars.ha_policy_vhost,
    name: vars.ha_policy_name,
    pattern: vars.ha_policy_pattern,
    priority: priorityOf(vars, true),
    applyTo: vars.ha_policy_apply_to === 'queues' ? 'quorum_queues' : vars.ha_policy_apply_to,
    definition: {
      'queue-leader-locator': 'balanced',
      ...(limit !== undefined && { 'delivery-limit': limit }),
      'dead-letter-exchange': DEAD_LETTERS,
      ...more,
    },
  };
  const others = old.vhosts.filter(({ name }) => name !== main.vhost);
  const copy = { ...main, name: copyName(main.name), priority: copyPriority(main.priority) };
  return [main, ...others.map(({ name }) => ({ ...copy, vhost: name }))];
}
