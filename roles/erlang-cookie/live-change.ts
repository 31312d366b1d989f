import { type Gate, type GateContext, type Secret, sh } from '../../lib/index.ts';
import { readCookie } from '../domain/rabbitmq/membership/cookie.ts';
import {
  askBroker,
  isActive,
  isAlone,
  knownMembers,
  type Snapshot,
} from '../domain/rabbitmq/node/snapshot.ts';
import { cookieSettings } from '../domain/settings/rabbitmq/cookie.ts';
import { candidateCookies, chooseCookie } from './choose.ts';
import { accepts, WAYS_OUT } from './cookie.ts';

/**
 * The cookie for all hosts when none is configured.
 * @param seed the host in `erlang_cookie_seed`
 */
export async function chosenCookie(
  { playHosts, query }: Pick<GateContext, 'playHosts' | 'query'>,
  seed: string | undefined,
): Promise<Secret> {
  const [cookies, nodes] = await Promise.all([query(playHosts, readCookie), query(playHosts, askBroker)]);
  const all = [...cookies].map(([host, value]) => ({ host, cookie: value }));
  return chooseCookie(candidateCookies(all, nodes, playHosts, seed), seed ?? playHosts[0]?.name ?? '');
}

/**
 * A configured cookie reaches all members of a running cluster, without a restart. Otherwise members could not connect to each
 * other again. A chosen cookie is that of the cluster already.
 */
export const reachesAllMembers: Gate = {
  name: 'a new Erlang cookie reaches all members of the cluster',
  at: ['preflight'],
  async check({ playHosts, next, query }) {
    const [wanted] = playHosts.flatMap((host) => host.setting(cookieSettings, 'erlang_cookie') ?? []);
    if (wanted === undefined) return [];
    const [cookies, nodes] = await Promise.all([query(playHosts, readCookie), query(playHosts, askBroker)]);
    const hasIt = (host: string) => cookies.get(host)?.fingerprint() === wanted.fingerprint();
    const inRun = next.map(({ name }) => name);
    const changed = inRun.flatMap((name) => {
      const node = nodes.get(name);
      return node === undefined || !isActive(node) || isAlone(node) || hasIt(name) ? [] : [{ name, node }];
    });
    const silent = changed.filter(({ node }) => node.live === undefined);
    const accepting = await query(silent, {
      name: 'whether the broker has the new Erlang cookie already',
      script: sh`if ( ${accepts(wanted)} ); then echo yes; fi`,
      parse: ({ stdout }) => stdout.trim() === 'yes',
    });
    return [
      ...silent
        .filter(({ name }) => accepting.get(name) !== true)
        .map(
          ({ node }) =>
            `${node.node} runs, but accepts neither the Erlang cookie in its file nor the new one, or is too busy to answer. If it is busy, run this again. ${WAYS_OUT}`,
        ),
      ...missed(
        changed.map(({ node }) => node),
        nodes,
        hasIt,
      ),
    ];
  },
};

/** Members that keep the old cookie, because their hosts are unreachable or not in the play. */
function missed(
  changed: readonly Snapshot[],
  nodes: ReadonlyMap<string, Snapshot>,
  hasIt: (host: string) => boolean,
): readonly string[] {
  const hosts = new Map([...nodes].map(([host, { node }]) => [node, host]));
  const members = [...new Set(changed.flatMap(knownMembers))];
  // Then only single nodes differ, and get the cookie of the others.
  if (members.some((node) => hasIt(hosts.get(node) ?? ''))) return [];
  const left = members.filter((node) => !hosts.has(node));
  return left.length === 0
    ? []
    : [
        `the new Erlang cookie would not reach ${left.join(', ')}, which could then not connect to the other members again: run this for all hosts while all of them can be reached, or remove erlang_cookie to keep the current one`,
      ];
}
