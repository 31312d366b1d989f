import { inputError } from '../../../util/errors.ts';
import { attempt } from '../machine/command.ts';
import { TESTING } from './recipe.ts';

/** The addresses of a Debian mirror. */
export interface Mirror {
  readonly main: string;
  /** `undefined` when the machine uses none; the hosts then get no security updates. */
  readonly security: string | undefined;
}

const DEBIAN: Mirror = {
  main: 'http://deb.debian.org/debian/',
  security: 'http://deb.debian.org/debian-security/',
};
const VARIABLE = 'TS_PLAY_LAB_MIRROR';

/** Debian releases whose mirror serves every other release as well. */
const releases = /^(bullseye|bookworm|trixie|forky|sid)$/;

/**
 * Reads `URI CODENAME COMPONENT ORIGIN` lines, as this machine's apt prints them. The origin is missing before the
 * first `apt-get update`. Then the address must contain "debian", because other vendors have `bookworm main` too.
 * Without a Debian mirror among them, as on Ubuntu, the result is Debian's own.
 */
export function parseMirror(targets: string): Mirror {
  const rows = targets.split('\n').map((line) => line.trim().split(/\s+/));
  const uri = (wanted: (codename: string) => boolean) =>
    rows.find(
      ([address = '', codename = '', component, origin]) =>
        component === 'main' &&
        wanted(codename) &&
        (origin === undefined ? /debian/.test(address) : origin === 'Debian'),
    )?.[0];
  const main = uri((codename) => releases.test(codename));
  if (main === undefined) return DEBIAN;
  return { main, security: uri((codename) => codename.endsWith('-security')) };
}

/**
 * The mirror for the lab's hosts: the given one, or else that of this machine's apt, whose sources are only read.
 * @throws PlayError `input` if the given one is no URL
 */
export async function machineMirror(given = process.env[VARIABLE]): Promise<Mirror> {
  if (given) {
    if (/^(https?|file):\/\S+$/.test(given)) return { main: given, security: undefined };
    throw inputError(`${VARIABLE} is not the URL of a Debian mirror`, { next: `${VARIABLE}=${DEBIAN.main}` });
  }
  const format = '$(REPO_URI) $(CODENAME) $(COMPONENT) $(ORIGIN)';
  const { stdout } = await attempt(['apt-get', 'indextargets', '--format', format, 'Created-By: Packages']);
  return parseMirror(stdout);
}

/** The proxy settings of this machine's apt, as options for another apt. */
export async function machineAptOptions(): Promise<string[]> {
  const { stdout } = await attempt(['apt-config', 'dump', 'Acquire::http::Proxy', 'Acquire::https::Proxy']);
  return stdout.split('\n').filter((line) => /^Acquire::https?::Proxy(::\S+)? "[^"]+";$/.test(line));
}

const signed = 'signed-by=/usr/share/keyrings/debian-archive-keyring.gpg';
/** On a frozen mirror (a snapshot), the files of a release that still changes are older than their Valid-Until date. */
const timeless = 'check-valid-until=no';

/** The lines of sources.list for a release and its updates. */
export function aptSources(mirror: Mirror, release: string): string[] {
  const options = release === TESTING ? `[${signed} ${timeless}]` : `[${signed}]`;
  return [
    `deb ${options} ${mirror.main} ${release} main`,
    `deb ${options} ${mirror.main} ${release}-updates main`,
    ...(mirror.security === undefined ? [] : [`deb ${options} ${mirror.security} ${release}-security main`]),
  ];
}

/**
 * The line of sources.list for the sources of a release, without its updates: they have the same upstream archives, and
 * old files are soon removed from them.
 */
export function aptSource(mirror: Mirror, release: string): string {
  return `deb-src [${signed}] ${mirror.main} ${release} main`;
}
