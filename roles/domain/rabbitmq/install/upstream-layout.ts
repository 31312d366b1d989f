// RabbitMQ's own repositories, as rabbitmq.com/docs/install-rpm and install-debian describe them.
import type { PackageRepositoryWant } from '../../../../lib/index.ts';
import { distributionOf, isRedHat, type Platform } from '../../build/platform.ts';
import type { Upstream } from '../../settings/rabbitmq/install.ts';
import { seriesOf } from '../../versions.ts';
import { erlangSeries } from '../versions/erlang-versions.ts';

const KEY_FOLDER = 'https://github.com/rabbitmq/signing-keys/releases/download/3.0';

/**
 * The files of the keys, with their fingerprints. The first one signs releases, and the lists for apt. RabbitMQ's guides give its
 * fingerprint, and the last 16 digits of the others. All three are those of the keys in `files/gpg` of OpenStack-Ansible's role
 * rabbitmq_server, the last one in its history.
 */
const KEYS = [
  ['rabbitmq-release-signing-key.asc', '0A9AF2115F4687BD29803A206B73A36E6026DFCA'],
  ['cloudsmith.rabbitmq-erlang.E495BB49CC4BBE5B.key', 'A16A42516F6A691BC1FF5621E495BB49CC4BBE5B'],
  ['cloudsmith.rabbitmq-server.9F4587F226208342.key', 'C072C9604725BAA218E1F2479F4587F226208342'],
] as const;

/** Higher than every patch number. */
const LAST_PATCH = 999;

/** The name of the broker's repository on a host. */
export const SERVER_REPOSITORY = 'rabbitmq-upstream';
const ERLANG_REPOSITORY = 'rabbitmq-upstream-erlang';

/** What a host needs of them. */
export interface Layout {
  readonly repositories: readonly Omit<PackageRepositoryWant, 'key'>[];
  readonly keyUrls: readonly string[];
  /** Of the keys that may be there. */
  readonly fingerprints: readonly string[];
}

/**
 * @param version of the broker, which decides about the series of Erlang
 * @throws Error if they have nothing for the platform
 */
export function layoutFor(platform: Platform, upstream: Upstream, version: string | undefined): Layout {
  const { id, arch, base } = platform;
  const instead = 'give the files of RabbitMQ and Erlang as rabbit_source.packages';
  const isRpm = isRedHat(platform);
  const distribution = distributionOf(platform);
  const suite = distribution?.upstreamCodename ?? base?.codename ?? '';
  // Other releases use their own Erlang.
  const hasErlang = distribution?.upstream === 'both';
  const isOtherArch = arch !== 'x86_64' && upstream.mirror === undefined;
  if (isOtherArch && (isRpm || hasErlang)) {
    const launchpad =
      base?.id === 'ubuntu'
        ? ", or list RabbitMQ's Erlang PPA on Launchpad in rabbit_source.repositories"
        : '';
    throw new Error(
      `RabbitMQ's Erlang repositories are only for x86_64, not ${arch}: ${instead}${launchpad}`,
    );
  }
  const release = isRpm ? enterpriseRelease(platform) : base && `${base.id}/${suite}`;
  if (release === undefined)
    throw new Error(
      `RabbitMQ's repositories have nothing for ${`${id} ${platform.version}`.trim()}: ${instead}`,
    );
  const root = (upstream.mirror ?? `https://${isRpm ? 'yum1' : 'deb1'}.rabbitmq.com`).replace(/\/+$/, '');
  // An upgrade passes a version of the next series.
  const series = upstream.series && seriesOf(version ?? upstream.series);
  const newest = version ?? (series && `${series}.${LAST_PATCH}`);
  const erlang = { name: ERLANG_REPOSITORY, packages: ['erlang*'], series: erlangSeries(newest) };
  const server = { name: SERVER_REPOSITORY, packages: ['rabbitmq-server'], ...(series && { series }) };
  // The broker's package runs on every architecture, but only the list for amd64 has it.
  const lists = isOtherArch && { architectures: ['amd64'] };
  const keys = KEYS.slice(0, isRpm ? undefined : 1);
  return {
    repositories: isRpm
      ? [
          { ...erlang, url: `${root}/erlang/${release}/$basearch` },
          { ...server, url: `${root}/rabbitmq/${release}/noarch` },
        ]
      : [
          ...(hasErlang ? [{ ...erlang, url: `${root}/rabbitmq-erlang/${release}`, suite }] : []),
          { ...server, ...lists, url: `${root}/rabbitmq-server/${release}`, suite },
        ],
    keyUrls: keys.map(([file]) => `${(upstream.keys ?? KEY_FOLDER).replace(/\/+$/, '')}/${file}`),
    fingerprints: upstream.fingerprints?.map((each) => each.toUpperCase()) ?? keys.map(([, print]) => print),
  };
}

/** Release 10, Fedora and Amazon Linux 2023 use the packages for release 9. */
function enterpriseRelease({ version }: Platform): string | undefined {
  if (Number(version) < 8) return undefined;
  return version === '8' ? 'el/8' : 'el/9';
}
