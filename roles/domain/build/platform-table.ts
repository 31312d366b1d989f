import { isRedHat, type Platform } from './platform.ts';

/** What a release of a distribution offers. Only a host's package manager knows what that host gets. */
interface Distribution {
  readonly name: string;
  readonly codename?: string;
  /** The release series of its own packages. */
  readonly rabbitmq?: string;
  readonly haproxy: string;
  readonly keepalived: string;
  /** What RabbitMQ's own repositories have for it: Erlang and the broker, or only the broker. */
  readonly upstream: 'both' | 'broker';
  /** The release whose repositories it uses, if it has none of its own. */
  readonly upstreamCodename?: string;
  /** Its package of OpenSSL 3, which Debian's transition to 64-bit time has renamed. */
  readonly libssl?: string;
}

// biome-ignore format: one row for each release
export const DISTRIBUTIONS: readonly Distribution[] = [
  { name: 'Debian 11', codename: 'bullseye', rabbitmq: '3.8', haproxy: '2.2', keepalived: '2.1', upstream: 'both' },
  { name: 'Debian 12', codename: 'bookworm', rabbitmq: '3.10', haproxy: '2.6', keepalived: '2.2', upstream: 'both', libssl: 'libssl3' },
  { name: 'Debian 13', codename: 'trixie', rabbitmq: '4.0', haproxy: '3.0', keepalived: '2.3', upstream: 'broker', libssl: 'libssl3t64' },
  { name: 'Ubuntu 20.04', codename: 'focal', rabbitmq: '3.8', haproxy: '2.0', keepalived: '2.0', upstream: 'both' },
  { name: 'Ubuntu 22.04', codename: 'jammy', rabbitmq: '3.9', haproxy: '2.4', keepalived: '2.2', upstream: 'both', libssl: 'libssl3' },
  { name: 'Ubuntu 24.04', codename: 'noble', rabbitmq: '3.12', haproxy: '2.8', keepalived: '2.2', upstream: 'both', libssl: 'libssl3t64' },
  { name: 'Ubuntu 26.04', codename: 'resolute', rabbitmq: '4.0', haproxy: '3.2', keepalived: '2.3', upstream: 'both', upstreamCodename: 'noble', libssl: 'libssl3t64' },
  { name: 'Red Hat 8', haproxy: '1.8', keepalived: '2.1', upstream: 'both' },
  { name: 'Red Hat 9', haproxy: '2.8', keepalived: '2.2', upstream: 'both' },
  { name: 'Red Hat 10', haproxy: '3.0', keepalived: '2.2', upstream: 'both' },
];

/** A derivative has the row of its base. Undefined for an unknown release. */
export function distributionOf(platform: Platform | undefined): Distribution | undefined {
  if (platform === undefined) return undefined;
  const own = `${isRedHat(platform) ? 'red hat' : platform.id} ${platform.version}`;
  return DISTRIBUTIONS.find(
    ({ name, codename }) => name.toLowerCase() === own || (codename && codename === platform.base?.codename),
  );
}
