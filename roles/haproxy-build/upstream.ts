import type { Upstream } from '../domain/build/source.ts';
import type { Lifetimes } from '../domain/end-of-life.ts';

/** HAProxy's releases. The sums are those of the upstream archives in Debian's signed source indexes. */
export const HAPROXY: Upstream = {
  name: 'haproxy',
  url,
  sums: {
    '2.6.12': '58f9edb26bf3288f4b502658399281cc5d6478468bd178eafe579c8f41895854', // Debian 12
    '3.0.11': 'a133e2d550c5fd9a849b5c7ab17bb945bcdad209ca140d41f45ebf31943ae783', // Debian 13
    '3.2.26': '760ef35fafc1e05844e73ad07e138e9e96fddbf5de02f606249c027f754827da', // forky
    '3.4.7': 'ccfd342f3724c2cd659574044d788f44e20b212467c6bd5edbbfc517a2775dca', // experimental
  },
  findSum: (version) => `HAProxy publishes it at ${url(version)}.sha256`,
};

/** The last month of the quarter that `haproxy -v` of each series names, as does https://www.haproxy.org. */
export const LIFETIMES: Lifetimes = {
  program: 'HAProxy',
  until: {
    '2.4': '2026-06',
    '2.6': '2027-06',
    '2.8': '2028-06',
    '3.0': '2029-06',
    '3.1': '2026-03',
    '3.2': '2030-06',
    '3.3': '2027-03',
    '3.4': '2031-06',
  },
  next: "build a long-term series, as with haproxy_version: 3.2.26, or use the distribution's package: haproxy_install: package",
};

/** The newest known release of each maintained series, from Debian's source indexes and Docker's official image. */
export const NEWEST_PATCHES = ['2.6.31', '2.8.26', '3.0.25', '3.2.26', '3.3.12', '3.4.7'];

function url(version: string): string {
  const branch = version.split(/[.-]/, 2).join('.');
  const folder = version.includes('-dev') ? 'src/devel' : 'src';
  return `https://www.haproxy.org/download/${branch}/${folder}/haproxy-${version}.tar.gz`;
}
