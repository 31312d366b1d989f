import assert from 'node:assert/strict';
import { erlangData } from './erlang-data.ts';
import { textOf } from './jobs.ts';

/** The plugin that an estate needs. */
export const ESTATE_PLUGIN = 'rabbitmq_consistent_hash_exchange';

/** Its durable queues. `hash.c` comes first in the ring, so that neither their names nor their age give its order. */
export const ESTATE_QUEUES = ['orders', 'expiring', 'hash.a', 'hash.b', 'hash.c'];

/** Erlang that connects as the user admin, with confirms. `Values` are those that JSON changes. */
const client = (vhost: string) => `
V = ${erlangData(vhost)},
{ok, _} = application:ensure_all_started(amqp_client),
{ok, Params} = amqp_uri:parse("amqp://"),
{ok, Connection} = amqp_connection:start(setelement(4, setelement(2, Params, <<"admin">>), V), <<"estate">>),
{ok, Channel} = amqp_connection:open_channel(Connection),
Call = fun(Method) -> amqp_channel:call(Channel, Method) end,
Call({'confirm.select', false}),
Publish = fun(Exchange, Key, Headers, Body) ->
  Properties = erlang:make_tuple(15, undefined, [{1, 'P_basic'}, {4, Headers}, {5, 2}]),
  amqp_channel:call(Channel, {'basic.publish', 0, Exchange, Key, false, false}, {amqp_msg, Properties, iolist_to_binary(Body)})
end,
Confirmed = fun() -> true = amqp_channel:wait_for_confirms(Channel, {60, second}) end,
Values = [{<<"large">>, long, 9007199254740993}, {<<"decimal">>, decimal, {1, 15}}, {<<"bytes">>, longstr, <<255, 254>>},
  {<<"present">>, void, undefined}],
Declare = fun(Name, AutoDelete, Args) -> Call({'queue.declare', 0, Name, false, true, false, AutoDelete, false, Args}) end,`;

/**
 * Makes a virtual host with what a migration can lose: messages in a queue that expires and in an auto-delete one, a chain of
 * auto-delete exchanges, a ring, header bindings, a parameter and a limit.
 */
export async function buildEstate(host: string, vhost: string): Promise<void> {
  await textOf(
    host,
    `Name = ${erlangData(vhost)},
rabbit_vhost:add(Name, <<"spec">>),
ok = rabbit_auth_backend_internal:set_permissions(<<"admin">>, Name, <<".*">>, <<".*">>, <<".*">>, <<"spec">>),
ok = rabbit_runtime_parameters:set(Name, <<"vhost-limits">>, <<"limits">>, [{<<"max-queues">>, 9007199254740993}], none),
(fun() -> ${client(vhost)}
Exchange = fun(X, Type, AutoDelete) -> Call({'exchange.declare', 0, X, Type, false, true, AutoDelete, false, false, []}) end,
Bind = fun(Queue, X, Key, Args) -> Call({'queue.bind', 0, Queue, X, Key, false, Args}) end,
Classic = [{<<"x-queue-type">>, longstr, <<"classic">>}],
[Declare(Queue, false, Classic) || Queue <- [<<"orders">>, <<"hash.a">>, <<"hash.b">>, <<"hash.c">>]],
Declare(<<"expiring">>, false, [{<<"x-expires">>, long, 36000000} | Classic]),
Declare(<<"events">>, true, []),
[Exchange(X, <<"fanout">>, true) || X <- [<<"outer">>, <<"inner">>, <<"news">>]],
Call({'exchange.bind', 0, <<"inner">>, <<"outer">>, <<>>, false, []}),
Bind(<<"expiring">>, <<"inner">>, <<>>, []),
Bind(<<"events">>, <<"news">>, <<>>, []),
Exchange(<<"by-header">>, <<"headers">>, false),
[Bind(<<"orders">>, <<"by-header">>, <<>>, [Value]) || Value <- Values],
Exchange(<<"ring">>, <<"x-consistent-hash">>, false),
[Bind(Queue, <<"ring">>, Weight, []) || {Queue, Weight} <- [{<<"hash.c">>, <<"2">>}, {<<"hash.a">>, <<"1">>}, {<<"hash.b">>, <<"3">>}]],
[Publish(X, Key, [], ["waiting ", integer_to_list(N)]) || {X, Key, Count} <- [{<<>>, <<"orders">>, 20}, {<<"outer">>, <<"a">>, 3}, {<<"news">>, <<"b">>, 30}],
  N <- lists:seq(1, Count)],
Confirmed(),
amqp_connection:close(Connection)
end)(), ""`,
  );
}

/**
 * Uses the estate as its clients would: publishes to each exchange, takes all messages, and publishes each waiting one again to the
 * exchange of its delivery. @returns what each queue has delivered, without duplicates, and the limits and users of the virtual host
 */
export async function useEstate(host: string, vhost: string): Promise<readonly string[]> {
  const text = await textOf(
    host,
    `${client(vhost)}
[Publish(<<"by-header">>, <<>>, [Value], ["header ", element(1, Value)]) || Value <- Values],
Publish(<<"by-header">>, <<>>, [{<<"large">>, long, 9007199254740992}], "rounded"),
[Publish(<<"ring">>, integer_to_binary(N), [], ["key ", integer_to_list(N)]) || N <- lists:seq(1, 12)],
[Publish(X, <<>>, [], ["through ", X]) || X <- [<<"outer">>, <<"news">>]],
Confirmed(),
Take = fun Next(Queue) -> case Call({'basic.get', 0, Queue, true}) of
  {{'basic.get_ok', _, _, X, Key, _}, {amqp_msg, _, Body}} ->
    [begin Publish(X, Key, [], ["again ", Body]), Confirmed() end || <<"waiting 1">> <- [Body]],
    [Body | Next(Queue)];
  _ -> []
end end,
Taken = [[Queue, ": ", lists:join(", ", lists:usort(Take(Queue))), "\\n"] || Queue <- ${erlangData([...ESTATE_QUEUES, 'events'])}],
amqp_connection:close(Connection),
Users = [proplists:get_value(user, One) || One <- rabbit_auth_backend_internal:list_vhost_permissions(V)],
Limits = rabbit_data_coercion:to_map(rabbit_runtime_parameters:value(V, <<"vhost-limits">>, <<"limits">>)),
[Taken, io_lib:format("~0p~n~0p", [Limits, Users])]`,
  );
  return text.split('\n');
}

export async function removeEstate(host: string, vhost: string): Promise<void> {
  await textOf(
    host,
    `V = ${erlangData(vhost)}, rabbit_vhost:exists(V) andalso rabbit_vhost:delete(V, <<"spec">>), ""`,
  );
}

/** What {@link useEstate} gives without a migration. */
export async function untouchedEstate(host: string): Promise<readonly string[]> {
  await buildEstate(host, 'untouched');
  const lines = await useEstate(host, 'untouched');
  await removeEstate(host, 'untouched');
  assert.match(
    lines[0] ?? '',
    /^orders: again waiting 1, header bytes, header decimal, header large, header present, waiting 1,/,
  );
  return lines;
}

/** Deletes queues, as their expiry or their last consumer would. Their auto-delete exchanges go with them. */
export async function loseQueues(host: string, vhost: string, names: readonly string[]): Promise<void> {
  await textOf(
    host,
    `[{ok, _} = rabbit_amqqueue:delete(Q, false, false, <<"spec">>) || Name <- ${erlangData(names)},
  {ok, Q} <- [rabbit_amqqueue:lookup(rabbit_misc:r(${erlangData(vhost)}, queue, Name))]], ""`,
  );
}
