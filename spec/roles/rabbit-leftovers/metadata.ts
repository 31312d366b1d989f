import assert from 'node:assert/strict';
import type { Entities } from '../../../roles/domain/rabbitmq/entities/entities.ts';
import type { Live, Policy } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { entities } from '../domain/rabbitmq/entity-state.ts';
import { user } from '../domain/rabbitmq/nodes.ts';

type Item = Readonly<Record<string, unknown>>;

/** What identifies an item, by its key in a definitions file. */
const IDENTITY: Readonly<Record<string, readonly string[]>> = {
  vhosts: ['name'],
  users: ['name'],
  permissions: ['vhost', 'user'],
  topic_permissions: ['vhost', 'user', 'exchange'],
  parameters: ['vhost', 'component', 'name'],
  global_parameters: ['name'],
  policies: ['vhost', 'name'],
  exchanges: ['vhost', 'name'],
  queues: ['vhost', 'name'],
  bindings: ['vhost', 'source', 'destination_type', 'destination', 'routing_key', 'arguments'],
  feature_flags: ['name'],
};

const keyOf = (kind: string, item: Item) =>
  [kind, ...(IDENTITY[kind] ?? assert.fail(kind)).map((part) => JSON.stringify(item[part]))].join(' ');

/** The metadata of a simulated cluster. It takes the calls that tasks make of a broker. */
export class Metadata {
  readonly items = new Map<string, Item>();
  /** The record of what ts-play made. */
  made: { format: unknown; things: readonly string[]; [key: string]: unknown } | undefined;
  readonly version: string;
  /** Until the next change. */
  #entities: Entities | undefined;

  constructor(version: string) {
    this.version = version;
    this.put('vhosts', { name: '/', description: 'Default virtual host', tags: [], defaultQueueType: null });
    this.put('users', { ...user('guest', 'guest'), limits: {} });
  }

  put(kind: string, item: Item): void {
    this.items.set(keyOf(kind, item), item);
    this.#entities = undefined;
  }

  all<T = Item>(kind: string): readonly T[] {
    return [...this.items].flatMap(([key, item]) => (key.startsWith(`${kind} `) ? (item as T) : []));
  }

  get entities(): Entities {
    this.#entities ??= this.#listed();
    return this.#entities;
  }

  #listed(): Entities {
    const enabled = this.all('feature_flags').map(({ name }) => name);
    return entities({
      version: this.version,
      can: ['queueTypeOfNewVhost', ...(this.version.startsWith('3.10') ? [] : ['queueTypeOfVhost'])],
      vhosts: this.all('vhosts'),
      users: this.all('users'),
      permissions: this.all('permissions'),
      topicPermissions: this.all('topic_permissions'),
      parameters: this.all('parameters'),
      globalParameters: this.all('global_parameters'),
      policies: this.all('policies'),
      exchanges: this.all('exchanges'),
      queues: this.all('queues'),
      bindings: this.all('bindings'),
      featureFlags: ['one', 'two'].map((name) => ({
        name,
        stability: 'experimental',
        enabled: enabled.includes(name),
        supported: true,
      })),
    });
  }

  get live(): Partial<Live> {
    const { vhosts, users, permissions, policies, parameters, globalParameters } = this.entities;
    const asPolicy = ({ 'apply-to': applyTo, ...rest }: Item) => ({ ...rest, applyTo }) as unknown as Policy;
    const named = globalParameters.find(({ name }) => name === 'cluster_name');
    return {
      version: this.version,
      vhosts: vhosts.map(({ name }) => name),
      users,
      permissions,
      policies: policies.map((each) => asPolicy({ ...each })),
      operatorPolicies: parameters
        .filter(({ component }) => component === 'operator_policy')
        .map(({ vhost, name, value }) => asPolicy({ vhost, name, ...Object(value) })),
      defaultQueueTypes: Object.fromEntries(vhosts.map((each) => [each.name, each.defaultQueueType])),
      ...(named && { clusterName: String(named.value) }),
      ...(this.made && { made: this.made }),
    };
  }

  /** @param call a function of an `.erl` file, and its arguments */
  take([name, a, b, c, key]: readonly unknown[]): void {
    const operator = { vhost: b, component: 'operator_policy', name: c };
    if (name === 'edits:make') for (const edit of a as readonly Item[]) this.#edit(edit);
    if (name === 'edits:set_cluster_name') this.put('global_parameters', { name: 'cluster_name', value: a });
    if (name === 'edits:set_default_queue_type') this.#change('vhosts', a, { defaultQueueType: b });
    if (name === 'edits:clear_policy') this.#remove(a === 'policy' ? 'policies' : 'parameters', operator);
    if (name === 'edits:set_policy') {
      const { applyTo, vhost, name: own, ...rest } = b as Item;
      const value = { ...rest, 'apply-to': applyTo };
      if (a === 'policy') this.put('policies', { vhost, name: own, ...value });
      else this.put('parameters', { ...operator, vhost, name: own, value });
    }
    if (name === 'made:change') {
      const managedItems = new Set([
        ...((this.made?.[String(key)] ?? []) as readonly string[]),
        ...(b as readonly string[]),
      ]);
      for (const entry of c as readonly string[]) managedItems.delete(entry);
      this.made = { things: [], ...this.made, format: a, [String(key)]: [...managedItems].sort() };
    }
  }

  #edit(edit: Item): void {
    const { do: verb, what, user: owner } = edit;
    const limits = { ...Object(this.items.get(keyOf('users', { name: owner }))?.['limits']) };
    if (verb === 'import') {
      for (const [kind, items] of Object.entries(Object(edit['definitions'])))
        for (const item of items as readonly Item[]) this.put(kind, this.#stored(kind, item));
    } else if (verb === 'tags') this.#change('users', owner, { tags: edit['tags'] });
    else if (verb === 'limits')
      this.#change('users', owner, { limits: { ...limits, ...Object(edit['limits']) } });
    else if (verb === 'enable') this.put('feature_flags', { name: edit['flag'] });
    else if (what === 'user_limit') {
      const { [String(edit['name'])]: _, ...others } = limits;
      this.#change('users', owner, { limits: others });
    } else this.#remove(`${what}s`.replace('policys', 'policies'), edit);
  }

  #stored(kind: string, item: Item): Item {
    const { name, password, password_hash: hash, tags, metadata, description } = item;
    if (kind === 'vhosts')
      return { name, description, tags, defaultQueueType: Object(metadata).default_queue_type ?? null };
    if (kind === 'queues') return { ...item, type: Object(item['arguments'])['x-queue-type'] ?? 'classic' };
    if (kind !== 'users') return item;
    return {
      ...user(String(name), String(password), String(tags).split(',').filter(Boolean)),
      ...(hash !== undefined && { hash }),
      limits: this.items.get(keyOf(kind, item))?.['limits'] ?? {},
    };
  }

  #change(kind: string, name: unknown, parts: Item): void {
    this.put(kind, {
      ...(this.items.get(keyOf(kind, { name })) ?? assert.fail(`no ${name} in ${kind}`)),
      ...parts,
    });
  }

  /** A virtual host and a user take with them what belongs to them. */
  #remove(kind: string, gone: Item): void {
    this.items.delete(keyOf(kind, gone));
    this.#entities = undefined;
    const part = { vhosts: 'vhost', users: 'user' }[kind];
    for (const [key, item] of this.items) if (part && item[part] === gone['name']) this.items.delete(key);
  }
}
