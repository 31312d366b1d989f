import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import {
  inputError,
  messageOf,
  readControllerFile,
  secret,
  workingDirectory,
} from '../../../../lib/index.ts';
import { resourceNames } from '../../resources.ts';
import { combined } from './combined.ts';
import { decoded, parsedJson } from './definitions-text.ts';
import { isRecordPart } from './edits.ts';
import { type Entity, leftOut, type WantedUser } from './entity.ts';
import { definedParameter, definedPolicy, exportedParameter } from './parameter.ts';
import { permission, topicPermission } from './permission.ts';
import { binding, exchange, queue } from './topology.ts';
import { user } from './user.ts';
import { vhost } from './vhost.ts';

type Item = Readonly<Record<string, unknown>>;

/** Converts one item of a definitions file to an entity, by the keys of the file. */
const KINDS: Readonly<
  Record<string, (item: Item, version: string, hasPairs: boolean) => Entity | readonly Entity[] | undefined>
> = {
  vhosts(item) {
    const metadata = table(item['metadata']);
    const { description, tags, default_queue_type } = { ...metadata, ...item };
    return vhost({
      name: text(item, 'name'),
      description: typeof description === 'string' ? description : undefined,
      tags: tags === undefined ? undefined : tagsOf(tags),
      ...(metadata['protected_from_deletion'] === true && { isProtected: true }),
      // A broker without a default queue type exports the string 'undefined'.
      default_queue_type:
        typeof default_queue_type === 'string' && !['undefined', ''].includes(default_queue_type)
          ? default_queue_type
          : undefined,
    });
  },
  users(item, version) {
    const name = text(item, 'name');
    const tags = tagsOf(item['tags'] ?? (String(item['administrator']) === 'true' ? 'administrator' : ''));
    const limits = table(item['limits']) as Readonly<Record<string, number>>;
    return [
      user({ name, ...loginOf(item, version), tags, limits }),
      ...Object.entries(table(item['permissions'])).map(([on, each]) =>
        permissionOf({ ...table(each), user: name, vhost: on }),
      ),
    ];
  },
  permissions: permissionOf,
  topic_permissions: (item) => topicPermission(texts(item, 'user', 'vhost', 'exchange', 'write', 'read')),
  // RabbitMQ sets this lock while it deletes an exchange. Restored, it would prevent the declaration of that exchange.
  parameters: (item) =>
    item['component'] === 'exchange-delete-in-progress'
      ? undefined
      : definedParameter({ ...texts(item, 'vhost', 'component', 'name'), value: item['value'] }),
  // The id of the exported cluster, and its record of what ts-play made, must not be copied to this one.
  global_parameters: (item, _version, hasPairs) =>
    item['name'] === 'internal_cluster_id' || isRecordPart(item['name'])
      ? undefined
      : exportedParameter({ name: text(item, 'name'), value: item['value'] }, hasPairs),
  policies: (item) =>
    definedPolicy({
      ...texts(item, 'vhost', 'name', 'pattern'),
      'apply-to': String(item['apply-to'] ?? 'all'),
      priority: Number(item['priority'] ?? 0),
      definition: item['definition'],
    }),
  // Every virtual host has the default exchange and those named amq.*, and the broker imports none of them.
  exchanges: (item) =>
    /^(amq\.|$)/.test(text(item, 'name'))
      ? undefined
      : exchange({
          ...texts(item, 'vhost', 'name', 'type'),
          durable: flag(item, 'durable', true),
          auto_delete: flag(item, 'auto_delete', false),
          internal: flag(item, 'internal', false),
          arguments: table(item['arguments']),
        }),
  queues: (item) =>
    text(item, 'name').startsWith('amq.')
      ? serverNamed(text(item, 'name'))
      : queue(
          {
            ...texts(item, 'vhost', 'name'),
            type: typeof item['type'] === 'string' ? item['type'] : undefined,
            durable: flag(item, 'durable', true),
            auto_delete: flag(item, 'auto_delete', false),
            arguments: table(item['arguments']),
          },
          { keepsArguments: true },
        ),
  bindings: (item) =>
    item['destination_type'] !== 'exchange' && text(item, 'destination').startsWith('amq.')
      ? serverNamed(text(item, 'destination'))
      : binding({
          ...texts(item, 'vhost', 'source', 'destination'),
          destination_type: item['destination_type'] === 'exchange' ? 'exchange' : 'queue',
          routing_key: String(item['routing_key'] ?? ''),
          arguments: table(item['arguments']),
        }),
};

function permissionOf(item: Item): Entity {
  return permission(texts(item, 'user', 'vhost', 'configure', 'write', 'read'));
}

/** A user with neither a password nor a hash can't log in with a password. */
function loginOf(item: Item, version: string): Pick<WantedUser, 'password' | 'hash'> {
  if ('password' in item && 'password_hash' in item)
    throw new Error('it has both password and password_hash');
  if (item['password']) return { password: secret(text(item, 'password')) };
  const byDefault = `rabbit_password_hashing_${/^3\.[0-5]\./.test(version) ? 'md5' : 'sha256'}`;
  return {
    hash: {
      value: String(item['password_hash'] ?? ''),
      algorithm: String(item['hashing_algorithm'] ?? byDefault),
    },
  };
}

/** Versions before 3.9 write the tags as one string. */
function tagsOf(tags: unknown): readonly string[] {
  const list = Array.isArray(tags) ? tags.map(String) : String(tags ?? '').split(',');
  return list.map((tag) => tag.trim()).filter(Boolean);
}

function serverNamed(name: string): Entity {
  return leftOut(`queue ${name}`, () => [
    `the queue ${name} and its bindings are not imported: names that begin with "amq." belong to the broker`,
  ]);
}

/** The entities of a definitions file, in the order in which the broker can import them. */
export function definedEntities(document: string): readonly Entity[] {
  const sections = parse(document);
  const version = String(sections['rabbitmq_version'] ?? sections['rabbit_version']);
  // Only rabbitmqctl writes objects as lists of pairs.
  const hasPairs = version !== 'undefined' && !('ts_play_export' in sections);
  const entities = new Map<string, Entity>();
  for (const [key, make] of Object.entries(KINDS)) {
    for (const entity of listed(key, sections[key] ?? [], (item) => make(item, version, hasPairs))) {
      const [managedItem = entity.title] = resourceNames(entity);
      // As in the broker, a later item replaces an earlier one, unless that can't be changed.
      if (!entities.has(managedItem) || !['queues', 'exchanges'].includes(key))
        entities.set(managedItem, entity);
    }
  }
  return [...entities.values()];
}

function listed(
  key: string,
  items: unknown,
  make: (item: Item) => Entity | readonly Entity[] | undefined,
): readonly Entity[] {
  if (!Array.isArray(items)) throw new Error(`"${key}" is not a list`);
  return items.flatMap((item: unknown, index) => {
    try {
      return make(table(item)) ?? [];
    } catch (error) {
      throw new Error(`"${key}", item ${index + 1}: ${messageOf(error)}`);
    }
  });
}

function parse(document: string): Item {
  const parsed = parsedJson(document);
  if (table(parsed) !== parsed) throw new Error('it is not a JSON object');
  return table(parsed);
}

/** By path. Several roles and gates read a file for each host. */
const files = new Map<string, { readonly document: string; readonly entities: readonly Entity[] }>();

/** @throws PlayError `input` with the path, if the file can't be read or has no valid definitions */
export function readDefinitions(path: string): readonly Entity[] {
  try {
    const document = decoded(readControllerFile(path).bytes);
    const known = files.get(path);
    const entities = known?.document === document ? known.entities : definedEntities(document);
    files.set(path, { document, entities });
    return entities;
  } catch (error) {
    throw inputError(`${path} can't be imported: ${messageOf(error)}`, {
      next: 'correct the file, or remove it from rabbit_entities_definitions',
      where: { file: path },
    });
  }
}

/** A definitions file as one entity. */
export function definitions(path: string, entities: readonly Entity[]): Entity {
  return combined(`definitions ${path}`, entities);
}

function table(value: unknown): Item {
  // An empty object may be written as a list.
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Item) : {};
}

const ONE_VHOST =
  ', as in an export of a single virtual host. Export all of them with rabbitmqctl export_definitions, or add "vhost" to each item';

function text(item: Item, key: string): string {
  const value = item[key];
  if (typeof value !== 'string') throw new Error(`it has no ${key}${key === 'vhost' ? ONE_VHOST : ''}`);
  return value;
}

/** People also write a switch in quotes. */
function flag(item: Item, key: string, byDefault: boolean): boolean {
  const word = String(item[key] ?? byDefault);
  if (word !== 'true' && word !== 'false') throw new Error(`its ${key} is neither true nor false`);
  return word === 'true';
}

function texts<K extends string>(item: Item, ...keys: readonly K[]): Readonly<Record<K, string>> {
  return Object.fromEntries(keys.map((key) => [key, text(item, key)])) as Record<K, string>;
}

export function hasDefinitionsFile(path: string): boolean {
  return existsSync(resolve(workingDirectory(), path));
}
