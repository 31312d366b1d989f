import { defineFact } from '../../../../lib/index.ts';
import { erlangProbe, parseAnswer } from '../../rabbitmq/erlang/ask-erlang.ts';
import { STAGING_PREFIX } from '../move/names.ts';
import { READ_TERMS } from './programs.ts';

interface Packed {
  /** Empty for a global parameter. */
  readonly vhost: string;
  readonly name: string;
  /** The definition as the broker holds it, in Erlang's external format. That of a parameter may have a password. */
  readonly packed: string;
}

/** What can't change after the declaration, as text to compare and to show. */
type Properties = Readonly<Record<string, string>>;

export interface ExchangeTerm extends Packed {
  readonly kind: 'exchange';
  readonly autoDelete: boolean;
  readonly properties: Properties;
}

export interface QueueTerm extends Packed {
  readonly kind: 'queue';
  /** It is declared with this type, whatever its arguments say. */
  readonly type: string;
  readonly properties: Properties;
  /** It is declared without these arguments. */
  readonly dropped: readonly string[];
}

/** Its `name` is that of its destination. */
export interface BindingTerm extends Packed {
  readonly kind: 'binding';
  readonly source: string;
  readonly key: string;
  readonly to: 'queue' | 'exchange';
  /** Its number among the bindings of a consistent-hash exchange, whose order decides about routes. */
  readonly place?: number;
}

export interface ParameterTerm extends Packed {
  readonly kind: 'parameter';
  /** Empty for a global parameter. */
  readonly component: string;
  /** The same for equal values. */
  readonly digest: number;
}

/** A definition that passes from broker to broker unchanged. JSON has no decimals, bytes, void or large integers. */
export type Term = ExchangeTerm | QueueTerm | BindingTerm | ParameterTerm;

/** Without exclusive queues, and without what every virtual host has by itself. */
const EXPRESSION = `${READ_TERMS},
Text = fun(Any) -> unicode:characters_to_binary(io_lib:format("~0p", [Any])) end,
Key = fun(Bytes) -> case unicode:characters_to_binary(Bytes) of Bytes -> Bytes; _ -> Text(Bytes) end end,
Properties = fun(Own, Args) ->
  maps:from_list([{Key(K), Text(Value)} || {K, _, Value} <- Args, K =/= <<"x-queue-type">>] ++
    [{K, rabbit_data_coercion:to_binary(Value)} || {K, Value} <- Own])
end,
Exchange = fun({{resource, V, _, Name}, Type, Durable, AutoDelete, Internal, Args} = One) ->
  Own = [{type, Type}, {durable, Durable}, {auto_delete, AutoDelete}, {internal, Internal}],
  #{kind => exchange, vhost => V, name => Name, autoDelete => AutoDelete, packed => Pack(One),
    properties => Properties(Own, Args)}
end,
Types = #{rabbit_classic_queue => classic, rabbit_quorum_queue => quorum, rabbit_stream_queue => stream},
Queue = fun(Q) ->
  {resource, V, _, Name} = amqqueue:get_name(Q),
  {_, Durable, AutoDelete, Args} = One =
    {amqqueue:get_name(Q), amqqueue:is_durable(Q), amqqueue:is_auto_delete(Q), amqqueue:get_arguments(Q)},
  #{kind => queue, vhost => V, name => Name, packed => Pack(One), dropped => [],
    type => maps:get(amqqueue:get_type(Q), Types, amqqueue:get_type(Q)),
    properties => Properties([{durable, Durable}, {auto_delete, AutoDelete}], Args)}
end,
Bindings = fun(V) ->
  Places = maps:from_list([{One, #{place => Place}} || Ordered <- Rings(V),
    {One, Place} <- lists:zip(Ordered, lists:seq(1, length(Ordered)))]),
  [(maps:get(One, Places, #{}))#{kind => binding, vhost => V, name => Name, source => Source, key => K,
      to => To, packed => Pack(One)} ||
    {binding, {resource, _, _, Source}, K, {resource, _, To, Name}, _} = One <- rabbit_binding:list(V),
    Source =/= <<>>]
end,
Parameter = fun(P) ->
  [V, Component, Name] = [rabbit_data_coercion:to_binary(proplists:get_value(K, P, <<>>)) ||
    K <- [vhost, component, name]],
  Value = proplists:get_value(value, P),
  #{kind => parameter, vhost => V, component => Component, name => Name,
    digest => erlang:phash2(Value, 1 bsl 32), packed => Pack({V, Component, Name, Value})}
end,
OfVhost = fun(V) ->
  Queues = maps:from_list([{amqqueue:get_name(Q), Q} ||
    Q <- rabbit_amqqueue:list_down(V) ++ rabbit_amqqueue:list(V)]),
  [Exchange(One) || {{resource, _, _, Name}, _, _, _, _, _} = One <- Exchanges(V), Name =/= <<>>,
    string:prefix(Name, "amq.") =:= nomatch] ++
  [Queue(Q) || Q <- maps:values(Queues), amqqueue:get_exclusive_owner(Q) =:= none] ++
  Bindings(V) ++ lists:map(Parameter, rabbit_runtime_parameters:list(V))
end,
J = case catch rabbit:is_running() of
  true -> lists:map(Parameter, rabbit_runtime_parameters:list_global()) ++ lists:flatmap(OfVhost,
    [V || V <- rabbit_vhost:list_names(), string:prefix(V, "${STAGING_PREFIX}") =:= nomatch]);
  _ -> null
end,`;

/** The exchanges, queues, bindings and parameters of a cluster. Undefined when the broker does not run. */
export const askTerms = defineFact<readonly Term[] | undefined>({
  name: 'the definitions of the cluster',
  fresh: true,
  ...erlangProbe(EXPRESSION),
  parse: (reply) => parseAnswer<readonly Term[] | null>(reply) ?? undefined,
});

/** As in `queue orders on shop`. Bindings that differ only in their arguments have the same title. */
export function titleOf(term: Term): string {
  const { kind, vhost, name } = term;
  if (kind === 'binding')
    return `binding of ${term.to} ${name} to ${term.source}${term.key && ` by ${term.key}`} on ${vhost}`;
  if (kind !== 'parameter') return `${kind} ${name} on ${vhost}`;
  return term.component === ''
    ? `global parameter ${name}`
    : `parameter ${term.component} ${name} on ${vhost}`;
}

/** A cluster has only one definition with this identity. */
export function identityOf(term: Term): string {
  if (term.kind === 'binding') return term.packed;
  return placeOf(
    term.kind === 'parameter' ? `parameter ${term.component}` : term.kind,
    term.vhost,
    term.name,
  );
}

/** The identity of a queue or an exchange. */
export const placeOf = (kind: string, vhost: string, name: string): string =>
  JSON.stringify([kind, vhost, name]);

/** The identities of the source and the destination. */
export const endsOf = ({ vhost, source, to, name }: BindingTerm): readonly [string, string] => [
  placeOf('exchange', vhost, source),
  placeOf(to, vhost, name),
];

export const isBinding = (term: Term): term is BindingTerm => term.kind === 'binding';

/** The bindings of each consistent-hash exchange, in the order of its ring, by the identity of the exchange. */
export function ringsOf(terms: readonly Term[]): ReadonlyMap<string, readonly BindingTerm[]> {
  const rings = new Map<string, BindingTerm[]>();
  const placed = terms.filter(isBinding).filter(({ place }) => place !== undefined);
  for (const binding of placed.sort((a, b) => Number(a.place) - Number(b.place))) {
    const [source] = endsOf(binding);
    rings.set(source, [...(rings.get(source) ?? []), binding]);
  }
  return rings;
}
