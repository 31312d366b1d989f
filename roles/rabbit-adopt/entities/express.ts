import type { Value } from '../../../lib/index.ts';
import { shown } from '../../domain/rabbitmq/entities/compare.ts';
import type { Entities } from '../../domain/rabbitmq/entities/entities.ts';
import { withExactIntegers } from '../../domain/rabbitmq/erlang/large-integers.ts';
import { faultOf } from '../../domain/rabbitmq/policies/faults.ts';
import { vars } from '../../domain/settings/rabbitmq/entities.ts';
import { few, type Line } from '../render.ts';
import { type Candidate, candidatesOf, type Kind } from './candidates.ts';
import { MAX_ENTITIES, type Topology } from './topology.ts';

/** What a cluster contains. */
export interface Contents {
  readonly state: Entities;
  readonly topology: Topology;
}

/** Applications usually declare and delete these themselves. `site.ts` must not create them again. */
const OF_APPLICATIONS = ['exchanges', 'queues', 'bindings'].map((name) => `rabbit_entities_${name}`);

/** The number of names in a list of entities that are too many for a variable. */
const MAX_LISTED = 20;

/**
 * The contents of a cluster as variables of the role rabbit-entities, and by name what they can't express.
 * @param managed users that other variables manage
 */
export function expressEntities({ state, topology }: Contents, managed: readonly string[]) {
  const lines: Line[] = [];
  const rest: string[] = [];
  for (const kind of candidatesOf(state, managed)) {
    const { variable, from, candidates } = kind;
    const schema = schemaOf(variable);
    const total = Math.max(totalOf(kind, topology), candidates.length);
    const what = variable.replace('rabbit_entities_', '').replaceAll('_', ' ');
    if (total > MAX_ENTITIES) {
      const names = few(candidates.map(nameOf), MAX_LISTED, total);
      rest.push(`${total} ${what}, too many for ${variable}: ${names}`);
      continue;
    }
    const fitting = candidates.filter((each) => {
      const reason = obstacle(each, schema, state);
      if (reason !== undefined) rest.push(`${what}: ${nameOf(each)}: ${reason}`);
      return reason === undefined;
    });
    if (fitting.length === 0) continue;
    const value = fitting.map(({ item }) => ordered(item, schema));
    lines.push({ name: variable, value, from, isOff: OF_APPLICATIONS.includes(variable) });
  }
  return { lines, rest };
}

function totalOf({ variable }: Kind, topology: Topology): number {
  const name = variable.replace('rabbit_entities_', '');
  return name === 'queues' || name === 'exchanges' || name === 'bindings' ? topology[name].total : 0;
}

/** As in `orders on shop`. */
function nameOf({ item }: Candidate): string {
  const { component, name, user, exchange, source, destination, vhost } = item;
  const words = [component, name, user, exchange, source && `${source} to ${destination}`].filter(Boolean);
  return `${words.join(' ')}${vhost === undefined ? '' : ` on ${vhost}`}`;
}

/** Why an entity can't be an item of its variable; undefined if it can. */
function obstacle({ item, entities }: Candidate, schema: ItemSchema, state: Entities): string | undefined {
  const text = JSON.stringify(item);
  if (withExactIntegers(text) !== text)
    return 'it has an integer above 2^53, which only a definitions file can hold';
  // Also passwords in the options of a URI, as in `amqp://host?password=…`.
  if (shown(item) !== text || /:\/\/[^"]*[?@]|"encrypted:/.test(text)) return 'it may contain a password';
  if (!isAccepted(item, schema)) return 'the variable does not accept its type';
  const listed = state.policies.map((each) => ({
    ...each,
    apply_to: each['apply-to'],
    definition: Object(each.definition),
  }));
  const fault = entities.flatMap(({ policy }) => (policy && faultOf(policy, listed)) ?? []).at(0);
  if (fault !== undefined) return `it ${fault}`;
  const isSame = entities.every(
    (each) => each.refusal?.(state) === undefined && each.differences(state).length === 0,
  );
  return isSame ? undefined : 'the variable would change it';
}

/** The properties of the items of a variable. */
type ItemSchema = Readonly<Record<string, { readonly enum?: readonly unknown[] }>>;

function schemaOf(variable: string): ItemSchema {
  const properties: Readonly<Record<string, object>> = vars.properties;
  const { items } = (properties[variable] ?? {}) as { readonly items?: { readonly properties: ItemSchema } };
  return items?.properties ?? {};
}

function isAccepted(item: Candidate['item'], schema: ItemSchema): boolean {
  return Object.entries(item).every(([key, value]) => schema[key]?.enum?.includes(value) ?? true);
}

/** The item with its properties in the order of the documentation. */
function ordered(item: Candidate['item'], schema: ItemSchema): Record<string, Value> {
  const keys = Object.keys(schema).filter((key) => Object.hasOwn(item, key));
  return Object.fromEntries(keys.map((key) => [key, item[key] as Value]));
}
