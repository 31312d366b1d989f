import { defineTask, lines } from '../../../../lib/index.ts';
import { brokerWriter } from '../erlang/call.ts';
import { queueTitle } from '../health/health.ts';
import { underLock } from '../node/commands.ts';
import { idOf, routesOf } from './routes.ts';
import { type DeadLetters, readDeadLetters } from './topology.ts';

const moveLeaders = brokerWriter<[ReturnType<typeof movesOf>]>('handover:move_all');

interface Move {
  readonly vhost: string;
  readonly name: string;
  /** The indexes of the routes that end in this queue. */
  readonly routes: number[];
}

/** The sources of each route, and the queues that get dead letters and are led by this node. */
export function movesOf(found: DeadLetters) {
  const routes = routesOf(found);
  const led = new Map(
    found.led.map((queue): [string, Move] => [idOf(queue.vhost, queue.name), { ...queue, routes: [] }]),
  );
  for (const [index, { vhost, sources, targets }] of routes.entries())
    for (const target of targets)
      if (sources.some(({ name }) => name !== target)) led.get(idOf(vhost, target))?.routes.push(index);
  return {
    routes: routes.map(({ sources }) => sources.map(({ name }) => name)),
    moves: [...led.values()].filter((move) => move.routes.length > 0),
  };
}

/**
 * A broker that leads no quorum queue that gets unconfirmed dead letters. They are sent to the leader that the cluster's tables name,
 * and maintenance mode just stops that leader: all are dropped until the tables name the next one.
 */
const handedOver = defineTask<Record<never, never>, DeadLetters | undefined>({
  name: 'rabbit-dead-letters-handed-over',
  title: () => 'other brokers lead the queues that get dead letters',
  // A broker that gives no answer may lead such queues. One that is stopped leads none.
  fact: () => readDeadLetters.certain(),
  diff: (found) =>
    (found ? movesOf(found).moves : []).map((queue) => ({
      what: `leader of ${queueTitle(queue)}`,
      from: 'this broker',
      to: 'another',
    })),
  apply: (_want, _changes, found) => lines(underLock, found && moveLeaders(movesOf(found))),
});

/** To run directly before a broker enters maintenance mode. */
export function deadLettersHandedOver(on?: string) {
  return handedOver({}, { timeLimit: 3600, ...(on !== undefined && { on }) });
}
