import type { Fact } from '../../lib/index.ts';
import { brokerReader } from '../domain/rabbitmq/erlang/reader.ts';
import type { Policy } from '../domain/rabbitmq/node/snapshot.ts';
import type { Compiled } from './definition.ts';

/** A queue that matches the pattern but is not replicated as wanted, with the properties that can cause this. */
export interface UnreplicatedQueue {
  readonly name: string;
  /** As in `rabbit_classic_queue`. */
  readonly type: string;
  readonly durable: boolean;
  readonly exclusive: boolean;
  readonly autoDelete: boolean;
  /** The number of members of a quorum queue; 0 for other types. */
  readonly members: number;
  /** The policy that applies to it. */
  readonly policy: string | null;
}

export interface UnreplicatedQueues {
  readonly total: number;
  /** The first queues by name. */
  readonly queues: readonly UnreplicatedQueue[];
  /** Policies of the same priority with another pattern that matches some of the same queues, each with one of them. */
  readonly rivals: readonly { readonly name: string; readonly queue: string }[];
}

/** The maximum number of queues that are listed. The others are only counted. */
const MAX_LISTED = 200;

/**
 * The queues that match the pattern but are not replicated as wanted; undefined if the broker can't list them. The broker
 * filters the queues itself, so that thousands of correct queues are not transferred.
 */
export function unreplicatedQueues({
  kind,
  policy,
  members = 0,
}: Compiled): Fact<UnreplicatedQueues | undefined> {
  return read(policy, kind === 'quorum' ? members : null, MAX_LISTED);
}

const read = brokerReader<[policy: Policy, members: number | null, shown: number], UnreplicatedQueues>(
  'replication:unreplicated',
  { name: 'queues that the policy does not replicate' },
);
