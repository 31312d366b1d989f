%% Where messages wait while their queue is replaced: a quorum queue of the same name in a virtual host of its
%% own, where no policy and no limit applies.
%%
%% A message with its own TTL can expire there. If its queue has a dead-letter exchange, it goes to a second
%% queue, and returns with a TTL of 1 ms, so that its own queue dead-letters it.
-module(staging).
-export([place/1, stage/2, staged/1, is_waiting/2, is_used/1, move_out/3, move_back/3, unstage/1, filled/2,
         by_expiry/2, has/2, name_of/1, is_classic/2, declare/3, fanout/2, bind/4]).
-import(channels, [local/0]).
-import(job, [each/2, fail/1]).
-import(prelude, [actor/0]).
-import(rabbit_misc, [r/3]).
-import(shovels, [find/2, move/3]).

place(Vhost) -> shovels:prefixed(<<"ts-play-migration:">>, Vhost).

expired(Name) -> <<"ts-play.expired.", (job:hex(Name))/binary>>.

stage(Vhost, Names) ->
    Place = place(Vhost),
    rabbit_vhost:exists(Place) orelse rabbit_vhost:add(Place, actor()),
    % rabbitmq.conf can give each new virtual host limits, policies and users.
    closing:unseal(Place),
    [rabbit_policy:delete_op(Place, Name, actor())
     || One <- rabbit_policy:list_op(Place), {name, Name} <- One],
    Unlimited = [{<<"x-delivery-limit">>, long, -1} || rabbit_misc:version() >= "4"],
    each(fun(Name) ->
        Catches = has(<<"dead-letter-exchange">>, find(Vhost, Name)),
        Catches andalso begin
            declare(Place, expired(Name), Unlimited),
            bind(fanout(Place, expired(Name)), <<>>, r(Place, queue, expired(Name)), [])
        end,
        declare(Place, Name, Unlimited ++ [{<<"x-dead-letter-exchange">>, longstr, expired(Name)} || Catches])
    end, [Name || Name <- Names, find(Place, Name) =:= none]).

staged(Vhost) -> [Name || Name <- names(place(Vhost)), not prelude:has_prefix(Name, <<"ts-play.expired.">>)].

is_waiting(Vhost, Name) -> filled(place(Vhost), [Name, expired(Name)]) =/= [].

is_used(Vhost) -> filled(place(Vhost), names(place(Vhost))) =/= [].

%% Queues that expire when they are not used are emptied first.
move_out(Id, Vhost, Names) ->
    stage(Vhost, Names),
    [move(<<Id/binary, " out">>, local(), [{Vhost, Name, place(Vhost), Name, []} || Name <- Part])
     || Part <- tuple_to_list(by_expiry(Vhost, Names))].

move_back(Id, Vhost, Names) ->
    Back = <<Id/binary, " back">>,
    Soon = [{<<"dest-publish-properties">>, [{<<"expiration">>, <<"1">>}]}],
    Late = move(Back, local(), [{place(Vhost), expired(Name), Vhost, Name, Soon} || Name <- Names]),
    Others = move(Back, local(), [{place(Vhost), Name, Vhost, Name, []} || Name <- Names]),
    Late + Others =:= 0 orelse move_back(Id, Vhost, Names).

unstage(Vhost) ->
    Place = place(Vhost),
    is_used(Vhost) andalso fail(["the virtual host ", Place,
                                 " still has messages; if their queues are gone for good, delete it"]),
    rabbit_vhost:exists(Place) andalso begin
        each(fun(Queue) -> rabbit_amqqueue:delete(Queue, false, false, actor()) end,
             rabbit_amqqueue:list(Place)),
        rabbit_vhost:delete(Place, actor())
    end.

filled(Vhost, Names) ->
    [Name || {Name, Count} <- each(fun(Name) -> {Name, shovels:count(Vhost, Name)} end, Names), Count > 0].

%% Those that can expire, and the others. One that is gone has expired.
by_expiry(Vhost, Names) ->
    CanExpire = fun(none) -> true; (Queue) -> has(<<"expires">>, Queue) end,
    lists:partition(fun(Name) -> CanExpire(find(Vhost, Name)) end, Names).

%% Whether an argument or a policy gives a queue this key.
has(_, none) -> false;
has(Key, Queue) ->
    lists:keymember(<<"x-", Key/binary>>, 1, amqqueue:get_arguments(Queue)) orelse
        rabbit_policy:get(Key, Queue) =/= undefined.

names(Vhost) -> lists:map(fun name_of/1, rabbit_amqqueue:list(Vhost)).

name_of(Queue) -> element(4, amqqueue:get_name(Queue)).

type_of(Vhost, Name) -> case find(Vhost, Name) of none -> none; Queue -> amqqueue:get_type(Queue) end.

is_classic(Vhost, Name) -> type_of(Vhost, Name) =:= rabbit_classic_queue.

%% Declares a quorum queue. The node that does so becomes its leader, unless a policy says otherwise.
declare(Vhost, Name, Args) ->
    Nodes = lists:sort(rabbit_maintenance:filter_out_drained_nodes_local_read(cluster:up())),
    Node = lists:nth(1 + erlang:phash2(Name, length(Nodes)), Nodes),
    Given = [r(Vhost, queue, Name), true, false, terms:typed(Args, <<"quorum">>), none, actor()],
    job:retry(20, fun() ->
        case rpc:call(Node, rabbit_amqqueue, declare, Given) of
            {Made, _} when Made =:= new; Made =:= existing ->
                % Each node sees the other's changes a moment later.
                find(Vhost, Name) =:= none andalso timer:sleep(30),
                rabbit_quorum_queue = type_of(Vhost, Name);
            {protocol_error, _, Format, Values} ->
                Why = prelude:text(io_lib:format(Format, Values)),
                fail(["the broker refuses ", shovels:called(Vhost, Name), ": ", Why]);
            Other -> error({Name, Other})
        end
    end).

fanout(Vhost, Name) ->
    rabbit_exchange:declare(r(Vhost, exchange, Name), fanout, true, false, false, [], actor()),
    r(Vhost, exchange, Name).

bind(Source, Key, Destination, Args) ->
    case rabbit_binding:add({binding, Source, Key, Destination, Args}, actor()) of
        {error, {resources_missing, [{not_found, Source}]}} -> ok;
        Answer -> ok = Answer
    end.
