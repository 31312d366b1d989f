import type { Upstream } from '../domain/build/source.ts';

/** Keepalived's releases. The sums are those of the upstream archives in the signed source indexes of Debian 12, 13 and forky. */
export const KEEPALIVED: Upstream = {
  name: 'keepalived',
  url: (version) => `https://www.keepalived.org/software/keepalived-${version}.tar.gz`,
  sums: {
    '2.2.7': 'c61940d874154a560a54627ecf7ef47adebdf832164368d10bf242a4d9b7d49d',
    '2.3.3': '2288c5c7609fa452782b7acefa19acce742d0204dc17f54d36da46b10f8b590c',
    '2.3.4': '6afd95ddb7d3e0d3b8b8e5b3a489144131b61a01b06d29e883d0c44acc8a36bf',
  },
  findSum: () =>
    'Keepalived publishes MD5 sums at https://www.keepalived.org/download.html; download the archive, compare it, and run sha256sum on it',
};
