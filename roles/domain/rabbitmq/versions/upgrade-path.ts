import { compareVersions, plainVersion, seriesOf } from '../../versions.ts';

/** For each release series, the versions from which a cluster can be upgraded one node at a time. */
const PATHS: Readonly<Record<string, readonly string[]>> = {
  '3.8': ['3.7.18'],
  '3.9': ['3.8'],
  '3.10': ['3.9'],
  '3.11': ['3.10'],
  '3.12': ['3.11.18'],
  '3.13': ['3.12'],
  '4.0': ['3.13'],
  '4.1': ['3.13', '4.0'],
  '4.2': ['3.13', '4.0', '4.1'],
  '4.3': ['4.2'],
  '4.4': ['4.3'],
};

/** The oldest series from which blue-green.ts can move a cluster. */
export const OLDEST_MOVABLE = '3.10';

/** The series that a new cluster may have. */
export const knownSeries = (): readonly string[] =>
  Object.keys(PATHS).filter((series) => compareVersions(series, OLDEST_MOVABLE) >= 0);

/** What to do if no rolling upgrade leads to a version. */
export const NEW_RELEASE =
  'move to a new cluster with blue-green.ts, or rebuild this cluster in a maintenance window (see docs/rabbitmq/upgrades.md)';

/**
 * Why a running cluster can't be upgraded directly, with the versions to install first; undefined if it can.
 * @param offered the versions in the host's repositories. Only these are advised. Default: any version.
 */
export function pathProblem(from: string, to: string, offered?: readonly string[]): string | undefined {
  const [old, wanted] = [plainVersion(from), plainVersion(to)];
  if (compareVersions(wanted, old) < 0)
    return `${old} is newer than ${wanted}, and a downgrade is not possible`;
  const [series, target] = [seriesOf(old), seriesOf(wanted)];
  if (series === target) return undefined;
  const sources = PATHS[target];
  if (sources === undefined) return `the upgrade path to ${wanted} is unknown`;
  if (sources.some((source) => reaches(old, source))) return undefined;
  if (stops(old, target).length === 0) return `there is no known upgrade path from ${old} to ${wanted}`;
  const way = stops(old, target, offered);
  const problem = `${old} can't be upgraded directly to ${wanted}`;
  return way.length > 0
    ? `${problem}: upgrade to ${way.join(', then ')} first`
    : `${problem}, and the host's repositories lack the releases in between: ${NEW_RELEASE}`;
}

/** Whether a version is in the same series as the source, and not older. */
function reaches(version: string, source: string): boolean {
  return seriesOf(version) === seriesOf(source) && compareVersions(version, source) >= 0;
}

/** The versions to install on the shortest path to a series, without the series itself. */
function stops(from: string, target: string, offered?: readonly string[]): readonly string[] {
  const ways: { readonly at: string; readonly way: readonly string[] }[] = [{ at: target, way: [] }];
  for (const { at, way } of ways) {
    for (const source of [...(PATHS[at] ?? [])].reverse()) {
      if (reaches(from, source)) return way;
      const stop = offered ? offered.find((version) => reaches(version, source)) : source;
      if (stop === undefined) continue;
      const needed = [plainVersion(stop), ...way];
      if (seriesOf(from) === seriesOf(source)) return needed;
      if (compareVersions(source, from) > 0) ways.push({ at: seriesOf(source), way: needed });
    }
  }
  return [];
}
