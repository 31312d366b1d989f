// A simulated cluster of five brokers, of which `e` is in a given state. With five, no state costs a majority by itself.
import type { Fact, Reply } from '../../../../../lib/index.ts';
import type { Live, Snapshot } from '../../../../../roles/domain/rabbitmq/node/snapshot.ts';
import type { StartConditions } from '../../../../../roles/domain/rabbitmq/states/start-conditions.ts';
import type { BrokerState } from '../../../../../roles/domain/rabbitmq/states/state.ts';
import { answer, appStopped, down, running } from '../nodes.ts';
import { packed } from '../packed.ts';
import { health } from '../views.ts';

export const HOSTS = ['a', 'b', 'c', 'd', 'e'] as const;
export const nodesOf = (hosts: string | readonly string[]) => [...hosts].map((host) => `rabbit@${host}`);
const [ALL, OTHERS, E] = [nodesOf(HOSTS), nodesOf('abcd'), 'rabbit@e'];
const PORTS = [4369, 25672];

export interface Cluster {
  /** Hosts without an entry are unreachable. */
  readonly nodes: Readonly<Record<string, Snapshot>>;
  /** Of `e`. */
  readonly conditions?: Partial<StartConditions>;
  /** Whether the host of `e` can't connect to the others. */
  readonly isCutOff?: boolean;
  /** The certificate and the authority for TLS between nodes, as PEM. */
  readonly nodeTls?: readonly [string, string];
}

export const member = (host: string, more: Partial<Live> = {}) =>
  running(host, { members: ALL, ports: PORTS, ...more });
export const stopped = (host: string) => down(host, ALL);
const others = (more: Partial<Live> = {}) =>
  Object.fromEntries([...'abcd'].map((host) => [host, member(host, more)]));
const withE = (e: Snapshot): Cluster => ({ nodes: { ...others(), e } });
export const withoutE = (e?: Snapshot, more: Partial<Live> = {}): Cluster => ({
  nodes: { ...others({ up: OTHERS, ...more }), ...(e && { e }) },
});
const onKhepri = (node: Snapshot): Snapshot => ({ ...node, disk: { ...node.disk, khepri: true } });

/** @param connected the hosts that its Erlang VM reaches */
export function paused(host: string, connected = ''): Snapshot {
  const node = appStopped(host, ALL);
  return { ...node, live: node.live && { ...node.live, pausedWith: nodesOf(connected) } };
}

export const CLUSTERS: Readonly<Record<BrokerState, Cluster>> = {
  serving: withE(member('e')),
  alarmed: withE(member('e', { alarms: ['disk'] })),
  drained: withE({ ...member('e', { isDraining: true }), isDrained: true }),
  maintenance: withE(member('e', { isDraining: true })),
  standalone: withoutE(running('e'), { members: OTHERS }),
  minority: {
    nodes: {
      ...Object.fromEntries([...'bcd'].map((host) => [host, stopped(host)])),
      ...Object.fromEntries([...'ae'].map((host) => [host, member(host, { up: nodesOf('ae') })])),
    },
  },
  disconnected: withoutE(onKhepri(member('e', { up: [E] }))),
  stale: withoutE(member('e', { up: [E], partitions: OTHERS }), { partitions: [E] }),
  paused: { ...withoutE(paused('e')), isCutOff: true },
  isolated: { ...withoutE(stopped('e')), isCutOff: true, conditions: { lastSeen: [E] } },
  booting: withoutE({ ...stopped('e'), unit: 'activating' }),
  stopped: withoutE(stopped('e')),
  unjoined: withoutE(down('e'), { members: OTHERS }),
  offline: { ...withoutE({ ...stopped('e'), isDrained: true }), conditions: { isKeptStopped: true } },
  full: { ...withoutE(stopped('e')), conditions: { isFull: true } },
  forgotten: withoutE(stopped('e'), { members: OTHERS }),
  silent: withoutE({ ...stopped('e'), unit: 'active', silent: 'Error: timeout' }),
  unreachable: withoutE(),
};

/** A host's reply to the query of its broker. */
export function replyOf(node: Snapshot): Reply {
  const reply = answer(node);
  return node.silent ? { ...reply, stdout: `${reply.stdout}\nTSPLAY-SILENT ${node.silent}` } : reply;
}

function healthOf({ node, live, disk }: Snapshot, all: readonly Snapshot[]) {
  if (live === undefined) return null;
  const seen = all.filter((each) => live.up?.includes(each.node));
  return health({
    ...{
      node,
      running: live.running,
      members: live.members ?? [],
      up: live.up ?? [],
      partitions: live.partitions,
    },
    store: disk.khepri ? 'khepri' : 'mnesia',
    alarms: seen.flatMap((each) => each.live?.alarms?.map((what) => ({ what, node: each.node })) ?? []),
    draining: seen.flatMap((each) => (each.live?.isDraining ? each.node : [])),
  });
}

/** Answers the facts about the brokers' states. Other facts get empty output. */
export function queryOf({ nodes, conditions, isCutOff, nodeTls }: Cluster) {
  const answerTo = (host: string, node: Snapshot, fact: Fact<unknown>): unknown => {
    const text = (stdout: string) => fact.parse({ code: 0, stdout, stderr: '' });
    const lastSeen = (host === 'e' && conditions?.lastSeen) || ALL;
    switch (fact.name) {
      case 'state of the broker':
      case 'state of the broker after its boot':
      case "members on the broker's disk":
        return fact.parse(replyOf(node));
      case "the cluster's health":
        return fact.parse(packed(healthOf(node, Object.values(nodes))));
      case "cluster data on the broker's disk": {
        const { members, disc } = node.disk;
        const state = {
          node: node.node,
          unit: node.unit,
          silent: node.silent,
          running: node.live?.running === true,
        };
        return {
          ...state,
          members,
          disc,
          lastSeen: node.live?.pausedWith ? [node.node] : lastSeen,
          store: 'mnesia',
          forced: false,
        };
      }
      case "conditions for the broker's start":
        return { pausesMinority: true, lastSeen, ...(host === 'e' && conditions) };
      case 'connections to the other nodes':
        return text(
          HOSTS.map((peer) =>
            isCutOff && host === 'e' ? `closed ${peer} 25672 timeout` : `name ${peer} 198.51.100.1`,
          ).join('\n'),
        );
      case 'certificates for TLS between nodes':
        return text(nodeTls?.join('== authorities\n') ?? '');
      case 'whether the host is drained':
        return node.isDrained === true;
      case 'records of drains and unfinished changes':
        return text(node.isDrained ? 'drained' : '');
      case 'whether HAProxy admits clients':
        return { held: false, servers: HOSTS };
      case 'free disk space of the broker':
        return text('/dev/sda 9000 8000 1000 89% /');
      case 'logins of clients':
        return fact.parse(packed({ obstacle: null, visits: [] }));
      case 'routes of dead letters':
        return { sources: [], exchanges: [], led: [] };
      default:
        return text('');
    }
  };
  return async <T>(
    hosts: readonly { readonly name: string }[],
    fact: Fact<T>,
  ): Promise<ReadonlyMap<string, T>> =>
    new Map(
      hosts.flatMap(({ name }) => {
        const node = HOSTS.some((host) => host === name) ? nodes[name] : running(name);
        return node ? [[name, answerTo(name, node, fact) as T] as const] : [];
      }),
    );
}
