import { defineFact, type Fact, type GateContext, type HostView, packageOf, sh } from '../../../lib/index.ts';
import { askInstalled } from '../../domain/rabbitmq/install/installed.ts';
import { type Wanted, wantedBroker, wantedSeries } from '../../domain/rabbitmq/install/source.ts';
import { seriesOf } from '../../domain/versions.ts';

/** As a requested version, keeps the RabbitMQ that each host has. */
export const INSTALLED = 'installed';

/** The installed and available versions of the broker, as the package manager writes them. */
export interface Offer {
  readonly installed: string;
  /** Newest first. */
  readonly available: readonly string[];
}

/** The version to install on a host, and how it was chosen. */
export interface Choice {
  readonly offer: Offer;
  /** What the host's variables say. */
  readonly wanted: Wanted | undefined;
  /** The requested version; undefined: the newest. */
  readonly version: string | undefined;
  /** The package version. Undefined if the offer does not have the requested one. */
  readonly next: string | undefined;
}

/**
 * Chooses the version for a host. Undefined if the host does not answer.
 * @param name the broker's package
 * @param given the version in the parameters, which overrides that of the host's variables
 */
export async function choose(
  { query }: Pick<GateContext, 'query'>,
  host: HostView,
  name: string,
  given: string | undefined,
): Promise<Choice | undefined> {
  const wanted = wantedBroker(host, name);
  const offer = (await query([host], askOffer(name, wanted))).get(host.name);
  const series = wantedSeries(wanted);
  const newest = series && (offer?.available.find((each) => seriesOf(each) === series) ?? series);
  const version = given === INSTALLED ? offer?.installed : (given ?? wanted?.version ?? newest);
  return offer && { offer, wanted, version, next: chosen(offer, version) };
}

/** What the host's source has. For repositories, reads the host's current package lists, without an update. */
export function askOffer(name: string, wanted: Wanted | undefined): Fact<Offer> {
  if (wanted === undefined || wanted.source.kind === 'repositories') return askPackages(name);
  const { source, version = '' } = wanted;
  const file =
    source.kind === 'packages' ? source.files.map(packageOf).find((each) => each.name === name) : undefined;
  const installed = askInstalled(name);
  return defineFact({
    ...installed,
    fresh: true,
    parse(reply) {
      const { broker } = installed.parse(reply);
      if (broker === undefined || (broker.from === 'tarball') !== (source.kind === 'tarball'))
        throw new Error(
          `${name} can't be upgraded: it is not installed from a ${source.kind === 'tarball' ? 'tarball' : 'package'}`,
        );
      return { installed: broker.version, available: [file?.version ?? version] };
    },
  });
}

function askPackages(name: string): Fact<Offer> {
  return defineFact({
    name: `versions of ${name}`,
    fresh: true,
    script: sh`if command -v apt-cache >/dev/null; then
  printf 'installed %s\n' "$(dpkg-query -W -f '\${Version}' ${name} 2>/dev/null)"
  apt-cache madison ${name} | cut -d'|' -f2 | tr -d ' '
elif command -v dnf >/dev/null; then
  printf 'installed %s\n' "$(rpm -q --qf '%|EPOCH?{%{EPOCH}:}:{}|%{VERSION}-%{RELEASE}' ${name} | grep -v ' ')"
  dnf -q --setopt=disable_excludes=main repoquery --qf '%{evr}\n' ${name} </dev/null | grep . | sort -urV
else
  echo 'this host has neither apt nor dnf' >&2
  exit 1
fi`,
    parse({ code, stdout, stderr }) {
      const [first = '', ...available] = stdout.split('\n').filter(Boolean);
      const installed = first.replace(/^installed ?/, '');
      if (code !== 0 || installed === '')
        throw new Error(`${name} can't be upgraded: ${stderr || 'it is not installed as a package'}`);
      return { installed, available };
    },
  });
}

/**
 * The package version to install: the newest, or the newest of the given broker version. Undefined if there is none.
 */
export function chosen({ installed, available }: Offer, version: string | undefined): string | undefined {
  if (version === undefined) return available[0] ?? installed;
  const matches = (packaged: string) =>
    packaged === version || packaged.replace(/^\d+:/, '').replace(/[-+~].*$/, '') === version;
  return matches(installed) ? installed : available.find(matches);
}
