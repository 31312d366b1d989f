import { randomBytes } from 'node:crypto';
import { type HostView, type PlayError, Secret } from '../../lib/index.ts';
import { failedError } from '../domain/errors.ts';
import {
  type Cluster,
  clustersOf,
  foundingCluster,
  undecided,
} from '../domain/rabbitmq/membership/clusters.ts';
import { foundingOf } from '../domain/rabbitmq/membership/founding.ts';
import { ordered, preferred } from '../domain/rabbitmq/membership/founding-node.ts';
import { isRunning, type Snapshot } from '../domain/rabbitmq/node/snapshot.ts';

/** A host and its cookie. */
export interface HostCookie {
  readonly host: string;
  /** Undefined if the host has none. */
  readonly cookie: Secret | undefined;
}

/**
 * Chooses the cookie for all hosts when none is configured:
 * - the most frequent one, so that a single different node, even the preferred host, gets the cookie of the cluster;
 * - in a tie, such as on new hosts, the one of the preferred host, or the first one if that host does not answer;
 * - if no host has a cookie, a new one with 256 bits.
 * @param cookies in the inventory's order
 * @throws Error when no host has a cookie and the preferred host does not answer: it may have the cluster's cookie
 */
export function chooseCookie(cookies: readonly HostCookie[], preferredHost: string): Secret {
  const holders = new Map<string, { readonly cookie: Secret; readonly hosts: string[] }>();
  for (const { host, cookie } of cookies) {
    if (cookie === undefined) continue;
    const known = holders.get(cookie.reveal()) ?? { cookie, hosts: [] };
    known.hosts.push(host);
    holders.set(cookie.reveal(), known);
  }
  const ranked = [...holders.values()].sort((a, b) => b.hosts.length - a.hosts.length);
  const [first] = ranked;
  if (first === undefined) {
    if (cookies.some(({ host }) => host === preferredHost)) return newCookie();
    throw new Error(
      `no reachable host has a cookie, and ${preferredHost}, whose cookie has priority, does not answer`,
    );
  }
  const best = ranked.filter(({ hosts }) => hosts.length === first.hosts.length);
  return (best.find(({ hosts }) => hosts.includes(preferredHost)) ?? first).cookie;
}

/**
 * The cookies to choose from. If a broker has data or members, only the hosts of the cluster that the others join count,
 * and the host in `erlang_cookie_seed`. So empty hosts never replace the cookie of a working cluster.
 * @param seed the host in `erlang_cookie_seed`
 * @throws PlayError `failed` when several brokers have data and different cookies, and no variable selects one
 */
export function candidateCookies(
  all: readonly HostCookie[],
  nodes: ReadonlyMap<string, Snapshot>,
  playHosts: readonly HostView[],
  seed: string | undefined,
): readonly HostCookie[] {
  const founding = foundingOf(playHosts);
  const clusters = clustersOf(ordered(preferred(playHosts), nodes), founding);
  const rivals = seed === undefined ? undecided(clusters, founding) : [];
  const cookiesOf = (hosts: readonly string[]) =>
    all.filter(({ host, cookie }) => cookie !== undefined && hosts.includes(host));
  const different = new Set(
    cookiesOf(rivals.flatMap(({ hosts }) => hosts)).map(({ cookie }) => cookie?.reveal()),
  );
  if (different.size > 1) throw differentCookies(rivals);
  const founders = foundingCluster(clusters, founding);
  if (founders === undefined || founders.holds === 'nothing') return all;
  const running = founders.hosts.filter((host) => {
    const node = nodes.get(host);
    return node !== undefined && isRunning(node);
  });
  const hosts = running.length > 0 ? running : founders.hosts;
  const candidates = cookiesOf(seed === undefined ? hosts : [...hosts, seed]);
  return candidates.length > 0 ? candidates : all;
}

function differentCookies(rivals: readonly Cluster[]): PlayError {
  const each = rivals.map(({ hosts, what }) => `${hosts.join(', ')} (${what})`).join(' and ');
  return failedError(`several brokers have data and different Erlang cookies: ${each}`, {
    why: 'the cookie of a broker with data would be overwritten',
    next: 'set rabbit_seed: HOST to the host that the others join, and remove the others from the group',
  });
}

const generated = new WeakSet<Secret>();

/** Whether the cookie comes from {@link newCookie}, so that another run would have a different one. */
export function isGenerated(cookie: Secret): boolean {
  return generated.has(cookie);
}

/** A random cookie with 256 bits. */
export function newCookie(): Secret {
  const cookie = new Secret(randomBytes(32).toString('hex').toUpperCase());
  generated.add(cookie);
  return cookie;
}
