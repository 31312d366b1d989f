import {
  action,
  defineFact,
  defineTask,
  PlayError,
  type Secret,
  type Task,
  type TaskOptions,
} from '../../../../lib/index.ts';
import { erlangData, erlangProbe, parseAnswer, runActions } from '../../rabbitmq/erlang/ask-erlang.ts';

/** Long work that a broker does by itself. It goes on if the run is killed, and a cluster does only one at a time. */
export interface Job {
  /** As in `move the messages`. */
  readonly title: string;
  /** Erlang that binds `Run`, a function of `data`. It can use {@link COMMON}, and must be safe to run again. */
  readonly program: string;
  readonly data: unknown;
  /** The secrets in `data`. */
  readonly secrets?: readonly Secret[];
  /** What the user can do if it fails. */
  readonly next: string;
  /** Ends the job of an earlier run on this node, instead of waiting for it. */
  readonly interrupts?: boolean;
}

/** Erlang that every job has. `Fail` ends it with a sentence. `Each` maps a list with some processes at a time. */
export const COMMON = `
Me = <<"ts-play">>,
Hex = fun(Text) -> iolist_to_binary([io_lib:format("~2.16.0b", [Byte]) || <<Byte>> <= erlang:md5(Text)]) end,
Now = fun() -> erlang:monotonic_time(millisecond) end,
Term = fun(Any) -> unicode:characters_to_binary(io_lib:format("~0tp", [Any], [{chars_limit, 600}])) end,
Fail = fun(Words) -> throw({said, iolist_to_binary(Words)}) end,
HasPrefix = fun(Text, Prefix) -> binary:longest_common_prefix([Text, Prefix]) =:= byte_size(Prefix) end,
Retry = fun Again(Tries, Work) -> try Work() catch Class:Why when Tries > 1, Class =/= throw -> timer:sleep(500), Again(Tries - 1, Work) end end,
Each = fun Batches(_, []) -> []; Batches(Work, Items) ->
  {Batch, Later} = lists:split(min(16, length(Items)), Items),
  Workers = [spawn_link(fun() -> exit(try {done, Work(Item)} catch Class:Why -> {raised, Class, Why} end) end) || Item <- Batch],
  Ends = [receive {'EXIT', Worker, End} -> End end || Worker <- Workers],
  [case End of {done, Value} -> Value; {raised, Class, Why} -> erlang:raise(Class, Why, []); _ -> error(End) end || End <- Ends] ++ Batches(Work, Later)
end,`;

/** The state of a job is in the memory of its node. The lock ends with the process that holds it. */
const START = `
Do = fun(#{<<"title">> := Title, <<"data">> := Data, <<"interrupts">> := Interrupts}) ->
  Earlier = [Old || Old <- application:get_env(ts_play, jobs, []), is_process_alive(Old)],
  [exit(Old, kill) || Interrupts, Old <- Earlier],
  Lock = fun Take() -> global:set_lock({ts_play_migration, self()}, [node() | nodes()], 0) orelse begin timer:sleep(50 + rand:uniform(100)), Take() end end,
  Job = spawn(fun() ->
    group_leader(whereis(init), self()),
    process_flag(trap_exit, true),
    [begin Ref = monitor(process, Old), receive {'DOWN', Ref, _, _, _} -> ok end end || Old <- Earlier],
    Lock(),
    End = try Run(Data), done catch throw:{said, Words} -> Words; _:Why -> Term(Why) end,
    End =:= done orelse logger:error("ts-play could not ~ts: ~ts", [Title, End]),
    application:set_env(ts_play, {ended, self()}, End),
    exit(shutdown)
  end),
  application:set_env(ts_play, jobs, [Job | Earlier]),
  application:set_env(ts_play, {job, Title}, Job)
end`;

interface JobState {
  readonly state: 'running' | 'done' | 'failed' | 'lost';
  readonly why?: string;
}

/** A job has its own limit for work that makes no progress. */
const WEEK = 7 * 24 * 3600;

const jobEnded = defineTask<Pick<Job, 'title' | 'next'>, JobState | undefined>({
  name: 'rabbit-job-ended',
  title: ({ title }) => `${title}: wait for the end`,
  wait: ({ next }) => ({ within: WEEK, every: 0.2, next }),
  fact: ({ title }) =>
    defineFact({
      name: 'the state of the job',
      ...erlangProbe(`
Job = application:get_env(ts_play, {job, ${erlangData(title)}}, none),
IsAlive = is_pid(Job) andalso is_process_alive(Job),
J = case application:get_env(ts_play, {ended, Job}, none) of
  done -> #{state => done};
  none when IsAlive -> #{state => running};
  none -> #{state => lost};
  Why -> #{state => failed, why => Why}
end,`),
      parse: (reply) => parseAnswer<JobState>(reply),
    }),
  diff(job, { title, next }, pending) {
    // In check mode the job was not started.
    if (pending.length > 0 || job?.state === 'done') return [];
    if (job?.state === 'running') return [{ what: 'the broker is still at work' }];
    const why = job?.why ?? 'the broker has stopped or restarted meanwhile';
    throw new PlayError({ kind: 'failed', what: `could not ${title}`, why, next });
  },
  apply() {
    throw new Error('a wait changes nothing');
  },
});

/**
 * Starts the job and waits for its end. No script stays on the host meanwhile, so the run after a killed one is not refused.
 * The job is started every time: return these tasks only if there is work to do.
 */
export function brokerJob(job: Job, options: TaskOptions = {}): readonly Task[] {
  const { title, program, data, secrets, next, interrupts = false } = job;
  const run = runActions(`${COMMON}\n${program.trim()},${START}`, [{ title, data, interrupts }], secrets);
  return [action({ title, run }, options), jobEnded({ title, next }, options)];
}
