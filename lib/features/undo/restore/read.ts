// The facts that read the records of a host.

import { defineFact, type Fact } from '../../../model/fact.ts';
import { runRedactor } from '../../../util/secrets/redact.ts';
import { sh } from '../../../util/sh.ts';
import type { Reply } from '../../../util/shell/reply.ts';
import { type About, FORMAT, type StoredRun } from '../store/format.ts';
import { STORE } from '../store/location.ts';
import { parseSnapshot, type Snapshot } from '../store/parse-snapshot.ts';
import { findStore, UNSAFE } from '../store/store.ts';
import { fromFormat1 } from './format-1.ts';

/** A run as one host knows it. */
export interface HostRun extends StoredRun {
  /** When it began to change the host: its age by the host's clock, converted to milliseconds of this machine's clock. */
  readonly began: number;
}

/** The records of one user on a host. */
export interface Store {
  /** Empty if there is none. */
  readonly directory: string;
  /** The boot id, device and inode of the directory. They differ on a clone of the machine. */
  readonly identity: string;
  readonly runs: readonly HostRun[];
  /** Whether root has records that this user can't read. */
  readonly hasRoots: boolean;
  /** When these records last changed, like {@link HostRun.began}. */
  readonly rootsChanged?: number | undefined;
}

export interface RecordedEntry {
  /** The path of its files, without their extension. */
  readonly prefix: string;
  readonly about: About;
  /** For each task, the physical paths that it names, each after the letter of its scope. */
  readonly lists: readonly (readonly string[])[];
  readonly before: Snapshot;
  /** Undefined if the change was interrupted. */
  readonly after: Snapshot | undefined;
}

/** The records of one run on a host. */
export interface Records {
  readonly run: StoredRun;
  /** Oldest first. */
  readonly entries: readonly RecordedEntry[];
  /** The absolute paths of all files of the records. */
  readonly files: readonly string[];
  readonly isComplete: boolean;
}

export function linesOf({ code, stdout, stderr }: Reply): readonly string[] {
  if (code !== 0) throw new Error(`can't read the records: ${stderr}`);
  return stdout.split('\n');
}

/** Converts the lines `time NAME SECONDS ….FRACTION` to milliseconds of this machine's clock. The name `now` is the host's clock. */
export function timesIn(lines: readonly string[]): readonly (readonly [string, number])[] {
  const times = lines.flatMap((line) => {
    const [, name, seconds, fraction = ''] = /^time (\S+) (\d+)[^.]*(\.\d+)?/.exec(line) ?? [];
    return name ? [[name, Number(seconds + fraction) * 1000] as const] : [];
  });
  const offset = Date.now() - (new Map(times).get('now') ?? 0);
  return times.map(([name, time]) => [name, time + offset]);
}

export function storeFact(custom: string | undefined): Fact<Store> {
  return defineFact({
    name: 'recorded runs',
    fresh: true,
    script: sh`${findStore(custom)}
[ -n "$store" ] || [ -z "$unsafe" ] || { printf '%s: %s; its records may be forged\n' ${UNSAFE} "$unsafe" >&2; exit 1; }
printf '%s\n' "$store" "$(cat /proc/sys/kernel/random/boot_id 2>/dev/null) $(stat -c %d:%i -- "$store" 2>/dev/null)"
[ ! -d ${STORE} ] || [ -x ${STORE} ] || stat -c 'time root %Y %y' ${STORE}
set -- "$store"/*/run
if [ -n "$store" ] && [ -f "$1" ]; then cat "$@"; (cd "$store" && stat -c 'time %n %Y %y' -- */run); fi
date '+time now %s 0.%N'`,
    parse(reply) {
      const [directory = '', identity = '', ...rest] = linesOf(reply);
      const times = new Map(timesIn(rest));
      const runs = rest.filter((line) => /^\{.*\}$/.test(line)).map((line): StoredRun => JSON.parse(line));
      return {
        directory,
        identity,
        runs: runs.map((run) => ({ ...run, began: times.get(`${run.id}/run`) ?? 0 })),
        hasRoots: times.has('root'),
        rootsChanged: custom === undefined ? times.get('root') : undefined,
      };
    },
  });
}

/** @throws Error for records of a later format */
export function recordsFact(store: string, run: StoredRun): Fact<Records> {
  const { id, version } = run;
  if (![1, 2, 3, FORMAT].includes(version))
    throw new Error(
      `the records of ${id} have format ${version}, but this ts-play reads up to ${FORMAT}: upgrade it`,
    );
  const directory = `${store}/${id}`;
  return defineFact({
    name: 'records of a run',
    isPrivate: true,
    script: sh`cd ${directory} || exit
find . ! -type d
[ ! -f index ] || while read -r e; do
  printf '\n== %s\n' "$e"; set -- "$e.about"
  for part in list before after; do [ ! -f "$e.$part" ] || set -- "$@" "$e.$part"; done
  cat "$@" || exit
done <index`,
    parse(reply) {
      const [listing = '', ...parts] = linesOf(reply)
        .join('\n')
        .split(/\n+== /);
      const files = listing.split('\n').map((file) => `${directory}${file.slice(1)}`);
      const entries = parts.map((part) => parseEntry(directory, part, version));
      for (const secret of entries.flatMap(({ about }) => about.masked ?? [])) runRedactor().learn(secret);
      return { run, entries, files, isComplete: !files.includes(`${directory}/incomplete`) };
    },
  });
}

/** The text has the name, the description, the list, and the two snapshots, which each end with `end`. */
function parseEntry(directory: string, text: string, version: number): RecordedEntry {
  const [name = '', json = '', ...rest] = text.split('\n');
  const list = rest.filter((line) => /^(?:#$|\w\/)/.test(line));
  const after = rest.slice(rest.indexOf('end') + 1);
  return {
    prefix: `${directory}/${name}`,
    ...(version === 1
      ? fromFormat1(JSON.parse(json), list)
      : { about: JSON.parse(json), lists: byTask(list) }),
    before: parseSnapshot(rest.slice(0, rest.indexOf('end') + 1)),
    after: after.includes('end') ? parseSnapshot(after) : undefined,
  };
}

function byTask(list: readonly string[]): readonly (readonly string[])[] {
  const lists: string[][] = [[]];
  for (const line of list) {
    if (line === '#') lists.push([]);
    else lists.at(-1)?.push(line);
  }
  return lists;
}
