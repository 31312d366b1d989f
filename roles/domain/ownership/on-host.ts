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

/** What ts-play made on this host: on each line the format, and then a {@link HostThing} as JSON. */
export const HOST_RECORD = '/var/lib/ts-play/made';

/** Something that only one host has. */
export type HostThing = { readonly owner?: string } & (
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
  readonly things: readonly HostThing[];
  /** It also has lines of another format. */
  readonly hasOthers: boolean;
}

/** The format of a line with an owner. Releases without owners would remove its thing, so they must not read the line. */
const WITH_OWNER = 2;

const lineOf = (thing: HostThing): string => `${thing.owner ? WITH_OWNER : FORMAT} ${entryOf(thing)}`;

/** The same things as entries of the host's inventory. */
export function owned(host: HostView, things: readonly HostThing[]): readonly HostThing[] {
  const owner = ownerOf(host);
  return owner === undefined ? things : things.map((thing) => ({ ...thing, owner }));
}

/** The things that the host's inventory has made, without their owner. */
export function ownThings(host: HostView, record: HostRecord | undefined): readonly HostThing[] {
  return (record?.things ?? []).flatMap(({ owner, ...thing }) => (owner === ownerOf(host) ? thing : []));
}

/** Starts no program. */
export const askMade = defineFact<HostRecord>({
  name: 'what ts-play made on the host',
  script: sh`if [ -r ${HOST_RECORD} ]; then while IFS= read -r made; do printf 'made=%s\n' "$made"; done <${HOST_RECORD}; fi`,
  parse({ stdout }) {
    const rows = [...new Set(stdout.match(/(?<=^made=).+/gm))];
    const things = rows.flatMap(thingIn);
    return { things, hasOthers: things.length < rows.length };
  },
});

function thingIn(row: string): readonly HostThing[] {
  try {
    const thing: HostThing = JSON.parse(row.slice(row.indexOf('{')));
    return row.startsWith(`${thing.owner ? WITH_OWNER : FORMAT} {`) ? [thing] : [];
  } catch {
    return [];
  }
}

/** Adds to the record. */
export function noteOnHost(things: readonly HostThing[]): Script | false {
  return (
    things.length > 0 &&
    sh`mkdir -p ${posix.dirname(HOST_RECORD)}
printf '%s\n' ${things.map(lineOf)} >>${HOST_RECORD}`
  );
}

function drop(things: readonly HostThing[]): Script | false {
  const next = `${HOST_RECORD}.new`;
  return (
    things.length > 0 &&
    sh`if [ -e ${HOST_RECORD} ]; then
  grep -vxF ${things.flatMap((thing) => ['-e', lineOf(thing)])} ${HOST_RECORD} >${next} || [ $? = 1 ]
  mv ${next} ${HOST_RECORD}
fi`
  );
}

type ThingsOf = (change: Change) => HostThing | false | undefined;

/**
 * The same task, which records what it makes.
 * @param made the thing that a change makes, if it does
 * @param removed the same for a thing that it removes
 */
export function madeOnHost(host: HostView, task: Task, made: ThingsOf, removed?: ThingsOf): Task {
  return recording(host, task, ({ changes }) => {
    const things = changes.flatMap((change) => made(change) || []);
    return {
      made: things,
      before: noteOnHost(owned(host, things)),
      after: drop(
        owned(
          host,
          changes.flatMap((change) => removed?.(change) || []),
        ),
      ),
    };
  });
}

const CLAIM = /^(file|user|group|sysctl) (.+)$/;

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
    const things = Object.keys(task.claims).flatMap((claim): readonly HostThing[] => {
      const [, what, name = ''] = CLAIM.exec(claim) ?? [];
      if (what === 'file') return files.test(name) ? [{ what, name }] : [];
      return what === task.type && (what === 'user' || what === 'group' || what === 'sysctl')
        ? [{ what, name }]
        : [];
    });
    const made = ({ what, from }: Change) =>
      what === 'running value'
        ? things.find((thing) => thing.what === 'sysctl')
        : from === 'absent' &&
          things.find((thing) => thing.what === (what === 'persisted value' ? 'file' : what));
    return things.length === 0 ? task : madeOnHost(host, task, made);
  });
}

interface Forgotten {
  readonly things: readonly HostThing[];
  /** Runs before, so an interrupted run repeats it. */
  readonly last?: Script;
}

/** Takes things out of the record of a host. */
export const forgottenOnHost = defineTask<Forgotten, HostRecord>({
  name: 'made-on-host',
  title: () => 'record of what ts-play made on the host',
  label: () => "update the list of the host's managed items",
  logStyle: { isAuxiliary: true },
  fact: () => askMade,
  diff({ things: recorded }, { things }) {
    const rows = new Set(recorded.map(lineOf));
    return things
      .filter((thing) => rows.has(lineOf(thing)))
      .map(({ owner: _, ...thing }) => ({
        what: Object.values(thing).reverse().join(' '),
        from: 'recorded',
        to: 'forgotten',
      }));
  },
  apply: ({ things, last }) => lines(last ?? false, drop(things)),
});
