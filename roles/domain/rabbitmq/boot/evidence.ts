import { defineFact, type Reply, sh } from '../../../../lib/index.ts';
import { failedError } from '../../errors.ts';
import { fieldsOf } from '../../fields.ts';
import { brokerReader, saidRunning } from '../erlang/reader.ts';
import { BROKER_SERVICE, setNode } from '../node/commands.ts';
import { defineDiskMembers, setFolders } from '../node/data-folder.ts';
import { nodeNames } from '../node/names.ts';
import { type Snapshot, silenceIn } from '../node/snapshot.ts';

/** What a node's disk shows about its cluster. It can be read while the node is stopped. */
export interface Evidence extends Pick<Snapshot, 'silent'> {
  readonly node: string;
  /** systemd's ActiveState of the broker's unit. */
  readonly unit: string;
  /** The RabbitMQ application is running. */
  readonly running: boolean;
  /** All members of its cluster, itself included; empty if the node was never started. */
  readonly members: readonly string[];
  readonly disc: readonly string[];
  /** Khepri: Ra's term and index of the latest change of its members. The latest list of all nodes is the right one. */
  readonly changed?: readonly [number, number];
  /**
   * Mnesia's `nodes_running_at_shutdown`: the nodes that this node saw running when it stopped, itself included. Empty
   * with Khepri, for which only a majority counts.
   */
  readonly lastSeen: readonly string[];
  /** Khepri: the nodes that a running node is connected to, itself included. */
  readonly connected?: readonly string[];
  readonly store: 'mnesia' | 'khepri';
  /** It will start without waiting for the others, because of `force_boot` or because a node was forgotten offline. */
  readonly forced: boolean;
}

/**
 * The nodes that a stopped node was made to forget, one file each. The node updates its own list of members only when
 * it starts, so a file counts while it is newer than that list.
 */
export const FORGOTTEN_FOLDER = '/var/lib/ts-play/rabbitmq/forgotten';

type Connections = Required<Pick<Evidence, 'members' | 'connected'>>;

const askConnections = brokerReader<[], Connections>('cluster:connections', { name: 'connected nodes' });

const script = sh`${setNode}
${setFolders}
${defineDiskMembers}
echo "node=$node"
echo "unit=$(systemctl show -p ActiveState --value ${BROKER_SERVICE} 2>/dev/null)"
${askConnections.script()}
if on_khepri; then
  echo store=khepri
  if ! ${saidRunning}; then echo "members=$(disk_members)"; fi
else
  echo "members=$(disk_members)"
  f=$d/nodes_running_at_shutdown
  if [ -r "$f" ]; then printf last_seen=; flat "$f"; echo; fi
  for f in ${FORGOTTEN_FOLDER}/*; do
    if [ "$f" -nt "$d/cluster_nodes.config" ]; then echo "forgotten=\${f##*/}"; fi
  done
  if [ -e "$d/force_load" ]; then echo forced=yes; fi
fi`;

/** Reads it from a host. The broker need not run. */
export const askEvidence = defineFact<Evidence>({
  name: "cluster data on the broker's disk",
  fresh: true,
  script,
  parse: parseEvidence,
});

/** For a step that decides by which brokers are stopped. @throws PlayError for all hosts, if one broker is silent */
export function refuseSilent(disks: ReadonlyMap<string, Evidence>): void {
  for (const { node, silent } of disks.values()) {
    if (silent === undefined) continue;
    throw failedError(`${node} runs, but does not answer, so it can't be treated as stopped`, {
      why: silent,
      next: `inspect it with status.ts, or stop it: systemctl stop ${BROKER_SERVICE}`,
    });
  }
}

/** @throws Error when even the node's name is missing */
export function parseEvidence(reply: Reply): Evidence {
  const { stdout, stderr } = reply;
  const fields = fieldsOf(stdout);
  const node = fields.get('node');
  if (!node?.includes('@'))
    throw new Error(`the broker's disk could not be read: ${stderr || 'no node name'}`);
  const listed = fields.get('members');
  const khepri = fields.get('store') === 'khepri';
  const forgotten = [...stdout.matchAll(/^forgotten=(.*)$/gm)].map(([, name]) => name);
  const withoutForgotten = (names: readonly string[]) => names.filter((name) => !forgotten.includes(name));
  const live = askConnections.answerIn(reply).value;
  const members = khepri && live ? live.members : withoutForgotten(nodeNames(listed));
  const [, term, index] = /\{(\d+),(\d+)\}\}$/.exec(listed ?? '') ?? [];
  const unit = fields.get('unit') || 'unknown';
  return {
    node,
    unit,
    ...silenceIn(reply, unit),
    running: Boolean(live),
    members,
    // As in `{[all],[disc]}.` Khepri has no ram nodes.
    disc: khepri ? members : withoutForgotten(nodeNames(listed?.split('],[')[1])),
    ...(term === undefined ? {} : { changed: [Number(term), Number(index)] as const }),
    ...(khepri && live ? { connected: live.connected } : {}),
    lastSeen: withoutForgotten(nodeNames(fields.get('last_seen'))),
    store: khepri ? 'khepri' : 'mnesia',
    forced: fields.get('forced') === 'yes',
  };
}
