import type { Ends, Named } from '../../domain/rabbitmq/entities/entities.ts';
import type { Entity } from '../../domain/rabbitmq/entities/entity.ts';
import { brokerReader } from '../../domain/rabbitmq/erlang/reader.ts';

/** More entities of one kind than this are not written as variables. */
export const MAX_ENTITIES = 100;

/** All entities of one kind: how many, and the first of them. */
export interface Counted<T> {
  readonly total: number;
  readonly first: readonly T[];
}

/** What stays in a cluster when its clients are gone. */
export interface Topology {
  readonly queues: Counted<Named>;
  readonly exchanges: Counted<Named>;
  readonly bindings: Counted<Ends>;
}

/** Lists durable queues and exchanges, and the bindings between them. */
export const askTopology = brokerReader<[most: number], Topology>('lasting:topology', {
  name: 'durable queues, exchanges and bindings',
})(MAX_ENTITIES);

/** The same for the fact that reads them with their properties. */
export function lookupsFor({ queues, exchanges, bindings }: Topology): Pick<Entity, 'lookups'> {
  return { lookups: { queues: queues.first, exchanges: exchanges.first, bindings: bindings.first } };
}
