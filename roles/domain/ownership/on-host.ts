import { posix } from 'node:path';
import {
  type Change,
  defineFact,
  defineTask,
  type HostView,
  lines,
  type Script,
  sh,
  type Task,
} from '../../../lib/index.ts';
import { entryOf, FORMAT, ownerOf, recording } from './recording.ts';

/** What ts-play made on this host: on each line the format, and then a {@link HostItem} as JSON. */
export const HOST_RECORD = '/var/lib/ts-play/made';

/** Something that only one host has. */
export type HostItem = { readonly owner?: string } & (
  | {
      readonly what: 'plugin' | 'file' | 'sysctl' | 'hosts entry' | 'user' | 'group';
      readonly name: string;
    }
  | { readonly what: 'limit of open files' }
  /** Without a port, it is for VRRP. */
  | {
      readonly what: 'firewall rule';
      readonly port?: string | undefined;
      readonly from?: string | undefined;
    }
);

export interface HostRecord {
  readonly things: readonly HostItem[];
  /** It also has lines of another format. */
  readonly hasOthers: boolean;
}

/** The format of a line with an owner. Releases without owners would remove its item, so they must not read the line. */
const WITH_OWNER = 2;

const lineOf = (item: HostItem): string => `${item.owner ? WITH_OWNER : FORMAT} ${entryOf(item)}`;

/** The same items as entries of the host's inventory. */
export function owned(host: HostView, items: readonly HostItem[]): readonly HostItem[] {
  const owner = ownerOf(host);
  return owner === undefined ? items : items.map((item) => ({ ...item, owner }));
}

/** The items that the host's inventory has made, without their owner. */
export function ownItems(host: HostView, record: HostRecord | undefined): readonly HostItem[] {
  return (record?.things ?? []).flatMap(({ owner, ...item }) => (owner === ownerOf(host) ? item : []));
}

/** Starts no program. */
export const askMade = defineFact<HostRecord>({
  name: 'what ts-play made on the host',
  script: sh`if [ -r ${HOST_RECORD} ]; then while IFS= read -r made; do printf 'made=%s\n' "$made"; done <${HOST_RECORD}; fi`,
  parse({ stdout }) {
    const rows = [...new Set(stdout.match(/(?<=^made=).+/gm))];
    const items = rows.flatMap(itemIn);
    return { things: items, hasOthers: items.length < rows.length };
  },
});

function itemIn(row: string): readonly HostItem[] {
  try {
    const item: HostItem = JSON.parse(row.slice(row.indexOf('{')));
    return row.startsWith(`${item.owner ? WITH_OWNER : FORMAT} {`) ? [item] : [];
  } catch {
    return [];
  }
}

/** Adds to the record. */
export function noteOnHost(items: readonly HostItem[]): Script | false {
  return (
    items.length > 0 &&
    sh`mkdir -p ${posix.dirname(HOST_RECORD)}
printf '%s\n' ${items.map(lineOf)} >>${HOST_RECORD}`
  );
}

function drop(items: readonly HostItem[]): Script | false {
  const next = `${HOST_RECORD}.new`;
  return (
    items.length > 0 &&
    sh`if [ -e ${HOST_RECORD} ]; then
  grep -vxF ${items.flatMap((item) => ['-e', lineOf(item)])} ${HOST_RECORD} >${next} || [ $? = 1 ]
  mv ${next} ${HOST_RECORD}
fi`
  );
}

type ItemsOf = (change: Change) => HostItem | false | undefined;

/**
 * The same task, which records what it makes.
 * @param made the item that a change makes, if it does
 * @param removed the same for an item that it removes
 */
export function madeOnHost(host: HostView, task: Task, made: ItemsOf, removed?: ItemsOf): Task {
  return recording(host, task, ({ changes }) => {
    const items = changes.flatMap((change) => made(change) || []);
    return {
      made: items,
      before: noteOnHost(owned(host, items)),
      after: drop(
        owned(
          host,
          changes.flatMap((change) => removed?.(change) || []),
        ),
      ),
    };
  });
}

/**
 * The same tasks. Those for accounts and kernel settings record what they create.
 * @param files so do those for the files that match
 */
export function createdOnHost(
  host: HostView,
  tasks: readonly Task[],
  files = /^\/etc\/sysctl\.d\//,
): readonly Task[] {
  return tasks.map((task) => {
    const items = (task.resources ?? []).flatMap(({ kind: what, id: name }): readonly HostItem[] => {
      if (what === 'file') return files.test(name) ? [{ what, name }] : [];
      return what === task.type && (what === 'user' || what === 'group' || what === 'sysctl')
        ? [{ what, name }]
        : [];
    });
    const made = ({ what, from }: Change) =>
      what === 'running value'
        ? items.find((item) => item.what === 'sysctl')
        : from === 'absent' &&
          items.find((item) => item.what === (what === 'persisted value' ? 'file' : what));
    return items.length === 0 ? task : madeOnHost(host, task, made);
  });
}

interface Forgotten {
  readonly things: readonly HostItem[];
  /** Runs before, so an interrupted run repeats it. */
  readonly last?: Script;
}

/** Takes items out of the record of a host. */
export const forgottenOnHost = defineTask<Forgotten, HostRecord>({
  name: 'made-on-host',
  title: () => 'record of what ts-play made on the host',
  label: () => "update the list of the host's managed items",
  logStyle: { isAuxiliary: true },
  fact: () => askMade,
  diff({ things: recorded }, { things: items }) {
    const rows = new Set(recorded.map(lineOf));
    return items
      .filter((item) => rows.has(lineOf(item)))
      .map(({ owner: _, ...item }) => ({
        what: Object.values(item).reverse().join(' '),
        from: 'recorded',
        to: 'forgotten',
      }));
  },
  apply: ({ things: items, last }) => lines(last ?? false, drop(items)),
});
