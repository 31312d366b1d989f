import { brokerReader } from '../../rabbitmq/erlang/reader.ts';
import { LONG_QUESTION } from '../report/cluster-state.ts';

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

/** The exchanges, queues, bindings and parameters of a cluster. */
export const askTerms = brokerReader<[], readonly Term[]>('terms:list', {
  name: 'the definitions of the cluster',
  ...LONG_QUESTION,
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
  const placed = terms.filter(isBinding).filter(({ place }) => place !== undefined);
  return Map.groupBy(
    placed.sort((a, b) => Number(a.place) - Number(b.place)),
    (binding) => endsOf(binding)[0],
  );
}
