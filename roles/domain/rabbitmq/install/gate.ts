import { type Gate, type GateContext, type HostView, messageOf, PlayError } from '../../../../lib/index.ts';
import { byHost } from '../../per-host.ts';
import { cookieSettings } from '../../settings/rabbitmq/cookie.ts';
import { joinSettings } from '../../settings/rabbitmq/join.ts';
import { unavailable } from '../../unavailable.ts';
import { compareVersions, plainVersion, seriesOf } from '../../versions.ts';
import { BROKER_SERVICE } from '../node/commands.ts';
import { askBroker } from '../node/snapshot.ts';
import { erlangAfter, unusable } from './erlang.ts';
import { askInstalled, brokerMissing, type Installed } from './installed.ts';
import { askPin, PIN_FILE } from './series-pin.ts';
import { onHost, type Wanted, wantedBroker, wantedSeries } from './source.ts';

/**
 * Each host can get the version that its variables name, with an Erlang that supports it. Reads nothing from hosts that leave
 * the version to the distribution.
 */
export const canInstall: Gate = {
  name: 'the wanted version of RabbitMQ can be installed',
  at: ['preflight'],
  async check({ next, query, playHosts }) {
    const reasons = await Promise.all(
      next.map(async (host) => {
        const [name = ''] = host.setting(joinSettings, 'rabbit_packages');
        const wanted = wantedBroker(host, name);
        if (wanted === undefined || !host.setting(joinSettings, 'rabbit_install')) return [];
        const problem = await problemOf({ query, playHosts }, host, name, wanted).catch((error: unknown) => {
          if (error instanceof PlayError) throw error;
          return messageOf(error);
        });
        return problem === undefined ? [] : [`${host.name}: ${problem}`];
      }),
    );
    return reasons.flat();
  },
};

async function problemOf(
  context: Pick<GateContext, 'query' | 'playHosts'>,
  host: HostView,
  name: string,
  given: Wanted,
): Promise<string | undefined> {
  const [wanted, answers] = await Promise.all([
    onHost(context, host, given),
    context.query([host], askInstalled(name)),
  ]);
  const now = answers.get(host.name);
  // A host that does not answer fails later, with its own error.
  if (now === undefined) return undefined;
  if (now.broker === undefined)
    return erlangAfter(context, host, name, wanted, await versionsToMatch(context, name, wanted));
  return otherBroker(now.broker, wanted) ?? unusable(context, host, wanted.source);
}

/** The versions of the play's brokers, if a new one would get the newest that RabbitMQ has released by now. */
async function versionsToMatch(
  { query, playHosts }: Pick<GateContext, 'query' | 'playHosts'>,
  name: string,
  { source, version }: Wanted,
): Promise<readonly string[]> {
  if (version !== undefined || source.kind !== 'repositories' || source.upstream === undefined) return [];
  const answers = await query(playHosts, askInstalled(name));
  return [...answers.values()].flatMap(({ broker }) => (broker ? plainVersion(broker.version) : []));
}

/** No node is installed, forgotten or joined unless its version can run in the cluster. */
export const compatibleVersions: Gate = {
  name: 'the versions of RabbitMQ can run in one cluster',
  at: ['preflight'],
  async check(context) {
    const nodes = await context.query(context.playHosts, askBroker);
    const versions = [...nodes.values()].map(({ live }) => live?.version);
    if (versions.every((version) => version && version === versions[0])) return [];
    const { incompatibleData, incompatibleVersions } = await import('./joining-versions.ts');
    return [...incompatibleData(context.next, nodes), ...(await incompatibleVersions(context, nodes))];
  },
};

/** By host, why one that leaves the broker to the distribution can't get it. The Red Hat family has none. */
export async function unavailableBrokers(context: GateContext): Promise<ReadonlyMap<string, string>> {
  const { next, query, roles } = context;
  const missing = await query(next, brokerMissing);
  return byHost(next, async (host) => {
    const names = packagesOf(host, roles);
    if (names.length === 0 || (names.join() === BROKER_SERVICE && !missing.get(host.name))) return undefined;
    if (wantedBroker(host, names[0] ?? '') || (await query([host], askBroker)).get(host.name)?.foreign)
      return undefined;
    const problem = await unavailable(context, host, names);
    if (problem === undefined) return undefined;
    const isPinned = (await query([host], askPin)).get(host.name)?.content;
    return `${host.name}: ${problem}; ${isPinned ? `delete ${PIN_FILE}, which allows only the series of an earlier installation` : 'enable a repository that has them, or set rabbit_source'}`;
  });
}

/** The packages that these roles install. */
export function packagesOf({ setting }: HostView, roles: readonly string[]): readonly string[] {
  const joins = roles.includes(joinSettings.name) && setting(joinSettings, 'rabbit_install');
  const setsCookie = roles.includes(cookieSettings.name) && setting(cookieSettings, 'erlang_install');
  return [
    ...new Set([
      ...(joins ? setting(joinSettings, 'rabbit_packages') : []),
      ...(setsCookie ? setting(cookieSettings, 'erlang_packages') : []),
    ]),
  ];
}

/** Why the installed broker is not the wanted one, and what to do; undefined if it is. */
export function otherBroker(
  { version, from }: NonNullable<Installed['broker']>,
  wanted: Wanted,
): string | undefined {
  if ((from === 'tarball') !== (wanted.source.kind === 'tarball'))
    return `RabbitMQ ${plainVersion(version)} is installed from a ${from}, but rabbit_source has another kind of source: change rabbit_source; or move to a new host, with scale-out.ts and scale-in.ts`;
  const series = wantedSeries(wanted);
  if (series !== undefined && seriesOf(version) !== series)
    return `RabbitMQ ${plainVersion(version)} is installed, but rabbit_source.series is ${series}: set it to "${seriesOf(version)}"${compareVersions(version, series) < 0 ? ', or upgrade the cluster: ts-play upgrade-rolling.ts -i INVENTORY --refresh' : ''}`;
  if (wanted.version === undefined || compareVersions(version, wanted.version) === 0) return undefined;
  const keep =
    wanted.source.kind === 'repositories'
      ? `set rabbit_version: ${plainVersion(version)}`
      : `set rabbit_source to the file of ${plainVersion(version)}`;
  const what = `RabbitMQ ${plainVersion(version)} is installed, but the variables of this host specify ${wanted.version}`;
  return compareVersions(version, wanted.version) > 0
    ? `${what}; a downgrade is not possible: ${keep}`
    : `${what}; upgrade the cluster: ts-play upgrade-rolling.ts -i INVENTORY -e version=${wanted.version}; or ${keep}`;
}
