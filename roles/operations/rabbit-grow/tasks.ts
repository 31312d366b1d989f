import { defineTask, lines, sh } from '../../../lib/index.ts';
import { askGrowth, type Growth, leadsTooLittle } from '../../domain/rabbitmq/facts/growth.ts';
import { underLock } from '../../domain/rabbitmq/scripts/commands.ts';
import { writer } from '../../domain/rabbitmq/writer/writer.ts';

interface Want {
  /** Such as `rabbit@hadoop004`. */
  readonly node: string;
  /** Check mode: titles of queues that would have a member on the node by now. */
  readonly coming?: readonly string[];
}

/** Rebalances the queue leaders if this node leads nothing and another node leads too many. */
export const rebalanced = defineTask<Want, Growth>({
  name: 'leaders-rebalanced',
  title: ({ node }) => `${node} leads its share of the queues`,
  claims: ({ node }) => ({ [`leaders on ${node}`]: 'its share' }),
  fact: ({ node }) => askGrowth(node),
  diff: (growth, { coming }) =>
    leadsTooLittle(growth, coming) ? [{ what: 'leaders', from: 'none', to: 'rebalanced' }] : [],
  apply: () =>
    lines(
      underLock,
      sh`${writer.rebalance()} >/dev/null`,
      // A new leader records its role only after the election.
      sh`sleep 2`,
    ),
});
