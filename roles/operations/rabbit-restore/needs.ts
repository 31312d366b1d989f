import type { StepContext } from '../../../lib/index.ts';
import { failedError } from '../../domain/errors.ts';
import { few } from '../../domain/few.ts';
import { type Entities, entityName } from '../../domain/rabbitmq/entities/entities.ts';
import { askEntities, type Entity } from '../../domain/rabbitmq/entities/entity.ts';
import { brokerReader } from '../../domain/rabbitmq/erlang/reader.ts';

/** What a node knows, itself or through a plugin. */
type Provided = Readonly<Record<'exchanges' | 'parameters' | 'policies', readonly string[]>>;

const askProvided = brokerReader<[], Provided>('plugins:provided', { name: 'what the plugins provide' });

const TERMS = { exchanges: 'exchange type', parameters: 'parameter component', policies: 'policy key' };

const PLUGINS = new Map([
  ['federation-upstream', 'rabbitmq_federation'],
  ['federation-upstream-set', 'rabbitmq_federation'],
  ['shovel', 'rabbitmq_shovel'],
  ['x-consistent-hash', 'rabbitmq_consistent_hash_exchange'],
  ['x-delayed-message', 'rabbitmq_delayed_message_exchange'],
  ['x-jms-topic', 'rabbitmq_jms_topic_exchange'],
  ['x-random', 'rabbitmq_random_exchange'],
  ['x-recent-history', 'rabbitmq_recent_history_exchange'],
  ['x-modulus-hash', 'rabbitmq_sharding'],
  ['shards-per-node', 'rabbitmq_sharding'],
  ['routing-key', 'rabbitmq_sharding'],
]);

/** An item of a definitions file, with the title of its entity. */
interface Item {
  readonly title: string;
  readonly kind: string;
  readonly values: Readonly<Record<string, unknown>>;
}

/** Something that an item needs and the cluster lacks. */
interface Lack {
  readonly title: string;
  readonly what: string;
  /** The list `rabbit_entities_…` that makes it, and its name there. */
  readonly list: string;
  readonly name: string;
}

type Context = Pick<StepContext<unknown>, 'query'>;

/**
 * Refuses definitions that the broker would import only in part.
 * @param members the hosts whose brokers run, the acting one first
 * @throws PlayError `failed`
 */
export async function refuseLacking(
  context: Context,
  members: readonly string[],
  restored: readonly Entity[],
  state: Entities,
): Promise<void> {
  const items = restored.flatMap((entity) =>
    entity
      .edits(state, entity.differences(state))
      .flatMap((edit) => (edit.do === 'import' ? Object.entries(edit.definitions) : []))
      .flatMap(([kind, all]) => all.map((values) => ({ title: entity.title, kind, values }))),
  );
  const [ofPlugins, ofEnds] = await Promise.all([
    unknownTypes(context, members, items),
    missingEnds(context, members, items),
  ]);
  const lacks = [...ofPlugins, ...missingOwners(items, state), ...ofEnds];
  if (lacks.length === 0) return;
  const reasons = grouped(lacks, 'what', 'title').map(([what, titles]) => `${what}, for ${few(titles)}`);
  const additions = grouped(lacks, 'list', 'name').map(
    ([list, names]) => `${names.join(', ')} to rabbit_entities_${list}`,
  );
  throw failedError('nothing is restored, because the cluster lacks what the definitions need', {
    why: reasons.join('\n'),
    next: `add ${additions.join('; ')}. Then run site.ts, and run this again. Or restore a copy of the file without these items`,
  });
}

function grouped(lacks: readonly Lack[], by: keyof Lack, of: keyof Lack) {
  const groups = Map.groupBy(lacks, (lack) => lack[by]);
  return [...groups].map(([key, same]) => [key, [...new Set(same.map((lack) => lack[of]))]] as const);
}

/** Each node needs the plugin. */
async function unknownTypes(
  { query }: Context,
  members: readonly string[],
  items: readonly Item[],
): Promise<readonly Lack[]> {
  const needs = items.flatMap(({ title, kind, values }) => {
    const of = (list: keyof Provided, names: readonly unknown[]) =>
      names.map((name) => ({ title, list, name: String(name) }));
    if (kind === 'exchanges') return of(kind, [values['type']]);
    if (kind === 'policies') return of(kind, Object.keys(Object(values['definition'])));
    return kind === 'parameters' ? of(kind, [values['component']]) : [];
  });
  if (needs.length === 0) return [];
  const hosts = members.map((name) => ({ name }));
  const answers = [...(await query(hosts, askProvided.certain()))];
  return needs.flatMap(({ title, list, name }) => {
    const without = answers.flatMap(([host, provided]) =>
      provided?.[list].includes(name) === false ? host : [],
    );
    if (without.length === 0) return [];
    const plugin = PLUGINS.get(name) ?? `the plugin for ${name} (if this version has one)`;
    return { title, what: `the ${TERMS[list]} ${name} on ${few(without)}`, list: 'plugins', name: plugin };
  });
}

/** Virtual hosts and users that neither the cluster nor the file has. */
function missingOwners(items: readonly Item[], state: Entities): readonly Lack[] {
  const owners = [
    ['vhost', 'vhosts', 'virtual host'],
    ['user', 'users', 'user'],
  ] as const;
  return owners.flatMap(([key, list, term]) => {
    const coming = items.flatMap(({ kind, values }) => (kind === list ? [values['name']] : []));
    const known = new Set([...state[list].map(({ name }) => name), ...coming]);
    return items
      .filter(({ values }) => key in values && !known.has(values[key]))
      .map(({ title, values }) => ({
        title,
        what: `the ${term} ${values[key]}`,
        list,
        name: String(values[key]),
      }));
  });
}

/** The same for the sources and destinations of bindings. A virtual host brings the exchanges named amq.*. */
async function missingEnds(
  { query }: Context,
  [acting = '']: readonly string[],
  items: readonly Item[],
): Promise<readonly Lack[]> {
  const idOf = (kind: string, vhost: unknown, name: unknown) => entityName(kind, String(vhost), String(name));
  const coming = new Set(items.map(({ kind, values }) => idOf(kind, values['vhost'], values['name'])));
  const ends = items
    .filter(({ kind }) => kind === 'bindings')
    .flatMap(({ title, values: { vhost, source, destination, destination_type: type } }) => [
      { title, term: 'exchange', vhost: String(vhost), name: String(source) },
      { title, term: String(type), vhost: String(vhost), name: String(destination) },
    ])
    .filter(
      ({ term, vhost, name }) => !/^(amq\.|$)/.test(name) && !coming.has(idOf(`${term}s`, vhost, name)),
    );
  if (ends.length === 0) return [];
  const named = (term: string) =>
    ends.flatMap(({ vhost, name, ...end }) => (end.term === term ? { vhost, name } : []));
  const asked = askEntities([{ lookups: { exchanges: named('exchange'), queues: named('queue') } }]);
  const found = (await query([{ name: acting }], asked)).get(acting);
  if (found === undefined) return [];
  const present = new Set(
    (['exchanges', 'queues'] as const).flatMap((list) =>
      found[list].map(({ vhost, name }) => idOf(list, vhost, name)),
    ),
  );
  return ends
    .filter(({ term, vhost, name }) => !present.has(idOf(`${term}s`, vhost, name)))
    .map(({ title, term, vhost, name }) => ({
      title,
      what: `the ${term} ${name} on ${vhost}`,
      list: `${term}s`,
      name,
    }));
}
