import { posix, resolve } from 'node:path';
import {
  type GateContext,
  type HostView,
  type PackageFileWant,
  type PackageRepositoryWant,
  packageOf,
  workingDirectory,
} from '../../../../lib/index.ts';
import type { Upstream } from '../../settings/rabbitmq/install.ts';
import { joinSettings } from '../../settings/rabbitmq/join.ts';
import { plainVersion, seriesOf } from '../../versions.ts';

/** Where a host gets the broker from. */
export type Source =
  /** Repositories of packages. Without any, those that the host has already. {@link onHost} finds those of `upstream`. */
  | {
      readonly kind: 'repositories';
      readonly repositories: readonly PackageRepositoryWant[];
      readonly upstream?: Upstream;
      /** The host does not have those of `upstream` yet. */
      readonly areNew?: boolean;
    }
  | { readonly kind: 'packages'; readonly files: readonly PackageFileWant[] }
  /** The generic Unix build. */
  | { readonly kind: 'tarball'; readonly file: PackageFileWant };

/** What a host's variables say about the broker to install. */
export interface Wanted {
  readonly source: Source;
  /** Undefined: the newest version of the source. */
  readonly version: string | undefined;
}

/** Whether `rabbit_source` names a source. `upstream: false` alone overrides the source of a group with none. */
export function namesSource<S extends { readonly upstream?: boolean | undefined }>(
  given: S | undefined,
): given is S {
  return given !== undefined && (given.upstream !== false || Object.keys(given).length > 1);
}

/**
 * The broker to install on a host. Undefined if its variables leave it to the distribution.
 * @param name the broker's package
 * @throws Error if the variables contradict each other
 */
export function wantedBroker(host: Pick<HostView, 'name' | 'setting'>, name: string): Wanted | undefined {
  const version = host.setting(joinSettings, 'rabbit_version');
  const given = host.setting(joinSettings, 'rabbit_source');
  if (!namesSource(given))
    return version === undefined
      ? undefined
      : { version, source: { kind: 'repositories', repositories: [] } };
  const { upstream, repositories, packages, tarball, ...copy } = given;
  if ([upstream, repositories, packages, tarball].filter(Boolean).length !== 1)
    throw new Error(
      `rabbit_source of ${host.name} needs exactly one of repositories, packages and tarball, or upstream: true`,
    );
  if (version !== undefined && copy.series !== undefined && seriesOf(version) !== copy.series)
    throw new Error(
      `rabbit_version of ${host.name} is ${version}, but rabbit_source.series is ${copy.series}: change one of them`,
    );
  if (upstream) return { version, source: { kind: 'repositories', repositories: [], upstream: copy } };
  const [stray] = Object.keys(copy);
  if (stray !== undefined) throw new Error(`rabbit_source.${stray} of ${host.name} needs upstream: true`);
  if (repositories)
    return { version, source: { kind: 'repositories', repositories: repositories.map(local) } };
  const file = tarball ?? packages?.find((each) => packageOf(each).name === name);
  if (file === undefined) throw new Error(`rabbit_source.packages of ${host.name} has no file of ${name}`);
  const found = tarball ? tarballVersion(tarball) : packageOf(file).version;
  if (found !== undefined && version !== undefined && plainVersion(found) !== plainVersion(version))
    throw new Error(
      `rabbit_version of ${host.name} is ${version}, but rabbit_source has ${found}: change one of them`,
    );
  if (tarball && found === undefined && version === undefined)
    throw new Error(
      `rabbit_version of ${host.name} is missing: the name of the tarball in rabbit_source has no version`,
    );
  return {
    version: version ?? plainVersion(found ?? ''),
    source: tarball
      ? { kind: 'tarball', file: localFile(tarball) }
      : { kind: 'packages', files: (packages ?? []).map(localFile) },
  };
}

/** The release series to which the variables limit RabbitMQ's own repositories. */
export function wantedSeries(wanted: Wanted | undefined): string | undefined {
  return wanted?.source.kind === 'repositories' ? wanted.source.upstream?.series : undefined;
}

/**
 * The same with RabbitMQ's own repositories for the host's platform, if it wants them.
 * @throws Error with the remedy, if it can't have them
 */
export async function onHost(
  context: Pick<GateContext, 'query'>,
  host: HostView,
  { source, version }: Wanted,
): Promise<Wanted> {
  if (source.kind !== 'repositories' || source.upstream === undefined) return { source, version };
  const { upstreamRepositories } = await import('./upstream.ts');
  const found = await upstreamRepositories(context, host, source.upstream, version);
  return { source: { ...source, ...found }, version };
}

/** Tasks resolve relative paths from their own file; those in variables are relative to the current folder. */
function localFile(file: PackageFileWant): PackageFileWant {
  return file.path === undefined ? file : { ...file, path: resolve(workingDirectory(), file.path) };
}

function local(repository: PackageRepositoryWant): PackageRepositoryWant {
  return repository.key.includes('\n')
    ? repository
    : { ...repository, key: resolve(workingDirectory(), repository.key) };
}

/** As in rabbitmq-server-generic-unix-4.1.2.tar.xz. */
function tarballVersion({ path = '', url = '' }: PackageFileWant): string | undefined {
  return /-(\d+\.\d+\.\d+)\.tar/.exec(posix.basename(path || url))?.[1];
}
