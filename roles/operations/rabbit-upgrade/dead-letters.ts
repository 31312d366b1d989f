import { defineFact, type StepContext } from '../../../lib/index.ts';
import { few } from '../../domain/few.ts';
import { erlangProbe, parseAnswer } from '../../domain/rabbitmq/erlang/ask-erlang.ts';

/** The durable queues of the cluster that dead-letter at most once. It reads only tables. */
const askUnconfirmed = defineFact<readonly string[]>({
  name: 'queues that dead-letter without confirms',
  ...erlangProbe(`
true = rabbit:is_running(),
Set = fun(K, Q) -> case lists:keyfind(<<"x-", K/binary>>, 1, amqqueue:get_arguments(Q)) of {_, _, V} -> V; _ -> rabbit_policy:get(K, Q) end end,
IsSafe = fun(Q) -> {amqqueue:get_type(Q), Set(<<"dead-letter-strategy">>, Q), Set(<<"overflow">>, Q)} =:= {rabbit_quorum_queue, <<"at-least-once">>, <<"reject-publish">>} end,
J = lists:sort([iolist_to_binary([N, " on ", V]) || Q <- rabbit_amqqueue:list(), amqqueue:is_durable(Q), Set(<<"dead-letter-exchange">>, Q) =/= undefined, not IsSafe(Q), {resource, V, _, N} <- [amqqueue:get_name(Q)]]),`),
  parse: (reply) => parseAnswer<readonly string[]>(reply) ?? [],
});

/** @param running hosts whose brokers run */
export async function warnOfDeadLetters(
  { query, warn }: Pick<StepContext<unknown>, 'query' | 'warn'>,
  running: readonly string[],
): Promise<void> {
  const asked = running.slice(0, 1).map((name) => ({ name }));
  const [queues = []] = (await query(asked, askUnconfirmed)).values();
  if (queues.length > 0)
    warn(
      `a broker that restarts can lose dead letters of ${few(queues)}; a quorum queue keeps them if its policy has dead-letter-strategy: at-least-once and overflow: reject-publish`,
    );
}
