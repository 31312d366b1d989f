import { defineTask, lines, type TaskType } from '../../lib/index.ts';
import type { Held } from '../domain/rabbitmq/erlang/default-queue-type.ts';
import { brokerReader } from '../domain/rabbitmq/erlang/reader.ts';
import { writer } from '../domain/rabbitmq/erlang/writer.ts';
import { resource } from '../domain/resources.ts';

export interface PinnedTypesWant {
  /** The type that `default_queue_type` in rabbitmq.conf gets. */
  readonly type: 'classic' | 'quorum' | 'stream';
}

/** The queues of virtual hosts without a type of their own that depend on the current default; undefined if no broker runs. */
type Depending = readonly Held[] | undefined;

const askDepending = brokerReader<[type: string], readonly Held[]>('queue_types:depending', {
  name: 'queues that depend on the default queue type of the broker',
});

/**
 * `default_queue_type` in rabbitmq.conf also applies to existing virtual hosts that have no type of their own. If one of them has
 * queues, clients could not declare these again (error 406). So it gets its current type as its own, before the setting changes.
 */
export const pinnedTypesType: TaskType<PinnedTypesWant, Depending> = {
  name: 'rabbit-pinned-queue-types',
  title: () => 'virtual hosts with queues keep their default queue type',
  resources: () => [resource('default queue type of virtual hosts with queues', 'pinned')],
  fact: ({ type }) => askDepending(type),
  diff: (depending) =>
    (depending ?? [])
      .filter(({ total }) => total > 0)
      .map(({ vhost, now }) => ({ what: `default queue type of ${vhost}`, from: 'not set', to: now })),
  apply: (_want, changes, depending) =>
    lines(
      ...(depending ?? [])
        .filter(({ vhost }) => changes.some(({ what }) => what === `default queue type of ${vhost}`))
        .map(({ vhost, now }) => writer.setDefaultQueueType(vhost, now)),
    ),
};

export const pinnedTypes = defineTask(pinnedTypesType);
