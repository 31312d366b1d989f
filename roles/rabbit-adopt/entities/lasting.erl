%% What stays in a cluster when its clients are gone: `Topology` of topology.ts. It leaves out what the broker,
%% its plugins or its clients create for themselves: predeclared exchanges, exclusive and auto-delete queues,
%% queues that expire.
-module(lasting).
-export([topology/1]).

topology(Most) ->
    Vhosts = rabbit_vhost:list_names(),
    Queues = lists:sort([amqqueue:get_name(Q)
                         || Vhost <- Vhosts, Q <- cluster:queues(Vhost), amqqueue:is_durable(Q),
                            amqqueue:get_exclusive_owner(Q) =:= none, not amqqueue:is_auto_delete(Q),
                            lasts(amqqueue:get_arguments(Q)), is_free(amqqueue:get_name(Q))]),
    Exchanges = lists:usort([Name || Vhost <- Vhosts, Exchange <- rabbit_exchange:list(Vhost),
                                     [{_, Name}, {_, true}, {_, false}, {_, Arguments}]
                                         <- [rabbit_exchange:info(Exchange, [name, durable, auto_delete, arguments])],
                                     lasts(Arguments), is_free(Name)]),
    Known = maps:from_list([{Name, true} || Name <- Queues ++ Exchanges]),
    Bindings = lists:usort([{From, To} || Vhost <- Vhosts, {binding, From, _, To, _} <- rabbit_binding:list(Vhost),
                                          element(4, From) =/= <<>>, maps:is_key(To, Known),
                                          maps:is_key(From, Known) orelse not is_free(From)]),
    #{queues => first(Most, Queues), exchanges => first(Most, Exchanges), bindings => first(Most, Bindings)}.

first(Most, All) -> #{total => length(All), first => lists:map(fun named/1, lists:sublist(All, Most))}.

named({resource, Vhost, _, Name}) -> #{vhost => Vhost, name => Name};
named({{resource, Vhost, _, Source}, {resource, _, Kind, Name}}) ->
    #{vhost => Vhost, source => Source, destination => Name, destination_type => Kind}.

lasts(Arguments) ->
    not (lists:keymember(<<"x-expires">>, 1, Arguments) orelse lists:keymember(<<"x-internal-purpose">>, 1, Arguments)).

is_free({resource, _, _, Name}) ->
    Name =/= <<>> andalso not prelude:has_prefix(Name, <<"amq.">>) andalso not prelude:has_prefix(Name, <<"ts-play.">>).
