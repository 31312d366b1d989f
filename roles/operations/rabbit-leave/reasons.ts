import { few } from '../../domain/few.ts';
import { type Health, type QueueHealth, queueTitle } from '../../domain/rabbitmq/health/health.ts';
import { clusterProblems, lossOf, pausedBy, type Reasons } from '../../domain/rabbitmq/health/safety.ts';
import type { LeavingNode } from './leaver.ts';

/**
 * Why the node can't leave safely; empty if it can, or if it has left already.
 * @param views facts of the remaining nodes
 * @param lose titles of queues that may be lost with it
 */
export function reasonsAgainst(
  views: readonly Health[],
  leavingNode: LeavingNode,
  lose: readonly string[] = [],
): Reasons {
  const disagreements = disagreement(views);
  const [view] = views;
  if (view === undefined || disagreements.length > 0) return disagreements;
  const { node, member, up, snapshot, host } = leavingNode;
  if (node === undefined || !member) return [];
  const kept = (view.queues ?? []).filter((queue) => !lose.includes(queueTitle(queue)));
  const considered: Health = { ...view, queues: view.queues === null ? null : kept };
  // If several nodes are lost, one has to leave first, so lost nodes are no reason here. The majority is checked
  // separately.
  const gone = up ? [] : view.members.filter((name) => !view.up.includes(name));
  const discs = view.members.filter((name) => name !== node && !view.ram.includes(name));
  const others = view.draining.filter((name) => name !== node);
  return [
    ...clusterProblems(views, [node, ...gone]),
    ...(up && snapshot === undefined
      ? [
          `${node} runs in the cluster, but ${host} can't be reached: a running node has to leave through its own host`,
        ]
      : []),
    ...(up && snapshot !== undefined && snapshot.live === undefined
      ? [
          `${node} runs in the cluster, but does not answer on ${host}: check that its Erlang cookie is the same as on the other nodes`,
        ]
      : []),
    ...others.map((name) => `${name} is in maintenance mode, which has to end first`),
    ...lossOf(considered, [node]),
    ...(discs.length === 0 ? [`${node} is the last disc node`] : []),
    ...pausedBy(considered, [node]).map((queue) => onlyCopy(queue, node)),
  ];
}

/** Non-durable queues do not prevent the removal, because clients declare them again. But their messages are lost. */
export function transientQueueWarnings(
  view: Health | undefined,
  { node, up }: Pick<LeavingNode, 'node' | 'up'>,
): readonly string[] {
  const lost = (view?.queues ?? []).filter(
    ({ durable, exclusive, members }) =>
      !durable && !exclusive && members.length === 1 && members[0] === node,
  );
  return up && lost.length > 0
    ? [
        `non-durable queues that are only on ${node} are deleted with their messages: ${few(lost.map(queueTitle))}`,
      ]
    : [];
}

/** Nodes with different lists of members: they are separate clusters, or will be soon. */
function disagreement(views: readonly Health[]): Reasons {
  const [first, ...rest] = views;
  if (first === undefined) return ['none of the remaining brokers answers'];
  const listed = ({ members }: Health) => [...members].sort().join(', ');
  return rest
    .filter((view) => listed(view) !== listed(first))
    .map(
      (view) =>
        `the nodes have different members: ${first.node} has ${listed(first)}, and ${view.node} has ${listed(view)}`,
    );
}

function onlyCopy(queue: QueueHealth, node: string): string {
  const title = queueTitle(queue);
  return `the only copy of ${queue.type} queue ${title} is on ${node}: mirror, move or delete it, or allow its loss: -e '${JSON.stringify({ lose: [title] })}'`;
}
