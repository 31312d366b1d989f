import { defineFact, defineTask, lines, type TaskType } from '../../../lib/index.ts';
import { erlangProbe, parseAnswer } from '../../domain/rabbitmq/erlang/ask-erlang.ts';
import { underLock } from '../../domain/rabbitmq/scripts/commands.ts';
import { writer } from '../../domain/rabbitmq/writer/writer.ts';

/** Facts that may prevent an upgrade. */
export interface Flags {
  /** Stable feature flags that are not enabled. */
  readonly disabled: readonly string[];
  /** The different versions of the running nodes. */
  readonly versions: readonly string[];
  /** Whether the metadata is in Khepri. */
  readonly khepri: boolean;
  /** Classic queues with mirrors, by name. */
  readonly mirrored: readonly string[];
  /** Policies with `ha-mode`, also those that match no queue. */
  readonly mirroring: readonly {
    readonly kind: 'policy' | 'operator_policy';
    readonly vhost: string;
    readonly name: string;
  }[];
}

const EXPRESSION = `
T = fun(F, D) -> try F() catch _:_ -> D end end,
B = fun(A) when is_atom(A) -> atom_to_binary(A, utf8); (L) when is_list(L) -> unicode:characters_to_binary(L); (X) -> X end,
Up = T(fun() -> rabbit_nodes:list_running() end, T(fun() -> rabbit_mnesia:cluster_nodes(running) end, [node()])),
G = fun(K, M) when is_map(M) -> maps:get(K, M, undefined); (K, L) -> proplists:get_value(K, L) end,
Ha = fun(Kind, Policies) -> [#{kind => B(Kind), vhost => G(vhost, P), name => G(name, P)} || P <- Policies, G(<<"ha-mode">>, G(definition, P)) =/= undefined] end,
J = #{
mirroring => T(fun() -> Ha(policy, rabbit_policy:list()) ++ Ha(operator_policy, rabbit_policy:list_op()) end, []),
disabled => T(fun() -> true = rabbit:is_running(), [B(N) || {N, P} <- maps:to_list(rabbit_feature_flags:list(all)), maps:get(stability, P, stable) =/= experimental, not rabbit_feature_flags:is_enabled(N), N =/= khepri_db] end, []),
versions => lists:usort([B(rpc:call(N, rabbit_misc, version, [], 5000)) || N <- Up]),
khepri => T(fun() -> rabbit_khepri:is_enabled() =:= true end, false),
mirrored => T(fun() -> [element(4, amqqueue:get_name(Q)) || Q <- rabbit_amqqueue:list(), amqqueue:get_type(Q) =:= rabbit_classic_queue, T(fun() -> amqqueue:get_slave_pids(Q) end, []) =/= []] end, [])
},`;

export const askFlags = defineFact<Flags | undefined>({
  name: 'feature flags',
  fresh: true,
  ...erlangProbe(EXPRESSION),
  parse: (reply) => parseAnswer<Flags>(reply),
});

/** Enables all stable feature flags once all nodes have the same version. The next upgrade needs them. */
export const featureFlagsType: TaskType<Record<never, never>, Flags | undefined> = {
  name: 'rabbit-feature-flags',
  title: () => 'all stable feature flags enabled',
  claims: () => ({ 'rabbitmq feature flags': 'all' }),
  fact: () => askFlags,
  diff(flags) {
    if (flags === undefined) throw new Error('the broker does not answer');
    // With mixed versions, the older nodes could not read the data of the newer ones.
    if (flags.versions.length > 1) return [];
    return flags.disabled.map((name) => ({ what: name, from: 'disabled', to: 'enabled' }));
  },
  apply: (_want, changes) => lines(underLock, ...changes.map(({ what }) => writer.enableFeatureFlag(what))),
};

export const featureFlags = defineTask(featureFlagsType);
