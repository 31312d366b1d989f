import { evaluateClients } from './clients.ts';
import { evaluateCluster } from './cluster.ts';
import type { ClusterState, ObservedQueue } from './cluster-state.ts';
import { decide, isDelayQueue } from './conversion.ts';
import {
  blocker,
  type Evaluated,
  type Evaluation,
  idOf,
  named,
  type Pause,
  type PlannedQueue,
  type Remark,
  sum,
  type Target,
  type Verdict,
} from './model.ts';
import { type Policies, rewritePolicies } from './policies.ts';
import { queueRemarks } from './queues.ts';
import { evaluateExchanges, evaluatePolicies } from './routing.ts';
import { settingOf } from './settings.ts';
import { outlookOf } from './vhosts.ts';

/** Decides what a migration does with each queue, policy and virtual host, and what each queue and client will notice. */
export function evaluate(clusterState: ClusterState, target: Target): Evaluation {
  const moves = (vhost: string) => target.vhosts?.includes(vhost) ?? true;
  const policies = rewritePolicies(clusterState, target, 'policy');
  const operatorPolicies = rewritePolicies(clusterState, target, 'operator');
  const after: Policies = {
    version: target.version,
    policies: [...policies.final, ...(target.policies ?? [])],
    operatorPolicies: operatorPolicies.final,
    observed: [...clusterState.policies, ...clusterState.operatorPolicies],
  };
  const classic = keptClassic(clusterState, target);
  const queues = decide(clusterState, target, (queue) => moves(queue.vhost) && !classic.hasQueue(queue))
    .filter(({ queue }) => moves(queue.vhost))
    .sort(({ queue: a }, { queue: b }) => a.vhost.localeCompare(b.vhost) || a.name.localeCompare(b.name));
  const outlooks = clusterState.vhosts
    .filter(({ name }) => moves(name))
    .map((vhost) => {
      const own = queues.filter(({ queue }) => queue.vhost === vhost.name);
      return outlookOf(vhost, own, clusterState, target, classic.hasVhost(vhost.name));
    });
  const pauses = pausesOf(queues, target);
  const pauseOf = (name: string) => pauses.find(({ vhost = name }) => vhost === name)?.seconds ?? 0;
  const subjects: readonly Evaluated[] = [
    ...evaluateCluster(clusterState, queues, target, after),
    ...outlooks.flatMap(({ vhost: name, remarks }) =>
      remarks.length > 0 ? ({ kind: 'vhost', name, remarks } as const) : [],
    ),
    ...evaluatePolicies(clusterState, queues, target),
    ...evaluateExchanges(clusterState, queues, target),
    ...queues.map((planned) => {
      const { queue, obstacles } = planned;
      const { vhost, name } = queue;
      const remarks = [
        ...obstacles,
        ...queueRemarks(planned, clusterState, target, after),
        ...(isDelayQueue(queue) && queue.durable
          ? (outlooks.find((each) => each.vhost === vhost)?.ofDelayQueues ?? [])
          : expiryRemarks(queue, clusterState, pauseOf(vhost))),
      ];
      return { kind: 'queue', vhost, name, remarks } as const;
    }),
    ...evaluateClients(
      { ...clusterState, clients: clusterState.clients.filter(({ vhost }) => moves(vhost)) },
      queues,
      target,
    ),
  ];
  const blocked = subjects.filter(({ remarks }) => remarks.some(({ blocks }) => blocks));
  const accepted = new Set(target.accept.flatMap((name) => named(blocked, name)));
  return {
    verdicts: subjects.map((subject) => verdictOf(subject, accepted.has(subject))),
    queues,
    policies,
    operatorPolicies,
    defaultTypes: outlooks.map(({ vhost, type }) => ({ vhost, type })),
    pauses,
    unusedAccept: target.accept.filter((name) => named(blocked, name).length === 0),
    unusedClassic: classic.unused,
  };
}

/** What the names of `--classic` mean. */
function keptClassic(clusterState: ClusterState, { classic: names }: Target) {
  const all = clusterState.queues.map((queue) => ({
    kind: 'queue' as const,
    vhost: queue.vhost,
    name: queue.name,
    queue,
  }));
  const queues = new Set(names.flatMap((name) => named(all, name)).map(({ queue }) => queue));
  const idOfVhost = (name: string) => idOf({ kind: 'vhost', name });
  const hasVhost = (name: string) => names.includes(idOfVhost(name));
  const vhosts = clusterState.vhosts.map(({ name }) => idOfVhost(name));
  return {
    hasVhost,
    hasQueue: (queue: ObservedQueue) => queues.has(queue) || hasVhost(queue.vhost),
    unused: names.filter((name) => !vhosts.includes(name) && named(all, name).length === 0),
  };
}

/** Nothing uses a queue during the pause, so one with an expiry may be deleted with its messages. */
function expiryRemarks(queue: ObservedQueue, clusterState: ClusterState, seconds: number): readonly Remark[] {
  const expires = settingOf(queue, 'expires', clusterState);
  // Busy hosts can take six times the estimate.
  if (typeof expires !== 'number' || expires > seconds * 6000 || queue.exclusive || queue.autoDelete)
    return [];
  const reason = `it expires after ${expires / 1000} s without use, which may happen during the pause, with its messages`;
  return [blocker('expires', reason, 'raise its expiry, or let consumers reduce the backlog')];
}

function verdictOf(subject: Evaluated, accepted: boolean): Verdict {
  const verdict = (outcome: Verdict['outcome']) => ({ ...subject, id: idOf(subject), accepted, outcome });
  if (!accepted && subject.remarks.some(({ blocks }) => blocks)) return verdict('blocks');
  if (subject.remarks.some(({ rule }) => rule === 'classic')) return verdict('stays classic');
  return verdict(subject.remarks.length > 0 ? 'moves with a difference' : 'moves as it is');
}

/** Seconds, as on the idle lab of docs/measurements.md. */
const COST = { switch: 1, queue: 0.03, filledQueue: 0.04, message: 1 / 5000, byte: 1 / 20e6 };

/** Estimates the pause: one for all clients, or in place one for each virtual host, whose messages move twice. */
function pausesOf(queues: readonly PlannedQueue[], { way, shortestPause }: Target): readonly Pause[] {
  if (way === 'blue-green') {
    const { seconds, ...backlog } = moveOf(
      queues.filter(({ queue }) => !queue.exclusive && queue.type !== 'stream'),
    );
    return [{ ...backlog, seconds: Math.ceil(COST.switch + (shortestPause ? 0 : seconds)) }];
  }
  const converted = queues.filter(({ converts }) => converts);
  return [...new Set(converted.map(({ queue }) => queue.vhost))].map((vhost) => {
    const own = converted.filter(({ queue }) => queue.vhost === vhost);
    const { seconds, ...backlog } = moveOf(own);
    return { vhost, ...backlog, seconds: Math.ceil(COST.switch + own.length * COST.queue + 2 * seconds) };
  });
}

function moveOf(queues: readonly PlannedQueue[]): Pause {
  const messages = sum(queues, ({ queue }) => queue.messages);
  const bytes = sum(queues, ({ queue }) => queue.bytes);
  const filled = queues.filter(({ queue }) => queue.messages > 0).length;
  return {
    messages,
    bytes,
    seconds: filled * COST.filledQueue + messages * COST.message + bytes * COST.byte,
  };
}
