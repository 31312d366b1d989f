import { defineFact } from '../../../lib/index.ts';
import { few } from '../../domain/few.ts';
import { erlangProbe, parseAnswer } from '../../domain/rabbitmq/erlang/ask-erlang.ts';
import { compareVersions } from '../../domain/rabbitmq/rules/versions.ts';

/** What a version of RabbitMQ begins to refuse. With `permit`, the key is the name of a deprecated feature. */
const REFUSED = {
  frame_max: {
    since: '4.1',
    what: 'clients with a frame_max below 8192',
    next: 'raise it in the client (amqplib: update to 0.10.7)',
    permit: false,
  },
  transient_nonexcl_queues: {
    since: '4.3',
    what: 'queues that are neither durable nor exclusive',
    next: 'declare them as one of both',
    permit: true,
  },
  queue_master_locator: {
    since: '4.3',
    what: 'queues with x-queue-master-locator',
    next: 'declare them with x-queue-leader-locator',
    permit: true,
  },
  queue_version: {
    since: '4.3',
    what: 'queues with x-queue-version 1',
    next: 'declare them without it',
    permit: false,
  },
} as const;

/** What one node has of it. */
export interface Usage {
  readonly version: string;
  /** Deprecated features that its configuration permits. */
  readonly permitted: readonly string[];
  /** Its own clients, and the queues of the cluster, by the keys of {@link REFUSED}. */
  readonly found: Readonly<Record<string, readonly string[]>>;
}

/** Reads only tables, so that a connection or queue that hangs can't block it. Undefined when the broker does not answer. */
export const askUsage = defineFact<Usage | undefined>({
  name: 'clients and queues that later versions refuse',
  fresh: true,
  ...erlangProbe(`
true = rabbit:is_running(),
G = fun proplists:get_value/2,
Client = fun(Info) ->
  Said = [[", ", V] || L <- [G(client_properties, Info)], is_list(L), K <- [<<"connection_name">>, <<"product">>, <<"version">>], {_, longstr, V} <- [lists:keyfind(K, 1, L)], is_binary(unicode:characters_to_binary(V))],
  iolist_to_binary([G(name, Info), " (user ", G(user, Info), Said, ")"])
end,
All = rabbit_amqqueue:list(),
Queues = fun(F) -> [iolist_to_binary([N, " on ", V]) || Q <- All, F(Q), {resource, V, _, N} <- [amqqueue:get_name(Q)]] end,
Arg = fun(K, Q) -> case lists:keyfind(K, 1, amqqueue:get_arguments(Q)) of {_, _, V} -> V; _ -> none end end,
J = #{
version => list_to_binary(rabbit_misc:version()),
permitted => [K || {K, true} <- maps:to_list(application:get_env(rabbit, permit_deprecated_features, #{}))],
found => #{
  frame_max => [Client(I) || {_, I} <- ets:tab2list(connection_created), {0, _, _} <- [G(protocol, I)], N <- [G(frame_max, I)], is_integer(N), N > 0, N < 8192],
  transient_nonexcl_queues => Queues(fun(Q) -> not amqqueue:is_durable(Q) andalso amqqueue:get_exclusive_owner(Q) =:= none end),
  queue_master_locator => Queues(fun(Q) -> Arg(<<"x-queue-master-locator">>, Q) =/= none end),
  queue_version => Queues(fun(Q) -> Arg(<<"x-queue-version">>, Q) =:= 1 end)
}},`),
  parse: (reply) => parseAnswer<Usage>(reply),
});

/** The clients and queues that work now, but not with the version `to`: one sentence for each reason. */
export function refusedBy(to: string, nodes: readonly Usage[]): readonly string[] {
  return Object.entries(REFUSED).flatMap(([key, { since, what, next, permit }]) => {
    if (compareVersions(to, since) < 0 || nodes.every(({ permitted }) => permitted.includes(key))) return [];
    const older = nodes.filter(({ version }) => compareVersions(version, since) < 0);
    const names = [...new Set(older.flatMap(({ found }) => found[key] ?? []))].sort();
    if (names.length === 0) return [];
    const setting = permit
      ? `, or add deprecated_features.permit.${key}: "true" to rabbit_config_settings and run site.ts`
      : '';
    return [
      `${to} refuses ${what}: ${few(names)}; ${next}${setting}. To upgrade anyway: -e rabbit_allow_refused_clients=true`,
    ];
  });
}
