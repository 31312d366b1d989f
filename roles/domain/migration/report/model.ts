import type { Policy } from '../../rabbitmq/node/snapshot.ts';
import { compareVersions } from '../../versions.ts';
import type { ClusterState, ObservedQueue, Table } from './cluster-state.ts';

/** Where the queues go, and what the operator has chosen. In place, the first five values are those of the cluster state. */
export interface Target extends Pick<ClusterState, 'version' | 'maxMessageSize' | 'permitted' | 'disks'> {
  /** Undefined if they are not known yet. */
  readonly plugins?: ClusterState['plugins'] | undefined;
  readonly way: 'blue-green' | 'in-place';
  /** Only these virtual hosts move. Default: all. */
  readonly vhosts?: readonly string[] | undefined;
  /** Policies that the inventory sets there. They replace rewritten ones of the same name. */
  readonly policies?: readonly Policy[] | undefined;
  /** Clients come back before the backlog has moved. */
  readonly shortestPause?: boolean | undefined;
  /** The addresses of the proxies. Clients from other addresses are not switched. */
  readonly proxies?: readonly string[] | undefined;
  /** What they offer besides AMQP, as in `mqtt`. */
  readonly services?: readonly string[] | undefined;
  /** The virtual hosts whose default queue type the inventory does not make `quorum`. */
  readonly keptDefaultTypes?: readonly string[] | undefined;
  /** Names of the queues that stay classic, or of whole virtual hosts, as in `vhost:shop`. */
  readonly classic: readonly string[];
  /** Names of the blockers that don't stop the run. */
  readonly accept: readonly string[];
}

/** One thing that is different afterwards. */
export interface Remark {
  /** What it is about, as in `global-qos`. */
  readonly rule: string;
  readonly blocks: boolean;
  readonly reason: string;
  readonly remedy: string;
  /** For an exchange or a matter of the cluster: the queues that it concerns, by their names in the report. */
  readonly queues?: readonly string[];
}

/** A definition, the connections of one client, or a matter of the whole cluster. */
export interface Subject {
  readonly kind: 'queue' | 'exchange' | 'policy' | 'vhost' | 'client' | 'cluster';
  readonly vhost?: string;
  readonly name: string;
}

export interface Evaluated extends Subject {
  readonly remarks: readonly Remark[];
}

export interface Verdict extends Subject {
  /** Its name for `accept` and `classic`. */
  readonly id: string;
  readonly outcome: 'moves as it is' | 'moves with a difference' | 'stays classic' | 'blocks';
  /** The operator has accepted its blockers, so that its outcome is not `blocks`. */
  readonly accepted: boolean;
  readonly remarks: readonly Remark[];
}

/** A queue as it will be. */
export interface PlannedQueue {
  readonly queue: ObservedQueue;
  /** It is classic, and becomes a quorum queue. */
  readonly converts: boolean;
  /** To declare it with, including `x-queue-type`. */
  readonly arguments: Table;
  /** The arguments that it loses. */
  readonly dropped: readonly string[];
}

/** Policies, or operator policies, for quorum queues. */
export interface Rewritten {
  /** New ones that apply only to quorum queues. They can be set while the old ones still mirror. */
  readonly twins: readonly Policy[];
  /** All that exist in the end: with the twins, without keys for mirrors, and without those of {@link Target.policies}. */
  readonly final: readonly Policy[];
}

/** How long the clients of a virtual host, or all clients, will wait. */
export interface Pause {
  readonly vhost?: string;
  readonly seconds: number;
  readonly messages: number;
  readonly bytes: number;
}

/** What a migration would do, and what it means for each queue and client. */
export interface Evaluation {
  readonly verdicts: readonly Verdict[];
  readonly queues: readonly PlannedQueue[];
  readonly policies: Rewritten;
  readonly operatorPolicies: Rewritten;
  /** `classic` where durable classic queues remain: with relaxed checks, it matches declarations of both types. */
  readonly defaultTypes: readonly { readonly vhost: string; readonly type: string }[];
  readonly pauses: readonly Pause[];
  /** Names in `accept` that no blocker has. */
  readonly unusedAccept: readonly string[];
  /** Names in `classic` that no queue has. */
  readonly unusedClassic: readonly string[];
}

export const difference = (rule: string, reason: string, remedy: string): Remark => ({
  rule,
  blocks: false,
  reason,
  remedy,
});

export const blocker = (rule: string, reason: string, remedy: string): Remark => ({
  rule,
  blocks: true,
  reason,
  remedy,
});

/** The end of many remedies. */
export const KEEP = 'keep the queue classic and unreplicated: --classic NAME';

export const since = ({ version }: Pick<Target, 'version'>, first: string): boolean =>
  compareVersions(version, first) >= 0;

/** Tells apart things of the same name in different virtual hosts. */
export const keyOf = (vhost: string, name: string): string => JSON.stringify([vhost, name]);

/** `orders` in the virtual host `/`, `shop/orders` in `shop`; clients as in `client:shop/billing`. */
export function idOf({ kind, vhost, name }: Subject): string {
  const path = vhost === undefined || vhost === '/' ? name : `${vhost}/${name}`;
  return kind === 'queue' ? path : `${kind}:${path}`;
}

export const idOfQueue = ({ vhost, name }: ObservedQueue): string => idOf({ kind: 'queue', vhost, name });

/** Whether the list has one of the same name in the same virtual host. */
export const hasNamesake = (list: readonly Policy[], { vhost, name }: Policy): boolean =>
  list.some((each) => each.vhost === vhost && each.name === name);

/** The subjects that a name of the operator means: by their id, or else by a name that only one of them has. */
export function named<T extends Subject>(subjects: readonly T[], name: string): readonly T[] {
  const exact = subjects.filter((each) => idOf(each) === name);
  if (exact.length > 0) return exact;
  const loose = subjects.filter((each) => each.name === name || `${each.vhost}/${each.name}` === name);
  return loose.length === 1 ? loose : [];
}

export function sum<T>(items: readonly T[], of: (item: T) => number): number {
  return items.reduce((total, item) => total + of(item), 0);
}

/** Whether the migration leads from RabbitMQ 3 to 4. */
export function isMoveTo4(clusterState: ClusterState, target: Target): boolean {
  return since(target, '4.0') && !since(clusterState, '4.0');
}
