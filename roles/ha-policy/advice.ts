import type { Report } from '../../lib/index.ts';
import type { Policy } from '../domain/rabbitmq/node/snapshot.ts';
import { exactly } from '../domain/rabbitmq/queues/members.ts';
import type { Compiled } from './definition.ts';
import type { UnreplicatedQueue, UnreplicatedQueues } from './queues.ts';

/** The maximum number of queues in the report. */
const MAX_LINES = 20;

/** A report on queues that the policy does not replicate, each with the reason and the fix; undefined if there are none. */
export function advise(
  { total, queues }: Pick<UnreplicatedQueues, 'total' | 'queues'>,
  wanted: Compiled,
  policies: readonly Policy[],
): Report | undefined {
  const { vhost, name } = wanted.policy;
  const found = queues.flatMap((queue) => {
    const reason = reasonFor(queue, wanted, policies);
    return reason === undefined ? [] : [{ name: queue.name, ...reason }];
  });
  if (found.length === 0) return undefined;
  const lines = found
    .slice(0, MAX_LINES)
    .map(({ name: queue, why: reason, next }) => `${queue}: ${reason}; ${next}`);
  const rest = found.length - lines.length + (total - queues.length);
  return {
    title: `queues on ${vhost} that the policy ${name} does not replicate`,
    text: [...lines, ...(rest > 0 ? [`and ${rest} more`] : [])].join('\n'),
    data: { vhost, policy: name, total: found.length + (total - queues.length), queues: found },
  };
}

interface Reason {
  readonly why: string;
  readonly next: string;
}

function reasonFor(
  queue: UnreplicatedQueue,
  { kind, policy, members = 0 }: Compiled,
  policies: readonly Policy[],
): Reason | undefined {
  if (queue.exclusive) {
    return { why: 'exclusive, so it is deleted with its connection', next: 'declare it without exclusive' };
  }
  if (kind === 'quorum' && queue.type === 'rabbit_classic_queue') return classic(queue);
  const other = policies.find(({ vhost, name }) => vhost === policy.vhost && name === queue.policy);
  if (other !== undefined && other.name !== policy.name && other.priority >= policy.priority) {
    return {
      why: `the policy ${other.name} of priority ${other.priority} applies to it instead`,
      next: 'increase ha_policy_priority, or change one of the patterns',
    };
  }
  if (kind === 'quorum' && queue.type === 'rabbit_quorum_queue' && queue.members < members) {
    return {
      why: `${queue.members} of ${members} members`,
      next: `for each node that needs a member, run on a broker: rabbitmq-queues grow rabbit@NODE all --vhost-pattern '${exactly([policy.vhost])}' --queue-pattern '${exactly([queue.name])}'`,
    };
  }
  return undefined;
}

function classic({ durable, autoDelete }: UnreplicatedQueue): Reason {
  if (!durable) return { why: 'a classic queue, not durable', next: 'declare it durable' };
  if (autoDelete) {
    return {
      why: 'a classic queue, auto-delete',
      next: 'declare it without auto-delete, with x-expires instead',
    };
  }
  return {
    why: 'a classic queue, which cannot become a quorum queue',
    next: 'move its messages, delete it and declare it with x-queue-type: quorum',
  };
}
