import { defineFact, defineTask, type Fact } from '../../lib/index.ts';
import { defaultTypeResources, queueType } from '../domain/rabbitmq/entities/entities.ts';
import { type Held, keptFor } from '../domain/rabbitmq/erlang/default-queue-type.ts';
import { brokerReader } from '../domain/rabbitmq/erlang/reader.ts';
import { writer } from '../domain/rabbitmq/erlang/writer.ts';

export interface DefaultQueueTypeWant {
  readonly vhost: string;
  readonly type: 'quorum' | 'classic' | 'stream';
}

/** The default queue type of a virtual host, and the queues that prevent a change. */
export interface DefaultTypeState {
  readonly running: boolean;
  readonly exists: boolean;
  /** In the broker's notation; null if it is not set. */
  readonly set: string | null;
  /** The queues that prevent a change; null if they could not be listed. */
  readonly held: Held | null;
}

const read = brokerReader<[vhost: string, type: string], DefaultTypeState>('queue_types:state', {
  name: 'default queue type',
});

/** The type of queues that are declared without one. The task does not change it while that would break clients. */
export const defaultQueueType = defineTask<DefaultQueueTypeWant, DefaultTypeState | undefined>({
  name: 'rabbit-default-queue-type',
  title: ({ vhost, type }) => `default queue type ${type} on ${vhost}`,
  resources: ({ vhost, type }) => defaultTypeResources(vhost, type),
  fact: ({ vhost, type }) => read.certain(vhost, type),
  diff(state, { vhost, type }) {
    if (state?.running !== true) throw new Error('the broker is not running');
    if (!state.exists) throw new Error(`there is no virtual host ${vhost}`);
    // It may be set as the name of its Erlang module.
    const current = state.set === null ? undefined : queueType(state.set);
    if (current === type) return [];
    if (state.held === null) {
      throw new Error(
        `can't list the queues of the virtual host ${vhost}, and some may depend on its default queue type`,
      );
    }
    if (state.held.total > 0) return [];
    return [{ what: 'default queue type', from: current ?? 'not set', to: type }];
  },
  apply: ({ vhost, type }) => writer.setDefaultQueueType(vhost, type),
});

/** Why the task did not change the type; undefined if nothing prevented it. Uses the same script as the task's probe. */
export function askKept(want: DefaultQueueTypeWant): Fact<string | undefined> {
  const fact = read(want.vhost, want.type);
  return defineFact({
    ...fact,
    name: 'what prevents a change of the default queue type',
    parse(reply) {
      const held = fact.parse(reply)?.held;
      return held && held.total > 0 ? keptFor(held, want.type) : undefined;
    },
  });
}
