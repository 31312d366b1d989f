import { defineFact, type Task, type TaskOptions } from '../../../../lib/index.ts';
import { few } from '../../few.ts';
import { erlangProbe, parseAnswer } from '../../rabbitmq/erlang/ask-erlang.ts';
import { CLOSING_PROGRAM } from './closing-program.ts';
import { brokerJob } from './job.ts';
import { CLOSED_PREFIX } from './names.ts';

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

interface Want {
  readonly vhosts: readonly string[];
  /** What the user can do if it fails. */
  readonly next: string;
}

/** Keeps clients out, through one node of the cluster. Their unacknowledged messages are ready again. Shovels still get in. */
export function closeVhosts({ vhosts, next }: Want, options?: TaskOptions): readonly Task[] {
  const program = `${CLOSING_PROGRAM},\nRun = fun(Vhosts) -> Each(fun(V) -> Close(V), Unseal(V) end, Vhosts) end`;
  return brokerJob({ title: `close ${few(vhosts)}`, program, data: vhosts, next }, options);
}

/** Gives closed virtual hosts their permissions and limits back. Others stay as they are. */
export function openVhosts({ vhosts, next }: Want, options?: TaskOptions): readonly Task[] {
  const program = `${CLOSING_PROGRAM},\nRun = fun(Vhosts) -> Each(fun(V) -> Open(V), Forget(V) end, Vhosts) end`;
  return brokerJob({ title: `open ${few(vhosts)}`, program, data: vhosts, next }, options);
}
