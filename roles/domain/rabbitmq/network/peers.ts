import { defineFact, type Fact, lines, type Reply, sh } from '../../../../lib/index.ts';
import { defineReach } from './reach.ts';

/** A broker, as the other nodes of its cluster connect to it. */
export interface Peer {
  /** Its name in the inventory. */
  readonly host: string;
  /** What the others connect to: the host name in its node name. */
  readonly hostname: string;
  /** The ports of Erlang's distribution; empty if the broker does not run. */
  readonly ports: readonly number[];
}

/** What a host finds out about its peers. */
export interface PeerView {
  /** The host's own addresses, without loopback. */
  readonly addresses: readonly string[];
  /** The addresses of each peer's host name; none if it does not resolve. */
  readonly resolved: ReadonlyMap<string, readonly string[]>;
  /** The ports that refuse a connection or don't answer, with the reason from the system. */
  readonly closed: readonly { readonly hostname: string; readonly port: number; readonly why: string }[];
}

/** Resolves the names of all peers and connects to their ports, all at the same time. */
export function askPeers(peers: readonly Peer[]): Fact<PeerView> {
  return defineFact({
    name: 'connections to the other nodes',
    fresh: true,
    script: lines(
      defineReach,
      sh`name() { echo "name $1 $(timeout 5 getent ahosts "$1" | cut -d ' ' -f 1 | sort -u | tr '\n' ' ')"; }
port() { why=$(reach "$1" "$2") || echo "closed $1 $2 $why"; }
echo "own $(hostname -I 2>/dev/null)"`,
      ...peers.flatMap(({ hostname, ports }) => [
        sh`name ${hostname} &`,
        ...ports.map((port) => sh`port ${hostname} ${port} &`),
      ]),
      sh`wait`,
    ),
    parse,
  });
}

function parse({ stdout }: Reply): PeerView {
  const rows = stdout.split('\n').map((line) => line.trim().split(/\s+/));
  const of = (kind: string) => rows.flatMap(([first, ...rest]) => (first === kind ? [rest] : []));
  return {
    addresses: of('own').flat(),
    resolved: new Map(of('name').map(([hostname = '', ...addresses]) => [hostname, addresses])),
    closed: of('closed').map(([hostname = '', port, ...why]) => ({
      hostname,
      port: Number(port),
      why: why.join(' '),
    })),
  };
}
