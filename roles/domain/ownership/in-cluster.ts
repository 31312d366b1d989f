import {
  type Change,
  defineTask,
  type Fact,
  type HostView,
  type Script,
  type Task,
  type TaskOptions,
} from '../../../lib/index.ts';
import type { ManagedItem } from '../rabbitmq/entities/edits.ts';
import type { Entities } from '../rabbitmq/entities/entities.ts';
import { type Entity, entityTask } from '../rabbitmq/entities/entity.ts';
import { exists } from '../rabbitmq/entities/removal.ts';
import { brokerWriter } from '../rabbitmq/erlang/call.ts';
import { plugins } from '../rabbitmq/node/plugins.ts';
import { askBroker, type Live, type Snapshot } from '../rabbitmq/node/snapshot.ts';
import { madeOnHost } from './on-host.ts';
import { entryOf, FORMAT, listedDestinations, ownerOf, recording } from './recording.ts';

type Entries = readonly string[];

const change = brokerWriter<[format: number, added: Entries, dropped: Entries, key: string]>('made:change', {
  isPublic: true,
});

/** The key of an inventory's entries. Releases without owners read only `things`, and keep the other keys. */
const keyOf = (owner: string | undefined): string => (owner === undefined ? 'things' : `things of ${owner}`);

function note(host: HostView, items: readonly ManagedItem[]): Script | false {
  return items.length > 0 && change(FORMAT, items.map(entryOf), [], keyOf(ownerOf(host)));
}

/** An inventory's entries in the cluster's record; undefined if it has another format. */
export function entriesIn(live: Live | undefined, owner: string | undefined): Entries | undefined {
  const { format, [keyOf(owner)]: items = [] }: NonNullable<Live['made']> = live?.made ?? { format: FORMAT };
  return format === FORMAT && Array.isArray(items) ? items : undefined;
}

/** The same task, which records the item if one of its changes makes it. */
export function madeInCluster(
  host: HostView,
  task: Task,
  item: ManagedItem,
  isMade = ({ from }: Change) => from === 'absent',
): Task {
  return recording(host, task, ({ changes }) => {
    const made = changes.some(isMade) ? [item] : [];
    return { made, before: note(host, made) };
  });
}

/** The task for an entity, which records those of its items that the cluster does not have yet. */
export function madeEntity(
  host: HostView,
  entity: Entity,
  held: Fact<Entities>,
  options?: TaskOptions,
): Task {
  return recording(host, entityTask({ entity, held: () => held }, options), ({ state }) => {
    // The state of this task type.
    const made = entity.things?.().filter((item) => !exists(item, state as Entities)) ?? [];
    // A recorded queue is never deleted. Its entry preserves its bindings when it leaves the inventory, whoever declared it.
    return { made, before: note(host, [...made, ...listedDestinations(host, made)]) };
  });
}

/** Takes entries out of the cluster's record. */
export const forgottenInCluster = defineTask<
  { readonly entries: Entries; readonly owner?: string },
  Snapshot
>({
  name: 'made-in-cluster',
  title: () => 'record of what ts-play made in the cluster',
  label: () => "update the list of the cluster's managed items",
  logStyle: { isAuxiliary: true },
  fact: () => askBroker,
  diff({ live }, { entries, owner }) {
    const recorded = new Set(entriesIn(live, owner));
    const { length } = entries.filter((entry) => recorded.has(entry));
    const what = length === 1 ? 'one entry' : `${length} entries`;
    return length === 0 ? [] : [{ what, from: 'recorded', to: 'forgotten' }];
  },
  apply: ({ entries, owner }) => change(FORMAT, [], entries, keyOf(owner)),
});

/** Enables plugins and records them, so that they are disabled when they leave the inventory. */
export function recordedPlugins(host: HostView, names: readonly string[]): Task {
  return madeOnHost(host, plugins({ names }), ({ what: name }) => ({ what: 'plugin', name }));
}
