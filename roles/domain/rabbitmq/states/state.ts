import { classify } from '../membership/classify.ts';
import { chooseFounder, founderView } from '../membership/founding-node.ts';
import { splitOf } from '../membership/partition.ts';
import { isActive, isAlone, isRunning, knownMembers, type Snapshot } from '../node/snapshot.ts';
import type { StartConditions } from './start-conditions.ts';

/** A broker is in exactly one of these states. They are the columns of the table in reactions.ts. */
export const STATES = [
  'serving',
  /** Its memory or disk alarm blocks the publishers of all brokers. */
  'alarmed',
  /** In maintenance mode, by drain.ts. */
  'drained',
  /** In maintenance mode, by an operator's command or an interrupted run. */
  'maintenance',
  /** It runs alone although the others form a cluster, for example after a reset. */
  'standalone',
  /** Most members are down. If it has paused for that reason, it resumes when they start. */
  'minority',
  /** With Khepri: it runs, and has lost its link to a running member. */
  'disconnected',
  /** With Mnesia: it runs apart from the other members, and may hold messages that they lack. */
  'stale',
  /** `pause_minority` has stopped its application, because it can't reach other members. */
  'paused',
  /** It is stopped, can't reach a majority, and would not wait for one. `pause_minority` does not act at a start. */
  'isolated',
  'booting',
  'stopped',
  /** It does not run and is in no cluster, so a start would make it a standalone node. */
  'unjoined',
  /** drain.ts has stopped it, and a majority runs without it. */
  'offline',
  /** It does not run, a majority runs without it, and its start would raise a disk alarm. */
  'full',
  /** It considers itself a member, but the cluster doesn't. */
  'forgotten',
  /** Its process runs, but does not answer. */
  'silent',
  /** Its host does not answer. */
  'unreachable',
] as const;

export type BrokerState = (typeof STATES)[number];

export interface Broker {
  readonly state: BrokerState;
  /** Undefined if its host does not answer. */
  readonly snapshot?: Snapshot;
  /** The members whose absence causes the state. */
  readonly missing?: readonly string[];
  /** The missing members that are known to run. */
  readonly rivals?: readonly string[];
  /** Its certificate for TLS between nodes is not valid now, as a clause. It can then neither answer nor start. */
  readonly expiry?: string;
}

/** By host. */
export type Brokers = ReadonlyMap<string, Broker>;

/** What a broker that does not run would meet at its start. */
export interface Outlook extends StartConditions {
  /** The members whose Erlang VMs run, but which its host can't connect to. */
  readonly unconnectable: readonly string[];
}

/**
 * Decides the state of each broker.
 * @param nodes the answers by host. Hosts without one are unreachable.
 * @param outlooks by host, for the members that do not run
 */
export function statesOf(
  hosts: readonly string[],
  nodes: ReadonlyMap<string, Snapshot>,
  outlooks: ReadonlyMap<string, Outlook> = new Map(),
): Brokers {
  const all = [...nodes.values()];
  const founder = chooseFounder(nodes)?.node;
  const stateOf = (host: string, own: Snapshot): Broker => {
    if (isRunning(own)) return whileRunning(own, all);
    if (own.live?.pausedWith) return whilePaused(own, own.live.pausedWith, all);
    if (founder && classify(own, founderView(founder), []).standing === 'forgotten')
      return { state: 'forgotten' };
    if (isActive(own) && !own.live) return { state: 'silent' };
    if (!isBooting(own) && isUnjoined(own, all, hosts.length)) return { state: 'unjoined' };
    return whileDown(own, all, outlooks.get(host));
  };
  return new Map(
    hosts.map((host): [string, Broker] => {
      const snapshot = nodes.get(host);
      if (snapshot === undefined) return [host, { state: 'unreachable' }];
      const broker = stateOf(host, snapshot);
      const rivals = all.flatMap((each) =>
        isRunning(each) && broker.missing?.includes(each.node) ? each.node : [],
      );
      return [host, { ...broker, snapshot, rivals }];
    }),
  );
}

function isBooting({ unit, live }: Snapshot): boolean {
  return unit === 'activating' || live?.booting === true;
}

/** For a broker that does not run. With Khepri, the disk does not always show the members, so the other brokers decide. */
function isUnjoined(own: Snapshot, all: readonly Snapshot[], brokers: number): boolean {
  const { node, live, disk } = own;
  if (!isAlone(own)) return false;
  if (disk.neverBooted || !(live || disk.present)) return true;
  const clustered = all.filter((each) => !isAlone(each));
  if (clustered.some((each) => knownMembers(each).includes(node)))
    return !disk.khepri && disk.members.length > 0;
  // A broker with queues has served clients on its own, and the others are to join it.
  return clustered.length > 0 || (brokers > 1 && all.length === brokers && disk.stored === 0);
}

function lacksMajority(members: readonly string[], missing: readonly string[]): boolean {
  return missing.length * 2 >= members.length;
}

/** Whether the other members serve clients without these. With Mnesia, one of two brokers continues alone. */
function servesWithout(own: Snapshot, missing: readonly string[]): boolean {
  const members = knownMembers(own);
  return members.length > 2 || own.disk.khepri
    ? !lacksMajority(members, missing)
    : missing.length < members.length;
}

/** The members that a running broker is connected to, itself included. A broker that was frozen still lists those that have dropped it. */
function linksOf(own: Snapshot, running: readonly Snapshot[]): readonly string[] {
  const drops = (name: string) =>
    running.some(({ node, live }) => node === name && live?.up?.includes(own.node) === false);
  return (own.live?.up ?? knownMembers(own)).filter((name) => !drops(name));
}

function whileRunning(own: Snapshot, all: readonly Snapshot[]): Broker {
  const members = knownMembers(own);
  const running = all.filter(isRunning);
  if (members.length === 1 && running.some((each) => knownMembers(each).length > 1))
    return { state: 'standalone' };
  const links = linksOf(own, running);
  const missing = members.filter((name) => !links.includes(name));
  const split = splitOf(running.flatMap(({ live }) => live ?? []));
  const isApart = split
    ? split.stale.includes(own.node)
    : running.some(
        (other) =>
          missing.includes(other.node) &&
          knownMembers(other).includes(own.node) &&
          linksOf(other, running).length >= links.length,
      );
  if (isApart) return { state: own.disk.khepri ? 'disconnected' : 'stale', missing };
  if (!split && missing.length > 0 && !servesWithout(own, missing)) return { state: 'minority', missing };
  if (own.live?.alarms?.length) return { state: 'alarmed' };
  if (own.live?.isDraining) return { state: own.isDrained ? 'drained' : 'maintenance' };
  return { state: 'serving' };
}

/** @param connected the nodes that its Erlang VM is connected to */
function whilePaused(own: Snapshot, connected: readonly string[], all: readonly Snapshot[]): Broker {
  const members = knownMembers(own);
  const absent = members.filter((name) => name !== own.node && !connected.includes(name));
  if (absent.length === 0) return { state: 'booting' };
  const canStart = (name: string) =>
    all.some((each) => each.node === name && (isBooting(each) || (!each.live && !isActive(each))));
  const missing = absent.filter((name) => !canStart(name));
  const resumes =
    absent.some(canStart) &&
    !lacksMajority(members, missing) &&
    !all.some((each) => isRunning(each) && missing.includes(each.node));
  return resumes ? { state: 'minority', missing: absent } : { state: 'paused', missing };
}

function whileDown(own: Snapshot, all: readonly Snapshot[], outlook: Outlook | undefined): Broker {
  const members = knownMembers(own);
  const notRunning = members.filter(
    (name) => !all.some((each) => isRunning(each) && each.live?.up?.includes(name)),
  );
  const isSpare = servesWithout(own, notRunning);
  if (isSpare && outlook?.isFull) return { state: 'full' };
  if (isBooting(own)) return { state: 'booting' };
  const mayStartAlone = outlook?.hasStoppedLast || outlook?.isForced;
  if (outlook?.pausesMinority && !mayStartAlone && !own.disk.khepri && members.length > 2) {
    const isSeenUp = (name: string) => !notRunning.includes(name);
    const missing = members.filter(
      (name) =>
        outlook.unconnectable.includes(name) || !(isSeenUp(name) || all.some(({ node }) => node === name)),
    );
    const waits = outlook.lastSeen.some((name) => missing.includes(name));
    if (!waits && lacksMajority(members, missing)) return { state: 'isolated', missing };
  }
  return { state: isSpare && outlook?.isKeptStopped ? 'offline' : 'stopped' };
}
