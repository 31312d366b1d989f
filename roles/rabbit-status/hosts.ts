import { privateAccess } from '../domain/rabbitmq/node/unpackaged.ts';
import type { Problem } from './causes.ts';
import type { BrokerHost } from './questions.ts';

/** Cookies that differ, or that other users can read. */
export function cookies(hosts: ReadonlyMap<string, BrokerHost>): readonly Problem[] {
  const next = 'run ts-play site.ts --role erlang-cookie';
  const open = [...hosts]
    .filter(
      ([, { cookieAccess, foreign: unpackaged }]) =>
        cookieAccess && cookieAccess !== privateAccess(cookieAccess, unpackaged),
    )
    .map(([host, { cookieAccess = '', foreign: unpackaged }]) => ({
      text: `the Erlang cookie of ${host} is ${cookieAccess}, not ${privateAccess(cookieAccess, unpackaged)}`,
      next,
    }));
  const hashes = new Set([...hosts.values()].map(({ cookieHash }) => cookieHash));
  const text = `the brokers have ${hashes.size} different Erlang cookies`;
  return hashes.size > 1 ? [...open, { text, next, explains: ['cookies'], follows: ['setup'] }] : open;
}

/** The hosts are asked at the same time, but not at the same moment: `took` is the tolerance. */
export function clocks(hosts: ReadonlyMap<string, BrokerHost>, took: number): readonly string[] {
  const read = [...hosts].flatMap(([host, { clock }]) => (clock === undefined ? [] : [{ host, clock }]));
  const [first, ...rest] = read.sort((one, other) => one.clock - other.clock);
  const last = rest.at(-1);
  const apart = first && last ? last.clock - first.clock - took : 0;
  if (!first || !last || apart < 1000) return [];
  return [
    `the clock of ${last.host} is at least ${Math.floor(apart / 1000)} s ahead of ${first.host}: synchronise both, for example with chrony`,
  ];
}

/** Names from `stat -f`. A distributed file system breaks promises that the broker relies on. */
const DISTRIBUTED = /^(nfs|nfsd|cifs|smb2?|ceph|gfs2?|gpfs|lustre|ocfs2|afs|panfs|fuse)$/;
const IN_MEMORY = /^(tmpfs|ramfs)$/;

/** Data folders on file systems that lose data. */
export function fileSystems(hosts: ReadonlyMap<string, BrokerHost>): readonly string[] {
  return [...hosts].flatMap(([host, { fileSystem = '' }]) => {
    if (IN_MEMORY.test(fileSystem))
      return [
        `the data directory of ${host} is on ${fileSystem}, so it is lost when the host restarts: use a disk`,
      ];
    if (!DISTRIBUTED.test(fileSystem)) return [];
    return [
      `the data directory of ${host} is on ${fileSystem}, which can damage the data of a broker: use a local disk or a block device`,
    ];
  });
}
