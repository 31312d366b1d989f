import type { Task } from '../../../../lib/index.ts';
import { few } from '../../few.ts';
import { brokerReader } from '../../rabbitmq/erlang/reader.ts';
import { plugins } from '../../rabbitmq/node/plugins.ts';

/** Enables the shovel. Every node of a cluster needs it before messages are moved out of that cluster. */
export const shovelReady = (): Task => plugins({ names: ['rabbitmq_shovel'] });

/** What a shovel did for a queue of the destination. A queue can have several. */
export interface Moved {
  readonly vhost: string;
  readonly name: string;
  /** How many messages the source had. */
  readonly taken: number;
  /** By how many the ready messages of the destination grew. */
  readonly arrived: number;
  /** Whether the destination had consumers, so that `arrived` says nothing. */
  readonly consumed: boolean;
}

/** What the jobs with one id have done on a node, since its start. */
interface Results {
  readonly moved: readonly Moved[];
  /** By virtual host: how long it was closed, how many queues were replaced, and its durable classic queues afterwards. */
  readonly pauses: Readonly<Record<string, { ms: number; queues: number; classic: readonly string[] }>>;
  /** What had to be done differently to open a virtual host, as sentences. */
  readonly notes: readonly string[];
}

export const askResults = brokerReader<[id: string], Results>('job:results', {
  name: 'the results of the migration',
  fresh: true,
});

/** The sums of a move. */
export interface Tally {
  readonly queues: number;
  readonly messages: number;
  /** How many more arrived than were taken. Dead letters that came meanwhile count too. */
  readonly duplicates: number;
  /** A warning about queues that have fewer messages than they confirmed. */
  readonly shortfall: string | undefined;
}

/** Compares what was taken with what has arrived. */
export function tally(moved: readonly Moved[]): Tally {
  const surplus = new Map<string, number>();
  for (const { vhost, name, taken, arrived, consumed } of moved) {
    const queue = `${name} on ${vhost}`;
    surplus.set(queue, (surplus.get(queue) ?? 0) + (consumed ? 0 : arrived - taken));
  }
  const short = [...surplus].flatMap(([queue, more]) => (more < 0 ? `${queue} (${-more})` : []));
  return {
    queues: surplus.size,
    messages: moved.reduce((sum, { taken }) => sum + taken, 0),
    duplicates: [...surplus.values()].reduce((sum, more) => sum + Math.max(0, more), 0),
    shortfall:
      short.length === 0
        ? undefined
        : `these queues have fewer messages than were moved, because some have expired, exceeded a length limit or were fetched meanwhile: ${few(short)}`,
  };
}
