import { defineFact } from '../../lib/index.ts';
import { few } from '../domain/few.ts';
import { erlangProbe, parseAnswer } from '../domain/rabbitmq/erlang/ask-erlang.ts';

/** Why a running broker would refuse a client. */
export interface Admission {
  /** Ports whose listeners are suspended. */
  readonly suspended: readonly number[];
  /** Virtual hosts that don't run on this node. */
  readonly stopped: readonly string[];
  /** Virtual hosts that have as many connections as their limit allows. */
  readonly full: readonly string[];
}

/** Undefined when the broker does not answer. */
export const askAdmission = defineFact<Admission | undefined>({
  name: 'whether the broker admits clients',
  fresh: true,
  ...erlangProbe(`
Ask = fun(F) -> case rabbit:is_running() andalso rpc:call(node(), erlang, apply, [F, []], 2000) of L when is_list(L) -> L; _ -> [] end end,
J = #{
suspended => Ask(fun() -> lists:usort([Port || {{acceptor, _, Port} = Ref, _} <- ranch_server:get_listener_sups(), ranch:get_status(Ref) =:= suspended]) end),
stopped => Ask(fun() -> [V || V <- rabbit_vhost:list_names(), not rabbit_vhost_sup_sup:is_vhost_alive(V)] end),
full => Ask(fun() -> [V || V <- rabbit_vhost:list_names(), {true, _} <- [rabbit_vhost_limit:is_over_connection_limit(V)]] end)
},`),
  parse: (reply) => parseAnswer<Admission>(reply),
});

/** One sentence for each reason. @param answers by host */
export function refusals(answers: ReadonlyMap<string, Admission | undefined>): readonly string[] {
  const texts = new Set<string>();
  for (const [host, answer] of answers) {
    const { suspended = [], stopped = [], full = [] } = answer ?? {};
    if (suspended.length > 0)
      texts.add(
        `the broker of ${host} has suspended port ${suspended.join(', ')}: rabbitmqctl resume_listeners`,
      );
    if (stopped.length > 0)
      texts.add(`virtual hosts are down on ${host}: ${few(stopped)}; rabbitmqctl restart_vhost -p NAME`);
    if (full.length > 0)
      texts.add(`virtual hosts have reached their max-connections: ${few(full.toSorted())}`);
  }
  return [...texts];
}
