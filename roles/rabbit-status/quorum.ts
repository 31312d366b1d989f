import type { Health } from '../domain/rabbitmq/health/health.ts';
import type { Group } from '../domain/rabbitmq/queues/raft.ts';

type Members = Pick<Group, 'members' | 'online'>;

/** The members of one cluster and the links between them, from the answers of all its running brokers. */
export interface Quorum {
  /** The answer of the broker with the most links. Clients use that broker and the brokers that it reaches. */
  readonly view: Health;
  /** The same group with the members that any broker sees running. */
  merged<G extends Group>(group: G): G;
  /** The most running members that one possible leader reaches, itself included, while this node is down. */
  votes(group: Members, without?: string): number;
  hasMajority(group: Members, without?: string): boolean;
}

/** @param own the answer of any running member */
export function quorumOf(own: Health, all: Iterable<Health>): Quorum {
  const views = [...all].filter(
    ({ node, running, members }) => running && own.members.includes(node) && members.includes(own.node),
  );
  const [view = own] = [own, ...views].toSorted((a, b) => b.up.length - a.up.length);
  const sees = (one: string, other: string) =>
    views.find(({ node }) => node === one)?.up.includes(other) ?? true;
  const online = new Map<string, readonly string[]>();
  for (const group of views.flatMap(({ groups = [], queues }) => [...groups, ...(queues ?? [])]))
    online.set(keyOf(group), [...new Set([...(online.get(keyOf(group)) ?? []), ...group.online])]);
  const votes = (group: Members, without?: string) => {
    const left = group.online.filter((node) => node !== without && group.members.includes(node));
    const reached = (leader: string) =>
      left.filter((node) => sees(leader, node) && sees(node, leader)).length;
    return Math.max(0, ...left.filter((node) => view.up.includes(node)).map(reached));
  };
  return {
    view,
    merged: (group) => ({ ...group, online: online.get(keyOf(group)) ?? group.online }),
    votes,
    hasMajority: (group, without) => votes(group, without) > group.members.length / 2,
  };
}

function keyOf(group: Group): string {
  return 'name' in group ? JSON.stringify([group.vhost, group.name]) : group.type;
}
