import { inputError, type Script, sh } from '../../lib/index.ts';
import { failedError } from '../domain/errors.ts';
import { type ClusterState, holdersOf, leaderOf } from './cluster-state.ts';
import { type Fault, hostPaused } from './fault.ts';
import type { RunParams } from './params.ts';
import { queuesFor } from './queues.ts';

/** One or more faults that the proof injects, or playbooks that it runs under load. */
export interface Scenario {
  readonly name: string;
  readonly title: string;
  /** Lasts `partition_seconds`, because brokers need about a minute to detect a partition. */
  readonly partition?: true;
  /** The most seconds by which a message may be late. For a partition, the limit applies only with `rabbit_failover: fast`. */
  readonly maxDelay?: number;
  /** The duration of the fault, instead of the parameter `seconds`. */
  readonly seconds?: number;
  /** The most seconds that clients may wait once the fault has ended. The limit applies only with `rabbit_failover: fast`. */
  readonly maxWaitAfter?: number;
  /** No broker is lost to the majority, so the fanout exchange has the same limit as the queues. */
  readonly keepsBrokers?: true;
  /** Chooses the hosts by the state of the cluster. */
  faults?(state: ClusterState, params: RunParams): readonly Fault[];
  /** Playbooks with their arguments. They are run one after the other. */
  playbooks?(params: RunParams): readonly (readonly string[])[];
}

const PLANNED = { maxDelay: 5, keepsBrokers: true } as const;
const PARTITION = { partition: true, maxDelay: 20 } as const;
const PAUSE = {
  maxWaitAfter: 5,
  faults: (state: ClusterState) => [hostPaused(target(holdersOf(state)[0], 'has the virtual IP'))],
} as const;

const BROKER = 'rabbitmq-server';
const beam = (signal: string): Script => sh`pkill -${signal} -u rabbitmq -x beam.smp`;

/** All scenarios in the order of their runs. `control` is part of every proof. */
export const SCENARIOS: readonly Scenario[] = [
  {
    name: 'control',
    title: 'the control: the host of unreplicated queues is killed and kept down',
    faults: (state, params) => [
      {
        on: target(leaderOf(state, queueNamed('control-durable', params)), 'leads the unreplicated queue'),
        what: 'its broker is killed and kept down',
        start: sh`systemctl mask --runtime --quiet ${BROKER}
${beam('KILL')}`,
        undo: sh`systemctl unmask --runtime --quiet ${BROKER}
systemctl start --no-block ${BROKER}`,
      },
    ],
  },
  {
    name: 'kill-leader',
    title: 'SIGKILL for the broker that leads the quorum queue, in every second run the mirrored queue',
    faults: (state, params) => [
      {
        on: leaderHost(state, params),
        what: 'its broker is killed',
        start: beam('KILL'),
        undo: sh`systemctl start --no-block ${BROKER}`,
      },
    ],
  },
  {
    name: 'freeze-node',
    title: 'SIGSTOP for the broker that leads the queue',
    faults: (state, params) => [
      {
        on: leaderHost(state, params),
        what: 'its broker is frozen',
        start: beam('STOP'),
        undo: beam('CONT'),
      },
    ],
  },
  {
    name: 'kill-haproxy',
    title: 'HAProxy on the VIP holder is killed and kept down',
    faults: (state) => [
      {
        on: target(holdersOf(state)[0], 'has the virtual IP'),
        what: 'its HAProxy is killed and kept down',
        start: sh`systemctl mask --runtime --quiet haproxy
systemctl kill --signal=KILL haproxy`,
        undo: sh`systemctl unmask --runtime --quiet haproxy
systemctl start --no-block haproxy`,
      },
    ],
  },
  {
    name: 'stop-keepalived',
    title: 'Keepalived on the VIP holder is stopped',
    faults: (state) => [
      {
        on: target(holdersOf(state)[0], 'has the virtual IP'),
        what: 'its Keepalived is stopped',
        start: sh`systemctl stop keepalived`,
        undo: sh`systemctl start --no-block keepalived`,
      },
    ],
  },
  {
    name: 'kill-keepalived',
    title: 'Keepalived on the VIP holder is killed, and systemd restarts it',
    faults: (state) => [
      {
        on: target(holdersOf(state)[0], 'has the virtual IP'),
        what: 'its Keepalived is killed',
        start: sh`systemctl kill --signal=KILL keepalived`,
        undo: sh`systemctl start --no-block keepalived`,
      },
    ],
  },
  {
    name: 'cut-link',
    title: 'the network link of the VIP holder goes down',
    faults: (state) => {
      const on = target(holdersOf(state)[0], 'has the virtual IP');
      const own = [...state.brokers, ...state.proxies].find(({ name }) => name === on)?.address ?? on;
      return [{ on, what: 'its network link goes down', start: linkDown(own), undo: linkUp }];
    },
  },
  { name: 'pause-host', title: 'the host of the VIP holder is paused', ...PAUSE },
  { name: 'pause-host-briefly', title: 'the host of the VIP holder is paused for 6 s', seconds: 6, ...PAUSE },
  {
    name: 'reload-haproxy',
    title: 'HAProxy is reloaded five times on every proxy',
    ...PLANNED,
    faults: ({ proxies }) =>
      proxies.map(({ name }) => ({
        on: name,
        what: 'its HAProxy is reloaded five times',
        start: sh`for i in 1 2 3 4 5; do
  systemctl reload haproxy
  sleep 1
done`,
        undo: sh`:`,
      })),
  },
  {
    name: 'rolling-restart',
    title: 'restart-rolling.ts under load',
    ...PLANNED,
    playbooks: () => [['restart-rolling.ts']],
  },
  {
    name: 'stop-start',
    title: 'stop-cluster.ts, then start-cluster.ts under load',
    playbooks: () => [['stop-cluster.ts'], ['start-cluster.ts']],
  },
  {
    name: 'scale',
    title: 'scale-out.ts, then scale-in.ts under load',
    ...PLANNED,
    playbooks: ({ spare }) => ['scale-out.ts', 'scale-in.ts'].map((name) => [name, '-e', `node=${spare}`]),
  },
  // Partitions come last, because the cluster may not recover from them.
  {
    name: 'minority-partition',
    title: 'one broker is cut off from all others',
    ...PARTITION,
    faults: (state, params) => {
      const on = awayFromHolder(state, params);
      const others = state.brokers.filter(({ name }) => name !== on);
      return [
        cutOff(
          on,
          others.map(({ address }) => address),
          'it is cut off from the other brokers',
        ),
      ];
    },
  },
  {
    name: 'broker-partition',
    title: 'one broker loses its links to the other brokers, but the proxies still reach it',
    ...PARTITION,
    faults: (state, params) => [
      {
        on: leaderHost(state, params),
        what: 'its links to the other brokers are cut',
        start: linksCut,
        undo: linksRestored,
      },
    ],
  },
  {
    name: 'asymmetric-partition',
    title: "two brokers can't reach each other, but both can reach the third",
    ...PARTITION,
    keepsBrokers: true,
    faults: (state, params) => {
      const on = awayFromHolder(state, params);
      const [other] = state.brokers.filter(({ name }) => name !== on);
      if (other === undefined) throw failedError('a partition needs at least two brokers');
      return [cutOff(on, [other.address], `it is cut off from ${other.name}`)];
    },
  },
];

/** @throws PlayError `input` */
export function scenarioNamed(name: string): Scenario {
  const found = SCENARIOS.find((scenario) => scenario.name === name);
  if (found) return found;
  throw inputError(`there is no scenario ${name}`, {
    next: `the scenarios are: ${SCENARIOS.map((scenario) => scenario.name).join(', ')}`,
  });
}

function queueNamed(kind: string, params: RunParams) {
  const queue = queuesFor({ vhost: params.vhost, mirrors: true, control: true }).find(
    (each) => each.kind === kind,
  );
  if (queue === undefined) throw new RangeError(`no queue ${kind}`);
  return queue;
}

/** The host that leads the quorum queue; in every second run, the mirrored queue. */
function leaderHost(state: ClusterState, params: RunParams): string {
  const quorum = leaderOf(state, queueNamed('quorum', params));
  const mirrored = leaderOf(state, queueNamed('mirrored', params));
  return target(params.run % 2 === 0 ? (mirrored ?? quorum) : quorum, 'leads the queue');
}

/**
 * A broker without the virtual address, a queue's leader if possible. So clients stay connected to the other brokers.
 */
function awayFromHolder(state: ClusterState, params: RunParams): string {
  const holders = holdersOf(state);
  const leader = leaderHost(state, params);
  if (!holders.includes(leader)) return leader;
  return target(
    state.brokers.find(({ name }) => !holders.includes(name))?.name,
    'has a broker but not the virtual IP',
  );
}

/** @param condition completes `no host …`. @throws PlayError `failed` when there is no such host */
function target(host: string | undefined, condition: string): string {
  if (host !== undefined) return host;
  throw failedError(`no host ${condition}`, {
    next: 'ts-play status.ts -i …',
  });
}

/** A blackhole route ends all connections between two hosts, in both directions. */
function cutOff(on: string, addresses: readonly string[], what: string): Fault {
  return {
    on,
    what,
    start: sh`for a in ${addresses}; do ip route add blackhole "$a"; done`,
    undo: sh`for a in ${addresses}; do ip route del blackhole "$a" || :; done`,
  };
}

/** Drops the packets of Erlang's distribution port, whose number epmd knows. The host's own tools still reach the broker. */
const linksCut = sh`bash -c ${String.raw`exec 3<>/dev/tcp/127.0.0.1/4369; printf '\0\1n' >&3; tail -c +5 <&3`} |
  sed -n '/^name rabbitmqcli/d; s/^name .* at port //p' >ports || :
[ -s ports ] || rm began
${portRules('add', sh`rm -f began`)}`;
const linksRestored = portRules('del', sh`:`);

/** Without the file `began`, the verdict reports that no fault was injected. */
function portRules(verb: 'add' | 'del', onFailure: Script): Script {
  return sh`for port in $(cat ports); do
  for side in sport dport; do
    ip rule ${verb} ipproto 6 "$side" "$port" blackhole || ${onFailure}
    ip -6 rule ${verb} ipproto 6 "$side" "$port" blackhole || :
  done
done`;
}

function linkDown(address: string): Script {
  return sh`dev=$(for a in $(getent ahostsv4 ${address} | sed '/^127[.]/d; s/ .*//'); do ip -o -4 addr show to "$a"; done | sed -n '1s/^[0-9]*: *\([^ ]*\).*/\1/p')
ip route save table main >routes
echo "$dev" >link
ip link set "$dev" down`;
}

/** The routes were removed with the link. The kernel restores its own; the others come from the saved table. */
const linkUp = sh`ip link set "$(cat link)" up
ip route restore <routes 2>/dev/null || :`;
