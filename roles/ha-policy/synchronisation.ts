import { isDeepStrictEqual } from 'node:util';
import { type Fact, formatSize } from '../../lib/index.ts';
import { brokerReader } from '../domain/rabbitmq/erlang/reader.ts';
import type { Policy } from '../domain/rabbitmq/node/snapshot.ts';

/** What a broker copies to new mirrors. */
export interface Synchronisation {
  readonly queues: number;
  readonly messages: number;
  readonly bytes: number;
}

/** Whether setting the policy makes the broker copy existing messages at once. */
export function startsToSynchronise(policy: Policy, policies: readonly Policy[]): boolean {
  if (policy.definition['ha-sync-mode'] !== 'automatic') return false;
  const current = policies.find(({ vhost, name }) => vhost === policy.vhost && name === policy.name);
  return !isDeepStrictEqual(current, policy);
}

/** The queues that match the policy and have fewer mirrors than it wants; undefined if the broker can't list them. */
export function synchronisation(policy: Policy): Fact<Synchronisation | undefined> {
  const { vhost, pattern, definition } = policy;
  const copies = definition['ha-mode'] === 'exactly' ? definition['ha-params'] : null;
  return read(vhost, pattern, copies);
}

const read = brokerReader<[vhost: string, pattern: string, copies: unknown], Synchronisation>(
  'replication:to_copy',
  { name: 'messages to copy to new mirrors' },
);

/** The warning about it; undefined if there is nothing to copy. */
export function synchronisationWarning(
  policy: Policy,
  found: Synchronisation | undefined,
): string | undefined {
  if (found === undefined || !(found.messages > 0)) return undefined;
  const { queues, messages, bytes } = found;
  const size = `${queues} ${queues === 1 ? 'queue' : 'queues'} with ${messages} messages (${formatSize(bytes, 1000)})`;
  return `the policy ${policy.name} on ${policy.vhost} makes the brokers copy ${size} to new mirrors at once, and a queue does not answer while it is copied; to decide when each queue is copied, set ha_policy_sync_mode: manual`;
}
