import type { Playbook } from '../../../../lib/index.ts';
import type { Machine } from '../../rabbit-leftovers/machine.ts';
import { Site, type Values } from '../../rabbit-leftovers/site.ts';

export const BROKERS = ['one', 'two', 'three'];
export const PROXIES = ['one', 'two'];

/** All that simulated hosts hold, by `HOST KIND NAME`. The host of users is `cluster`. */
export type World = ReadonlyMap<string, string>;

/** What one task of a full run has changed. Undefined is a removal. */
interface Effect {
  readonly role: string;
  readonly tags: readonly string[];
  readonly key: string;
  readonly value: string | undefined;
}

/** A full run from one inventory to another. */
export interface Transition {
  readonly from: Values;
  readonly to: Values;
  /** The brokers' version of RabbitMQ. */
  readonly version: string;
  readonly before: World;
  readonly effects: readonly Effect[];
}

/** The options of a partial run. */
export interface Options {
  readonly roles?: readonly string[];
  readonly hosts?: readonly string[];
  readonly tags?: readonly string[];
  readonly skipTags?: readonly string[];
  readonly startAtTask?: string;
}

/** Runs the real roles on simulated hosts with each inventory in turn, and records the effects of their tasks. */
export async function transitionsOf(
  playbook: Playbook,
  inventories: readonly Values[],
  version = '3.13.7',
): Promise<readonly Transition[]> {
  const site = new Site(playbook, version);
  const transitions: Transition[] = [];
  site.isComplete = true;
  await site.run(inventories[0] ?? {});
  const world = new Map(site.machines.flatMap((machine) => [...stateOf(machine)]));
  for (const [index, to] of inventories.slice(1).entries()) {
    const effects: Effect[] = [];
    transitions.push({ from: inventories[index] ?? {}, to, version, before: new Map(world), effects });
    site.onApplied = (role, { options: { tags = [] } }, machine) => {
      for (const [key, value] of changesOf(world, machine)) {
        effects.push({ role, tags, key, value });
        update(world, key, value);
      }
    };
    await site.run(to);
  }
  return transitions;
}

/** The effects that a partial run has too. */
export function effectsOf(
  { effects }: Transition,
  { roles, hosts, tags, skipTags }: Options,
): readonly Effect[] {
  const isOnHost = ({ key, role }: Effect) =>
    hosts === undefined ||
    (role !== 'rabbit-leftovers' && ['cluster', ...hosts].some((host) => key.startsWith(`${host} `)));
  // The spec of rabbit-leftovers shows that only a full run removes firewall rules.
  const isFull = (roles ?? tags ?? skipTags) === undefined;
  return effects
    .filter(({ role, key }) => isFull || role !== 'rabbit-leftovers' || !key.includes(' rule '))
    .filter((effect) => (roles?.includes(effect.role) ?? true) && isOnHost(effect))
    .filter((effect) => tags?.some((tag) => effect.tags.includes(tag)) ?? true)
    .filter((effect) => !skipTags?.some((tag) => effect.tags.includes(tag)));
}

export function worldAfter(transition: Transition, options: Options): World {
  const world = new Map(transition.before);
  for (const { key, value } of effectsOf(transition, options)) update(world, key, value);
  return world;
}

/** The names and values of one kind, as in `one plugin`. */
export function entriesOf(world: World, prefix: string): readonly (readonly [string, string])[] {
  return [...world].flatMap(([key, value]) =>
    key.startsWith(`${prefix} `) ? [[key.slice(prefix.length + 1), value] as const] : [],
  );
}

function update(world: Map<string, string>, key: string, value: string | undefined): void {
  if (value === undefined) world.delete(key);
  else world.set(key, value);
}

function changesOf(world: World, machine: Machine): readonly (readonly [string, string | undefined])[] {
  const now = stateOf(machine);
  const gone = [...world.keys()].filter(
    (key) => !now.has(key) && (key.startsWith(machine.name) || key.startsWith('cluster')),
  );
  return [
    ...[...now].filter(([key, value]) => world.get(key) !== value),
    ...gone.map((key) => [key, undefined] as const),
  ];
}

function stateOf({ name, files, states, plugins, record, rules, metadata }: Machine): World {
  const state = new Map<string, string>();
  for (const [path, text] of files) state.set(`${name} file ${path}`, text);
  for (const [item, value] of states) state.set(`${name} claim ${item}`, value);
  for (const plugin of plugins) state.set(`${name} plugin ${plugin}`, '');
  for (const rule of rules) state.set(`${name} rule ${rule}`, '');
  for (const user of metadata.entities.users) state.set(`cluster user ${user.name}`, JSON.stringify(user));
  return state
    .set(`${name} record`, [...record].join('\n'))
    .set('cluster record', JSON.stringify(metadata.made ?? {}));
}
