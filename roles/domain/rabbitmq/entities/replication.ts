import { defineHandoff } from '../../../../lib/index.ts';
import { brokerReader } from '../erlang/reader.ts';

/** What the role ha-policy manages. */
export interface Replication {
  /** The `ha_policy_vhost` of its first use. Only the policies of that one are copied to other virtual hosts. */
  readonly main: string;
  /** The virtual hosts that have such a copy. */
  readonly others: readonly string[];
  /** The names of its resources. */
  readonly managed: readonly string[];
}

export const replication = defineHandoff<Replication | undefined>({
  name: 'replication',
  from: 'the role ha-policy',
  scope: 'play',
});

/** The names of virtual hosts. */
interface Occupied {
  /** Those with queues. */
  readonly used: readonly string[];
  /** Those with durable classic queues that no policy mirrors. */
  readonly unreplicated: readonly string[];
}

/** Undefined when the broker does not answer. */
export const askOccupied = brokerReader<[], Occupied>('replication:occupied', {
  name: 'virtual hosts with queues',
})();
