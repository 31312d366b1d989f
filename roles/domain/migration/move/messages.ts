import { defineFact, type Fact, type Secret, type Task, type TaskOptions } from '../../../../lib/index.ts';
import { few } from '../../few.ts';
import { erlangData, erlangProbe, parseAnswer } from '../../rabbitmq/erlang/ask-erlang.ts';
import type { Named } from '../../rabbitmq/erlang/entities-expression.ts';
import { plugins } from '../../rabbitmq/tasks/plugins.ts';
import { brokerJob } from './job.ts';
import { SHOVEL_PROGRAM } from './shovel-program.ts';

/** Another cluster. */
export interface Destination {
  /** `HOST:PORT` of its nodes, never of a proxy. */
  readonly addresses: readonly string[];
  /** It needs all permissions in the virtual hosts, and the tag `impersonator` for messages with a `user_id`. */
  readonly user: string;
  readonly password: Secret;
  /** For TLS: the options of RabbitMQ's URIs, such as `cacertfile`. */
  readonly tls?: Readonly<Record<string, string>>;
}

export interface MoveWant {
  /** Names the move for {@link askMoved}. Use the same one when a run continues. */
  readonly id: string;
  /** The destination must have queues of the same names. Not streams. Missing and empty ones cost nothing. */
  readonly queues: readonly Named[];
  readonly to: Destination;
  /** What the user can do if it fails. */
  readonly next: string;
  readonly title?: string;
}

/** Dead letters can reach a queue that was emptied before. */
const PASSES = 20;

const PROGRAM = `${SHOVEL_PROGRAM},
Run = fun(#{<<"id">> := Id, <<"bases">> := Pairs, <<"queues">> := Queues}) ->
  Items = [{V, Name, V, Name, []} || [V, Name] <- Queues],
  Pass = fun
    Again(0) -> Fail(["messages keep arriving in", [[" ", Called(V, Name), ";"] || [V, Name] <- Queues, Count(V, Name) > 0], " a client or a shovel still publishes to this cluster"]);
    Again(Left) -> Move(Id, lists:map(fun erlang:list_to_tuple/1, Pairs), Items) =:= 0 orelse Again(Left - 1)
  end,
  Pass(${PASSES})
end`;

/** Enables the shovel. Every node of a cluster needs it before messages are moved out of that cluster. */
export function shovelReady(options?: TaskOptions): Task {
  return plugins({ names: ['rabbitmq_shovel'] }, options);
}

/**
 * Moves all messages of the queues to another cluster, in their order, until all of them are empty. These tasks run on one node of
 * the source, which must have no clients. If they fail, each message is in the source, in the destination, or in both.
 */
export function moveMessages(want: MoveWant, options?: TaskOptions): readonly Task[] {
  const { id, queues, to, next, title = 'move the messages' } = want;
  const login = `${encodeURIComponent(to.user)}:${encodeURIComponent(to.password.reveal())}`;
  const bases = to.addresses.map((address) =>
    to.tls
      ? [`amqps://${login}@${address}`, `?${new URLSearchParams(to.tls)}`]
      : [`amqp://${login}@${address}`, ''],
  );
  const data = { id, bases, queues: queues.map(({ vhost, name }) => [vhost, name]) };
  return brokerJob({ title, program: PROGRAM, data, secrets: [to.password], next }, options);
}

/** Ends a move that a killed run has left at work on this node, and removes its shovels. For a run that goes back. */
export function stopMoves(next: string, options?: TaskOptions): readonly Task[] {
  const program = `${SHOVEL_PROGRAM},\nRun = fun(_) -> StopShovels() end`;
  return brokerJob({ title: 'stop moving messages', program, data: null, next, interrupts: true }, options);
}

/** Gives each queue with messages the exchange that moved messages name. An earlier release deleted it after the move. */
export function inletsAdded(next: string): readonly Task[] {
  const program = `${SHOVEL_PROGRAM},
Run = fun(_) ->
  [AddInlet(Local, V, Name) || Q <- rabbit_amqqueue:list(), amqqueue:get_exclusive_owner(Q) =:= none,
    amqqueue:get_type(Q) =/= rabbit_stream_queue, {resource, V, _, Name} <- [amqqueue:get_name(Q)],
    Count(V, Name) > 0],
  Disconnect()
end`;
  return brokerJob(
    { title: 'declare the exchanges of moved messages', program, data: null, next },
    { ignoreFailure: true },
  );
}

/** What a shovel did for a queue of the destination. A queue can have several. */
export interface Moved extends Named {
  /** How many messages the source had. */
  readonly taken: number;
  /** By how many the ready messages of the destination grew. */
  readonly arrived: number;
  /** Whether the destination had consumers, so that `arrived` says nothing. */
  readonly consumed: boolean;
}

/** The counts of a move, from the node that made it, since its last start. Undefined when the broker does not answer. */
export function askMoved(id: string): Fact<readonly Moved[] | undefined> {
  return defineFact({
    name: 'the moved messages',
    fresh: true,
    ...erlangProbe(`J = application:get_env(ts_play, {moved, ${erlangData(id)}}, []),`),
    parse: (reply) => parseAnswer<readonly Moved[]>(reply),
  });
}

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
