import type { Upstream } from '../domain/build/source.ts';

/** HAProxy's releases. The sums are those of the upstream archives in the signed source indexes of Debian 12 and 13. */
export const HAPROXY: Upstream = {
  name: 'haproxy',
  url,
  sums: {
    '2.6.12': '58f9edb26bf3288f4b502658399281cc5d6478468bd178eafe579c8f41895854',
    '3.0.11': 'a133e2d550c5fd9a849b5c7ab17bb945bcdad209ca140d41f45ebf31943ae783',
  },
  findSum: (version) => `HAProxy publishes it at ${url(version)}.sha256`,
};

function url(version: string): string {
  const branch = version.split(/[.-]/, 2).join('.');
  const folder = version.includes('-dev') ? 'src/devel' : 'src';
  return `https://www.haproxy.org/download/${branch}/${folder}/haproxy-${version}.tar.gz`;
}
