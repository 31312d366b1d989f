import { defineFact, type Fact, type Task } from '../../../lib/index.ts';
import { brokerJob } from '../../domain/migration/move/job.ts';
import { SHOVEL_PROGRAM } from '../../domain/migration/move/shovel-program.ts';
import { MARK_MIGRATED } from '../../domain/migration/progress/migrated.ts';
import { CONTINUE_IN_PLACE } from '../../domain/migration/progress/unfinished.ts';
import { READ_TERMS, WRITE_TERMS } from '../../domain/migration/terms/programs.ts';
import { erlangData, erlangProbe, parseAnswer } from '../../domain/rabbitmq/erlang/ask-erlang.ts';
import { CLOSING_PROGRAM } from './closing-program.ts';
import type { Conversion } from './plan.ts';
import { REPLACE_PROGRAM } from './replace-program.ts';
import { SAVED_PROGRAM } from './saved-program.ts';
import { STAGING_PROGRAM } from './staging-program.ts';

/** How often the queues are emptied before the job gives up. */
const TRIES = 20;

/**
 * Each function looks at the broker first, so the program continues wherever an earlier one has ended.
 *
 * Policies change when all queues are replaced: until then the classic ones keep their mirrors. With the default type `classic` and
 * relaxed checks, a declaration without a type matches both kinds of queues; with `quorum`, only quorum queues.
 *
 * `Reopen` must get through where `Convert` has failed: a refused queue becomes classic again, and a refused policy is a warning.
 */
export const PROGRAM = `${SHOVEL_PROGRAM},${READ_TERMS},${WRITE_TERMS},${CLOSING_PROGRAM},${STAGING_PROGRAM},${SAVED_PROGRAM},${REPLACE_PROGRAM},${MARK_MIGRATED},
Remaining = fun(V) -> [Q || Q <- rabbit_amqqueue:list(V), amqqueue:get_type(Q) =:= rabbit_classic_queue, amqqueue:is_durable(Q),
  amqqueue:get_exclusive_owner(Q) =:= none, not amqqueue:is_auto_delete(Q), not HasPrefix(NameOf(Q), <<"amq.">>)] end,
SetPolicy = fun(V, #{<<"name">> := Name, <<"pattern">> := Pattern, <<"definition">> := Definition,
    <<"priority">> := Priority, <<"applyTo">> := To, <<"isOperator">> := IsOperator}) ->
  case {maps:to_list(Definition), IsOperator} of
    {[], false} -> catch rabbit_policy:delete(V, Name, Me), ok;
    {[], true} -> catch rabbit_policy:delete_op(V, Name, Me), ok;
    {Keys, false} -> catch rabbit_policy:set(V, Name, Pattern, Keys, Priority, To, Me);
    {Keys, true} -> catch rabbit_policy:set_op(V, Name, Pattern, Keys, Priority, To, Me)
  end
end,
Settle = fun(V, #{<<"policies">> := Policies} = Plan, Refused) ->
  MarkMigrated(V),
  [Refused(["the broker refuses the policy ", Name, " on ", V, ": ", Term(Answer)]) ||
    #{<<"name">> := Name} = Policy <- Policies, Answer <- [SetPolicy(V, Policy)], Answer =/= ok],
  Known = vhost:get_metadata(rabbit_vhost:lookup(V)),
  IsQuorum = Remaining(V) =:= [] andalso not maps:get(<<"classicByDefault">>, Plan, false),
  maps:get(default_queue_type, Known, none) =:= <<"stream">> orelse
    (ok = rabbit_vhost:update_metadata(V, Known#{default_queue_type => case IsQuorum of true -> <<"quorum">>; false -> <<"classic">> end}, Me))
end,
Tidy = fun(V) -> Unstage(V), Forget(V) end,
Convert = fun(Id, V, #{<<"queues">> := Queues} = Plan) ->
  Names = [Name || [Name, _] <- Queues, IsClassic(V, Name)],
  case Names =/= [] orelse Saved(V) =/= [] orelse IsStaging(V) of
    false -> Settle(V, Plan, Fail), Open(V);
    true ->
      Stage(V, Filled(V, Names)),
      TryArguments(V, Queues),
      maps:get(<<"closed">>, Record(V)) orelse Remember(V, #{<<"since">> => os:system_time(millisecond)}),
      Close(V),
      Save(V, Queues),
      Replace(Id, V, ${TRIES}),
      Settle(V, Plan, Fail),
      Unseal(V),
      Refill(Id, V),
      Retire(V),
      Open(V),
      Pause = #{ms => os:system_time(millisecond) - maps:get(<<"since">>, Record(V)), queues => length(Queues), classic => lists:map(NameOf, Remaining(V))},
      application:set_env(ts_play, {pauses, Id}, maps:put(V, Pause, application:get_env(ts_play, {pauses, Id}, #{})))
  end
end,
Reopen = fun(Id, V, Plan) ->
  Restore(Id, V),
  lists:all(fun({Name, _, _, _}) -> IsClassic(V, Name) end, Saved(V)) orelse
    Settle(V, Plan, fun(Words) -> Note(Id, [Words, "; its queues may lack their limits until you set it"]) end),
  Retire(V),
  Admit(V),
  try Return(Id, V) after Open(V) end
end,
Run = fun(#{<<"id">> := Id, <<"vhost">> := V, <<"onlyOpen">> := OnlyOpen} = Given) ->
  StopShovels(),
  IsNew = maps:is_key(<<"plan">>, Given),
  IsNew andalso Remember(V, maps:with([<<"plan">>], Given)),
  try case {rabbit_vhost:exists(V), Record(V)} of
    % An earlier plan that has not closed it yet is made again, with a new report.
    {true, #{<<"plan">> := Plan} = Known} when IsNew; is_map_key(<<"since">>, Known) ->
      #{<<"queues">> := Queues} = Decoded = rabbit_json:decode(Plan),
      (case OnlyOpen of true -> Reopen; false -> Convert end)(Id, V, Decoded),
      IsNew orelse MendInlets(V, Queues);
    _ -> ok
  end, Tidy(V)
  catch _:Why ->
    State = case catch Record(V) of #{<<"closed">> := true} -> " is closed, and its messages are kept"; _ -> " is open" end,
    Fail([Reason(Why), "\\nthe virtual host ", V, State])
  end
end`;

/**
 * Closes the virtual host, replaces its queues and opens it again. The broker finishes this even if the run is killed.
 * @param id names the migration, for its counts
 */
export function convert(id: string, conversion: Conversion): readonly Task[] {
  const { vhost, queues, policies, classicByDefault } = conversion;
  const data = { id, vhost, plan: JSON.stringify({ queues, policies, classicByDefault }), onlyOpen: false };
  return brokerJob({
    title: `migrate the virtual host ${vhost}`,
    program: PROGRAM,
    data,
    next: CONTINUE_IN_PLACE,
  });
}

/**
 * Continues with the plan in the record of the virtual host.
 * @param onlyOpen declares the missing queues, opens it, and then moves its messages back, so that consumers can make room for them
 */
export function resume(id: string, vhost: string, onlyOpen: boolean): readonly Task[] {
  return brokerJob({
    title: `${onlyOpen ? 'open' : 'finish'} the virtual host ${vhost}`,
    program: PROGRAM,
    data: { id, vhost, onlyOpen },
    next: onlyOpen ? 'remove the cause and run this again; the messages wait meanwhile' : CONTINUE_IN_PLACE,
    interrupts: onlyOpen,
  });
}

/** What became of a virtual host. */
interface Closure {
  /** How long it was closed. */
  readonly ms: number;
  /** How many queues were replaced. */
  readonly queues: number;
  /** Its durable classic queues afterwards. */
  readonly classic: readonly string[];
}

/** The virtual hosts that this node has migrated since its start, by name. */
export function askPauses(id: string): Fact<Readonly<Record<string, Closure>> | undefined> {
  return defineFact({
    name: 'the pauses of the virtual hosts',
    fresh: true,
    ...erlangProbe(`J = application:get_env(ts_play, {pauses, ${erlangData(id)}}, #{}),`),
    parse: (reply) => parseAnswer<Readonly<Record<string, Closure>>>(reply),
  });
}

/** What this node has had to do differently to open a virtual host, as sentences. */
export function askNotes(id: string): Fact<readonly string[] | undefined> {
  return defineFact({
    name: 'the warnings of the migration',
    fresh: true,
    ...erlangProbe(`J = application:get_env(ts_play, {notes, ${erlangData(id)}}, []),`),
    parse: (reply) => parseAnswer<readonly string[]>(reply),
  });
}
