import { isDeepStrictEqual } from 'node:util';
import { isMap } from '../../../util/is-map.ts';
import { UNSAFE } from '../marked-json.ts';
import type { Earlier } from './earlier.ts';

type Data = Readonly<Record<string, unknown>>;

/** What a plugin has added, in the shape of a script's output. */
export interface Additions {
  readonly list: Data;
  readonly varsOf: (host: string) => Data;
}

/**
 * Reads the output of `ansible-inventory --list --export`. Variables that Ansible has only repeated are left out, so that they
 * keep their place, their secrets and their precedence.
 */
export function additionsIn(output: unknown, earlier: Earlier): Additions {
  const groups = new Map(Object.entries(mapIn(output)));
  const hosts = new Map(Object.entries(mapIn(mapIn(groups.get('_meta'))['hostvars'])));
  // The output is sorted by name. Its lists have the order in which the plugin made the groups.
  const order = new Set(['all']);
  for (const name of order) for (const child of namesIn(groups.get(name), 'children')) order.add(child);
  const list = [...order].map((name) => {
    const group = groups.get(name);
    const vars = changed(mapIn(group)['vars'], earlier.groups.get(name));
    // A group belongs directly to `all` only if no later source gives it a parent.
    const children = name === 'all' ? [] : namesIn(group, 'children');
    return [name, { hosts: namesIn(group, 'hosts'), children, vars }] as const;
  });
  return {
    list: Object.fromEntries(list),
    varsOf: (host) => changed(hosts.get(host), earlier.hosts.get(host)),
  };
}

function changed(vars: unknown, before: Data = {}): Data {
  const isNew = ([name, value]: [string, unknown]) =>
    !Object.hasOwn(before, name) || !isDeepStrictEqual(unmarked(value), unmarked(before[name]));
  return Object.fromEntries(Object.entries(mapIn(vars)).filter(isNew));
}

function namesIn(group: unknown, key: string): readonly string[] {
  return [mapIn(group)[key] ?? []].flat().map((name) => String(unmarked(name)));
}

function unmarked(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(unmarked);
  if (!isMap(value)) return value;
  return (
    value[UNSAFE] ?? Object.fromEntries(Object.entries(value).map(([key, item]) => [key, unmarked(item)]))
  );
}

function mapIn(value: unknown): Data {
  return isMap(value) ? value : {};
}
