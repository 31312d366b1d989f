import { defineFact, type Reply, type Script, sh } from '../../../../lib/index.ts';
import { fieldsOf } from '../../fields.ts';
import { isDrained } from '../../markers/drained.ts';
import { memoize } from '../../memoize.ts';
import { BOOT_SECONDS, bootOver, defineBootChecks, defineLone } from '../boot/boot.ts';
import type { BrokerUser, Permission, Policy } from '../entities/entities.ts';
import { answerIn, brokerReader, saidRunning } from '../erlang/reader.ts';
import { listPasswords } from '../users/password-record.ts';
import { BROKER_SERVICE, setNode } from './commands.ts';
import { DROP_IN } from './data-folder.ts';
import { nodeNames } from './names.ts';
import { printUnpackaged, type Unpackaged, unpackagedIn } from './unpackaged.ts';

export type { BrokerUser, Permission, Policy };

/**
 * What a broker reports about itself and its cluster. Null is unknown, for example while its application is stopped.
 */
export interface Live {
  readonly node: string;
  readonly version: string | null;
  readonly running: boolean;
  readonly booting?: boolean;
  /** Only while a partition has paused its application: the nodes that its Erlang VM is connected to. */
  readonly pausedWith?: readonly string[] | null;
  /** Its own alarms, as in `disk`. */
  readonly alarms?: readonly string[];
  /** It is in maintenance mode. */
  readonly isDraining?: boolean;
  /** The ports that other nodes connect to: epmd's and its own. */
  readonly ports?: readonly number[] | null;
  readonly members: readonly string[] | null;
  readonly up: readonly string[] | null;
  readonly ram: readonly string[];
  readonly clusterName: string | null;
  readonly partitions: readonly string[];
  /** Its `cluster_partition_handling` in effect, as in `pause_minority`. */
  readonly partitionHandling: string | null;
  /** Its `net_ticktime` in effect, in seconds. */
  readonly tickTime?: number | null;
  /** The version of its watchdog; null without one. */
  readonly watchdog?: string | null;
  /** The same for the two watchdogs of the releases before 0.3.0. */
  readonly rejoinLoop?: string | null;
  readonly clientWatchdog?: string | null;
  readonly vhosts: readonly string[] | null;
  readonly users: readonly BrokerUser[] | null;
  /** The names of the connections of the user guest, on all nodes. Null if a member does not answer. */
  readonly guestConnections?: readonly string[] | null;
  readonly permissions: readonly Permission[] | null;
  readonly policies: readonly Policy[] | null;
  readonly operatorPolicies: readonly Policy[] | null;
  /** By virtual host; null where none is set. */
  readonly defaultQueueTypes: Readonly<Record<string, string | null>> | null;
  /** The virtual hosts whose queues were migrated in place. */
  readonly migrated?: readonly string[] | null;
  /** The record of what ts-play made in the cluster, if there is one. */
  readonly made?: Readonly<Record<string, unknown>>;
  readonly queues: number | null;
  /** Exchanges except the predeclared ones. */
  readonly exchanges: number | null;
  /** Runtime parameters, such as shovels, without policies. */
  readonly parameters: number | null;
  /** A hash of all entries of each kind. It is equal on all members, unless one of them missed a change. */
  readonly hashes?: Readonly<Record<'parameters' | 'globalParameters' | 'topicPermissions', number>> | null;
  /** Running Erlang applications. Active plugins are among them. */
  readonly applications: readonly string[];
}

/** What the node's data folder shows, even while the broker is down. */
export interface Disk {
  /** The data folder is there. */
  readonly present: boolean;
  /** Members of its cluster; empty when there are none, or when a broker on Khepri answers. */
  readonly members: readonly string[];
  /** Those of them that are disc nodes. */
  readonly disc: readonly string[];
  /** The node keeps its metadata in Khepri, not in Mnesia. */
  readonly khepri?: true;
  /** Number of folders with queues and streams. */
  readonly stored: number;
  /** Plugins in `enabled_plugins`, which the broker loads when it starts. */
  readonly plugins: readonly string[];
  /** No boot has got far enough to store data: see {@link isHalfMade}. */
  readonly neverBooted?: true;
  /** /etc/fstab lists a separate disk for the data, but systemd would start the broker without it. */
  readonly hasOptionalMount?: true;
}

export interface Snapshot {
  /** Node name, as in `rabbit@hadoop001`. */
  readonly node: string;
  /** systemd's ActiveState of the broker's unit. */
  readonly unit: string;
  readonly foreign?: Unpackaged;
  /** The last errors in its log, if its unit has failed or keeps restarting. */
  readonly failing?: string;
  readonly live: Live | undefined;
  /** Why there is no answer, if its process runs and neither starts nor stops. */
  readonly silent?: string;
  readonly disk: Disk;
  /** drain.ts has taken its host out of service. */
  readonly isDrained?: true;
  /** Hashes of the passwords that ts-play has set, as this host has recorded them: see {@link isSetByUs}. */
  readonly passwordsSet?: readonly string[];
}

const askLive = brokerReader<[], Live>('snapshot:live', { name: 'state of the broker' });

/**
 * Reads a broker's state, live and on disk, in one round trip. Waits up to 30 s for a broker that is starting, and up
 * to 45 s for one that doesn't wait for other nodes: by then a broker that can't boot has given up. The clock
 * counts too, because on a busy host that many polls would exceed the fact's time limit.
 */
export const snapshotScript: Script = sh`${defineBootChecks}
n=0 failing= first_poll=
while
  show=$(systemctl show -p ActiveState,SubState,NRestarts ${BROKER_SERVICE} 2>/dev/null)
  case $show in
    *NRestarts=[1-9]*) [ "$n" -lt 30 ] && ! { never_booted && lone; } ;;
    *) [ "$n" -lt 30 ] || { [ "$n" -lt 45 ] && lone && ! stuck; } ;;
  esac && case $show in *SubState=start | *SubState=start[!a-z-]*) ;; *) false ;; esac
do
  sleep 1; n=$((n + 1)) clock=$(date +%s)
  : "\${first_poll:=$((clock - 1))}"
  if [ $((clock - first_poll)) -gt "$n" ]; then n=$((clock - first_poll)); fi
done
unit=\${show##*ActiveState=} unit=\${unit%%[!a-z-]*}
echo "node=$node"
echo "unit=$unit"
${printUnpackaged}
case $unit$show in
  failed* | activating*SubState=auto-restart* | activating*NRestarts=[1-9]*) failing=yes ;;
  activating*) if stuck; then failing=yes; fi ;;
esac
if [ -n "$failing" ]; then
  echo failing=yes
  last_words | sed 's/^/said: /'
fi
if never_booted; then echo never-booted=yes; fi
if [ -d "$d" ]; then echo present=yes; fi
if [ ! -e ${DROP_IN} ] && [ -r /etc/fstab ]; then
  while read -r row f _ || [ -n "$row" ]; do
    case "$row $f" in [!#]*' '/?*) case $d in "\${f%/}"/*) echo optional-mount=yes ;; esac ;; esac
  done </etc/fstab
fi
if on_khepri; then echo store=khepri; fi
set -- "$d"/msg_stores/vhosts/*/queues/*; if [ -e "$1" ]; then echo "stored=$#"; fi
set -- "$d"/quorum/*/*/; if [ -e "$1" ]; then echo "quorum=$#"; fi
set -- "$d"/stream/*/; if [ -e "$1" ]; then echo "stream=$#"; fi
f=$broker_prefix/etc/rabbitmq/enabled_plugins
if [ -r "$f" ]; then printf plugins=; flat "$f"; echo; fi
if ${isDrained}; then echo drained=yes; fi
${listPasswords}
${askLive.script()}
# A running broker on Khepri lists its members itself. Reading them from its disk takes longer.
if ! { on_khepri && ${saidRunning}; }; then echo "members=$(disk_members)"; fi`;

/** Many gates, steps and tasks parse the same reply. @throws Error when the output is incomplete */
export const parseSnapshot = memoize(snapshotIn);

function snapshotIn(reply: Reply): Snapshot {
  const { stdout, stderr } = reply;
  const fields = fieldsOf(stdout);
  const passwordsSet = [...stdout.matchAll(/^password-set=([0-9a-f]{64})$/gm)].flatMap(
    ([, hash]) => hash ?? [],
  );
  const node = fields.get('node');
  if (!node?.includes('@')) {
    throw new Error(`the broker's state could not be read: ${stderr || 'no node name'}`);
  }
  const unit = fields.get('unit') || 'unknown';
  return {
    node,
    unit,
    ...unpackagedIn(stdout),
    ...(fields.has('failing')
      ? { failing: [...stdout.matchAll(/^said: (.*)$/gm)].map(([, line]) => line).join('\n') }
      : {}),
    live: askLive.answerIn(reply).value,
    ...silenceIn(reply, unit),
    disk: {
      present: fields.has('present'),
      members: nodeNames(fields.get('members')),
      // As in `{[all],[disc]}.`
      disc: nodeNames(fields.get('members')?.split('],[')[1]),
      ...(fields.get('store') === 'khepri' ? { khepri: true as const } : {}),
      stored: ['stored', 'quorum', 'stream'].reduce((sum, kind) => sum + Number(fields.get(kind) ?? 0), 0),
      plugins: fields.get('plugins')?.match(/[a-z][A-Za-z0-9_@]*/g) ?? [],
      ...(fields.has('never-booted') ? { neverBooted: true as const } : {}),
      ...(fields.has('optional-mount') ? { hasOptionalMount: true as const } : {}),
    },
    ...(fields.has('drained') ? { isDrained: true as const } : {}),
    ...(passwordsSet.length > 0 ? { passwordsSet } : {}),
  };
}

/** @param unit systemd's ActiveState */
export function silenceIn(reply: Reply, unit: string): Pick<Snapshot, 'silent'> {
  const answer = answerIn(reply);
  if (!('why' in answer) || unit.endsWith('activating')) return {};
  return {
    silent:
      answer.state === 'silent'
        ? answer.why
        : `a function in an .erl file of the roles has failed: ${answer.why}`,
  };
}

/** Whether the broker runs: its Erlang VM is up, and its application has started. */
export function isRunning({ live }: Snapshot): boolean {
  return live?.running === true;
}

/** Whether the broker's Erlang VM should answer. */
export function isActive({
  unit,
  foreign: unpackaged,
  silent,
}: Pick<Snapshot, 'unit' | 'foreign' | 'silent'>): boolean {
  return unit === 'active' || unpackaged !== undefined || silent !== undefined;
}

/** All members of a node's cluster, itself included, as the node or its disk lists them. */
export function knownMembers({ live, disk }: Snapshot): readonly string[] {
  return live?.members ?? disk.members;
}

/** A host's broker: its own state, and its view of the cluster. */
export const askBroker = defineFact({
  name: 'state of the broker',
  script: snapshotScript,
  parse: parseSnapshot,
});

/** The same state, after a standalone broker has finished a boot that is in progress. */
export const askBootedBroker = defineFact({
  name: 'state of the broker after its boot',
  fresh: true,
  timeLimit: BOOT_SECONDS + 120,
  script: sh`${bootOver} || :
${snapshotScript}`,
  parse: parseSnapshot,
});

/** Only the membership on a broker's disk, for a node that must not be asked or waited for. */
export const askDisk = defineFact({
  name: "members on the broker's disk",
  script: sh`${setNode}
${defineLone}
echo "node=$node"
if [ -d "$d" ]; then echo present=yes; fi
if on_khepri; then echo store=khepri; fi
if ${isDrained}; then echo drained=yes; fi
echo "members=$(disk_members)"`,
  parse: parseSnapshot,
});

/** Whether a node knows no other member. */
export const isAlone = (node: Snapshot): boolean => knownMembers(node).every((each) => each === node.node);

/** The disk of a stopped node does not always show its members, so only an unused disk counts. */
export function hasLostMembership(node: Snapshot): boolean {
  return isAlone(node) && (isRunning(node) || (!node.live && !node.disk.present));
}
