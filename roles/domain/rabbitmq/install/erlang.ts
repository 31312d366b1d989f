import { type Fact, type GateContext, type HostView, packageOf, packagePlan } from '../../../../lib/index.ts';
import { plainVersion, seriesOf } from '../../versions.ts';
import { erlangProblem } from '../versions/erlang-versions.ts';
import { askInstalled, ERLANG, isErlangRuntime } from './installed.ts';
import { type Source, type Wanted, wantedSeries } from './source.ts';

/** The versions that an installation would add or replace, or why it is impossible. */
type Plan = ReadonlyMap<string, string> | { readonly problem: string };

/**
 * Why a host can't get a broker: it can't be installed, or not with the Erlang that the host has or would get. Undefined if
 * it can.
 * @param name the broker's package
 * @param peers versions of other brokers, if it must have the series of one of them
 */
export async function erlangAfter(
  { query }: Pick<GateContext, 'query'>,
  host: HostView,
  name: string,
  { source, version }: Wanted,
  peers: readonly string[] = [],
): Promise<string | undefined> {
  const { manager = 'apt', erlang } = (await query([host], askInstalled(name))).get(host.name) ?? {};
  const files = source.kind === 'packages' ? source.files.map(packageOf) : [];
  const given = files.find((file) => isErlangRuntime(file.name))?.version;
  // Packages depend on Erlang, so the plan has it. An unpacked broker or a file uses what is there.
  const plan =
    source.kind === 'repositories'
      ? packagePlan({ names: [name], version, repositories: source.repositories })
      : given === undefined && erlang === undefined
        ? packagePlan({ names: [ERLANG[manager]] })
        : undefined;
  const planned = plan && (await query([host], orProblem(plan))).get(host.name);
  if (planned && 'problem' in planned) return `${planned.problem}\n${remedy(source)}`;
  const broker = version ?? planned?.get(name);
  const series = wantedSeries({ source, version });
  if (broker !== undefined && series !== undefined && seriesOf(broker) !== series)
    return `it would get RabbitMQ ${plainVersion(broker)}, because its repositories have no release of ${series}: correct rabbit_source.series`;
  if (broker !== undefined && peers.length > 0 && !peers.map(seriesOf).includes(seriesOf(broker)))
    return `it would get RabbitMQ ${plainVersion(broker)}, but the other brokers have ${[...new Set(peers)].join(' and ')}: set rabbit_version: ${peers[0]}; or first upgrade them with upgrade-rolling.ts`;
  const future = given ?? planned?.get(ERLANG[manager]) ?? erlang;
  if (broker === undefined || future === undefined) return undefined;
  const problem = erlangProblem(broker, future);
  return problem && `${problem}: set another rabbit_version, or add a matching Erlang to rabbit_source`;
}

/** Why a host that has a broker can't use these repositories; undefined if it can. */
export async function unusable(
  { query }: Pick<GateContext, 'query'>,
  host: HostView,
  source: Source,
): Promise<string | undefined> {
  if (source.kind !== 'repositories' || !source.areNew) return undefined;
  // Every broker's package depends on it. The broker's own plan would be that of an upgrade.
  const plan = packagePlan({ names: ['logrotate'], repositories: source.repositories });
  const planned = (await query([host], orProblem(plan))).get(host.name);
  return planned && 'problem' in planned ? `${planned.problem}\n${remedy(source)}` : undefined;
}

function remedy(source: Source): string {
  if (source.kind !== 'repositories')
    return 'install Erlang on the host, or add its file to rabbit_source.packages';
  if (source.upstream === undefined) return 'correct rabbit_version or rabbit_source';
  return 'correct rabbit_version or rabbit_source; or let the host reach these repositories, or a copy in rabbit_source.mirror; or remove them from the files that somebody added by hand';
}

/** Returns a plan's error as its result, because a gate gets no answer from a fact that fails. */
export function orProblem(plan: Fact<ReadonlyMap<string, string>>): Fact<Plan> {
  return {
    ...plan,
    parse(reply) {
      try {
        return plan.parse(reply);
      } catch (error) {
        return { problem: (error as Error).message };
      }
    },
  };
}
