import { definitionsOf } from '../../../../../roles/domain/rabbitmq/erlang/program.ts';
import { erl } from './erl.ts';

/**
 * Evaluates Erlang with these functions of the roles, and returns the value as text.
 * @param stubs clauses such as `({rabbit, is_running}, []) -> true`, which replace calls
 */
export function withStubs(functions: readonly string[], stubs: string, body: string): string {
  const source = Buffer.from(`${definitionsOf(functions)}${body}.`).toString('base64');
  return erl(
    '-eval',
    `{ok, Tokens, _} = erl_scan:string(base64:decode_to_string("${source}")),
{ok, Forms} = erl_parse:parse_exprs(Tokens),
Call = fun ${stubs}; ({M, F}, Args) -> apply(M, F, Args); (F, Args) -> apply(F, Args) end,
{value, Value, _} = erl_eval:exprs(Forms, erl_eval:new_bindings(), none, {value, Call}),
io:format("~0p", [Value]), halt().`,
  );
}
