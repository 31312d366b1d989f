import type { Place } from '../util/errors.ts';
import {
  type Definition,
  type Draft,
  type DraftGroup,
  type DraftHost,
  link,
  withAncestors,
  withDescendants,
} from './draft.ts';
import type { GroupNode, Inventory, InventoryHost } from './inventory.ts';
import { lazyHost } from './unparsed.ts';
import { varsOf } from './vars/boolean-words.ts';
import { overrideWarnings } from './vars/overrides.ts';
import {
  definitionsIn,
  groupLayers,
  hostLayers,
  type Layer,
  merged,
  type VarsFolders,
} from './vars/precedence.ts';
import { bindTemplates } from './vars/templates.ts';

/** Builds the inventory from a draft: completes `all` and `ungrouped`, and merges each host's variables. */
export function buildInventory(
  draft: Draft,
  sources: readonly string[],
  folders: VarsFolders = { inventory: [], playbook: [] },
): Inventory {
  const { all, ungrouped } = draft;
  for (const group of draft.groups.values()) {
    if (group !== all && group.parents.size === 0) link(all, group);
  }
  const memberships = ownGroups(draft);
  for (const [name, groups] of memberships) {
    const elsewhere = groups.some((group) => group !== all && group !== ungrouped);
    if (elsewhere) ungrouped.hosts.delete(name);
    else ungrouped.hosts.add(name);
  }
  const ofGroups = mergedGroups(depths(all), folders);
  const own = ownGroups(draft);
  const hosts = [...draft.hosts.values()].map((host) => {
    const build = (layers: readonly Layer[]) =>
      buildHost(host, ofGroups(own.get(host.name) ?? []), layers, folders);
    const layers = hostLayers(host, folders);
    const texts = layers.flatMap(({ lazyText }) => lazyText ?? []);
    if (texts.length === 0) return build(layers);
    const known = build(layers.filter(({ lazyText }) => lazyText === undefined));
    if (known.vaultError) return build(layers);
    return lazyHost({ known, mentions: (name) => texts.some((text) => text.includes(name)) }, () =>
      build(layers),
    );
  });
  // The first layer has the defaults of ansible.cfg.
  const layersOf = (host: DraftHost) =>
    ofGroups(own.get(host.name) ?? [])
      .layers.slice(1)
      .concat(hostLayers(host, folders));
  for (const each of folders.playbook)
    if (each.groups.size + each.hosts.size > 0 && !folders.inventory.includes(each))
      draft.warnings.push(...overrideWarnings([...draft.hosts.values()].map(layersOf), each));
  return bindTemplates({
    sources,
    hosts: new Map(hosts.map((host) => [host.name, host])),
    tree: treeOf(draft, folders),
    groups: new Map([...draft.groups.values()].map((group) => [group.name, members(group)])),
    groupPlaces: new Map(
      [...draft.groups.values()].flatMap(({ name, place }) => (place === undefined ? [] : [[name, place]])),
    ),
    emptyGroups: new Set(
      [...draft.groups.values()].filter(({ isEmpty }) => isEmpty).map((group) => group.name),
    ),
    warnings: draft.warnings,
    doubts: draft.doubts,
  });
}

/** For each host, the groups that list it themselves. */
function ownGroups(draft: Draft): Map<string, DraftGroup[]> {
  const found = new Map<string, DraftGroup[]>([...draft.hosts.keys()].map((name) => [name, []]));
  for (const group of draft.groups.values()) for (const name of group.hosts) found.get(name)?.push(group);
  return found;
}

/** The group's own hosts, then those of its children level by level, each once. */
function members(group: DraftGroup): readonly string[] {
  return [...new Set(withDescendants(group).flatMap((each) => [...each.hosts]))];
}

/** The depth of each group: the length of its longest path from `all`. */
function depths(all: DraftGroup): ReadonlyMap<DraftGroup, number> {
  const found = new Map<DraftGroup, number>();
  const waiting = new Map<DraftGroup, number>();
  const ready: DraftGroup[] = [all];
  // A group is ready when the depths of all its parents are known.
  for (const group of ready) {
    const depth = Math.max(-1, ...[...group.parents].map((parent) => found.get(parent) ?? 0)) + 1;
    found.set(group, depth);
    for (const child of group.children) {
      const remaining = (waiting.get(child) ?? child.parents.size) - 1;
      waiting.set(child, remaining);
      if (remaining === 0) ready.push(child);
    }
  }
  return found;
}

interface MergedGroups {
  readonly names: readonly string[];
  readonly layers: readonly Layer[];
  readonly vars: ReadonlyMap<string, Definition>;
}

/** Merges the variables of groups and all their ancestors. Hosts of the same groups share the result. */
function mergedGroups(
  depth: ReadonlyMap<DraftGroup, number>,
  folders: VarsFolders,
): (own: readonly DraftGroup[]) => MergedGroups {
  const known = new Map<string, MergedGroups>();
  const order = (a: DraftGroup, b: DraftGroup): number =>
    (depth.get(a) ?? 0) - (depth.get(b) ?? 0) || a.priority - b.priority || (a.name < b.name ? -1 : 1);
  const merge = (own: readonly DraftGroup[]): MergedGroups => {
    const groups = withAncestors(own).sort(order);
    const layers = [
      { from: 'ansible.cfg', vars: folders.defaults ?? new Map() },
      ...groupLayers(groups, folders),
    ];
    return { names: groups.map((group) => group.name), layers, vars: merged(layers, folders.hashBehaviour) };
  };
  return (own) => known.getOrInsertComputed(JSON.stringify(own.map((group) => group.name)), () => merge(own));
}

function buildHost(
  host: DraftHost,
  { names, layers, vars: groupVars }: MergedGroups,
  ownLayers: readonly Layer[],
  { defaults, hashBehaviour }: VarsFolders,
): InventoryHost {
  const definitions = merged([{ vars: groupVars }, ...ownLayers], hashBehaviour);
  const vaultError = [...layers, ...ownLayers].find((layer) => layer.vaultError)?.vaultError;
  const vars = varsOf(definitions);
  // The encrypted file may override any variable, so no value is reliable.
  const get = () => {
    throw vaultError;
  };
  return {
    name: host.name,
    ...(vaultError ? { vars: new Proxy(vars, { get }), vaultError } : { vars }),
    words: () => varsOf(definitions, 'words'),
    isDefault: (variable) =>
      defaults?.has(variable) === true && defaults.get(variable)?.place === definitions.get(variable)?.place,
    hashBehaviour,
    groups: names,
    place: (variable): Place => definitions.get(variable)?.place ?? host.place,
    definitions: (variable) => definitionsIn([...layers, ...ownLayers], variable),
    textOf: (variable) => definitions.get(variable)?.text,
  };
}

/** The groups as they are written: each with its own hosts, children and variables. */
function treeOf(draft: Draft, folders: VarsFolders): ReadonlyMap<string, GroupNode> {
  return new Map(
    [...draft.groups.values()].map((group) => [
      group.name,
      {
        hosts: [...group.hosts],
        children: [...group.children].map((child) => child.name),
        vars: Object.fromEntries(
          [...merged(groupLayers([group], folders), folders.hashBehaviour)].map(([variable, { value }]) => [
            variable,
            value,
          ]),
        ),
      },
    ]),
  );
}
