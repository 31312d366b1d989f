import { type GateContext, type HostView, packagePlan } from '../../../../lib/index.ts';
import { joinSettings } from '../../settings/rabbitmq/join.ts';
import { plainVersion, seriesOf } from '../../versions.ts';
import { foundingOf } from '../membership/founding.ts';
import { chooseFounder } from '../membership/founding-node.ts';
import { isAlone, type Snapshot } from '../node/snapshot.ts';
import { NEW_RELEASE, pathProblem } from '../versions/upgrade-path.ts';
import { orProblem } from './erlang.ts';
import { askInstalled } from './installed.ts';
import { wantedBroker } from './source.ts';

type Context = Pick<GateContext, 'query' | 'next' | 'playHosts' | 'followsOwnTasks'>;

/** One reason for each host whose RabbitMQ can't run in the cluster that it would join. @param nodes the brokers by host */
export async function incompatibleVersions(
  context: Context,
  nodes: ReadonlyMap<string, Snapshot>,
): Promise<readonly string[]> {
  const founder = chooseFounder(nodes, foundingOf(context.playHosts));
  const reference = context.playHosts.find(({ name }) => name === founder?.host);
  if (founder === undefined || reference === undefined) return [];
  const isMember = ({ node, live }: Snapshot) =>
    live?.running && live.up?.includes(founder.node.node) && founder.node.live?.up?.includes(node);
  const joining = context.next.flatMap((host) => {
    const node = nodes.get(host.name);
    return node && host.name !== founder.host && !isMember(node) ? { host, node } : [];
  });
  if (joining.length === 0) return [];
  const [current, ...versions] = await Promise.all([
    versionOf(context, reference, founder.node),
    ...joining.map(({ host, node }) => versionOf(context, host, node)),
  ]);
  if (current === undefined) return [];
  const members = [...nodes.values()].filter(isMember).flatMap(({ live }) => live?.version ?? []);
  return joining.flatMap(({ host, node }, at) => {
    const version = versions[at];
    if (version === undefined || [current, ...members].map(seriesOf).includes(seriesOf(version))) return [];
    // A stopped member may be the last node of a rolling upgrade. A new node of an older series lacks required feature flags.
    const isBehind = !isAlone(node) && pathProblem(version, current) === undefined;
    if (isBehind || pathProblem(current, version) === undefined) return [];
    return `${host.name}: its RabbitMQ ${plainVersion(version)} can't run in one cluster with RabbitMQ ${plainVersion(current)} on ${founder.host}; install the same operating system release and RabbitMQ series on both hosts, or ${NEW_RELEASE}`;
  });
}

/** One reason for each broker that systemd keeps restarting because its data is from a series that is too old. */
export function incompatibleData(
  hosts: readonly HostView[],
  nodes: ReadonlyMap<string, Snapshot>,
): readonly string[] {
  return hosts.flatMap(({ name }) => {
    const { unit, failing = '' } = nodes.get(name) ?? {};
    const [cause] = /^.*required feature flag not enabled.*$/m.exec(failing) ?? [];
    return unit === 'activating' && cause
      ? `${name}: its RabbitMQ can't boot with the data of an older version. The log says: "${cause}" Install the previous RabbitMQ and Erlang packages again; then see docs/rabbitmq/upgrades.md`
      : [];
  });
}

/** The version that a host has or would get; undefined if it is unknown. */
export async function versionOf(
  { query, followsOwnTasks }: Pick<Context, 'query' | 'followsOwnTasks'>,
  host: HostView,
  { live }: Snapshot,
): Promise<string | undefined> {
  if (live?.version) return live.version;
  const [name = ''] = host.setting(joinSettings, 'rabbit_packages');
  const installed = (await query([host], askInstalled(name))).get(host.name)?.broker?.version;
  if (installed !== undefined || !host.setting(joinSettings, 'rabbit_install')) return installed;
  const { version, source } = wantedBroker(host, name) ?? {};
  if (version !== undefined || (source && source.kind !== 'repositories')) return version;
  // The gate `canInstall` compares the version in RabbitMQ's repositories. A task of the user may still add a repository.
  if (source?.upstream || followsOwnTasks?.()) return undefined;
  const plan = packagePlan({ names: [name], repositories: source?.repositories });
  const planned = (await query([host], orProblem(plan))).get(host.name);
  return planned && !('problem' in planned) ? planned.get(name) : undefined;
}
