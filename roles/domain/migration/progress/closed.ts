import { defineFact } from '../../../../lib/index.ts';
import { erlangProbe, parseAnswer } from '../../rabbitmq/erlang/ask-erlang.ts';
import { CLOSED_PREFIX } from '../move/names.ts';

/** A virtual host whose migration has begun and not ended. */
export interface Unfinished {
  readonly vhost: string;
  /** Whether its clients are kept out. */
  readonly closed: boolean;
}

/** Undefined when the broker does not answer. */
export const askUnfinished = defineFact<readonly Unfinished[] | undefined>({
  name: 'virtual hosts that a migration has closed',
  fresh: true,
  ...erlangProbe(`
J = case catch rabbit:is_running() of
  true -> [maps:with([<<"vhost">>, <<"closed">>], rabbit_data_coercion:to_map(proplists:get_value(value, P))) || P <- rabbit_runtime_parameters:list_global(),
    lists:prefix("${CLOSED_PREFIX}", rabbit_data_coercion:to_list(proplists:get_value(name, P)))];
  _ -> null
end,`),
  parse: (reply) => parseAnswer<readonly Unfinished[] | null>(reply) ?? undefined,
});
