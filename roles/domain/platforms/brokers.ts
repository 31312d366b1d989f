import { type GateContext, type HostView, messageOf } from '../../../lib/index.ts';
import { askPlatform, distributionOf, type Platform } from '../build/platform.ts';
import { canInstall, packagesOf } from '../rabbitmq/install/gate.ts';
import { askInstalled } from '../rabbitmq/install/installed.ts';
import { askPin } from '../rabbitmq/install/series-pin.ts';
import { wantedBroker, wantedSeries } from '../rabbitmq/install/source.ts';
import { plannedVersion } from '../rabbitmq/install/tasks.ts';
import { layoutFor } from '../rabbitmq/install/upstream-layout.ts';
import { askBroker } from '../rabbitmq/node/snapshot.ts';
import { NEWEST_TESTED, unknownSeriesWarnings } from '../rabbitmq/versions/capabilities.ts';
import { OLDEST_MOVABLE, pathProblem } from '../rabbitmq/versions/upgrade-path.ts';
import { haproxySettings } from '../settings/haproxy.ts';
import { joinSettings } from '../settings/rabbitmq/join.ts';
import { compareVersions, plainVersion, seriesOf } from '../versions.ts';
import { withLines } from './lines.ts';

const upstreamLine = (series: string) => `rabbit_source: { upstream: true, series: '${series}' }`;

/** Finds sources from which all new brokers get one release series. @param fresh the hosts without a broker */
export async function brokerReasons(
  context: GateContext,
  fresh: readonly HostView[],
  lacking: ReadonlyMap<string, string>,
  blocked: readonly string[],
): Promise<readonly string[]> {
  const [first] = context.next;
  const [name = ''] = first?.setting(joinSettings, 'rabbit_packages') ?? [];
  const [installed, ...found] = await Promise.all([
    context.query(fresh.length > 0 ? context.playHosts : [], askInstalled(name)),
    ...fresh.map((host) => offerFor(context, host, lacking.has(host.name))),
  ]);
  const present = [...installed.values()].flatMap(({ broker }) => broker?.version ?? []);
  const offers = found.flat().filter(({ host }) => !installed.get(host.name)?.broker);
  const versions = offers.flatMap(({ version }) => version ?? []);
  const isSplit =
    present.length === 0 &&
    !context.followsOwnTasks?.() &&
    versions.some((one) => versions.some((other) => pathProblem(one, other) && pathProblem(other, one)));
  // A broker that is installed, or that has only one source, decides for the others.
  const fixed = offers.flatMap((each) => (each.isFlexible ? [] : (each.version ?? [])));
  const series = seriesOf(
    [...present, ...fixed, ...offers.flatMap(({ given }) => given ?? [])][0] ?? NEWEST_TESTED,
  );
  const isDue = isSplit || offers.some(({ isLacking }) => isLacking);
  const moving = offers.filter((each) => isDue && each.isFlexible && each.series !== series);
  for (const { version } of offers.filter((each) => !moving.includes(each)))
    for (const text of version ? warningsAbout(version) : []) context.warn?.(text);
  const conflicting = moving.filter(({ given = series }) => seriesOf(given) !== series);
  return withLines(context, {
    group: first?.setting(haproxySettings, 'haproxy_backend_group') ?? '',
    reasons: [
      ...lacking.values(),
      ...offers.flatMap(({ host, note }) => (note ? `${host.name}: ${note}` : [])),
      ...(isSplit && moving.length > 0
        ? [
            `the brokers would get RabbitMQ ${[...new Set(versions.map(seriesOf))].join(' and ')}, which can't form one cluster`,
          ]
        : []),
      ...conflicting.flatMap(({ host }) =>
        host.setting(joinSettings, 'rabbit_version') ? `${host.name}: remove rabbit_version` : [],
      ),
    ],
    lines: [[upstreamLine(series), moving.map(({ host }) => host)]],
    blocked,
  });
}

/** What a host would get, and which choice it has. Empty if the roles install nothing there. */
async function offerFor(context: GateContext, host: HostView, isUnavailable: boolean) {
  const [name] = packagesOf(host, context.roles);
  if (name === undefined) return [];
  const wanted = wantedBroker(host, name);
  const [platforms, nodes, pins, problems] = await Promise.all([
    context.query([host], askPlatform),
    context.query([host], askBroker),
    context.query([host], askPin),
    canInstall.check({ ...context, next: [host] }),
  ]);
  if (nodes.get(host.name)?.foreign) return [];
  const platform = platforms.get(host.name);
  const distribution = distributionOf(platform);
  const { upstream, series, ...ownSource } = host.setting(joinSettings, 'rabbit_source') ?? {};
  const hasChoice = Object.keys(ownSource).length === 0;
  const canGet = !isUnavailable && problems.length === 0;
  // No line helps against the pin of an earlier installation.
  const hasFailed = hasChoice && !canGet && !pins.get(host.name)?.content;
  const planned = canGet ? await plannedVersion(context, host, name, wanted) : undefined;
  const isLacking = hasFailed && !upstream;
  const obstacle = platform && upstreamObstacle(platform);
  return {
    host,
    series,
    isLacking,
    given: wanted?.version ?? wantedSeries(wanted),
    // The table answers only where the package manager has not.
    version: planned ?? (!wanted && !hasFailed ? distribution?.rabbitmq : undefined),
    isFlexible: hasChoice && !obstacle && (distribution !== undefined || isLacking),
    note: isLacking ? obstacle : undefined,
  };
}

function upstreamObstacle(platform: Platform): string | undefined {
  try {
    layoutFor(platform, {}, undefined);
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

function warningsAbout(version: string): readonly string[] {
  if (compareVersions(version, OLDEST_MOVABLE) >= 0) return unknownSeriesWarnings([version]);
  return [
    `RabbitMQ ${plainVersion(version)} is about to be installed, but has no upgrade path to RabbitMQ 4: blue-green.ts needs at least ${OLDEST_MOVABLE}, and a rolling upgrade needs packages of every series in between. For a new cluster, use a newer operating system, or set ${upstreamLine(NEWEST_TESTED)}`,
  ];
}
