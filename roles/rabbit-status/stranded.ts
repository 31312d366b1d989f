import { few } from '../domain/few.ts';
import { queueTitle } from '../domain/rabbitmq/health/health.ts';
import type { Problem } from './causes.ts';
import type { Stranded } from './details.ts';
import type { Seen } from './seen.ts';

/** The bound queues of nodes that are down. RabbitMQ rejects a message if one of its queues is unavailable. */
export function strandedProblems({ details, health }: Pick<Seen, 'details' | 'health'>): readonly Problem[] {
  const all = details?.stranded ?? [];
  const kinds = new Map(all.map((each) => [`${each.node} ${each.durable}`, each]));
  return [...kinds.values()].map((kind) => {
    const queues = all.filter(({ node, durable }) => node === kind.node && durable === kind.durable);
    const sources = queues.flatMap(({ vhost, exchanges }) =>
      exchanges.map((name) => queueTitle({ vhost, name })),
    );
    return {
      text: `publishers to ${few([...new Set(sources)].sort())} get a nack for each message that is routed to these queues of ${kind.node}: ${few(queues.map(queueTitle).sort())}`,
      next: remedy(kind),
      // A node that is only cut off may still have the consumers of these queues.
      follows: [...health].flatMap(([host, { node }]) =>
        node === kind.node ? (`link ${host}` as const) : [],
      ),
    };
  });
}

/** `rabbitmqctl delete_queue` needs the queue's node. */
function remedy({ node, durable }: Stranded): string {
  return durable
    ? `start that broker. Durable queues are never removed automatically, because their messages return with it. To unbind them, so that they miss all messages until you bind them again, run on another broker: rabbitmqctl eval '[{B, rabbit_binding:remove(B, <<"cli">>)} || Q <- rabbit_amqqueue:list(), amqqueue:is_classic(Q), amqqueue:is_durable(Q), amqqueue:qnode(Q) == list_to_atom("${node}"), B <- rabbit_binding:list_for_destination(amqqueue:get_name(Q)), element(4, element(2, B)) /= <<>>].'`
    : `if that broker is down and not just cut off, its transient queues are lost anyway. The watchdog removes only the exclusive ones automatically, because the others survive a partition. To delete them all, run on another broker: rabbitmqctl eval '[rabbit_amqqueue:internal_delete(Q, <<"cli">>) || Q <- rabbit_amqqueue:list(), not amqqueue:is_durable(Q), amqqueue:qnode(Q) == list_to_atom("${node}")].'`;
}
