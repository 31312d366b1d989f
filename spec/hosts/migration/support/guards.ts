import assert from 'node:assert/strict';
import { PROGRAM, redefined, runJob, swapped, textOf } from './jobs.ts';

/** Erlang for a scene in the virtual host `Here`, whose queue `Subject` is classic and empty. */
const PROPS = `
Me = <<"spec">>,
Local = channels:local(),
Here = <<"guarded">>,
Subject = <<"subject">>,
Session = fun(Vhost) -> element(2, channels:connect(channels:uris(Local, Vhost), Vhost)) end,
Put = fun(Channel, Exchange) ->
  amqp_channel:call(Channel, {'confirm.select', false}),
  Message = {amqp_msg, erlang:make_tuple(15, undefined, [{1, 'P_basic'}]), <<"message">>},
  amqp_channel:call(Channel, {'basic.publish', 0, Exchange, Subject, false, false}, Message),
  amqp_channel:wait_for_confirms(Channel, {60, second})
end,
Must = fun(true, _) -> ok; (_, Words) -> job:fail(Words) end,
Refuses = fun(Work) -> try Work(), false catch throw:{said, _} -> true end end,
Full = [{<<"x-max-length">>, long, 0}, {<<"x-overflow">>, longstr, <<"reject-publish">>}],
Plain = fun(Vhost, Name, AutoDelete, Args) ->
  Typed = [{<<"x-queue-type">>, longstr, <<"classic">>} | Args],
  {new, _} = rabbit_amqqueue:declare(rabbit_misc:r(Vhost, queue, Name), true, AutoDelete, Typed, none, Me)
end,
Replaced = fun() -> saved:save(Here, [[Subject, []]]), not Refuses(fun() -> replace:replace(<<"spec">>, Here, 1) end) end,`;

const seesNoMessages = redefined('staging:filled', '(_, _) -> []');
const keepsClients = redefined('closing:seal', '(_) -> ok');
const movesNothing = redefined('staging:move_out', '(_, _, _) -> ok');
const closesNothing = redefined('closing:kick', '(_, _, _, _) -> ok');
const isImpatient = redefined('shovels:stall_seconds', '() -> 2');
const triesOnce = (work: string) =>
  swapped(`job:retry(20, fun() -> ${work}`, `job:retry(1, fun() -> ${work}`);

interface Scene {
  readonly without?: readonly ((program: string) => string)[];
  /** Erlang that calls `Must`. */
  readonly erlang: string;
}

const SCENES: Readonly<Record<string, Scene>> = {
  'replaces an empty queue': {
    erlang: `Must(Replaced() andalso staging:type_of(Here, Subject) =:= rabbit_quorum_queue, "it is still classic")`,
  },
  'replaces a queue that gets dead letters all the time': {
    erlang: `Plain(Here, <<"source">>, false,
  [{<<"x-dead-letter-exchange">>, longstr, <<>>}, {<<"x-dead-letter-routing-key">>, longstr, Subject}]),
staging:stage(Here, [Subject]), Channel = Session(Here), amqp_channel:call(Channel, {'confirm.select', false}),
[amqp_channel:call(Channel, {'basic.publish', 0, <<>>, <<"source">>, false, false},
  {amqp_msg, erlang:make_tuple(15, undefined, [{1, 'P_basic'}, {9, integer_to_binary(N * 10)}]), <<"message">>})
  || N <- lists:seq(1, 3000)],
amqp_channel:wait_for_confirms(Channel, {60, second}),
Must(Replaced() andalso staging:type_of(Here, Subject) =:= rabbit_quorum_queue, "it is still classic")`,
  },
  'keeps a queue that gets a message after it was counted': {
    without: [seesNoMessages],
    erlang: `Put(Session(Here), <<>>), Must(not Replaced() andalso shovels:count(Here, Subject) =:= 1, "the message is gone")`,
  },
  'keeps a queue whose consumer holds a message': {
    without: [seesNoMessages, keepsClients],
    erlang: `Channel = Session(Here), Put(Channel, <<>>),
amqp_channel:subscribe(Channel, {'basic.consume', 0, Subject, <<>>, false, false, false, false, []}, self()),
receive {_, {amqp_msg, _, _}} -> ok after 60000 -> job:fail("no delivery") end,
Must(not Replaced() andalso shovels:count(Here, Subject) =:= 1, "the message is gone")`,
  },
  'keeps a queue whose message is fetched and not acknowledged': {
    without: [keepsClients, movesNothing],
    erlang: `Channel = Session(Here), Put(Channel, <<>>),
amqp_channel:call(Channel, {'basic.get', 0, Subject, false}),
Must(not Replaced() andalso staging:is_classic(Here, Subject), "the message is gone")`,
  },
  'deletes nothing while a connection stays': {
    without: [closesNothing, triesOnce('[] = closing:connected(')],
    erlang: `Session(Here), job:retry(120, fun() -> [_] = closing:connected(Here) end),
Must(not Replaced() andalso staging:is_classic(Here, Subject), "the queue is replaced")`,
  },
  'keeps the virtual host in which messages wait': {
    erlang: `staging:stage(Here, [Subject]), Put(Session(staging:place(Here)), <<>>),
Must(Refuses(fun() -> staging:unstage(Here) end) andalso shovels:count(staging:place(Here), Subject) =:= 1, "the message is gone")`,
  },
  'keeps it for a message that has expired there': {
    erlang: `staging:stage(Here, []), Plain(staging:place(Here), staging:expired(Subject), false, []),
staging:bind(staging:fanout(staging:place(Here), <<"in">>), <<>>, rabbit_misc:r(staging:place(Here), queue, staging:expired(Subject)), []),
Put(Session(staging:place(Here)), <<"in">>), Must(Refuses(fun() -> staging:unstage(Here) end), "the message is gone")`,
  },
  'does not count a queue that is down as empty': {
    without: [triesOnce('Count = ')],
    erlang: `staging:stage(Here, [Subject]), ok = ra:stop_server(quorum_queues, amqqueue:get_pid(shovels:find(staging:place(Here), Subject))),
[catch ra:stop_server(quorum_queues, {element(1, amqqueue:get_pid(shovels:find(staging:place(Here), Subject))), Node}) || Node <- nodes()],
IsRefused = Refuses(fun() -> staging:unstage(Here) end),
[catch ra:restart_server(quorum_queues, {element(1, amqqueue:get_pid(shovels:find(staging:place(Here), Subject))), Node}) || Node <- [node() | nodes()]],
Must(IsRefused, "the queue is deleted")`,
  },
  'leaves a message in its queue until the destination confirms it': {
    without: [isImpatient],
    erlang: `Plain(Here, <<"full">>, false, Full), Put(Session(Here), <<>>),
Must(Refuses(fun() -> shovels:move(<<"spec">>, Local, [{Here, Subject, Here, <<"full">>, []}]) end), "the move has succeeded"),
Must(shovels:count(Here, Subject) =:= 1, "the message is gone")`,
  },
  'keeps an auto-delete queue with its messages when its move fails': {
    without: [isImpatient],
    erlang: `Plain(Here, <<"full">>, false, Full), rabbit_amqqueue:delete(shovels:find(Here, Subject), false, false, Me),
Plain(Here, Subject, true, []), Put(Session(Here), <<>>),
Must(Refuses(fun() -> shovels:move(<<"spec">>, Local, [{Here, Subject, Here, <<"full">>, []}]) end), "the move has succeeded"),
timer:sleep(500), Must(shovels:count(Here, Subject) =:= 1, "the message is gone")`,
  },
  'confirms no message for a destination that has gone': {
    erlang: `shovels:add_inlet(Local, Here, Subject), rabbit_amqqueue:delete(shovels:find(Here, Subject), false, false, Me),
Must((catch Put(Session(Here), shovels:inlet(Subject))) =/= true, "the message is confirmed and dropped")`,
  },
  'moves the other queues if the destination lacks one, and then fails': {
    erlang: `Plain(Here, <<"other">>, false, []), Put(Session(Here), <<>>),
Items = [{Here, Subject, Here, To, []} || To <- [<<"other">>, <<"missing">>]],
Must(Refuses(fun() -> shovels:move(<<"spec">>, Local, Items) end), "the move has succeeded"),
Must(shovels:count(Here, <<"other">>) =:= 1, "nothing has moved")`,
  },
  'removes its shovels while each node looks for those that have ended': {
    erlang: `Plain(Here, <<"other">>, false, []), Channel = Session(Here),
Supervisor = whereis(rabbit_shovel_dyn_worker_sup_sup),
Look = fun(Node) -> catch begin {rabbit_shovel_status, Node} ! check, sys:get_state({rabbit_shovel_status, Node}, 60000) end end,
Lookers = [spawn_link(fun() -> [begin Look(Node), timer:sleep(2) end || _ <- lists:seq(1, 50000)] end) || Node <- [node() | nodes()]],
[begin Put(Channel, <<>>), shovels:move(<<"spec">>, Local, [{Here, Subject, Here, <<"other">>, []}]) end || _ <- lists:seq(1, 12)],
[exit(Looker, kill) || Looker <- Lookers],
Must(whereis(rabbit_shovel_dyn_worker_sup_sup) =:= Supervisor, "the supervisor has crashed"),
Must(shovels:count(Here, <<"other">>) =:= 12, "a message is missing or double")`,
  },
};

/** The tests of what keeps a migration from deleting messages. Each takes away the guards before its own. */
export function guardsOfMessages(host: string): void {
  describe('the program that moves messages and replaces queues', () => {
    afterEach(() =>
      textOf(
        host,
        `[rabbit_vhost:delete(V, <<"spec">>) || V <- [<<"guarded">>, <<"ts-play-migration:guarded">>], rabbit_vhost:exists(V)],
[rabbit_runtime_parameters:clear_global(Name, <<"spec">>) || P <- rabbit_runtime_parameters:list_global(), {name, Name} <- P,
  lists:prefix("ts-play-closed:", atom_to_list(Name))], ""`,
      ),
    );
    for (const [title, { without = [], erlang }] of Object.entries(SCENES)) {
      it(title, async () => {
        const program = without.reduce((text, change) => change(text), PROGRAM);
        const work = `${PROPS} rabbit_vhost:add(Here, Me), Plain(Here, Subject, false, []),\n${erlang}`;
        assert.equal(await runJob(host, program, null, work), 'done');
      });
    }
  });
}
