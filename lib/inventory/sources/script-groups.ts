import { inputError, type Place, type PlayError } from '../../util/errors.ts';
import { addChild, type Draft, type DraftGroup, define, setPriority } from '../draft.ts';
import type { Value } from '../inventory.ts';
import { readMarked } from './marked-json.ts';

/** The keys of a group in the output of an inventory script. */
const KEYS = ['hosts', 'vars', 'children'];

type Data = Readonly<Record<string, Value>>;

/** The names of all hosts in the output of `--list`. */
export function scriptHosts(list: unknown): readonly string[] {
  if (!isMap(list)) return [];
  const names = Object.entries(list).flatMap(([group, data]) =>
    group === '_meta' ? [] : listOf(normal(group, data)['hosts']),
  );
  return [...new Set(names)].filter((name) => typeof name === 'string');
}

/**
 * The variables of all hosts in the output of `--list`, by name; undefined if it has none.
 * @throws PlayError `input` if they are no object
 */
export function hostVarsIn(list: unknown, where: Place): ReadonlyMap<string, unknown> | undefined {
  const meta = isMap(list) ? list['_meta'] : undefined;
  const hostVars = isMap(meta) ? meta['hostvars'] : undefined;
  if (hostVars === undefined) return undefined;
  if (!isMap(hostVars)) throw inputError('_meta.hostvars must be an object', { where });
  return new Map(Object.entries(hostVars));
}

/**
 * Adds the output of an inventory script to the draft: groups with lists of hosts, lists of children, and variables.
 * @param varsOf the variables of a host, as the script returned them
 * @returns the mistakes
 */
export function readScriptGroups(
  list: unknown,
  varsOf: (host: string) => unknown,
  place: Place,
  draft: Draft,
): readonly PlayError[] {
  const mistakes: PlayError[] = [];
  const refuse = (what: string) => mistakes.push(inputError(what, { where: place }));
  if (!isMap(list))
    return [
      inputError('the output of the inventory script must be a JSON object of groups', { where: place }),
    ];
  const children: (readonly [DraftGroup, string])[] = [];
  for (const [name, data] of Object.entries(list)) {
    if (name === '_meta') continue;
    const group = draft.group(name, place);
    const { hosts, vars, children: below } = normal(name, data);
    for (const host of namesIn(hosts, `hosts of the group "${name}"`)) draft.host(host, group, place);
    for (const child of namesIn(below, `children of the group "${name}"`)) children.push([group, child]);
    setVars(vars, `vars of the group "${name}"`, group.vars, group);
  }
  for (const [parent, name] of children) {
    const wrong = addChild(draft, parent, draft.group(name, place));
    if (wrong !== undefined) mistakes.push(wrong.at(place));
  }
  for (const name of scriptHosts(list)) {
    const host = draft.hosts.get(name);
    if (host !== undefined) setVars(varsOf(name), `the variables of the host "${name}"`, host.vars);
  }
  return mistakes;

  function namesIn(value: unknown, what: string): readonly string[] {
    const names = listOf(value);
    if (value !== undefined && value !== null && !Array.isArray(value)) refuse(`${what} must be a list`);
    if (names.some((each) => typeof each !== 'string' || each === ''))
      refuse(`${what} must be a list of names`);
    return names.filter((each): each is string => typeof each === 'string' && each !== '');
  }

  function setVars(given: unknown, what: string, into: DraftGroup['vars'], group?: DraftGroup): void {
    if (given === undefined || given === null) return;
    if (!isMap(given)) {
      refuse(`${what} must be an object`);
      return;
    }
    for (const [name, value] of Object.entries(given)) {
      if (group === undefined || name !== 'ansible_group_priority') {
        define(into, name, { ...readMarked(value, place), place });
        continue;
      }
      const wrong = setPriority(group, value);
      if (wrong !== undefined) mistakes.push(wrong.at(place));
    }
  }
}

/** A group can also be a list of hosts, or the variables of a host that has the name of the group. */
function normal(name: string, data: Value | undefined): Data {
  if (!isMap(data)) return { hosts: data ?? null };
  return KEYS.some((key) => key in data) ? data : { hosts: [name], vars: data };
}

function listOf(value: unknown): readonly Value[] {
  return Array.isArray(value) ? value : [];
}

function isMap(value: unknown): value is Data {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
