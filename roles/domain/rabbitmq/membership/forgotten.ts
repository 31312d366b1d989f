import { defineFact, defineTask, lines, type TaskType } from '../../../../lib/index.ts';
import { resource } from '../../resources.ts';
import { brokerWriter } from '../erlang/call.ts';
import { writer } from '../erlang/writer.ts';
import { askHealth, type Health } from '../health/health.ts';
import { underLock } from '../node/commands.ts';
import { retried } from '../node/retry.ts';

export interface NodeWant {
  /** As in `rabbit@hadoop003`. */
  readonly node: string;
}

const resizeCoordinator = brokerWriter<[]>('raft_repair:resize_coordinator');

/** The members of the cluster, as a running broker reports them. */
const members = defineFact<Health>({
  ...askHealth,
  parse(reply) {
    const health = askHealth.parse(reply);
    if (health === undefined) throw new Error('the broker did not report the members of its cluster');
    return health;
  },
});

/** Makes a running member forget a stopped node. */
export const forgottenType: TaskType<NodeWant, Health> = {
  name: 'rabbit-forgotten',
  title: ({ node }) => `${node} forgotten by the cluster`,
  resources: ({ node }) => [resource(`rabbitmq member ${node}`, 'absent')],
  fact: () => members,
  diff: ({ members }, { node }) =>
    members.includes(node) ? [{ what: 'membership', from: `one of ${members.length}`, to: 'none' }] : [],
  // The cluster may still consider a node as running that has just stopped.
  apply: ({ node }) =>
    lines(underLock, writer.removeMqttMember(node), retried(writer.forget(node)), resizeCoordinator()),
};

/**
 * Makes a member forget a node. Run {@link withoutMembers} before it: queues can't be shrunk by the name of an unknown
 * node.
 */
export const forgotten = defineTask(forgottenType);
